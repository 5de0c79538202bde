#include "labs/drills/engine/catalog_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "broker/base/text.h"

namespace kraftlab::drills {
namespace {

struct KeyFormat {
  std::string_view name;
  // A simple type of has_type(), a table of table_formats(), or "[TYPE]" for a list of them.
  std::string_view type;
  bool is_required = false;
};
using TableFormat = std::vector<KeyFormat>;

const std::map<std::string_view, TableFormat>& table_formats() {
  constexpr bool required = true;
  const auto with_text = [](TableFormat keys) {
    keys.append_range(
        TableFormat{{"en", "a string", required}, {"ru", "a string"}, {"variant", "a value"}});
    return keys;
  };
  const auto with_shared_keys = [](TableFormat keys) {
    keys.append_range(TableFormat{{"task", "text"},
                                  {"variables", "a table"},
                                  {"node_settings", "a string"},
                                  {"prepare", "[a string]"},
                                  {"setup", "[a string]"},
                                  {"topics", "[topic]"},
                                  {"services", "[service]"},
                                  {"rules", "[rule]"}});
    return keys;
  };
  static const std::map<std::string_view, TableFormat> formats = {
      {"shop", with_shared_keys({})},
      {"drill", with_shared_keys({{"complaint", "a string", required},
                                  {"difficulty", "a number", required},
                                  {"minutes", "a number", required},
                                  {"ends_course", "true or false"},
                                  {"ticket", "text", required},
                                  {"without_rule", "a string"},
                                  {"folded_rules", "[a string]"},
                                  {"disposable", "a string"},
                                  {"cause", "cause", required},
                                  {"hints", "[text]", required},
                                  {"review", "[section]", required}})},
      {"text", with_text({})},
      {"topic",
       {{"name", "a string", required},
        {"keep_ms", "a value"},
        {"only_last_values", "true or false"}}},
      {"service", with_text({{"name", "a string", required}, {"settings", "[a string]"}})},
      {"rule", with_text({{"id", "a string", required}, {"guards", "[guard]"}})},
      {"guard", with_text({{"code", "a string", required},
                           {"measure", "a string", required},
                           {"min", "a value"},
                           {"max", "a value"},
                           {"ok", "text"}})},
      {"cause", {{"measure", "a string", required}, {"min", "a value"}, {"max", "a value"}}},
      {"section",
       with_text(
           {{"id", "a string", required}, {"commands", "[a string]"}, {"finding", "a string"}})},
  };
  return formats;
}

bool has_type(const toml::node& node, std::string_view type) {
  return (node.is_string() && (type == "a string" || type == "a value")) ||
         (node.is_integer() && (type == "a number" || type == "a value")) ||
         (node.is_boolean() && type == "true or false") || (node.is_table() && type == "a table");
}

std::string mistake_at(const toml::node& node, std::string_view what) {
  return fmt::format("line {}: {}", node.source().begin.line, what);
}

std::optional<std::string> mistake_in_value(const toml::node& node, std::string_view key,
                                            std::string_view type);

std::optional<std::string> mistake_in_table(const toml::table& table, const TableFormat& format) {
  std::vector<std::string_view> names;
  for (const KeyFormat& key : format) {
    names.push_back(key.name);
  }
  for (const auto& [name, node] : table) {
    const auto key = std::ranges::find(format, name.str(), &KeyFormat::name);
    if (key == format.end()) {
      return mistake_at(node, fmt::format("the key '{}' is unknown. This table takes {}",
                                          name.str(), kafka::join_with(", ", names)));
    }
    if (auto mistake = mistake_in_value(node, key->name, key->type)) {
      return mistake;
    }
  }
  for (const KeyFormat& key : format) {
    if (key.is_required && !table.contains(key.name)) {
      return mistake_at(table, fmt::format("the key '{}' is missing", key.name));
    }
  }
  return std::nullopt;
}

std::optional<std::string> mistake_in_value(const toml::node& node, std::string_view key,
                                            std::string_view type) {
  const bool is_list = type.starts_with('[');
  const auto format = table_formats().find(type);
  const bool is_table = format != table_formats().end();
  if (is_list && node.is_array()) {
    for (const toml::node& element : *node.as_array()) {
      if (auto mistake = mistake_in_value(element, key, type.substr(1, type.size() - 2))) {
        return mistake;
      }
    }
    return std::nullopt;
  }
  if (is_table && node.is_table()) {
    return mistake_in_table(*node.as_table(), format->second);
  }
  if (has_type(node, type)) {
    return std::nullopt;
  }
  const std::string_view expected = is_list             ? "a list"
                                    : is_table          ? "a table"
                                    : type == "a value" ? "a whole number or a string"
                                                        : type;
  return mistake_at(node, fmt::format("'{}' takes {}", key, expected));
}

}  // namespace

std::optional<std::string> find_format_mistake(const toml::table& file, CatalogFile kind) {
  return mistake_in_table(file, table_formats().at(kind == CatalogFile::Shop ? "shop" : "drill"));
}

}  // namespace kraftlab::drills
