// Access: what the client of one request may do. It is a value, and outlives the Request.
//
// A handler names the resource; the operation comes from its API's row in
// core/security/api_rights.h. Each question is judged by the ACLs of that moment.
//
//   check()    the client asked for this resource: a denial is logged and recorded
//   allows()   silent: for filtering a list, or where another right will do
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "broker/core/security/acl_table.h"
#include "broker/core/security/api_rights.h"
#include "broker/io/request.h"
#include "protocol/result.h"

namespace kafka {

class Node;

// The value of an authorized_operations field when nobody asked.
inline constexpr int32_t operations_not_asked = INT32_MIN;

class Access {
 public:
  // A request may name 100,000 topics; so many of its denials are logged.
  static constexpr int reported_denials_max = 20;

  Access() = default;  // as without an authorizer
  Access(Node& node, const Request& request);

  // False without an authorizer, for a super user, and for this node itself.
  bool is_restricted() const { return node_ != nullptr; }
  const ApiRights& rights() const { return *rights_; }  // only if it is restricted

  // TOPIC_, GROUP_, CLUSTER_, TRANSACTIONAL_ID_ or DELEGATION_TOKEN_AUTHORIZATION_FAILED.
  Result<> check(ResourceType type, std::string_view name = cluster_resource_name) const {
    return is_restricted() ? check({rights_->on(type), type, name}) : Result<>();
  }
  bool allows(ResourceType type, std::string_view name = cluster_resource_name) const {
    return !is_restricted() || allows({rights_->on(type), type, name});
  }
  // For a right that the row does not name.
  Result<> check(const Action& action) const;
  bool allows(const Action& action) const;

  // By id, unless that is zero. An unknown id passes: it has no name to judge, and no data.
  Result<> check_topic(std::string_view name, const Uuid& id) const {
    return is_restricted() && id != Uuid() ? check_topic(id) : check(ResourceType::Topic, name);
  }
  Result<> check_topic(const Uuid& id) const;
  Result<> check_topics(const auto& names) const {
    for (const auto& name : names) {
      TRY(check(ResourceType::Topic, name));
    }
    return {};
  }
  bool allows_some_topic() const;

  // A bit for each operation that is allowed on a topic, a group or the cluster (KIP-430).
  int32_t operations_on(ResourceType type, std::string_view name = cluster_resource_name) const;

 private:
  void report(const Action& action, const AclTable::Acl* denying) const;

  Node* node_ = nullptr;
  const ApiRights* rights_ = nullptr;
  std::string principal_;
  std::string host_;
  uint64_t connection_ = 0;
  mutable int reported_denials_ = 0;
};

}  // namespace kafka
