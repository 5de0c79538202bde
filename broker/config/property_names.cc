#include "broker/config/property_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/properties.h"

namespace kafka {

namespace {

// The known properties among the words of a text.
std::set<std::string_view> properties_in(std::string_view text) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz.0123456789_-";
  std::set<std::string_view> found;
  for (size_t begin = text.find_first_of(letters); begin != text.npos;
       begin = text.find_first_of(letters)) {
    text.remove_prefix(begin);
    std::string_view word = text.substr(0, text.find_first_not_of(letters));
    text.remove_prefix(word.size());
    while (word.ends_with('.')) {
      word.remove_suffix(1);
    }
    if (word.find('.') != word.npos && find_broker_config(word) != nullptr) {
      found.insert(word);
    }
  }
  return found;
}

}  // namespace

PropertyNames::PropertyNames(const ConfigMap& properties, const ConfigMap& from_variables)
    : are_variables_(std::ranges::any_of(from_variables, [&](const auto& variable) {
        const auto found = properties.find(variable.first);
        return found != properties.end() && found->second == variable.second;
      })) {}

std::string PropertyNames::of(std::string_view property) const {
  return are_variables_ ? environment_name(property) : std::string(property);
}

std::string PropertyNames::line(std::string_view property, std::string_view value) const {
  return fmt::format("{}{}{}", of(property), are_variables_ ? ": " : "=", value);
}

std::string PropertyNames::translated(std::string message) const {
  if (!are_variables_) {
    return message;
  }
  std::vector<std::string> pairs;
  for (const std::string_view property : properties_in(message)) {
    pairs.push_back(fmt::format("{} is {}", property, environment_name(property)));
  }
  if (pairs.empty()) {
    return message;
  }
  return fmt::format("{}{} As a variable, {}", message, message.ends_with('.') ? "" : ".",
                     join_with(", ", pairs));
}

}  // namespace kafka
