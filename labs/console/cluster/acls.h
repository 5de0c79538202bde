// The cluster's ACLs, as DescribeAcls lists them.
#pragma once

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// Returns {"authorizer": whether the broker has one, "acls": sorted by principal and resource}.
json list_acls(KafkaCalls& client);

}  // namespace kraftlab::console
