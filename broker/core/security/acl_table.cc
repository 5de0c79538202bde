#include "broker/core/security/acl_table.h"

#include <algorithm>

#include "broker/core/security/host_pattern.h"

namespace kafka {
namespace {

bool denies(const AclTable::Acl* acl) {
  return acl != nullptr && AclPermission{acl->permission_type} == AclPermission::Deny;
}

bool implies(AclOperation allowed, AclOperation asked) {
  using enum AclOperation;
  if (asked == Describe) {
    return allowed == Read || allowed == Write || allowed == Delete || allowed == Alter;
  }
  return asked == DescribeConfigs && allowed == AlterConfigs;
}

bool names_operation(const AclTable::Acl& acl, AclOperation asked) {
  return AclOperation{acl.operation} == asked || AclOperation{acl.operation} == AclOperation::All;
}

bool names_host(const AclTable::Acl& acl, const Subject& subject) {
  return host_matches(acl.host, subject.host);
}

bool applies(const AclTable::Acl& acl, const Subject& subject, AclOperation asked) {
  return names_host(acl, subject) &&
         (names_operation(acl, asked) ||
          (!denies(&acl) && implies(AclOperation{acl.operation}, asked)));
}

}  // namespace

AclTable AclTable::clone() const {
  AclTable copy;
  for (const auto& [id, acl] : by_id_) {
    copy.add(acl);
  }
  return copy;
}

AclTable::OfType* AclTable::index_of(const Acl& acl) {
  const auto type = static_cast<uint8_t>(acl.resource_type);
  const PatternType pattern{acl.pattern_type};
  const bool is_known = type < by_type_.size() &&
                        (pattern == PatternType::Literal || pattern == PatternType::Prefixed);
  return is_known ? &by_type_.at(type) : nullptr;
}

void AclTable::add(const Acl& acl) {
  remove(acl.id);
  const Acl& stored = by_id_.emplace(acl.id, acl).first->second;
  OfType* index = index_of(acl);
  if (index == nullptr) {
    return;
  }
  const bool is_prefix = PatternType{acl.pattern_type} == PatternType::Prefixed;
  ByPrincipal& by_principal =
      is_prefix ? index->prefixed[acl.resource_name] : index->literal[acl.resource_name];
  by_principal[acl.principal].push_back(&stored);
}

void AclTable::remove(const Uuid& id) {
  const auto removed = by_id_.extract(id);
  OfType* index = removed ? index_of(removed.mapped()) : nullptr;
  if (index == nullptr) {
    return;
  }
  const Acl& acl = removed.mapped();
  const auto remove_from = [&](auto& by_name) {
    ByPrincipal& by_principal = by_name.at(acl.resource_name);
    std::vector<const Acl*>& acls = by_principal.at(acl.principal);
    std::erase_if(acls, [&](const Acl* other) { return other->id == id; });
    if (acls.empty()) {
      by_principal.erase(acl.principal);
    }
    if (by_principal.empty()) {
      by_name.erase(acl.resource_name);
    }
  };
  const bool is_prefix = PatternType{acl.pattern_type} == PatternType::Prefixed;
  is_prefix ? remove_from(index->prefixed) : remove_from(index->literal);
}

void AclTable::look_at(const ByPrincipal& acls, const Subject& subject, AclOperation operation,
                       Match& match) {
  match.is_covered = true;
  for (const std::string_view principal : {subject.principal, any_user}) {
    const auto found = acls.find(principal);
    if (found == acls.end()) {
      continue;
    }
    for (const Acl* acl : found->second) {
      if (!denies(match.acl) && applies(*acl, subject, operation)) {
        match.acl = acl;
      }
    }
  }
}

void AclTable::look_at_literal(const OfType& index, std::string_view name, const Subject& subject,
                               AclOperation operation, Match& match) {
  if (const auto named = index.literal.find(name); named != index.literal.end()) {
    look_at(named->second, subject, operation, match);
  }
}

// Visits the prefixes of `name` by walking the sorted keys backward. After a key that is not a
// prefix, only prefixes of what that key and the name have in common remain, so the walk skips
// ahead.
void AclTable::look_at_prefixes(const OfType& index, std::string_view name, const Subject& subject,
                                AclOperation operation, Match& match) {
  for (auto at = index.prefixed.upper_bound(name); at != index.prefixed.begin();) {
    const auto& [key, acls] = *--at;
    if (name.starts_with(key)) {
      look_at(acls, subject, operation, match);
    } else {
      name = {name.begin(), std::ranges::mismatch(name, key).in1};
      at = index.prefixed.upper_bound(name);
    }
  }
}

AclTable::Match AclTable::match(const Subject& subject, const Action& action) const {
  const OfType& index = by_type_.at(static_cast<size_t>(action.resource_type));
  const std::string_view name = action.resource_name;
  Match found;
  look_at_literal(index, name, subject, action.operation, found);
  look_at_literal(index, acl_wildcard, subject, action.operation, found);
  look_at_prefixes(index, name, subject, action.operation, found);
  return found;
}

bool AclTable::allows_some(const Subject& subject, AclOperation operation,
                           ResourceType type) const {
  const OfType& index = by_type_.at(static_cast<size_t>(type));
  const auto is_left_open = [&](const Acl& allowing) {
    const std::string_view name = allowing.resource_name;
    Match denial;
    look_at_literal(index, acl_wildcard, subject, operation, denial);
    if (PatternType{allowing.pattern_type} == PatternType::Literal) {
      if (name == acl_wildcard) {
        return !denies(denial.acl);
      }
      look_at_literal(index, name, subject, operation, denial);
    }
    look_at_prefixes(index, name, subject, operation, denial);
    return !denies(denial.acl);
  };
  return std::ranges::any_of(by_id_, [&](const auto& entry) {
    const Acl& acl = entry.second;
    return ResourceType{acl.resource_type} == type && !denies(&acl) &&
           (acl.principal == subject.principal || acl.principal == any_user) &&
           names_host(acl, subject) && names_operation(acl, operation) && is_left_open(acl);
  });
}

}  // namespace kafka
