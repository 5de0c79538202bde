// Verifications: the producers about which the leader has asked their transaction's coordinator.
//
//   1. the first batch of a transaction arrives      begin(): the answer is due for this id
//   2. the coordinator confirms the partition        the batch is appended, if its id is still known
//   3. a transactional batch or a marker is written  on_append() forgets the id
//
// So a batch that was confirmed too late cannot be appended: if a marker ended its transaction
// meanwhile, the batch would begin another one that nobody ends (KIP-890).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "protocol/record_batch.h"

namespace kafka {

class Verifications {
 public:
  static constexpr size_t verifications_max = 100'000;  // above it the older half is forgotten

  struct Verification {
    uint64_t id = 0;
    int64_t begun_ms = 0;
    // The batch with the lowest sequence has to be the first one, also if its own verification failed.
    int32_t lowest_sequence = 0;
    int16_t epoch = 0;
    bool new_epochs = false;  // each of the producer's transactions has an epoch of its own
  };

  // The same id for as long as nothing was appended.
  uint64_t begin(int64_t producer_id, const Verification& wanted) {
    if (pending_.size() >= verifications_max) {
      std::erase_if(pending_, [&](const auto& entry) {
        return entry.second.id + verifications_max / 2 <= last_id_;
      });
    }
    auto [entry, is_new] = pending_.try_emplace(producer_id, wanted);
    Verification& known = entry->second;
    if (is_new) {
      known.id = ++last_id_;
    } else if (wanted.epoch > known.epoch) {
      known.epoch = wanted.epoch;
      known.lowest_sequence = wanted.lowest_sequence;
    } else if (wanted.epoch == known.epoch) {
      known.lowest_sequence = std::min(known.lowest_sequence, wanted.lowest_sequence);
    }
    return known.id;
  }

  const Verification* find(int64_t producer_id) const {
    const auto found = pending_.find(producer_id);
    return found == pending_.end() ? nullptr : &found->second;
  }

  // A transactional batch or a marker was appended. If it belongs to an earlier transaction, the
  // question about the next one stays open.
  void on_append(const BatchView& batch) {
    const auto found = pending_.find(batch.producer_id());
    if (found != pending_.end() && !is_earlier(batch, found->second)) {
      pending_.erase(found);
    }
  }

  void expire(int64_t wall_ms, int64_t expiration_ms) {
    std::erase_if(pending_, [&](const auto& entry) {
      return wall_ms - entry.second.begun_ms >= expiration_ms;
    });
  }

 private:
  // With new epochs, a transaction's marker has the epoch of the next transaction. Without them, a
  // marker's epoch does not tell which transaction it ends.
  static bool is_earlier(const BatchView& batch, const Verification& pending) {
    return batch.is_control() ? pending.new_epochs && batch.producer_epoch() <= pending.epoch
                              : batch.producer_epoch() < pending.epoch;
  }

  std::map<int64_t, Verification> pending_;  // by producer id
  uint64_t last_id_ = 0;
};

}  // namespace kafka
