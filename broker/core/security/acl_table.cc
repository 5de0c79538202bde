#include "broker/core/security/acl_table.h"

#include <algorithm>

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
  return acl.host == acl_wildcard || acl.host == subject.host;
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
  auto& by_name = is_prefix ? index->prefixed : index->literal;
  by_name[acl.resource_name][acl.principal].push_back(&stored);
  if (is_prefix) {
    ++index->prefix_lengths[acl.resource_name.size()];
  }
}

void AclTable::remove(const Uuid& id) {
  const auto removed = by_id_.extract(id);
  OfType* index = removed ? index_of(removed.mapped()) : nullptr;
  if (index == nullptr) {
    return;
  }
  const Acl& acl = removed.mapped();
  const bool is_prefix = PatternType{acl.pattern_type} == PatternType::Prefixed;
  auto& by_name = is_prefix ? index->prefixed : index->literal;
  ByPrincipal& by_principal = by_name.at(acl.resource_name);
  std::vector<const Acl*>& acls = by_principal.at(acl.principal);
  std::erase_if(acls, [&](const Acl* other) { return other->id == id; });
  if (acls.empty()) {
    by_principal.erase(acl.principal);
  }
  if (by_principal.empty()) {
    by_name.erase(acl.resource_name);
  }
  if (is_prefix && --index->prefix_lengths.at(acl.resource_name.size()) == 0) {
    index->prefix_lengths.erase(acl.resource_name.size());
  }
}

void AclTable::look_at(const ByText<ByPrincipal>& by_name, std::string_view name,
                       const Subject& subject, AclOperation operation, Match& match) {
  const auto named = by_name.find(name);
  if (named == by_name.end()) {
    return;
  }
  match.is_covered = true;
  for (const std::string_view principal : {subject.principal, any_user}) {
    const auto found = named->second.find(principal);
    if (found == named->second.end()) {
      continue;
    }
    for (const Acl* acl : found->second) {
      if (!denies(match.acl) && applies(*acl, subject, operation)) {
        match.acl = acl;
      }
    }
  }
}

AclTable::Match AclTable::match(const Subject& subject, const Action& action) const {
  const OfType& index = by_type_.at(static_cast<size_t>(action.resource_type));
  const std::string_view name = action.resource_name;
  Match found;
  look_at(index.literal, name, subject, action.operation, found);
  look_at(index.literal, acl_wildcard, subject, action.operation, found);
  for (const auto& [length, count] : index.prefix_lengths) {
    if (length > name.size()) {
      break;
    }
    look_at(index.prefixed, name.substr(0, length), subject, action.operation, found);
  }
  return found;
}

bool AclTable::allows_some(const Subject& subject, AclOperation operation,
                           ResourceType type) const {
  const OfType& index = by_type_.at(static_cast<size_t>(type));
  const auto is_left_open = [&](const Acl& allowing) {
    const std::string_view name = allowing.resource_name;
    Match denial;
    look_at(index.literal, acl_wildcard, subject, operation, denial);
    if (PatternType{allowing.pattern_type} == PatternType::Literal) {
      if (name == acl_wildcard) {
        return !denies(denial.acl);
      }
      look_at(index.literal, name, subject, operation, denial);
    }
    for (const auto& [length, count] : index.prefix_lengths) {
      look_at(index.prefixed, name.substr(0, length), subject, operation, denial);
    }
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
