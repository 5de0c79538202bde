// kafka-configs.sh for users: their SCRAM credentials (KIP-554).
//
//   --add-config 'SCRAM-SHA-256=[iterations=8192,password=secret]'    --delete-config SCRAM-SHA-256
//
// The tool salts the password, so the broker never gets it.
#pragma once

#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/configs/entities.h"
#include "broker/tools/configs/quotas.h"

namespace kafka {

// Prints nothing for entities that are not users alone.
ToolResult<> describe_scram_users(AdminClient& client, const std::vector<ConfigEntity>& entities);

// Whether a name in it is a SCRAM mechanism.
[[nodiscard]] bool changes_scram(const QuotaChanges& changes);

ToolResult<> alter_scram_user(AdminClient& client, const std::vector<ConfigEntity>& entities,
                              const QuotaChanges& changes);

}  // namespace kafka
