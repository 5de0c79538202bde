// What each API needs: its operation on each kind of resource that a request can name.
//
// Rights on the cluster, a transactional id or a group are checked in this order before the handler
// runs, and refuse the whole request. Topics are refused one by one by the handler, which serves the
// rest. In a row that is `by_handler`, it checks the other resources, too.
#pragma once

#include <cstdint>

#include "broker/core/security/acl.h"
#include "protocol/api_keys.h"

namespace kafka {

struct ApiRights {
  static constexpr AclOperation none = AclOperation::Unknown;

  ApiKey key{};
  AclOperation cluster = none;
  AclOperation or_cluster = none;  // will do instead
  AclOperation transactional_id = none;
  AclOperation group = none;
  AclOperation topic = none;
  AclOperation delegation_token = none;
  AclOperation user = none;  // the owner of a token
  bool by_handler = false;

  AclOperation on(ResourceType type) const;
};

// Null for an API without a row.
const ApiRights* find_rights(ApiKey key, int16_t version, bool on_controller_listener);

}  // namespace kafka
