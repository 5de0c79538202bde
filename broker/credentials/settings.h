// Settings: the ssl.* and sasl.* values of a listener, of a client, or of a JAAS module.
#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/base/warn.h"

namespace kafka {

struct Settings {
  std::function<std::optional<std::string>(std::string_view name)> find;
  Warn warn;  // This callback may be copied, and called on another thread.

  // Returns a setting's value, or an empty string if it is not set.
  std::string text(std::string_view name) const { return find(name).value_or(""); }
};

// Whether the value of a sasl.*.class setting is empty or names one of Apache Kafka's defaults.
inline bool is_default_sasl_class(std::string_view value) {
  constexpr std::string_view package = "org.apache.kafka.common.security.";
  constexpr auto classes = std::to_array<std::string_view>(
      {"authenticator.DefaultLogin", "authenticator.SaslClientCallbackHandler",
       "oauthbearer.internals.OAuthBearerRefreshingLogin",
       "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler",
       "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
       "plain.internals.PlainServerCallbackHandler"});
  return value.empty() || (value.starts_with(package) &&
                           std::ranges::count(classes, value.substr(package.size())) > 0);
}

}  // namespace kafka
