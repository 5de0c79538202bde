// LinkPool: the idle links of a client that sends one request at a time on each link.
//
// The pool is thread-safe. A link belongs to the thread that took it, so a broker that hangs delays
// only the threads that use that broker.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "broker/client/broker_link.h"

namespace kafka {

class LinkPool {
 public:
  // Returns an idle link to the address, or opens a new one.
  [[nodiscard]] Result<BrokerLink> take(const HostPort& address, const NetworkConfig& config,
                                        int64_t timeout_ms_max = INT64_MAX);
  // Returns a link to the pool. The link must not be broken or have a request in flight.
  void give_back(BrokerLink link);

 private:
  static constexpr size_t idle_links_max = 4;  // The limit applies to each address.

  std::mutex mutex_;
  std::multimap<std::string, BrokerLink> idle_;  // The key is "host:port".
};

}  // namespace kafka
