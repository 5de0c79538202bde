// Lab 12: the run's data, and what the grader does in it.
//
// The first worker is suspended inside a transaction and replaced. Both workers crash at every
// boundary of their cycle: the second meanwhile, the first when more orders come. Then each step of
// the first is also rejected. An aborted order precedes the later ones.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab::exactly_once {

inline constexpr int suspended_program = 1;
inline constexpr int mail_program = 3;

struct Stage {
  const char* worker;
  const char* source;
  const char* sink;
  const char* prefix;  // of its output for an order
};
inline constexpr Stage stages[] = {{"invoice", "orders", "invoices", "invoice: "},
                                   {"mail", "invoices", "mails", "mail: invoice: "}};

RunData make_data(uint64_t seed);
std::vector<Action> cue(const Model& model);

// The InitProducerId of the worker's next start, if no later start has this transaction's id; else
// null. Then nothing but its timeout ends an open transaction of a dead program.
const ProducerInit* successor_with_new_id(const Model& model, const Transaction& transaction);
// That is so for the suspended program, as with Kafka Streams. Only the group can fence it.
bool has_new_ids(const Model& model);

// For the orders that the grader has written so far.
ExpectedTopic expected_output(const Model& model, const Stage& stage);

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_data(uint64_t seed, int version);

}  // namespace kraftlab::exactly_once
