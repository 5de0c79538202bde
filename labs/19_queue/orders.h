// Lab 19: the orders of a run, and what the workers did with each of them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/share_view.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// "kafumi: 3 x 12 EUR cash", "bodela: 2 x 40 EUR card", and one "rimosa: 4 x ? EUR cash".
// The lists are "orders" and ".later".
std::map<std::string, std::vector<std::string>> make_queued_orders(uint64_t seed);

// A worker's acknowledgement of one delivery. It may be late, or lost in a crash.
struct WorkerReply : AcknowledgedRange {
  int16_t delivery_count = 0;
  bool is_in_time = false;  // the worker still had the lock
};

struct QueuedOrder {
  int64_t offset = 0;
  std::string value;
  std::string result;  // its line in `done`; of the poison order, its line in `rejected`
  std::optional<int64_t> written_us;  // when the broker first confirmed that line to a worker
  std::vector<AcquiredRange> deliveries;
  std::vector<WorkerReply> replies;

  bool is_poison() const { return value.contains('?'); }
  bool is_by_card() const { return value.ends_with(" card"); }
  bool was_written_before(const WorkerReply& reply) const {
    return written_us && *written_us <= reply.arrived_us;
  }
  const WorkerReply* first(AcknowledgeType type) const;  // null: none
  // The ACCEPT or REJECT that took effect; null: none.
  const WorkerReply* settlement() const;
};

// By offset, with the later orders even if the grader has not written them yet.
std::vector<QueuedOrder> queued_orders(const Model& model);

// What belongs in `done` or in `rejected`.
ExpectedTopic expected_results(const std::vector<QueuedOrder>& orders, const std::string& topic);

}  // namespace kraftlab
