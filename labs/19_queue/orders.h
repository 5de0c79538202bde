// Lab 19: the orders of a run, and what the workers did with each of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/share_view.h"

namespace kraftlab {

// "kafumi: 3 x 12 EUR cash", "bodela: 2 x 40 EUR card", and one "rimosa: 4 x ? EUR cash".
std::vector<std::string> make_queued_orders(uint64_t seed);

// A worker's acknowledgement of one delivery.
struct WorkerReply : Acknowledgement {
  int16_t delivery_count = 0;
};

struct QueuedOrder {
  int64_t offset = 0;
  std::string value;
  std::string result;  // its line in `done`; of the poison order, its line in `rejected`
  std::optional<int64_t> written_us;  // when the broker first confirmed that line to a worker
  std::vector<Acquisition> deliveries;
  std::vector<WorkerReply> replies;

  bool is_poison() const { return value.contains('?'); }
  bool is_by_card() const { return value.ends_with(" card"); }
  bool was_written_before(const WorkerReply& reply) const {
    return written_us && *written_us <= reply.exchange->time_us;
  }
  // nullptr if there is none. It may have come too late for its lock, or have no answer yet.
  const WorkerReply* first(AcknowledgeType type) const;
};

// By offset. They point into the history.
std::vector<QueuedOrder> queued_orders(const Model& model);

}  // namespace kraftlab
