#include "labs/cli/modernize/rejected_settings.h"

#include <fmt/format.h>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/legacy.h"

namespace kraftlab {

std::optional<std::string> why_rejected(SettingsOf owner, std::string_view setting) {
  constexpr std::string_view starts_of_variables = "$`%!{";
  std::string text(setting);
  std::erase_if(text, [](char c) { return std::string_view("\"'[]\\").contains(c); });
  const size_t equals = text.find('=');
  const size_t variable = text.find_first_of(starts_of_variables);
  if (equals == std::string::npos || variable < equals) {
    return std::nullopt;
  }
  const std::string_view name = kafka::trim(std::string_view(text).substr(0, equals));
  const bool is_of_topic = owner == SettingsOf::Topic;
  const kafka::ConfigDef* known =
      is_of_topic ? kafka::find_topic_config(name) : kafka::find_broker_config(name);
  if (known == nullptr) {  // A broker keeps an unknown setting, because a plugin may read it.
    const bool is_gone = is_of_topic || name.starts_with("zookeeper.") ||
                         kafka::note_on_key(name).value_or("").contains("no effect any more");
    return is_gone ? std::optional("Kafka 4 does not have this setting") : std::nullopt;
  }
  if (variable != std::string::npos) {
    return std::nullopt;
  }
  const auto good = kafka::check_value(*known, text.substr(equals + 1));
  if (good) {
    return std::nullopt;
  }
  return fmt::format("Kafka 4 rejects this value: {}", good.error().message);
}

std::vector<std::string> settings_in_list(std::string_view list) {
  std::vector<std::string> settings(1);
  bool is_in_brackets = false;
  for (const char c : list) {
    is_in_brackets = c == '[' || (is_in_brackets && c != ']');
    if (c == ',' && !is_in_brackets) {
      settings.emplace_back();
    } else {
      settings.back() += c;
    }
  }
  return settings;
}

}  // namespace kraftlab
