// StandardAuthorizer: who may do what (KIP-801).
//
//   1. A super user may do everything.
//   2. Until the node has caught up with the metadata log, nobody else may do anything.
//   3. An ACL that denies wins, then one that allows (acl_table.h).
//   4. Otherwise it is denied. allow.everyone.if.no.acl.found opens only resources that nobody's
//      ACL covers.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/core/security/acl_table.h"

namespace kafka {

class StandardAuthorizer {
 public:
  // Returns nullopt if authorizer.class.name is not set. Every request is then allowed.
  static std::optional<StandardAuthorizer> of(const BrokerConfig& config);

  void note_metadata_loaded() { is_loaded_ = true; }
  bool is_loaded() const { return is_loaded_; }
  bool is_super_user(std::string_view principal) const { return super_users_.contains(principal); }
  bool allows_without_acl() const { return allows_without_acl_; }

  struct Decision {
    bool is_allowed = false;
    const AclTable::Acl* acl = nullptr;  // The ACL that decided, or null if no ACL did.
  };
  Decision decide(const AclTable& acls, const Subject& subject, const Action& action) const;
  // Whether there is any resource of this type on which the operation is allowed.
  bool allows_some(const AclTable& acls, const Subject& subject, AclOperation operation,
                   ResourceType type) const;

 private:
  std::set<std::string, std::less<>> super_users_;
  bool allows_without_acl_ = false;
  bool is_loaded_ = false;
};

}  // namespace kafka
