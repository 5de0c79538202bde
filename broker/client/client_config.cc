#include "broker/client/client_config.h"

#include <fmt/format.h>

#include "broker/base/check.h"
#include "broker/client/common/text.h"
#include "broker/client/librdkafka_names.h"
#include "broker/config/config_def.h"

namespace kafka {

namespace {

using PropertyType = ClientProperty::Type;

std::vector<ClientProperty> all_client_properties() {
  std::vector<ClientProperty> all(java_client_properties().begin(), java_client_properties().end());
  all.insert(all.end(), librdkafka_properties().begin(), librdkafka_properties().end());
  return all;
}

// Normalizes a boolean to "true" or "false". As in librdkafka, t, f, 1 and 0 are valid too.
std::optional<std::string> boolean_word(std::string_view value) {
  const std::string word = lower_case(value);
  if (word == "true" || word == "t" || word == "1") {
    return "true";
  }
  if (word == "false" || word == "f" || word == "0") {
    return "false";
  }
  return std::nullopt;
}

bool is_listed_in(std::string_view words, std::string_view word) {
  return fmt::format(", {},", words).contains(fmt::format(", {},", word));
}

}  // namespace

ToolResult<ClientConfig> ClientConfig::make(ClientKind kind, const ClientProperties& properties) {
  ClientConfig config;
  config.given_ = with_java_names(properties);
  const std::vector<ClientProperty> known = all_client_properties();
  const auto applies = [&](const ClientProperty& property) {
    return property.clients.contains(static_cast<char>(kind));
  };
  std::vector<std::string> names;
  for (const ClientProperty& property : known) {
    names.emplace_back(property.name);
    if (applies(property)) {
      TRY(config.take(property));
    }
  }
  for (const ClientProperty& property : known) {
    if (applies(property)) {
      TRY(config.check_support(property));
    }
  }
  // The command add-controller receives a server's whole configuration, so it does not warn of
  // unknown properties.
  if (kind != ClientKind::Admin || !config.is_given("node.id")) {
    warn_about_unknown(config.given_, names, "Kafka's clients");
  }
  return config;
}

ToolResult<> ClientConfig::take(const ClientProperty& property) {
  std::string& value = values_[std::string(property.name)];
  value = trim(text_of(given_, property.name, property.default_value));
  if (property.type == PropertyType::Boolean) {
    const auto word = boolean_word(value);
    if (!word) {
      return invalid(property.name, "Expected value to be either true or false");
    }
    value = *word;
    return {};
  }
  if (property.type == PropertyType::Short || property.type == PropertyType::Int ||
      property.type == PropertyType::Long) {
    return is_given(property.name) ? check_number(property) : ToolResult<>();
  }
  if (property.type == PropertyType::Double && !check_value({.type = ConfigType::Double}, value)) {
    return invalid(property.name, "Not a number of type DOUBLE");
  }
  if (property.allowed.empty()) {
    return {};
  }
  const std::string words = lower_case(property.allowed);
  const bool any_case = words != property.allowed;
  if (!is_listed_in(words, any_case ? lower_case(value) : value)) {
    return invalid(property.name,
                   fmt::format("String must be one of{}: {}", any_case ? " (case insensitive)" : "",
                               property.allowed));
  }
  value = lower_case(value);
  return {};
}

ToolResult<> ClientConfig::check_number(const ClientProperty& property) const {
  const bool is_long = property.type == PropertyType::Long;
  const bool is_short = property.type == PropertyType::Short;
  const int64_t largest = is_long ? INT64_MAX : is_short ? INT16_MAX : INT32_MAX;
  const auto value = parse_number(text(property.name), -largest - 1, largest);
  if (!value) {
    return invalid(property.name, fmt::format("Not a number of type {}", is_long    ? "LONG"
                                                                         : is_short ? "SHORT"
                                                                                    : "INT"));
  }
  const size_t dots = property.allowed.find("..");
  if (dots == std::string_view::npos) {
    return {};
  }
  const auto low = parse_number(property.allowed.substr(0, dots), INT64_MIN, INT64_MAX);
  const auto high = parse_number(property.allowed.substr(dots + 2), INT64_MIN, INT64_MAX);
  if (low && *value < *low) {
    return invalid(property.name, fmt::format("Value must be at least {}", *low));
  }
  if (high && *value > *high) {
    return invalid(property.name, fmt::format("Value must be no more than {}", *high));
  }
  return {};
}

ToolResult<> ClientConfig::check_support(const ClientProperty& property) const {
  const std::string_view name = property.name;
  const bool is_unused =
      (name.starts_with("ssl.") && !uses_tls()) || (name.starts_with("sasl.") && !uses_sasl()) ||
      (name.starts_with("sasl.oauthbearer.") && text("sasl.mechanism") != "OAUTHBEARER");
  if (is_unused || text(name).empty() ||
      lower_case(text(name)) == lower_case(property.default_value)) {
    return {};
  }
  if (property.support == ClientProperty::Support::Refused) {
    return tool_failure(config_exception,
                        fmt::format("{} is not supported by kraftlab's tools. Remove the property, "
                                    "or use Apache Kafka's tool.",
                                    name));
  }
  if (property.support == ClientProperty::Support::WithoutMeaning) {
    warn_about_config(fmt::format("{} has no effect in kraftlab's tools.", name));
  }
  return {};
}

const std::string& ClientConfig::text(std::string_view name) const {
  const auto found = values_.find(name);
  CHECK(found != values_.end(), "{} is not in the table", name);
  return found->second;
}

int64_t ClientConfig::number(std::string_view name) const {
  const auto value = parse_number(text(name), INT64_MIN, INT64_MAX);
  CHECK(value.has_value(), "{} is not a number", name);
  return *value;
}

int32_t ClientConfig::int32(std::string_view name) const {
  return static_cast<int32_t>(number(name));
}

bool ClientConfig::flag(std::string_view name) const {
  return text(name) == "true";
}

std::vector<std::string> ClientConfig::list(std::string_view name) const {
  std::vector<std::string> items;
  for (const std::string& item : split(text(name), ',')) {
    if (!trim(item).empty()) {
      items.emplace_back(trim(item));
    }
  }
  return items;
}

Settings ClientConfig::settings() const {
  const auto find = [this](std::string_view name) {
    return is_given(name) || !text(name).empty() ? std::optional(text(name)) : std::nullopt;
  };
  return {find, warn_about_config};
}

std::unexpected<ToolError> ClientConfig::invalid(std::string_view name,
                                                 std::string_view why) const {
  return tool_failure(config_exception, fmt::format("Invalid value {} for configuration {}: {}",
                                                    text(name), name, why));
}

}  // namespace kafka
