// LinkPool: the idle links of a client that sends one request at a time on each link.
//
// Thread: any. A link belongs to its taker, so a broker that hangs delays only those who ask it.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "broker/client/broker_link.h"

namespace kafka {

class LinkPool {
 public:
  // An idle link to the address, or else a new one.
  [[nodiscard]] Result<BrokerLink> take(const HostPort& address, const NetworkConfig& config,
                                        int64_t timeout_ms_max = INT64_MAX);
  // Only for a link that is not broken and has no request in flight.
  void give_back(BrokerLink link);

 private:
  static constexpr size_t idle_links_max = 4;  // to one address

  std::mutex mutex_;
  std::multimap<std::string, BrokerLink> idle_;  // by "host:port"
};

}  // namespace kafka
