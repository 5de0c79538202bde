#include "broker/handlers/access.h"

#include <array>
#include <span>

#include "broker/base/check.h"
#include "broker/core/controller/image.h"
#include "broker/core/security/standard_authorizer.h"
#include "broker/handlers/group_client.h"
#include "broker/node/node.h"
#include "broker/node/rpc/local_calls.h"
#include "broker/node/security/denials.h"

namespace kafka {
namespace {

ErrorCode denial_code(ResourceType type) {
  switch (type) {
    case ResourceType::Topic:
      return ErrorCode::TopicAuthorizationFailed;
    case ResourceType::Group:
      return ErrorCode::GroupAuthorizationFailed;
    case ResourceType::TransactionalId:
      return ErrorCode::TransactionalIdAuthorizationFailed;
    case ResourceType::DelegationToken:
    case ResourceType::User:
      return ErrorCode::DelegationTokenAuthorizationFailed;
    default:
      return ErrorCode::ClusterAuthorizationFailed;
  }
}

std::span<const AclOperation> operations_of(ResourceType type) {
  using enum AclOperation;
  static constexpr std::array of_topic{Read,  Write,    Create,          Delete,
                                       Alter, Describe, DescribeConfigs, AlterConfigs};
  static constexpr std::array of_group{Read, Delete, Describe, DescribeConfigs, AlterConfigs};
  static constexpr std::array of_cluster{
      Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite};
  if (type == ResourceType::Topic) {
    return of_topic;
  }
  return type == ResourceType::Group ? std::span<const AclOperation>(of_group) : of_cluster;
}

}  // namespace

Access::Access(Node& node, const Request& request) {
  const StandardAuthorizer* authorizer = node.authorizer();
  const Caller& caller = *request.caller;
  if (authorizer == nullptr || caller.is_this_node || authorizer->is_super_user(caller.principal)) {
    return;
  }
  const ApiKey key{request.header.api_key};
  node_ = &node;
  rights_ = find_rights(key, request.version(), caller.is_controller_listener);
  CHECK(rights_ != nullptr, "{} has no row in api_rights.cc", name(key));
  principal_ = caller.principal;
  // ACLs name IPv6 addresses as Java writes them.
  host_ =
      caller.peer_host.contains(':') ? java_address(caller.peer_host).substr(1) : caller.peer_host;
  connection_ = caller.id == LocalCalls::connection_id ? 0 : caller.id;
}

bool Access::allows(const Action& action) const {
  return !is_restricted() || node_->authorizer()
                                 ->decide(node_->image().acl_table(), {principal_, host_}, action)
                                 .is_allowed;
}

Result<> Access::check(const Action& action) const {
  if (!is_restricted()) {
    return {};
  }
  CHECK(action.operation != ApiRights::none, "the row of {} has no right on a {}",
        name(rights_->key), name(action.resource_type));
  const auto decision =
      node_->authorizer()->decide(node_->image().acl_table(), {principal_, host_}, action);
  if (decision.is_allowed) {
    return {};
  }
  report(action, decision.acl);
  return fail(denial_code(action.resource_type));
}

Result<> Access::check_topic(const Uuid& id) const {
  const TopicImage* topic = is_restricted() ? node_->image().topic(id) : nullptr;
  return topic == nullptr ? Result<>() : check(ResourceType::Topic, topic->name);
}

bool Access::allows_some_topic() const {
  return !is_restricted() ||
         node_->authorizer()->allows_some(node_->image().acl_table(), {principal_, host_},
                                          rights_->topic, ResourceType::Topic);
}

int32_t Access::operations_on(ResourceType type, std::string_view name) const {
  int32_t bits = 0;
  for (const AclOperation operation : operations_of(type)) {
    bits |= allows({operation, type, name}) ? 1 << static_cast<int>(operation) : 0;
  }
  return bits;
}

void Access::report(const Action& action, const AclTable::Acl* denying) const {
  if (reported_denials_ < reported_denials_max) {
    ++reported_denials_;
    report_denial(*node_, connection_, {principal_, host_}, rights_->key, action, denying);
  }
}

}  // namespace kafka
