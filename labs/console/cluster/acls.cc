#include "labs/console/cluster/acls.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/core/security/acl.h"
#include "protocol/api/29_describe_acls.h"

namespace kraftlab::console {

json list_acls(KafkaCalls& client) {
  const kafka::DescribeAclsRequest all{
      .resource_type_filter = std::to_underlying(kafka::ResourceType::Any),
      .resource_name_filter = std::nullopt,
      .pattern_type_filter = std::to_underlying(kafka::PatternType::Any),
      .principal_filter = std::nullopt,
      .host_filter = std::nullopt,
      .operation = std::to_underlying(kafka::AclOperation::Any),
      .permission_type = std::to_underlying(kafka::AclPermission::Any)};
  const auto answer = client.ask<kafka::DescribeAclsResponse>(client.any(), all).message;
  json acls = json::array();
  if (answer.error_code == std::to_underlying(kafka::ErrorCode::SecurityDisabled)) {
    return {{"authorizer", false}, {"acls", acls}};
  }
  check(answer.error_code, "listing ACLs needs Describe on the cluster");
  for (const auto& resource : answer.resources) {
    for (const auto& acl : resource.acls) {
      acls.push_back(
          {{"principal", acl.principal},
           {"host", acl.host},
           {"permission", name(static_cast<kafka::AclPermission>(acl.permission_type))},
           {"operation", name(static_cast<kafka::AclOperation>(acl.operation))},
           {"resource_type", name(static_cast<kafka::ResourceType>(resource.resource_type))},
           {"pattern_type", name(static_cast<kafka::PatternType>(resource.pattern_type))},
           {"resource_name", resource.resource_name}});
    }
  }
  std::ranges::sort(acls.get_ref<json::array_t&>(), {}, [](const json& acl) {
    return std::tie(acl.at("principal"), acl.at("resource_type"), acl.at("resource_name"),
                    acl.at("operation"));
  });
  return {{"authorizer", true}, {"acls", std::move(acls)}};
}

}  // namespace kraftlab::console
