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
  const auto on_established = [this, security, id = info.id](const std::string& subject,
                                                             std::string_view version) -> Result<> {
    if (Connection* connection = find(id)) {
      connection->info().tls_version = version;
    }
    if (security->uses_sasl()) {
      return {};  // which names the principal
    }
    const auto name = subject.empty() ? "ANONYMOUS" : security->principals.name_for(subject);
    if (!name) {
      return fail(ErrorCode::SaslAuthenticationFailed,
                  fmt::format("no rule of ssl.principal.mapping.rules matches {}", subject));
    }
    admit(id, *name);
    return {};
  };
  return {.context = security->tls, .handshakes = handshakes_, .on_established = on_established};
}

void Server::await_authentication(Connection& connection) {
  const ListenerSecurity* security = security_of(connection.info().listener);
  if (security == nullptr) {
    return;
  }
  if (unauthenticated_.size() == unauthenticated_max) {
    close(unauthenticated_.begin()->first, "it has not authenticated, and newer clients wait to");
  }
  if (security->uses_sasl()) {
    connection.set_max_frame_bytes(security->sasl_frame_bytes_max, "sasl.server.max.receive.size");
  }
  const uint64_t id = connection.info().id;
  unauthenticated_[id] = timers_.run_at(now_ms_ + authentication_ms_max, now_ms_, [this, id] {
    close(id, fmt::format("it has not authenticated within {} ms", authentication_ms_max));
  });
}

void Server::end_authentication(uint64_t connection_id) {
  if (const auto waiting = unauthenticated_.extract(connection_id)) {
    timers_.cancel(waiting.mapped());
  }
}

void Server::admit(uint64_t connection_id, const std::string& user) {
  end_authentication(connection_id);
  if (Connection* connection = find(connection_id)) {
    Caller& info = connection->info();
    info.principal = "User:" + user;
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
