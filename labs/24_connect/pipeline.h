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
  std::string id;  // empty: the line is not JSON
  std::string amount;
  std::string card;
  std::vector<std::string> exported;  // the lines of export.txt that have its id and amount
};

// Those of the first 1, 2 or 3 parts.
std::vector<Payment> payments_of(const Model& model, int parts);
// How many parts the file should have by now.
int parts_due(const Model& model);
// The record in which the source has stored that it has read so many parts; null: none.
const Record* stored_position(const Model& model, int parts);

// The last status of a failed task, or a dead letter, with the exception that it names.
struct Trouble {
  Record record;
  std::string cause;
};
std::optional<Trouble> failed_task(const Model& model);
std::optional<Trouble> dead_letter_of(const Model& model, const std::string& line);

}  // namespace kraftlab::pipeline
