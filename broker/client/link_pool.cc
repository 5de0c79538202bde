#include "broker/client/link_pool.h"

#include <algorithm>
#include <utility>

namespace kafka {

Result<BrokerLink> LinkPool::take(const HostPort& address, const NetworkConfig& config,
                                  int64_t timeout_ms_max) {
  std::unique_lock lock(mutex_);
  while (auto idle = idle_.extract(to_string(address))) {
    if (!idle.mapped().is_stale()) {
      return std::move(idle.mapped());
    }
  }
  lock.unlock();
  return BrokerLink::open(address, config,
                          std::min<int64_t>({config.request_timeout_ms,
                                             config.setup_timeout.first_ms, timeout_ms_max}));
}

void LinkPool::give_back(BrokerLink link) {
  link.release_last_frame();
  const std::string address = to_string(link.connection().address());
  const std::scoped_lock lock(mutex_);
  if (idle_.count(address) < idle_links_max) {
    idle_.emplace(address, std::move(link));
  }
}

}  // namespace kafka
