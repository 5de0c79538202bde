// AbortedFilter: finds the batches of aborted transactions in what was read, as clients do.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "protocol/record_batch.h"

namespace kafka::sim {

// `Transaction` has a producer_id and a first_offset.
template <class Transaction>
class AbortedFilter {
 public:
  explicit AbortedFilter(std::vector<Transaction> aborted) : coming_(std::move(aborted)) {
    std::ranges::sort(coming_, std::greater{}, &Transaction::first_offset);
  }

  bool drops(const BatchView& batch) {
    while (!coming_.empty() && coming_.back().first_offset <= batch.last_offset()) {
      open_.insert(coming_.back().producer_id);
      coming_.pop_back();
    }
    if (batch.is_control()) {  // a commit of a producer that is not in open_ changes nothing
      open_.erase(batch.producer_id());
      return true;
    }
    return batch.is_transactional() && open_.contains(batch.producer_id());
  }

 private:
  std::vector<Transaction> coming_;  // the next one last
  std::set<int64_t> open_;
};

}  // namespace kafka::sim
