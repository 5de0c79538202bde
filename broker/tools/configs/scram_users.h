// kafka-configs.sh for users: their SCRAM credentials (KIP-554).
//
//   --add-config 'SCRAM-SHA-256=[iterations=8192,password=secret]'    --delete-config SCRAM-SHA-256
//
// The tool salts the password, so the broker never receives it.
#pragma once

#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/configs/entities.h"
#include "broker/tools/configs/quotas.h"

namespace kafka {

// Prints the SCRAM credentials of users. It prints nothing unless `entities` is a single user
// entity.
ToolResult<> describe_scram_users(AdminClient& client, const std::vector<ConfigEntity>& entities);

// Whether the changes add or remove a credential, which has a SCRAM mechanism as its name.
[[nodiscard]] bool changes_scram(const QuotaChanges& changes);

ToolResult<> alter_scram_user(AdminClient& client, const std::vector<ConfigEntity>& entities,
                              const QuotaChanges& changes);

}  // namespace kafka
