#include "broker/client/network_config.h"

#include <sys/socket.h>

#include <algorithm>

#include "protocol/saturating.h"

namespace kafka {

int64_t Backoff::after(int64_t earlier_failures) const {
  const int64_t factor = int64_t{1} << std::min<int64_t>(earlier_failures, 30);
  return std::min(mul_sat(first_ms, factor), max_ms);
}

ToolResult<NetworkConfig> NetworkConfig::make(const ClientConfig& config,
                                              std::string_view bootstrap) {
  NetworkConfig made;
  made.bootstrap = TRY(parse_bootstrap(bootstrap));
  made.client_id = config.text("client.id");
  made.request_timeout_ms = config.int32("request.timeout.ms");
  made.idle_max_ms = config.number("connections.max.idle.ms");
  made.metadata_age_max_ms = config.number("metadata.max.age.ms");
  made.rebootstraps = config.text("metadata.recovery.strategy") == "rebootstrap";
  made.retry_backoff = {config.number("retry.backoff.ms"), config.number("retry.backoff.max.ms")};
  // As in Java, reconnect.backoff.ms alone is a constant pause.
  const bool is_constant =
      config.is_given("reconnect.backoff.ms") && !config.is_given("reconnect.backoff.max.ms");
  made.reconnect_backoff = {
      config.number("reconnect.backoff.ms"),
      config.number(is_constant ? "reconnect.backoff.ms" : "reconnect.backoff.max.ms")};
  made.setup_timeout = {config.number("socket.connection.setup.timeout.ms"),
                        config.number("socket.connection.setup.timeout.max.ms")};
  made.send_buffer_bytes = config.int32("send.buffer.bytes");
  made.receive_buffer_bytes = config.int32("receive.buffer.bytes");
  const std::string& family = config.text("broker.address.family");
  made.address_family = family == "v4" ? AF_INET : family == "v6" ? AF_INET6 : AF_UNSPEC;
  if (config.uses_tls()) {
    made.tls = TRY(make_tls_context(config));
  }
  if (config.uses_sasl()) {
    made.sasl = TRY(make_sasl_login(config));
  }
  return made;
}

}  // namespace kafka
