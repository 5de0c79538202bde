// Lab 24: the payments of a run, what the grader does in it, and what Kafka Connect tells in its topics.
//
// The file gets its lines in three parts. The second has a line that is not JSON. The worker is killed
// before the third, when both connectors have stored their positions: so nothing may be repeated.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab::pipeline {

RunData make_data(uint64_t seed);
std::vector<Action> cue(const Model& model);

struct Payment {
  std::string line;
  std::string id;  // It is empty for the line that is not JSON.
  std::string amount;
  std::string card;
  std::vector<std::string> exported;  // The lines of export.txt that have this id and amount.
};

// Returns the payments in the first `parts` of the input file's three parts.
std::vector<Payment> payments_of(const Model& model, int parts);
// Returns how many parts the input file should have by now.
int parts_due(const Model& model);
// Returns the record in which the source connector stored its position after so many parts, or
// null.
const Record* stored_position(const Model& model, int parts);

// A record in which Connect reports a failed task or a dead letter, with the exception that it
// names.
struct Trouble {
  Record record;
  std::string cause;
};
std::optional<Trouble> failed_task(const Model& model);
std::optional<Trouble> dead_letter_of(const Model& model, const std::string& line);

}  // namespace kraftlab::pipeline
