// UnregisterController: removes the registration of a controller (KIP-1312).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocol/api_keys.h"
#include "protocol/message.h"

namespace kafka {

struct UnregisterControllerRequest {
  static constexpr ApiKey key = ApiKey::UnregisterController;
  static constexpr int16_t min_version = 0;
  static constexpr int16_t max_version = 0;
  static constexpr int16_t flexible_since = 0;

  int32_t controller_id = 0;

  bool operator==(const UnregisterControllerRequest&) const = default;
  static constexpr void wire(auto& m, auto& w) { w("controller_id", m.controller_id); }
};

struct UnregisterControllerResponse {
  static constexpr ApiKey key = ApiKey::UnregisterController;
  static constexpr int16_t min_version = 0;
  static constexpr int16_t max_version = 0;
  static constexpr int16_t flexible_since = 0;

  int32_t throttle_time_ms = 0;
  int16_t error_code = 0;
  std::optional<std::string> error_message = "";

  bool operator==(const UnregisterControllerResponse&) const = default;
  static constexpr void wire(auto& m, auto& w) {
    w("throttle_time_ms", m.throttle_time_ms);
    w("error_code", m.error_code);
    w("error_message", m.error_message, nullable(0));
  }
};

}  // namespace kafka
