// Lab 12: the run's data, and what the grader does in it.
//
// The invoice worker is suspended inside a transaction, and replaced. Both workers crash at every
// boundary of their cycle: the mail worker meanwhile, and the invoice worker when more orders come.
// Then the broker also rejects each step of the invoice worker. An aborted order precedes the later
// orders.
#pragma once

#include <cstdint>
#include <optional>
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
  const char* prefix;  // The worker's output is this prefix, followed by the order.
};
inline constexpr Stage stages[] = {{"invoice", "orders", "invoices", "invoice: "},
                                   {"mail", "invoices", "mails", "mail: invoice: "}};

RunData make_data(uint64_t seed);
std::vector<Action> cue(const Model& model);

// Returns the InitProducerId of the worker's next start, or null if a later start reuses this
// transaction's id. Without such a reuse, only its timeout ends a dead program's open transaction.
const ProducerInit* successor_with_new_id(const Model& model, const Transaction& transaction);
// Whether the suspended program's successor uses another transactional id, as Kafka Streams does.
// Only the group can then fence the suspended program.
bool has_new_ids(const Model& model);

// Two producers of different workers that have the same transactional id.
struct SharedId {
  const ProducerInit* first = nullptr;
  const ProducerInit* second = nullptr;

  [[nodiscard]] Message line() const;
};
std::optional<SharedId> shared_id(const Model& model);
// Returns the first InitProducerId of the mail worker, or null.
const ProducerInit* mail_producer(const Model& model);

// Returns what the worker's sink topic must contain for the orders that the grader has written so
// far.
ExpectedTopic expected_output(const Model& model, const Stage& stage);

}  // namespace kraftlab::exactly_once
