#include "broker/core/share/delivery.h"

#include <algorithm>
#include <vector>

#include "protocol/record_batch.h"

namespace kafka {

namespace {

// A fetch asks for a number of records, and their size is unknown: it reads in steps.
constexpr int32_t delivery_step_bytes = 64 << 10;

Result<int64_t> readable_end(Partition& partition, const DeliverySettings& settings) {
  return settings.read_committed ? partition.last_stable_offset() : partition.high_watermark();
}

bool is_among(const std::vector<AbortedTransaction>& aborted, const BatchView& view) {
  return view.is_transactional() && !view.is_control() &&
         std::ranges::any_of(aborted, [&](const AbortedTransaction& one) {
           return one.producer_id == view.producer_id() && one.first_offset <= view.last_offset() &&
                  view.base_offset() <= one.last_offset;
         });
}

struct LogDelivery {
  Partition& partition;
  SharePartition& share;
  Acquisition& fetch;
  DeliveryBudget& budget;
  const DeliverySettings& settings;
  std::optional<int64_t> next = {};  // nullopt: it is over
  Bytes batches = {};

  Result<> run() {
    const int64_t end = TRY(readable_end(partition, settings));
    share.advance_to(partition.log().log_start_offset());
    move_to(partition.log().log_start_offset());
    while (next && *next < end) {
      TRY(step(end));
    }
    return {};
  }

  void move_to(int64_t offset) {
    const bool wants_more =
        fetch.records_left > 0 && (budget.is_untouched || budget.bytes_left > 0);
    next = wants_more ? share.next_available(offset, settings) : std::nullopt;
  }

  Result<> step(int64_t end) {
    const Bytes bytes = TRY(partition.log().read_bytes(*next, delivery_step_bytes, end));
    std::vector<BatchView> views;
    TRY(for_each_batch(bytes, [&](const BatchView& view) { views.push_back(view); }));
    if (views.empty()) {
      next.reset();
      return {};
    }
    const auto aborted = TRY(settings.read_committed ? partition.log().aborted_transactions(
                                                           *next, views.back().next_offset())
                                                     : std::vector<AbortedTransaction>());
    for (const BatchView& view : views) {
      if (next && *next < view.next_offset()) {
        take(view, view.count() == 0 || is_among(aborted, view));
      }
    }
    return {};
  }

  void take(const BatchView& view, bool is_void) {
    budget.bytes_left -= std::ssize(view.bytes());
    if (!std::exchange(budget.is_untouched, false) && budget.bytes_left < 0) {
      return next.reset();
    }
    share.archive(*next, is_void ? view.next_offset() : view.base_offset());
    if (!is_void && share.acquire(view.base_offset(), view.next_offset(), fetch, settings)) {
      batches.insert(batches.end(), view.bytes().begin(), view.bytes().end());
    }
    move_to(view.next_offset());
  }
};

}  // namespace

Result<int64_t> first_share_offset(Partition& partition, const DeliverySettings& settings,
                                   TimeMs now_ms) {
  if (settings.from_earliest) {
    return partition.log().log_start_offset();
  }
  if (settings.from_age_ms) {
    const int64_t since_ms = std::max<int64_t>(0, now_ms.wall - *settings.from_age_ms);
    const auto found = TRY(partition.log().offset_for_timestamp(since_ms));
    if (found) {
      return std::min(found->offset, partition.high_watermark());
    }
  }
  return partition.high_watermark();
}

Result<Bytes> deliver(Partition& partition, SharePartition& share, Acquisition& fetch,
                      DeliveryBudget& budget, const DeliverySettings& settings) {
  LogDelivery delivery{partition, share, fetch, budget, settings};
  const Result<> outcome = delivery.run();
  share.finish(fetch);
  if (!outcome && delivery.batches.empty()) {
    return std::unexpected(outcome.error());
  }
  return std::move(delivery.batches);
}

Result<int32_t> deliverable_bytes(Partition& partition, const SharePartition& share, int32_t enough,
                                  const DeliverySettings& settings) {
  const int64_t end = TRY(readable_end(partition, settings));
  if (share.start_offset() < partition.log().log_start_offset()) {
    return enough;  // deliver() makes room for the records after the deleted ones
  }
  const std::optional<int64_t> next = share.next_available(0, settings);
  if (!next || *next >= end) {
    return 0;
  }
  if (*next < partition.log().active_segment_base()) {
    return enough;  // a member that is this far behind does not wait
  }
  const LogRead read = TRY(partition.log().read(*next, enough, end, true));
  return std::min(read.records.length, enough);
}

}  // namespace kafka
