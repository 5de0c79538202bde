// Server: the listening sockets, and which client gets a connection (core/quota/connection_quotas.h).
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ranges>
#include <set>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/evidence/recorder.h"
#include "broker/io/log_format.h"
#include "broker/io/network.h"
#include "broker/io/server.h"

namespace kafka {

namespace {

// The pause after accept() fails, usually for lack of descriptors.
constexpr int64_t accept_retry_ms = 100;
constexpr int accepts_per_event_max = 64;
// The shortest time between two warnings about missing descriptors.
constexpr int64_t descriptors_warning_ms = 10'000;

std::pair<int64_t, uint64_t> last_use(Connection* connection) {
  return {connection->last_active_ms(), connection->info().id};
}

}  // namespace

// One listening socket.
class Server::Acceptor : public ReadyHandler {
 public:
  Acceptor(Server& server, int fd, std::string listener, bool for_controllers)
      : name(std::move(listener)),
        is_controller(for_controllers),
        server_(server),
        watch_(server.loop_.watch(fd, *this)) {}
  ~Acceptor() override {
    server_.timers_.cancel(pause_);
    if (throttled_fd_ >= 0) {
      server_.loop_.network().close(throttled_fd_);
    }
  }
  Acceptor(const Acceptor&) = delete;
  Acceptor& operator=(const Acceptor&) = delete;

  void await() {
    if (pause_ != 0) {
      return;
    }
    if (throttled_fd_ >= 0) {
      pause(0);
    } else if (!std::exchange(awaiting_, true)) {
      watch_->await_readable();
    }
  }

  void on_readable() override {
    awaiting_ = false;
    if (pause_ != 0 || throttled_fd_ >= 0) {
      return;
    }
    for (int accepted = 0; has_room(); ++accepted) {
      // A closed connection keeps its descriptor until the event ends.
      if (accepted == accepts_per_event_max || !server_.closed_.empty()) {
        await();
        return;
      }
      if (!accept_one()) {
        return;
      }
    }
    log_warn(socket_logger, "max.connections is reached; new clients of {} wait", name);
  }
  void on_writable() override {}

  const std::string name;
  const bool is_controller;

 private:
  bool has_room() { return server_.quotas_of(is_controller).has_room(name); }

  // Accepts one connection. Returns false if the acceptor must now wait for a client or a timer.
  bool accept_one() {
    const int fd = server_.loop_.network().accept(watch_->fd());
    if (fd >= 0) {
      const int32_t wait_ms =
          server_.quotas_of(is_controller).record_creation(name, server_.now_ms_);
      if (wait_ms == 0) {
        server_.accept(*this, fd);
        return true;
      }
      throttled_fd_ = fd;
      pause(wait_ms);
    } else if (errno == EINTR || errno == ECONNABORTED) {
      return true;
    } else if (errno == EAGAIN || errno == EWOULDBLOCK) {
      await();
    } else {
      log_error(socket_logger, "Cannot accept a client on {}: {}. Trying again in {} ms", name,
                std::strerror(errno), accept_retry_ms);
      pause(accept_retry_ms);
    }
    return false;
  }

  void pause(int64_t ms) {
    pause_ = server_.timers_.run_at(server_.now_ms_ + ms, server_.now_ms_, [this] {
      pause_ = 0;
      if (throttled_fd_ >= 0) {
        if (!has_room()) {
          // Other listeners took the free slot. resume_accepting() runs when one is free again.
          return;
        }
        server_.accept(*this, std::exchange(throttled_fd_, -1));
      }
      await();
    });
  }

  Server& server_;
  std::unique_ptr<Watch> watch_;
  bool awaiting_ = false;
  TimerId pause_ = 0;
  // A connection that exceeded the creation rate, or -1. Later clients wait behind it.
  int throttled_fd_ = -1;
};

Server::Server(EventLoop& loop, Timers& timers, const int64_t& now_ms, RequestSink& sink)
    : loop_(loop), timers_(timers), now_ms_(now_ms), sink_(sink), resolver_(loop) {}

Server::~Server() = default;

// --- listeners

Result<int32_t> Server::listen(const ListenAddress& address, bool is_controller_listener) {
  const auto socket = TRY(loop_.network().listen(address));
  acceptors_.push_back(
      std::make_unique<Acceptor>(*this, socket.fd, address.listener, is_controller_listener));
  resume_accepting();
  return socket.port;
}

void Server::close_listener(const std::string& name) {
  std::erase_if(acceptors_, [&](const auto& acceptor) { return acceptor->name == name; });
  std::vector<Connection*> open;
  for (const auto& [id, connection] : connections_) {
    if (connection->info().listener == name) {
      open.push_back(connection.get());
    }
  }
  for (Connection* connection : open) {
    connection->close_at_once();
  }
  security_.erase(name);
}

void Server::start_controller_listeners() {
  controller_listeners_started_ = true;
  resume_accepting();
}

void Server::start() {
  started_ = true;
  start_controller_listeners();
}

void Server::resume_accepting() {
  for (const std::unique_ptr<Acceptor>& acceptor : acceptors_) {
    const bool started = acceptor->is_controller ? controller_listeners_started_ : started_;
    if (started && lookups_before_start_ == 0) {
      acceptor->await();
    }
  }
}

void Server::stop_accepting() {
  acceptors_.clear();
  for (const int fd : std::exchange(refused_, {})) {
    loop_.network().close(fd);
  }
}

// --- limits

void Server::look_up_new_hosts() {
  std::set<std::string> hosts;
  for (const auto& [host, limit] : limits_.connections_by_host_max) {
    hosts.insert(host);
  }
  if (quotas_ != nullptr) {
    hosts.merge(quotas_->hosts());
  }
  std::erase_if(address_of_host_, [&](const auto& known) { return !hosts.contains(known.first); });
  for (const std::string& host : hosts) {
    if (address_of_host_.contains(host)) {
      continue;
    }
    const bool in_brackets = host.starts_with('[') && host.ends_with(']');
    const std::string address =
        address_text(address_bytes(in_brackets ? host.substr(1, host.size() - 2) : host));
    address_of_host_[host] = address;
    if (address.empty()) {
      look_up(host);
    }
  }
}

// Resolves a host name. As in Apache Kafka, only one address counts: the first IPv4 address, if
// any.
void Server::look_up(const std::string& host) {
  const size_t awaited = started_ ? 0 : 1;
  lookups_before_start_ += awaited;
  resolver_.resolve(host, 0, [this, host, awaited](const Result<std::vector<NetAddress>>& found) {
    lookups_before_start_ -= awaited;
    if (!found) {
      log_warn(socket_logger, "{} has no effect: {}. Correct the name, or write the address",
               limits_.connections_by_host_max.contains(host)
                   ? "An entry of max.connections.per.ip.overrides"
                   : "A connection_creation_rate",
               found.error().message);
    } else if (const auto wanted = address_of_host_.find(host); wanted != address_of_host_.end()) {
      const auto v4 = std::ranges::find(*found, AF_INET, &NetAddress::family);
      wanted->second = Resolver::text_of(v4 != found->end() ? *v4 : found->front());
    }
    apply_connection_limits();
  });
}

void Server::apply_connection_limits() {
  ConnectionLimits limits = limits_.connections;
  for (const auto& [host, limit] : limits_.connections_by_host_max) {
    if (const std::string& address = address_of_host_.at(host); !address.empty()) {
      limits.by_address_max[address] = limit;
    }
  }
  broker_quotas_.set_limits(limits);
  controller_quotas_.set_limits(limits);
  if (quotas_ != nullptr) {
    quotas_->set_addresses(address_of_host_);
  }
  close_excess_connections();
  resume_accepting();  // A limit may have been raised.
}

// --- a new connection

void Server::accept(Acceptor& acceptor, int fd) {
  const SocketAddress peer = loop_.network().peer_of(fd);
  ConnectionQuotas& quotas = quotas_of(acceptor.is_controller);
  if (!quotas.admits(peer.host)) {
    log_info(socket_logger, "Rejected a connection from {}: max.connections.per.ip={} is reached",
             peer.host, quotas.limit_of(peer.host));
    loop_.network().close(fd);
    return;
  }
  if (!find_descriptor(acceptor)) {
    loop_.network().close(fd);
    return;
  }
  if (exceeds_quota(acceptor, peer.host, fd)) {
    return;
  }
  const SocketAddress local = loop_.network().local_of(fd);
  Caller info;
  info.id = ++last_connection_id_;
  info.listener = acceptor.name;
  info.is_controller_listener = acceptor.is_controller;
  info.exempt_from_quotas = acceptor.is_controller;
  info.peer_host = peer.host;
  info.peer_port = peer.port;
  info.local_host = local.host;
  info.local_port = local.port;
  quotas.opened(acceptor.name, peer.host);
  close_excess_connections();
  TlsRole tls = tls_role(info);
  auto connection = std::make_unique<Connection>(*this, loop_, fd, std::move(info),
                                                 limits_.request_bytes_max, std::move(tls));
  Connection& accepted = *connection;
  connections_.emplace(last_connection_id_, std::move(connection));
  count_connections();
  begin_reading(accepted);
  await_authentication(accepted);
  arm_idle(now_ms_ + quiet_check_ms());
}

// Starts reading from a connection. A recording must name the client's process before its first
// request, so that lookup comes first.
void Server::begin_reading(Connection& connection) {
  if (recorder_ == nullptr) {
    connection.start(nullptr);
    return;
  }
  const Caller& info = connection.info();
  const evidence::ConnectionEnds ends{info.peer_host, info.peer_port, info.local_host,
                                      info.local_port};
  peer_lookup_.look_up(ends, [this, id = info.id, ends](const evidence::PeerProcess& process) {
    if (Connection* waiting = find(id)) {
      recorder_->on_connection(id, waiting->info().listener, ends, process);
      waiting->start(recorder_);
    }
  });
}

// Returns whether a new connection can have a descriptor. If none is free, it closes a connection
// that has never sent a request.
bool Server::find_descriptor(const Acceptor& acceptor) {
  const bool between_nodes = acceptor.is_controller || broker_quotas_.is_protected(acceptor.name);
  if (descriptors_ == nullptr || descriptors_->make_room_for_socket(between_nodes)) {
    return true;
  }
  if (now_ms_ - descriptors_warned_ms_ >= descriptors_warning_ms) {
    descriptors_warned_ms_ = now_ms_;
    log_warn(socket_logger,
             "Refusing connections on {}: {} are open, and this process may have {} file "
             "descriptors. Close clients, or raise the limit (ulimit -n) and restart the node",
             acceptor.name, connections_.size(), descriptors_->limit());
  }
  Connection* unused = least_recently_used([](Connection& one) { return !one.has_sent_request(); });
  if (unused != nullptr) {
    unused->close("");
  }
  return unused != nullptr;
}

Connection* Server::least_recently_used(const std::function<bool(Connection&)>& among) {
  Connection* oldest = nullptr;
  for (const auto& [id, connection] : connections_) {
    if (!connection->is_closed() && among(*connection) &&
        (oldest == nullptr || last_use(connection.get()) < last_use(oldest))) {
      oldest = connection.get();
    }
  }
  return oldest;
}

// Enforces max.connections after it was lowered or the inter-broker listener took a slot. As in
// Apache Kafka, the least recently used connections of the other listeners are closed. A
// controller's connections stay open, because raising the limit again needs the quorum.
void Server::close_excess_connections() {
  int32_t excess = broker_quotas_.excess();
  if (excess == 0) {
    return;
  }
  std::vector<Connection*> open;
  for (const auto& [id, connection] : connections_) {
    const Caller& info = connection->info();
    if (info.is_controller_listener) {
      continue;
    }
    if (connection->is_closed()) {
      --excess;  // A closed connection is still counted until its last request is done.
    } else if (!broker_quotas_.is_protected(info.listener)) {
      open.push_back(connection.get());
    }
  }
  std::ranges::sort(open, {}, last_use);
  for (Connection* connection : open | std::views::take(std::max(excess, 0))) {
    connection->close("there are more connections than max.connections allows");
  }
}

// Enforces connection_creation_rate. A refused socket is closed only after the throttle time,
// because a client that reconnects at once would keep the broker busy.
bool Server::exceeds_quota(const Acceptor& acceptor, const std::string& host, int fd) {
  if (quotas_ == nullptr || !quotas_->has_connections() || acceptor.is_controller) {
    return false;
  }
  const int32_t wait_ms = quotas_->connect(host, now_ms_);
  if (wait_ms == 0) {
    return false;
  }
  if (refused_.size() == refused_max) {
    loop_.network().close(fd);
    return true;
  }
  refused_.insert(fd);
  count_connections();
  timers_.run_at(now_ms_ + wait_ms, now_ms_, [this, fd] {
    if (refused_.erase(fd) > 0) {
      loop_.network().close(fd);
      count_connections();
    }
  });
  return true;
}

}  // namespace kafka
