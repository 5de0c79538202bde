#include "broker/core/security/standard_authorizer.h"

#include <ranges>

#include "broker/base/text.h"

namespace kafka {

std::optional<StandardAuthorizer> StandardAuthorizer::of(const BrokerConfig& config) {
  if (config.text("authorizer.class.name").value_or("").empty()) {
    return std::nullopt;
  }
  StandardAuthorizer authorizer;
  const std::string super_users = config.text("super.users").value_or("");
  // Semicolons separate the users, because a certificate's subject contains commas.
  for (const auto part : std::views::split(super_users, ';')) {
    authorizer.super_users_.emplace(trim(std::string_view(part.begin(), part.end())));
  }
  authorizer.allows_without_acl_ =
      lower_case(trim(config.text("allow.everyone.if.no.acl.found").value_or(""))) == "true";
  return authorizer;
}

StandardAuthorizer::Decision StandardAuthorizer::decide(const AclTable& acls,
                                                        const Subject& subject,
                                                        const Action& action) const {
  if (is_super_user(subject.principal)) {
    return {.is_allowed = true};
  }
  if (!is_loaded_) {
    return {};
  }
  const AclTable::Match match = acls.match(subject, action);
  if (match.acl == nullptr) {
    return {.is_allowed = allows_without_acl_ && !match.is_covered};
  }
  return {AclPermission{match.acl->permission_type} == AclPermission::Allow, match.acl};
}

// The empty resource name stands for all resources that no ACL names.
bool StandardAuthorizer::allows_some(const AclTable& acls, const Subject& subject,
                                     AclOperation operation, ResourceType type) const {
  return decide(acls, subject, {operation, type, ""}).is_allowed ||
         (is_loaded_ && acls.allows_some(subject, operation, type));
}

}  // namespace kafka
