#include "broker/client/common/addresses.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/common/console.h"
#include "broker/client/common/given_file.h"
#include "broker/client/common/text.h"
#include "broker/config/properties.h"
#include "broker/config/quotes.h"

namespace kafka {

namespace {

std::optional<HostPort> parse_address(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) {
    return std::nullopt;
  }
  std::string_view host = text.substr(0, colon);
  if (const size_t scheme = host.find("://"); scheme != std::string_view::npos) {
    host.remove_prefix(scheme + 3);  // PLAINTEXT://host:port is taken too
  }
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  }
  const auto port = parse_number(text.substr(colon + 1), 0, 65535);
  if (!port) {
    return std::nullopt;
  }
  // Java resolves an empty host name to this machine.
  return HostPort{std::string(host.empty() ? "localhost" : host), static_cast<int32_t>(*port)};
}

void warn_about_encoding(const std::string& path, const UserText& file) {
  if (file.has_byte_order_mark) {
    warn_about_config(path + " begins with a byte order mark. Apache Kafka's tools would take it "
                             "for a part of the first line.");
  }
}

}  // namespace

ToolResult<std::vector<HostPort>> parse_bootstrap(std::string_view text) {
  std::vector<HostPort> addresses;
  for (const std::string& item : split(text, ',')) {
    const std::string_view trimmed = trim(item);
    if (trimmed.empty()) {
      continue;
    }
    const auto address = parse_address(trimmed);
    if (!address) {
      return tool_failure(config_exception,
                          fmt::format("Invalid url in bootstrap.servers: {}", trimmed));
    }
    addresses.push_back(*address);
  }
  if (addresses.empty()) {
    return tool_failure(config_exception,
                        "No resolvable bootstrap urls given in bootstrap.servers");
  }
  return addresses;
}

ToolResult<ClientProperties> read_client_properties(const std::string& path) {
  const UserText file = TRY(read_given_file(path, {"java.nio.file.NoSuchFileException", path, {}}, Encodings::Utf8OrLatin1));
  warn_about_encoding(path, file);
  auto parsed = decode_properties(file, warn_about_config);
  if (!parsed) {
    return tool_failure(illegal_argument, path + ": " + parsed.error().message);
  }
  ClientProperties properties;
  for (Property& property : *parsed) {
    const bool is_secret = property.key.ends_with("password") || property.key.ends_with("config");
    if (!is_secret && without_quotes(property.value)) {
      tool_log(Severity::Warning,
               fmt::format("{}: the quotes are part of the value of {}. Remove them: {}={}", path,
                           property.key, property.key, *without_quotes(property.value)),
               "org.apache.kafka.common.config.AbstractConfig");
    }
    properties[property.key] = std::move(property.value);
  }
  return properties;
}

ClientProperties parse_key_values(const std::vector<std::string>& arguments) {
  ClientProperties values;
  for (const std::string& argument : arguments) {
    const size_t equals = argument.find('=');
    values[argument.substr(0, equals)] =
        equals == std::string::npos ? "" : argument.substr(equals + 1);
  }
  return values;
}

std::string text_of(const ClientProperties& properties, std::string_view name,
                    std::string_view otherwise) {
  const auto found = properties.find(name);
  return found == properties.end() ? std::string(otherwise) : found->second;
}

void warn_about_unknown(const ClientProperties& properties, const std::vector<std::string>& known,
                        std::string_view owner) {
  for (const auto& [name, value] : properties) {
    if (std::ranges::find(known, name) == known.end()) {
      const auto meant = closest_word(name, known);
      warn_about_config(fmt::format("{} is not a property of {} and has no effect.{}", name, owner,
                                    meant ? " Did you mean " + *meant + "?" : ""));
    }
  }
}

void warn_about_config(std::string_view text) {
  tool_log(Severity::Warning, text, "org.apache.kafka.common.config.AbstractConfig");
}

}  // namespace kafka
