#include "broker/node/storage/producer_expiry.h"

#include <algorithm>
#include <cstdint>

#include "broker/config/broker_config.h"
#include "broker/core/replica/replica_table.h"
#include "broker/node/node.h"

namespace kafka {

void expire_producers_regularly(Node& node) {
  // Logs that were opened at different times share a pass: a check may be late by this part of
  // the interval.
  constexpr int64_t passes_per_interval_max = 20;
  const int64_t interval_ms = node.config().producer_id_expiration_check_interval_ms;
  const TimeMs now_ms = node.now_ms();
  int64_t oldest_check_ms = now_ms;
  node.replicas().for_each([&](Partition& partition) {
    Log& log = partition.log();
    if (now_ms - log.producers_checked_ms() >= interval_ms) {
      log.expire_producers(now_ms);
    }
    oldest_check_ms = std::min(oldest_check_ms, log.producers_checked_ms());
  });
  const int64_t next_ms =
      std::max(oldest_check_ms + interval_ms, now_ms + interval_ms / passes_per_interval_max);
  node.run_at(next_ms, [&node] { expire_producers_regularly(node); });
}

}  // namespace kafka
