// NetworkConfig: the settings for connections and retries that the producer, the consumer and the
// admin client share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/client_config.h"
#include "broker/client/sasl.h"
#include "broker/client/tls.h"

namespace kafka {

// A time that doubles with each failure, up to a limit.
struct Backoff {
  int64_t first_ms = 0;
  int64_t max_ms = 0;

  [[nodiscard]] int64_t after(int64_t earlier_failures) const;
};

// How long the client waits for a silent broker if it could ask another one. The kernel accepts
// connections for a paused process, so only a timeout detects it.
inline constexpr int64_t first_look_ms = 500;

struct NetworkConfig {
  std::vector<HostPort> bootstrap;
  std::string client_id;
  std::string software_name = "kraftlab-tools";
  bool warns = true;  // Whether failures that the client retries are reported on stderr.
  int32_t request_timeout_ms = 0;
  int64_t idle_max_ms = 0;
  int64_t metadata_age_max_ms = 0;
  bool rebootstraps = true;
  Backoff retry_backoff;
  Backoff reconnect_backoff;
  Backoff setup_timeout;
  int32_t send_buffer_bytes = 0;  // With 0 or less, the operating system chooses the size.
  int32_t receive_buffer_bytes = 0;
  int address_family = 0;
  std::optional<TlsContext> tls;
  std::optional<SaslLogin> sasl;

  [[nodiscard]] static ToolResult<NetworkConfig> make(const ClientConfig& config,
                                                      std::string_view bootstrap);
};

}  // namespace kafka
