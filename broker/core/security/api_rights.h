// The permissions that each API needs: an operation on each type of resource in its request.
//
// Permissions on the cluster, a transactional id and a group are checked in this order before the
// handler runs, and a denial refuses the whole request. The handler checks topics one by one, and
// serves the allowed ones. If `by_handler` is set, the handler also checks the other resources.
#pragma once

#include <cstdint>

#include "broker/core/security/acl.h"
#include "protocol/api_keys.h"

namespace kafka {

struct ApiRights {
  static constexpr AclOperation none = AclOperation::Unknown;

  ApiKey key{};
  AclOperation cluster = none;
  // An operation on the cluster that is accepted instead of `cluster`.
  AclOperation or_cluster = none;
  AclOperation transactional_id = none;
  AclOperation group = none;
  AclOperation topic = none;
  AclOperation delegation_token = none;
  AclOperation user = none;  // The user resource is the owner of a delegation token.
  bool by_handler = false;

  AclOperation on(ResourceType type) const;
};

// Returns the permissions that an API needs, or null if the table does not have the API.
const ApiRights* find_rights(ApiKey key, int16_t version, bool on_controller_listener);

}  // namespace kafka
