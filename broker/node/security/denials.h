// Tells the log and the recording that the authorizer has denied something.
#pragma once

#include <cstdint>

#include "broker/core/security/acl_table.h"
#include "protocol/api_keys.h"

namespace kafka {

class Node;

// `connection` is 0 for a request that was forwarded. `denying` is null if no ACL decided.
void report_denial(Node& node, uint64_t connection, const Subject& subject, ApiKey api,
                   const Action& action, const AclTable::Acl* denying);

}  // namespace kafka
