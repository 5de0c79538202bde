#include "broker/io/server.h"

#include <algorithm>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr int64_t buffers_idle_ms = 10'000;  // buffers of a connection this quiet are given back
constexpr size_t turns_per_event_max = 8;  // of connections that sent many requests at once

}  // namespace

void Server::set_limits(const ServerLimits& limits) {
  limits_ = limits;
  look_up_new_hosts();
  apply_connection_limits();
  request_memory_.set_max(limits.requests_bytes_max > 0
                              ? static_cast<size_t>(limits.requests_bytes_max)
                              : RequestMemory::default_max_bytes);
}

void Server::stop() {
  stop_accepting();
  std::vector<Connection*> open;
  for (const auto& [id, connection] : connections_) {
    open.push_back(connection.get());
  }
  for (Connection* connection : open) {
    connection->close_at_once();
  }
  closed_.clear();
}

void Server::count_connections() {
  if (descriptors_ != nullptr) {
    descriptors_->set_sockets(connections_.size() + refused_.size());
  }
  in_flight_max_ = std::clamp(in_flight_total_max / std::max<size_t>(1, connections_.size()),
                              in_flight_floor, Connection::requests_in_flight_max);
}

// --- quiet connections: first their buffers go, then they are closed

// One timer at most. While somebody was active lately it looks every few seconds; then it sleeps
// until the first connection could expire.
void Server::watch_idle() {
  int64_t next = INT64_MAX;
  for (const auto& [id, connection] : connections_) {
    if (connection->holds_buffers()) {
      next = std::min(next, now_ms_ + buffers_idle_ms);
    }
    if (limits_.idle_ms_max > 0 && !connection->is_closed()) {
      const int64_t since = std::min(connection->last_active_ms(), connection->frame_began_ms());
      next = std::min(next, add_sat(since, limits_.idle_ms_max));
    }
  }
  if (next != INT64_MAX) {
    arm_idle(std::max(next, now_ms_ + 1));
  }
}

int64_t Server::quiet_check_ms() const {
  return limits_.idle_ms_max > 0 ? std::min(limits_.idle_ms_max, buffers_idle_ms) : buffers_idle_ms;
}

void Server::arm_idle(int64_t at_ms) {
  if (idle_timer_ms_ <= at_ms) {
    return;
  }
  timers_.cancel(idle_timer_);
  idle_timer_ms_ = at_ms;
  idle_timer_ = timers_.run_at(at_ms, now_ms_, [this] {
    idle_timer_ms_ = INT64_MAX;
    check_idle();
    watch_idle();
  });
}

void Server::check_idle() {
  std::vector<Connection*> expired;
  for (const auto& [id, connection] : connections_) {
    const int64_t quiet_ms = now_ms_ - connection->last_active_ms();
    const bool stalled = now_ms_ - connection->frame_began_ms() >= limits_.idle_ms_max;
    if (limits_.idle_ms_max > 0 && (quiet_ms >= limits_.idle_ms_max || stalled)) {
      expired.push_back(connection.get());
    } else if (quiet_ms >= buffers_idle_ms) {
      connection->release_buffers();
    }
  }
  for (Connection* connection : expired) {
    log_debug(socket_logger,
              "{}:{} was silent, or busy with one request, for connections.max.idle.ms",
              connection->info().peer_host, connection->info().peer_port);
    connection->close("");
  }
}

// --- requests and responses

void Server::on_frame(Connection& connection, uint64_t sequence, std::span<uint8_t> frame) {
  arm_idle(now_ms_ + quiet_check_ms());
  if (connection.awaits_login() && sequence >= Unauthenticated::requests_max) {
    connection.close(fmt::format("it has sent {} requests, and has not logged in", sequence));
    return;
  }
  sink_.on_request(connection.info(), sequence, frame);
}

Connection* Server::find(uint64_t connection_id) {
  const auto found = connections_.find(connection_id);
  return found == connections_.end() ? nullptr : found->second.get();
}

Writer Server::take_writer(uint64_t connection_id) {
  Connection* connection = find(connection_id);
  return connection != nullptr ? connection->take_writer() : Writer{};
}

void Server::reply(uint64_t connection_id, uint64_t sequence, Writer&& response) {
  if (Connection* connection = find(connection_id)) {
    connection->reply(sequence, std::move(response));
  }
}

void Server::reply_nothing(uint64_t connection_id, uint64_t sequence) {
  if (Connection* connection = find(connection_id)) {
    connection->reply_nothing(sequence);
  }
}

void Server::close(uint64_t connection_id, std::string_view reason) {
  if (Connection* connection = find(connection_id)) {
    connection->close(reason);
  }
}

void Server::hold(uint64_t connection_id) {
  if (Connection* connection = find(connection_id)) {
    connection->hold();
  }
}

void Server::release(uint64_t connection_id) {
  if (Connection* connection = find(connection_id)) {
    connection->release();
  }
}

void Server::mute(uint64_t connection_id, int64_t duration_ms) {
  if (Connection* connection = find(connection_id)) {
    connection->mute_until(now_ms_ + duration_ms);
    timers_.run_at(now_ms_ + duration_ms, now_ms_, [this, connection_id] {
      if (Connection* muted = find(connection_id)) {
        muted->unmute();
      }
    });
  }
}

bool Server::client_has_left(uint64_t connection_id) {
  Connection* connection = find(connection_id);
  return connection != nullptr && (connection->is_closed() || connection->client_has_left());
}

size_t Server::connections_of(std::string_view listener) const {
  return static_cast<size_t>(std::ranges::count_if(
      connections_, [&](const auto& each) { return each.second->info().listener == listener; }));
}

Caller* Server::caller_of(uint64_t connection_id) {
  Connection* connection = find(connection_id);
  return connection != nullptr ? &connection->info() : nullptr;
}

void Server::on_answered_later(Connection& connection) {
  answered_later_.push_back(connection.info().id);
}

void Server::on_frames_left(Connection& connection) {
  frames_left_.push_back(connection.info().id);
  if (frames_left_.size() == 1) {
    loop_.post([this] { handle_frames_left(); });
  }
}

// A few connections at a time; between two such events everybody else is served.
void Server::handle_frames_left() {
  const size_t now = std::min(frames_left_.size(), turns_per_event_max);
  for (size_t i = 0; i < now; ++i) {
    if (Connection* connection = find(frames_left_[i])) {
      connection->go_on();
    }
  }
  frames_left_.erase(frames_left_.begin(), frames_left_.begin() + static_cast<ptrdiff_t>(now));
  if (!frames_left_.empty()) {
    loop_.post([this] { handle_frames_left(); });
  }
}

void Server::send_later(Connection& connection, uint64_t sequence, Writer&& response,
                        int64_t delay_ms) {
  auto held = std::make_shared<Writer>(std::move(response));
  timers_.run_at(now_ms_ + delay_ms, now_ms_, [this, id = connection.info().id, sequence, held] {
    if (Connection* waiting = find(id)) {
      waiting->end_delay(sequence, std::move(*held));
    }
  });
}

void Server::on_unsent(Connection& connection, size_t bytes, bool progress) {
  unsent_answers_.set(connection.info().id, bytes, progress, now_ms_);
  while (const std::optional<uint64_t> last = unsent_answers_.gives_way()) {
    close(*last, "its client does not read its answers, and others need the memory");
  }
}

// Large requests that wait for memory; see request_memory.h.
void Server::serve_large_requests() {
  if (request_memory_.take_news()) {
    request_memory_.serve(now_ms_);
  }
  if (request_memory_.waiting() > 0 && !memory_timer_set_) {
    memory_timer_set_ = true;
    timers_.run_at(now_ms_ + RequestMemory::check_ms, now_ms_, [this] {
      memory_timer_set_ = false;
      request_memory_.serve(now_ms_);
    });
  }
}

// Whether the client still reads shows only when an answer is sent.
void Server::on_input_ended(Connection& connection) {
  sink_.on_disconnect(connection.info());
  if (connection.is_closed()) {
    return;
  }
  if (half_closed_.size() == half_closed_max) {
    const auto oldest = half_closed_.extract(half_closed_.begin());
    timers_.cancel(oldest.mapped());
    close(oldest.key(), "");
  }
  const uint64_t id = connection.id();
  half_closed_[id] =
      timers_.run_at(now_ms_ + half_closed_ms_max, now_ms_, [this, id] { close(id, ""); });
}

void Server::on_closed(Connection& connection, std::string_view reason) {
  const Caller& info = connection.info();
  if (!reason.empty() && (!connection.awaits_login() || may_warn_of_login())) {
    log_warn(socket_logger, "Closing the connection from {}:{} on {} (client.id {}): {}",
             info.peer_host, info.peer_port, info.listener, info.client_id, reason);
  }
  quotas_of(info.is_controller_listener).closed(info.listener, info.peer_host);
  unsent_answers_.set(info.id, 0, false, now_ms_);
  end_authentication(info.id);
  if (const auto deadline = half_closed_.extract(info.id)) {
    timers_.cancel(deadline.mapped());
  }
  sink_.on_closed(info.id);
  const auto found = connections_.find(info.id);
  closed_.push_back(std::move(found->second));
  connections_.erase(found);
  count_connections();
}

bool Server::finish_event() {
  const bool any = !answered_later_.empty();
  std::vector<uint64_t> answered;
  answered.swap(answered_later_);
  for (const uint64_t id : answered) {
    if (Connection* connection = find(id)) {
      connection->flush();
    }
  }
  serve_large_requests();
  if (!closed_.empty()) {
    closed_.clear();
    resume_accepting();
  }
  return any;
}

}  // namespace kafka
