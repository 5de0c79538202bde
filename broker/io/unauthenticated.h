// Unauthenticated: the connections that are in their TLS handshake or SASL login, and which of them
// gives way. They have places and memory of their own, so they take nothing from known clients.
//
//   all places are taken, and                        who gives way
//   an address has over twice the newcomer's share   its oldest connection
//   else, the node is behind with their steps        the newcomer, or no login would ever end
//   else                                             the oldest of the addresses that have the most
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
  static constexpr uint64_t requests_max = 16;      // of one connection; a login takes up to 5
  static constexpr size_t free_bytes = 8U << 10U;   // a message up to this size does not count
  static constexpr size_t bytes_max = 8U << 20U;    // the larger ones of all connections
  static constexpr size_t waiting_steps_max = 100;  // above this, the node is behind

  // Each of these returns the connection that must be closed now, which may be this one.
  std::optional<uint64_t> add(const ClientKey& client, size_t waiting_steps);
  // It is about to keep a message of this size. Call it again after another one was closed.
  std::optional<uint64_t> reserve(uint64_t connection_id, size_t bytes);

  void remove(uint64_t connection_id);

 private:
  std::map<uint64_t, ClientKey> clients_;
  std::map<std::string, std::set<uint64_t>> by_address_;  // a smaller id is older
  Shares bytes_;
};

}  // namespace kafka
