// Peers: this node as a client of other nodes. It manages outgoing connections on the core thread.
//
//   send(address, request, timeout) ... done(response or error)
//
// There is one connection per address, and the channel is part of the address. So the quorum, the
// broker's heartbeats and each fetcher have separate connections, and none waits for another's
// long poll. The first request opens the connection. The connection first asks for ApiVersions,
// then uses the highest version of each API that both sides support. Requests are pipelined and
// answered in order.
//
// Errors, each reported to `done` once:
//   NETWORK_EXCEPTION    unknown name, no listener at the address, a failed login, or a broken connection
//   REQUEST_TIMED_OUT    no answer in time; the connection is closed, because answers come in order
//   UNSUPPORTED_VERSION  the other side does not support any version of this API that we do
//   CORRUPT_MESSAGE      the answer cannot be decoded; the connection is closed
//
// `done` runs on the core thread, exactly once and never inside send(). If Peers is destroyed
// first, it does not run. Records in a response are spans that are valid only while `done` runs.
//
// After a failure, Peers waits before it connects to that address again: an eighth of the time
// since it last reached it, at least 20 ms and at most 1 s. Meanwhile requests wait, up to
// their timeouts. The log names an address that cannot be reached at once, and then once a minute.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/io/event_loop.h"
#include "broker/io/peer_connection.h"
#include "broker/io/timers.h"
#include "protocol/frame.h"
#include "protocol/message.h"
#include "protocol/result.h"

namespace kafka {

struct PeerAddress {
  std::string host;
  uint16_t port = 0;
  std::string channel;  // "raft", "lifecycle", "forward", "alter-partition", "fetcher-0", ...
  bool is_controller = false;  // false: the inter-broker listener

  bool is_of_fetcher() const { return channel.starts_with("fetcher-"); }

  friend auto operator<=>(const PeerAddress&, const PeerAddress&) = default;
};

// A request and what is to be done with its Result<Response>, in a form that is the same for all
// APIs. Copies the request; byte spans in it must stay valid until it is sent.
template <Message Request, Message Response>
PeerCall call_of(const Request& request, auto done) {
  static_assert(Request::key == Response::key);
  PeerCall call;
  call.key = Request::key;
  call.versions = {std::max(Request::min_version, Response::min_version),
                   std::min(Request::max_version, Response::max_version)};
  call.encode = [request](int16_t version, Writer& out) {
    return kafka::encode(request, version, out);
  };
  call.done = [done = std::move(done)](Result<PeerAnswer> answer) mutable {
    if (!answer) {
      done(Result<Response>(std::unexpect, std::move(answer.error())));
      return true;
    }
    Reader reader(answer->body);
    Result<Response> response = decode_prefix<Response>(reader, answer->version);
    const bool readable = response.has_value();
    if (!readable) {
      response.error().code = ErrorCode::CorruptMessage;
    }
    done(std::move(response));
    return readable;
  };
  return call;
}

struct PeerSettings {
  // How long connecting may take; below 1: as long as the system tries. It doubles with each
  // attempt in a row that times out.
  int64_t setup_timeout_ms = 10'000;
  int64_t setup_timeout_max_ms = 30'000;
  int32_t fetcher_receive_buffer_bytes = -1;  // -1: the system's default
};

class Probe;
class Resolver;

class Peers {
 public:
  // `now_ms` is read by reference: the node's clock of the current event.
  Peers(EventLoop& loop, Timers& timers, const int64_t& now_ms, int32_t node_id);
  ~Peers();
  Peers(const Peers&) = delete;
  Peers& operator=(const Peers&) = delete;

  void set_settings(const PeerSettings& settings) { settings_ = settings; }
  void set_security(PeerSecurity to_brokers, PeerSecurity to_controllers) {
    to_brokers_ = std::move(to_brokers);
    to_controllers_ = std::move(to_controllers);
  }

  // `done` takes a Result<Response>: see call_of().
  template <Message Request, Message Response>
  void send(const PeerAddress& to, const Request& request, int64_t timeout_ms, auto done) {
    send_call(to, call_of<Request, Response>(request, std::move(done)), timeout_ms);
  }
  void send_call(const PeerAddress& to, PeerCall call, int64_t timeout_ms);

  // Closes the connection; its unanswered requests end with NETWORK_EXCEPTION.
  void forget(const PeerAddress& address);

  // Called when the other side closes an open connection. There may be several callbacks.
  void on_disconnect(std::function<void(const PeerAddress&)> callback);

  // Called for each request that was sent and will get no answer, with its client id and correlation id.
  using Unanswered = std::function<void(const std::string& client_id, int32_t correlation_id)>;
  void on_unanswered(Unanswered callback) { on_unanswered_ = std::move(callback); }

  // Whether a process accepts connections there: opens a connection and closes it again. False if
  // nobody listens, the host cannot be reached, or there is no answer within `timeout_ms`.
  // The name of a dead container may stand for nothing, and finding that out takes long. So by
  // default the probe goes to the address of the name's last lookup.
  enum class Lookup : uint8_t { Cached, Fresh };
  void probe(const std::string& host, uint16_t port, int64_t timeout_ms,
             std::function<void(bool accepted)> done, Lookup lookup = Lookup::Cached);

  // For each address whose last attempt to connect failed, the address and the reason.
  std::vector<std::string> connect_failures() const;

  // At the end of every event: sends the requests of that event.
  void finish_event();

  // Closes all connections without calling `done`.
  void stop();

 private:
  friend class PeerConnection;
  using Connections = std::map<PeerAddress, std::unique_ptr<PeerConnection>>;

  PeerConnection& connection(const PeerAddress& address);
  std::string client_id(const PeerAddress& address) const;
  void note_unreachable(const PeerAddress& address, const std::string& why, bool is_logged = false);
  void note_reached(const PeerAddress& address);

  EventLoop& loop_;
  Timers& timers_;
  const int64_t& now_ms_;
  int32_t node_id_;
  PeerSettings settings_;
  PeerSecurity to_brokers_;
  PeerSecurity to_controllers_;
  std::shared_ptr<StepQueue> handshakes_ = std::make_shared<StepQueue>(loop_);
  std::shared_ptr<Resolver> resolver_;
  Connections connections_;
  std::vector<PeerConnection*> unsent_;
  std::vector<Connections::node_type> forgotten_;  // until the event ends
  std::vector<std::function<void(const PeerAddress&)>> on_disconnect_;
  Unanswered on_unanswered_;
  uint64_t last_call_ = 0;
  struct Unreachable {
    std::string why;
    int64_t next_warning_ms = INT64_MIN;
  };
  std::map<std::pair<std::string, uint16_t>, Unreachable> unreachable_;  // by host and port
  struct RunningProbe {
    std::unique_ptr<Probe> probe;
    TimerId deadline = 0;
  };
  std::map<uint64_t, RunningProbe> probes_;
  std::vector<std::unique_ptr<Probe>> finished_probes_;  // until the event ends
  uint64_t last_probe_ = 0;
};

}  // namespace kafka
