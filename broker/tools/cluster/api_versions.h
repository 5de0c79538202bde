// The list that kafka-broker-api-versions.sh and kafka-cluster.sh api-versions print.
#pragma once

#include "broker/client/admin/admin_client.h"

namespace kafka {

// Prints the requests and versions that each of the client's nodes supports.
[[nodiscard]] ToolResult<> list_api_versions(AdminClient& client);

}  // namespace kafka
