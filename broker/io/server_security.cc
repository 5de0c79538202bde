// Server: connections that have yet to finish their TLS handshake or their SASL login.
#include <fmt/format.h>

#include <utility>

#include "broker/base/loggers.h"
#include "broker/evidence/recorder.h"
#include "broker/io/log_format.h"
#include "broker/io/server.h"

namespace kafka {

void Server::set_security(const std::string& listener, ListenerSecurity security) {
  security_[listener] = std::move(security);
}

const ListenerSecurity* Server::security_of(const std::string& listener) const {
  const auto found = security_.find(listener);
  return found != security_.end() ? &found->second : nullptr;
}

TlsRole Server::tls_role(const Caller& info) {
  const ListenerSecurity* security = security_of(info.listener);
  if (security == nullptr) {
    return {};
  }
  const auto on_established = [this, security, id = info.id](
                                  const std::optional<std::string>& subject,
                                  std::string_view version) -> Result<> {
    if (Connection* connection = find(id)) {
      connection->info().tls_version = version;
    }
    if (security->uses_sasl()) {
      return {};  // The SASL login, not the certificate, determines the principal.
    }
    const auto name = subject ? security->principals.name_for(*subject) : "ANONYMOUS";
    if (!name) {
      return fail(ErrorCode::SaslAuthenticationFailed,
                  fmt::format("no rule of ssl.principal.mapping.rules matches {}",
                              subject == "" ? "the empty subject" : *subject));
    }
    admit(id, *name);
    return {};
  };
  return {.context = security->tls,
          .handshakes = handshakes_,
          .address = info.peer_host,
          .on_established = on_established,
          .reserve = [this, id = info.id](size_t bytes) { reserve_login_memory(id, bytes); }};
}

void Server::await_authentication(Connection& connection) {
  const ListenerSecurity* security = security_of(connection.info().listener);
  if (security == nullptr) {
    return;
  }
  connection.set_awaits_login(true);
  if (security->uses_sasl()) {
    connection.set_max_frame_bytes(security->sasl_frame_bytes_max, "sasl.server.max.receive.size");
  }
  const uint64_t id = connection.id();
  login_deadlines_[id] =
      timers_.run_at(now_ms_ + Unauthenticated::time_ms_max, now_ms_, [this, id] {
        close(id,
              fmt::format("it has not authenticated within {} ms", Unauthenticated::time_ms_max));
      });
  const size_t waiting_steps = handshakes_->size() + logins_->size();
  if (const auto last = unauthenticated_.add({connection.host(), id}, waiting_steps)) {
    close(*last, *last == id ? "too many other clients wait to authenticate"
                             : "it has not authenticated, and newer clients wait to");
  }
}

void Server::on_login_input(Connection& connection) {
  logins_->add(connection.host(), [this, id = connection.id()] {
    if (logins_->size() > Unauthenticated::waiting_steps_max && client_has_left(id)) {
      close(id, "");  // its client has given up meanwhile
    }
    Connection* waiting = find(id);
    if (waiting != nullptr) {
      waiting->read_input();
    }
    return waiting != nullptr;
  });
}

bool Server::reserve_login_memory(uint64_t connection_id, size_t bytes) {
  while (const std::optional<uint64_t> last = unauthenticated_.reserve(connection_id, bytes)) {
    close(*last, "it has not authenticated, and there is no memory for its large message");
    if (*last == connection_id) {
      return false;
    }
  }
  return true;
}

// Limits the rate of warnings about logins, because any client could fill a disk with them.
bool Server::may_warn_of_login() {
  constexpr int64_t second_ms = 1000;
  if (login_warnings_++ == 0) {
    timers_.run_at(now_ms_ + second_ms, now_ms_, [this] {
      if (const size_t all = std::exchange(login_warnings_, 0); all > login_warnings_max) {
        log_warn(socket_logger, "Closed {} more connections that had not authenticated",
                 all - login_warnings_max);
      }
    });
  }
  return login_warnings_ <= login_warnings_max;
}

void Server::end_authentication(uint64_t connection_id) {
  if (const auto waiting = login_deadlines_.extract(connection_id)) {
    timers_.cancel(waiting.mapped());
    unauthenticated_.remove(connection_id);
  }
}

void Server::admit(uint64_t connection_id, const std::string& user) {
  end_authentication(connection_id);
  if (Connection* connection = find(connection_id)) {
    Caller& info = connection->info();
    info.principal = "User:" + user;
    connection->set_awaits_login(false);
    connection->set_max_frame_bytes(limits_.request_bytes_max);
    log_debug(socket_logger, "{}:{} on {} is authenticated as {}", info.peer_host, info.peer_port,
              info.listener, info.principal);
    if (recorder_ != nullptr) {
      recorder_->on_state(evidence::Login{info.principal, info.sasl_mechanism, info.tls_version},
                          connection_id);
    }
  }
}

}  // namespace kafka
