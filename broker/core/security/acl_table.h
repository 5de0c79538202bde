// AclTable: all ACLs of a cluster, and what they say about an action.
//
// An ACL covers a resource by its literal name, by a prefix, or by the literal name "*". It applies
// if principal (or User:*), host (or *) and operation (or All) fit, too. One that denies wins. One
// that allows Read, Write, Delete or Alter also allows Describe, and AlterConfigs allows
// DescribeConfigs; a denial implies nothing.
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

// Who asks: "User:alice", and the client's address as text.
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

  void add(const Acl& acl);  // replaces one with the same id
  void remove(const Uuid& id);
  const std::map<Uuid, Acl>& by_id() const { return by_id_; }

  struct Match {
    const Acl* acl = nullptr;  // that decides; null: none applies
    bool is_covered = false;   // by anybody's ACL
  };
  Match match(const Subject& subject, const Action& action) const;

  // Whether an ACL allows this operation on some resource of the type, and no other denies all that
  // it covers. Implied operations do not count.
  bool allows_some(const Subject& subject, AclOperation operation, ResourceType type) const;

 private:
  struct TextHash {
    using is_transparent = void;  // NOLINT(readability-identifier-naming): the standard's name
    size_t operator()(std::string_view text) const { return std::hash<std::string_view>{}(text); }
  };
  template <class Value>
  using ByText = std::unordered_map<std::string, Value, TextHash, std::equal_to<>>;
  using ByPrincipal = ByText<std::vector<const Acl*>>;  // into by_id_, whose nodes stay put

  struct OfType {
    ByText<ByPrincipal> literal;
    std::map<std::string, ByPrincipal, std::less<>> prefixed;
  };

  // Null for an ACL that covers nothing, because its resource type or pattern type is unknown.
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
