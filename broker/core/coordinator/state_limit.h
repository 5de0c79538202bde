// StateLimit: bounds the memory that clients can make one coordinator use. It only refuses growth.
// It never removes anything, because a client may depend on all that was acknowledged.
//
//   up to the limit   every request may add state
//   above the limit   only a client that has added little may add more, from a reserve
//
// So a flood stops at the limit, and the other clients continue. The reserve is as large as the
// limit, and one address gets at most half of it. A connection may hold a sixteenth of what its
// address has left.
//
// State that was loaded from the log counts toward the limit, but toward no client and no reserve.
// So a restart or a failover makes no client look like a flood, however much state arrives.
//
// Apache Kafka does not limit a coordinator's memory in this way.
#pragma once

#include <cstddef>
#include <utility>

#include "broker/core/shares.h"

namespace kafka {

// The memory that one group, transactional id or share partition counts toward the limit.
struct StateCharge {
  ClientKey creator = {};  // The creator is empty if the state was loaded from the log.
  size_t loaded_bytes = 0;
  size_t added_bytes = 0;
};

class StateLimit {
 public:
  explicit StateLimit(size_t bytes_max) : bytes_max_(bytes_max) {}

  size_t bytes_max() const { return bytes_max_; }
  size_t total_bytes() const { return loaded_bytes_ + added_.total(); }
  bool is_exceeded_by(size_t more_bytes) const { return total_bytes() + more_bytes > bytes_max_; }

  // Whether `client` may add so many bytes to `target`, which is null for new state.
  bool admits(const ClientKey& client, const StateCharge* target, size_t more_bytes) const;
  // Sets the size of the state that `charge` stands for. A size of 0 releases the state.
  void resize(StateCharge& charge, size_t bytes, bool is_loading);

  // Returns true once after the 1st, 2nd, 4th, 8th ... refusal, so that a flood logs few lines.
  bool take_warning() { return std::exchange(has_warning_, false); }
  size_t refusals() const { return refusals_; }

 private:
  size_t allowance_of(const ClientKey& client) const;

  size_t bytes_max_;
  size_t loaded_bytes_ = 0;
  Shares added_;
  mutable size_t refusals_ = 0;
  mutable bool has_warning_ = false;
};

}  // namespace kafka
