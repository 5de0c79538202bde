// Shares: which client gives way when a shared resource is used up.
//
// A client is a connection of an address. The address that holds the most gives way to one
// that holds less than half of it. The same rule applies among the connections of one
// address. So no client pushes out others by taking more, and equal clients do not push
// each other out:
//
//   10.0.0.5   #7: 900   #9: 2      new request from           who gives way
//   10.0.0.6   #8: 50               10.0.0.7, 10.0.0.6 #8      10.0.0.5 #7
//                                   10.0.0.5 #9                10.0.0.5 #7
//                                   10.0.0.5 #7                none: it is refused
//
// Pure. The owner knows what the resource is, and how to take it away.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace kafka {

struct ClientKey {
  std::string host;
  uint64_t connection_id = 0;

  friend bool operator==(const ClientKey&, const ClientKey&) = default;
};

// Whether a connection is still open. What a closed connection holds is free to take.
using IsConnected = std::function<bool(uint64_t connection_id)>;

class Shares {
 public:
  void add(const ClientKey& client, size_t amount);
  void remove(const ClientKey& client, size_t amount);

  size_t total() const { return total_; }
  size_t of(const ClientKey& client) const;
  size_t of_host(const std::string& host) const;

  // The client that gives way, so that `newcomer` gets `amount`; nullopt:
  // no client holds twice as much as `newcomer` would then hold.
  std::optional<ClientKey> gives_way_to(const ClientKey& newcomer, size_t amount) const;

 private:
  struct Host {
    size_t total = 0;
    std::map<uint64_t, size_t> connections;
  };

  std::map<std::string, Host, std::less<>> hosts_;
  size_t total_ = 0;
};

}  // namespace kafka
