#include "broker/tools/configs/quotas.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "protocol/api/48_describe_client_quotas.h"
#include "protocol/api/49_alter_client_quotas.h"

namespace kafka {

namespace {

constexpr int8_t match_exact = 0;
constexpr int8_t match_default = 1;
constexpr int8_t match_any = 2;

// "users" is called user in the protocol, and user-principal in what the tool prints.
struct QuotaEntityType {
  std::string_view option;
  std::string_view name;
  std::string_view shown;
};
constexpr QuotaEntityType quota_types[] = {{"users", "user", "user-principal"},
                                           {"clients", "client-id", "client-id"},
                                           {"ips", "ip", "ip"}};

const QuotaEntityType* quota_type_of(std::string_view option) {
  const auto found = std::ranges::find(quota_types, option, &QuotaEntityType::option);
  return found == std::end(quota_types) ? nullptr : found;
}

std::string shown_entity(const DescribeClientQuotasResponse::EntryData& entry) {
  std::vector<std::string> parts;
  for (const QuotaEntityType& type : quota_types) {
    for (const auto& part : entry.entity) {
      if (part.entity_type == type.name) {
        parts.push_back(part.entity_name ? fmt::format("{} '{}'", type.shown, *part.entity_name)
                                         : fmt::format("the default {}", type.shown));
      }
    }
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string shown_value(double value) {
  return std::trunc(value) == value && value < 1e7 ? fmt::format("{:.1f}", value)
                                                   : fmt::format("{}", value);
}

using QuotaEntries = std::vector<DescribeClientQuotasResponse::EntryData>;

ToolResult<QuotaEntries> quotas_of(AdminClient& client, const std::vector<ConfigEntity>& entities) {
  DescribeClientQuotasRequest request;
  request.strict = true;
  for (const ConfigEntity& entity : entities) {
    auto& component = request.components.emplace_back();
    component.entity_type = quota_type_of(entity.type)->name;
    component.match_type = !entity.name           ? match_any
                           : entity.name->empty() ? match_default
                                                  : match_exact;
    component.match = component.match_type == match_exact ? entity.name : std::nullopt;
  }
  auto response = TRY(client.ask<DescribeClientQuotasResponse>(any_node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  return response.entries.value_or(QuotaEntries());
}

// The broker ignores the removal of a quota that is not set, so only the tool can refuse it.
ToolResult<> require_quotas(AdminClient& client, const std::vector<ConfigEntity>& entities,
                            std::vector<std::string> keys) {
  const QuotaEntries entries = TRY(quotas_of(client, entities));
  for (const auto& entry : entries) {
    for (const auto& value : entry.values) {
      std::erase(keys, value.key);
    }
  }
  if (keys.empty()) {
    return {};
  }
  return tool_failure(exception_of(ErrorCode::InvalidConfig),
                      fmt::format("Invalid config(s): {}", fmt::join(keys, ",")));
}

}  // namespace

bool have_quotas(const std::vector<ConfigEntity>& entities) {
  return std::ranges::all_of(
      entities, [](const ConfigEntity& entity) { return quota_type_of(entity.type) != nullptr; });
}

ToolResult<> describe_quotas(AdminClient& client, const std::vector<ConfigEntity>& entities) {
  const QuotaEntries entries = TRY(quotas_of(client, entities));
  for (const auto& entry : entries) {
    std::vector<std::string> values;
    for (const auto& value : entry.values) {
      values.push_back(fmt::format("{}={}", value.key, shown_value(value.value)));
    }
    fmt::print("Quota configs for {} are {}\n", shown_entity(entry), fmt::join(values, ", "));
  }
  return {};
}

ToolResult<> alter_quotas(AdminClient& client, const std::vector<ConfigEntity>& entities,
                          const QuotaChanges& changes) {
  if (!changes.remove.empty()) {
    TRY(require_quotas(client, entities, changes.remove));
  }
  AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  for (const ConfigEntity& entity : entities) {
    const std::string name = entity.name.value_or("");
    entry.entity.push_back({std::string(quota_type_of(entity.type)->name),
                            name.empty() ? std::nullopt : std::optional(name)});
  }
  for (const auto& [key, text] : changes.add) {
    char* end = nullptr;
    const double value = std::strtod(text.c_str(), &end);
    if (text.empty() || *end != '\0') {
      return tool_failure(
          illegal_argument,
          fmt::format("Cannot parse quota configuration value for {}: {}", key, text));
    }
    entry.ops.push_back({key, value, false});
  }
  for (const std::string& key : changes.remove) {
    entry.ops.push_back({key, 0, true});
  }
  auto response = TRY(client.ask<AlterClientQuotasResponse>(any_node, request));
  for (const auto& result : response.entries) {
    if (result.error_code != 0) {
      return std::unexpected(server_error(result.error_code, result.error_message));
    }
  }
  return {};
}

}  // namespace kafka
