// kafka-configs.sh for clients, users and addresses: their quotas (KIP-546).
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/configs/entities.h"

namespace kafka {

// Whether these are entities with quotas: clients, users, both together, or ips.
[[nodiscard]] bool have_quotas(const std::vector<ConfigEntity>& entities);

// Prints the quotas of exactly these entities. Without a name: of all of that type.
ToolResult<> describe_quotas(AdminClient& client, const std::vector<ConfigEntity>& entities);

struct QuotaChanges {
  std::vector<std::pair<std::string, std::string>> add;
  std::vector<std::string> remove;
};
ToolResult<> alter_quotas(AdminClient& client, const std::vector<ConfigEntity>& entities,
                          const QuotaChanges& changes);

}  // namespace kafka
