// ClientConfig: the properties of one client, checked against the table and with its defaults.
//
// Every property is honored, refused by name, or named in a warning. Only properties that Apache
// Kafka's client also ignores are ignored silently: those of another kind of client, and ssl.* or
// sasl.* while security.protocol does not use them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/common/addresses.h"
#include "broker/client/common/tool_error.h"
#include "broker/client/property_table.h"
#include "broker/credentials/settings.h"

namespace kafka {

class ClientConfig {
 public:
  // Fails with a ConfigException that names the property. Warnings go to stderr.
  [[nodiscard]] static ToolResult<ClientConfig> make(ClientKind kind,
                                                     const ClientProperties& properties);

  // `name` must be a property of this kind of client.
  [[nodiscard]] const std::string& text(std::string_view name) const;
  [[nodiscard]] int64_t number(std::string_view name) const;
  [[nodiscard]] int32_t int32(std::string_view name) const;
  [[nodiscard]] bool flag(std::string_view name) const;
  [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
  [[nodiscard]] bool is_given(std::string_view name) const { return given_.contains(name); }

  [[nodiscard]] bool uses_tls() const { return text("security.protocol").ends_with("ssl"); }
  [[nodiscard]] bool uses_sasl() const { return text("security.protocol").starts_with("sasl"); }

  // Returns a view of the properties that must not outlive this object. In the view, a property
  // without a value or a default is unset.
  [[nodiscard]] Settings settings() const;

  // Returns the error "Invalid value <value> for configuration <name>: <why>".
  [[nodiscard]] std::unexpected<ToolError> invalid(std::string_view name,
                                                   std::string_view why) const;

 private:
  ClientConfig() = default;
  [[nodiscard]] ToolResult<> take(const ClientProperty& property);
  [[nodiscard]] ToolResult<> check_number(const ClientProperty& property) const;
  [[nodiscard]] ToolResult<> check_support(const ClientProperty& property) const;

  ClientProperties given_;
  // The effective values. Booleans and case-insensitive words are stored in lower case.
  ClientProperties values_;
};

}  // namespace kafka
