// AclTable: all ACLs of a cluster, and what they say about an action.
//
// An ACL covers a resource by its literal name, by a prefix, or by the literal name "*". It applies
// if its principal (or User:*), host (host_pattern.h) and operation (or All) also match. A DENY wins over an
// ALLOW. Allowing Read, Write, Delete or Alter also allows Describe, and allowing AlterConfigs also
// allows DescribeConfigs. A DENY implies nothing.
//
// A lookup hardly depends on the number of ACLs: literal names are hashed, prefixes are sorted, and
// the ACLs of each are hashed by principal.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/core/security/acl.h"
#include "protocol/uuid.h"

namespace kafka {

// The client that needs permission: its principal, such as "User:alice", and its address.
struct Subject {
  std::string_view principal;
  std::string_view host;
};

class AclTable {
 public:
  using Acl = AccessControlEntryRecord;

  AclTable() = default;
  AclTable(AclTable&&) = default;
  AclTable& operator=(AclTable&&) = default;
  AclTable clone() const;

  void add(const Acl& acl);  // Replaces an ACL that has the same id.
  void remove(const Uuid& id);
  const std::map<Uuid, Acl>& by_id() const { return by_id_; }

  struct Match {
    const Acl* acl = nullptr;  // The ACL that decides the action, or null if no ACL applies.
    bool is_covered = false;   // Whether any ACL, for any principal, covers the resource.
  };
  Match match(const Subject& subject, const Action& action) const;

  // Whether an ACL allows this operation on some resource of the type, and no DENY overrides that
  // whole ACL. Implied operations do not count.
  bool allows_some(const Subject& subject, AclOperation operation, ResourceType type) const;

 private:
  struct TextHash {
    using is_transparent = void;  // NOLINT(readability-identifier-naming): the standard's name
    size_t operator()(std::string_view text) const { return std::hash<std::string_view>{}(text); }
  };
  template <class Value>
  using ByText = std::unordered_map<std::string, Value, TextHash, std::equal_to<>>;
  // The pointers refer to the elements of by_id_, which a std::map never moves.
  using ByPrincipal = ByText<std::vector<const Acl*>>;

  struct OfType {
    ByText<ByPrincipal> literal;
    std::map<std::string, ByPrincipal, std::less<>> prefixed;
  };

  // Returns the index for an ACL's resource type, or null if that type or the pattern type is
  // unknown.
  OfType* index_of(const Acl& acl);
  static void look_at(const ByPrincipal& acls, const Subject& subject, AclOperation operation,
                      Match& match);
  static void look_at_literal(const OfType& index, std::string_view name, const Subject& subject,
                              AclOperation operation, Match& match);
  static void look_at_prefixes(const OfType& index, std::string_view name, const Subject& subject,
                               AclOperation operation, Match& match);

  std::map<Uuid, Acl> by_id_;
  std::array<OfType, static_cast<size_t>(ResourceType::User) + 1> by_type_;
};

}  // namespace kafka
