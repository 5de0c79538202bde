// Server: the listeners, the connections, and the rules that hold for all of them.
//
// It passes requests to a RequestSink (the node). Responses name their connection's id and the
// request's sequence, so a handler that answers later keeps plain data and never a pointer. The
// server drops responses for closed connections.
//
// server_accept.cc  listeners, and who gets a connection     server.cc  open connections
// server_security.cc  connections that have not authenticated yet
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/core/quota/connection_quotas.h"
#include "broker/core/quota/quotas.h"
#include "broker/io/connection.h"
#include "broker/io/descriptor_budget.h"
#include "broker/io/event_loop.h"
#include "broker/io/listen_socket.h"
#include "broker/io/peer_lookup.h"
#include "broker/io/request.h"
#include "broker/io/request_memory.h"
#include "broker/io/resolver.h"
#include "broker/io/security.h"
#include "broker/io/timers.h"
#include "broker/io/unauthenticated.h"
#include "broker/io/unsent_answers.h"
#include "protocol/result.h"

namespace kafka {

class RequestSink {
 public:
  virtual ~RequestSink() = default;
  // One request without its length. The sink may change the frame until it returns.
  virtual void on_request(Caller& connection, uint64_t sequence, std::span<uint8_t> frame) = 0;
  // Four bytes that are no valid length. The connection is closed after this call.
  virtual void on_invalid_length(const Caller& /*connection*/, int32_t /*length*/) {}
  // No further request follows: the client may be dead. Answers may still reach it, until:
  virtual void on_disconnect(const Caller& connection) = 0;
  virtual void on_closed(uint64_t /*connection_id*/) {}
};

struct ServerLimits {
  int32_t request_bytes_max = 100 * 1024 * 1024;
  int64_t requests_bytes_max = -1;  // of all together; -1: RequestMemory::default_max_bytes
  int64_t idle_ms_max = 600'000;    // below 1: never
  ConnectionLimits connections;
  // Addresses and host names as they were written; they become connections.by_address_max.
  ConnectionsByHost connections_by_host_max;
};

class Server : public ConnectionOwner {
 public:
  // `now_ms` is read by reference: the node's clock of the current event.
  Server(EventLoop& loop, Timers& timers, const int64_t& now_ms, RequestSink& sink);
  ~Server() override;
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // The unanswered requests of all clients together. Above this, connections with many unanswered
  // requests are read more slowly. `in_flight_floor` is always allowed: Apache Kafka's own clients
  // use that many (max.in.flight.requests.per.connection).
  static constexpr size_t in_flight_total_max = 16'384;
  static constexpr size_t in_flight_floor = 5;
  static constexpr size_t refused_max = 100;
  // Connections that the client has closed, and that are kept for the answers that it is owed.
  static constexpr size_t half_closed_max = 32;
  static constexpr int64_t half_closed_ms_max = 30'000;
  // Log lines in a second about closed connections that had not authenticated.
  static constexpr size_t login_warnings_max = 20;

  void set_limits(const ServerLimits& limits);
  void set_recorder(EvidenceRecorder* recorder) { recorder_ = recorder; }
  void set_quotas(Quotas& quotas) { quotas_ = &quotas; }
  void set_descriptors(DescriptorBudget& descriptors) { descriptors_ = &descriptors; }

  // It holds for new connections, and for later logins of open ones.
  void set_security(const std::string& listener, ListenerSecurity security);
  const ListenerSecurity* security_of(const std::string& listener) const;  // null: PLAINTEXT
  // The connection's client has proven that it is this user.
  void admit(uint64_t connection_id, const std::string& user);

  // Binds now. start() begins to serve clients, start_controller_listeners() other nodes.
  Result<int32_t> listen(const ListenAddress& address, bool is_controller_listener);
  void close_listener(const std::string& name);  // and its connections
  void start_controller_listeners();
  void start();
  void stop();  // closes listeners and connections

  Writer take_writer(uint64_t connection_id);
  void reply(uint64_t connection_id, uint64_t sequence, Writer&& response);
  void reply_nothing(uint64_t connection_id, uint64_t sequence);
  void close(uint64_t connection_id, std::string_view reason);
  // For a request that takes more than one event (node/scheduling/turns.h): its connection's next
  // frames wait, until release().
  void hold(uint64_t connection_id);
  void release(uint64_t connection_id);
  // Whether the client has closed its side, also if its last requests are not read yet.
  bool client_has_left(uint64_t connection_id);
  // The next requests of a client above a quota wait for so long.
  void mute(uint64_t connection_id, int64_t duration_ms);
  // Null if the connection is closed.
  Caller* caller_of(uint64_t connection_id);
  Connection* find(uint64_t connection_id);

  // Sends answers that were made outside a connection's own turn, and removes closed connections.
  // True if it handled more requests. The node calls it at the end of every event.
  bool finish_event();

  size_t connections() const { return connections_.size(); }
  size_t connections_of(std::string_view listener) const;

 private:
  class Acceptor;

  // server_accept.cc
  void accept(Acceptor& acceptor, int fd);
  void begin_reading(Connection& connection);
  bool find_descriptor(const Acceptor& acceptor);
  bool exceeds_quota(const Acceptor& acceptor, const std::string& host, int fd);
  Connection* least_recently_used(const std::function<bool(Connection&)>& among);
  void close_excess_connections();
  void look_up_new_hosts();
  void look_up(const std::string& host);
  void apply_connection_limits();
  ConnectionQuotas& quotas_of(bool controller_listener) {
    return controller_listener ? controller_quotas_ : broker_quotas_;
  }
  void resume_accepting();
  void stop_accepting();

  // server_security.cc
  TlsRole tls_role(const Caller& info);
  void await_authentication(Connection& connection);
  void end_authentication(uint64_t connection_id);
  bool may_warn_of_login();
  void on_login_input(Connection& connection) override;
  bool reserve_login_memory(uint64_t connection_id, size_t bytes) override;

  void watch_idle();
  void arm_idle(int64_t at_ms);
  int64_t quiet_check_ms() const;
  void check_idle();
  void handle_frames_left();
  void count_connections();
  void serve_large_requests();

  // ConnectionOwner
  void on_frame(Connection& connection, uint64_t sequence, std::span<uint8_t> frame) override;
  void on_invalid_length(Connection& connection, int32_t length) override {
    sink_.on_invalid_length(connection.info(), length);
  }
  void on_input_ended(Connection& connection) override;
  void on_closed(Connection& connection, std::string_view reason) override;
  void on_answered_later(Connection& connection) override;
  void on_frames_left(Connection& connection) override;
  void send_later(Connection& connection, uint64_t sequence, Writer&& response,
                  int64_t delay_ms) override;
  RequestMemory& request_memory() override { return request_memory_; }
  void on_unsent(Connection& connection, size_t bytes, bool progress) override;
  size_t requests_in_flight_max() const override { return in_flight_max_; }
  int64_t now_ms() const override { return now_ms_; }

  EventLoop& loop_;
  Timers& timers_;
  const int64_t& now_ms_;
  RequestSink& sink_;
  ServerLimits limits_;
  EvidenceRecorder* recorder_ = nullptr;
  Quotas* quotas_ = nullptr;
  DescriptorBudget* descriptors_ = nullptr;
  int64_t descriptors_warned_ms_ = 0;
  PeerLookup peer_lookup_{loop_};
  std::map<uint64_t, TimerId> half_closed_;  // by connection: its deadline
  std::map<std::string, ListenerSecurity> security_;
  std::shared_ptr<StepQueue> handshakes_ = std::make_shared<StepQueue>(loop_);
  std::shared_ptr<StepQueue> logins_ = std::make_shared<StepQueue>(loop_);
  Unauthenticated unauthenticated_;
  std::map<uint64_t, TimerId> login_deadlines_;  // by connection
  size_t login_warnings_ = 0;                    // in this second
  std::set<int> refused_;  // sockets that are closed later, because of a quota
  std::vector<std::unique_ptr<Acceptor>> acceptors_;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_;
  ConnectionQuotas broker_quotas_;
  ConnectionQuotas controller_quotas_;
  Resolver resolver_;
  std::map<std::string, std::string> address_of_host_;  // of overrides and of quotas
  size_t lookups_before_start_ = 0;                     // clients wait for them
  std::vector<uint64_t> answered_later_;
  std::deque<uint64_t> frames_left_;                 // connections that wait for their next turn
  std::vector<std::unique_ptr<Connection>> closed_;  // until the event ends
  RequestMemory request_memory_;
  UnsentAnswers unsent_answers_;
  size_t in_flight_max_ = Connection::requests_in_flight_max;
  bool memory_timer_set_ = false;
  uint64_t last_connection_id_ = 0;
  bool started_ = false;
  bool controller_listeners_started_ = false;
  TimerId idle_timer_ = 0;
  int64_t idle_timer_ms_ = INT64_MAX;
};

}  // namespace kafka
