// Unauthenticated: tracks the connections that are in their TLS handshake or SASL login, and
// chooses which to close under pressure. They have their own limits on number and memory, so they
// take nothing from authenticated clients.
//
//  when connections_max is exceeded, and              which connection is closed
//  an address has over twice the newcomer's share     that address's oldest connection
//  else, the node lags with handshakes and logins     the newcomer, or no login would ever finish
//  else                                               the oldest of the addresses that have the most
//
// Memory is shared as in core/shares.h. Pure: the server closes the connections.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "broker/core/shares.h"

namespace kafka {

class Unauthenticated {
 public:
  static constexpr size_t connections_max = 1000;
  static constexpr int64_t time_ms_max = 30'000;
  // The limit for one connection. A login needs up to 5 requests.
  static constexpr uint64_t requests_max = 16;
  // A message up to this size does not count toward bytes_max.
  static constexpr size_t free_bytes = 8U << 10U;
  // The limit for all connections' larger messages together.
  static constexpr size_t bytes_max = 8U << 20U;
  // With more queued handshake and login steps than this, the node counts as lagging.
  static constexpr size_t waiting_steps_max = 100;

  // add() and reserve() return the connection that must be closed now, which may be the caller's.
  std::optional<uint64_t> add(const ClientKey& client, size_t waiting_steps);
  // Reserves memory for a message. If it returns another connection, close that and call it again.
  std::optional<uint64_t> reserve(uint64_t connection_id, size_t bytes);

  void remove(uint64_t connection_id);

 private:
  std::map<uint64_t, ClientKey> clients_;
  std::map<std::string, std::set<uint64_t>> by_address_;  // a smaller id is older
  Shares bytes_;
};

}  // namespace kafka
