// Client: one blocking session with a ZooKeeper, for the tools and for a broker that joins.
//
// It sets no watches and sends no pings, so the server ends a session that is idle for long.
// Connect again for later work. Its errors are:
//   UNKNOWN_TOPIC_OR_PARTITION  NoNode; see is_no_node()
//   INVALID_REQUEST             another ZooKeeper error, whose name is in the message
//   NETWORK_EXCEPTION           no connection, a timeout, or a response in another protocol
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/listeners.h"
#include "broker/zookeeper/wire.h"
#include "protocol/result.h"

namespace kafka::zookeeper {

// A parsed ZooKeeper address of the form host[:port],host[:port][/chroot].
struct ConnectString {
  std::vector<HostPort> servers;
  std::string chroot;  // Empty, or a path without a final slash.
};
Result<ConnectString> parse_connect_string(std::string_view text);

inline bool is_no_node(const Error& error) {
  return error.code == ErrorCode::UnknownTopicOrPartition;
}

struct Data {
  std::string data;
  Stat stat;
  static void wire(auto& m, auto&& w) { w(m.data, m.stat); }
};

class Client {
 public:
  // Tries each server once. `timeout_ms` limits each wait, now and for later requests.
  static Result<Client> connect(const ConnectString& address, int32_t timeout_ms);

  Client(Client&& other) noexcept;
  Client& operator=(Client&& other) noexcept;
  ~Client();  // Closes the session.

  const HostPort& server() const { return server_; }

  // These functions take paths relative to the chroot.
  Result<Stat> exists(std::string_view path);
  Result<Data> get_data(std::string_view path);
  Result<std::vector<std::string>> get_children(std::string_view path);
  Result<Stat> set_data(std::string_view path, std::string data);

 private:
  class Socket;

  Client(std::unique_ptr<Socket> socket, HostPort server, std::string chroot);
  std::string on_server(std::string_view path) const;
  template <class Response, class Request>
  Result<Response> call(Op op, const Request& request);

  std::unique_ptr<Socket> socket_;
  HostPort server_;
  std::string chroot_;
  int32_t last_xid_ = 0;
};

}  // namespace kafka::zookeeper
