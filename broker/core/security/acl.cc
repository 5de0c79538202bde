#include "broker/core/security/acl.h"

#include <fmt/format.h>

#include <initializer_list>

#include "broker/base/text.h"

namespace kafka {
namespace {

std::string_view name_at(auto value, std::initializer_list<std::string_view> names) {
  const auto index = static_cast<uint8_t>(value);
  return std::data(names)[index < names.size() ? index : 0];
}

}  // namespace

std::string_view name(ResourceType type) {
  return name_at(type, {"UNKNOWN", "ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID",
                        "DELEGATION_TOKEN", "USER"});
}

std::string_view name(PatternType type) {
  return name_at(type, {"UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"});
}

std::string_view name(AclOperation operation) {
  return name_at(operation,
                 {"UNKNOWN", "ANY", "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE",
                  "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE",
                  "CREATE_TOKENS", "DESCRIBE_TOKENS", "TWO_PHASE_COMMIT"});
}

std::string_view name(AclPermission permission) {
  return name_at(permission, {"UNKNOWN", "ANY", "DENY", "ALLOW"});
}

std::string in_pascal_case(std::string_view constant) {
  std::string words;
  while (!constant.empty()) {
    const std::string_view word = constant.substr(0, constant.find('_'));
    words.append(constant.substr(0, 1)).append(lower_case(word.substr(word.empty() ? 0 : 1)));
    constant.remove_prefix(std::min(word.size() + 1, constant.size()));
  }
  return words;
}

std::string to_string(const AccessControlEntryRecord& acl) {
  return fmt::format("{} {} from {} to {} {}:{}:{}", name(AclPermission{acl.permission_type}),
                     acl.principal, acl.host, in_pascal_case(name(AclOperation{acl.operation})),
                     in_pascal_case(name(ResourceType{acl.resource_type})),
                     name(PatternType{acl.pattern_type}), acl.resource_name);
}

}  // namespace kafka
