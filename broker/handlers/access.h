// Access: what the client of one request may do. It is a value, and outlives the Request.
//
// A handler names the resource, and the operation comes from its API's row in
// core/security/api_rights.h. Each check uses the ACLs that are current at that moment.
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

// The value of an authorized_operations field if the client did not ask for it.
inline constexpr int32_t operations_not_asked = INT32_MIN;

class Access {
 public:
  // Only this many denials of one request are logged, because it may name 100,000 topics.
  static constexpr int reported_denials_max = 20;

  Access() = default;  // Allows everything, as if there were no authorizer.
  Access(Node& node, const Request& request);

  // False without an authorizer, for a super user, and for this node itself.
  bool is_restricted() const { return node_ != nullptr; }
  const ApiRights& rights() const { return *rights_; }  // Call this only if is_restricted().

  // Checks the API's operation on a resource. A denial has the resource type's error code, such as
  // TOPIC_AUTHORIZATION_FAILED.
  Result<> check(ResourceType type, std::string_view name = cluster_resource_name) const {
    return is_restricted() ? check({rights_->on(type), type, name}) : Result<>();
  }
  bool allows(ResourceType type, std::string_view name = cluster_resource_name) const {
    return !is_restricted() || allows({rights_->on(type), type, name});
  }
  // These overloads check an operation that the API's row in api_rights.cc does not name.
  Result<> check(const Action& action) const;
  bool allows(const Action& action) const;

  // Checks a topic by its id, or by its name if the id is zero. An unknown id passes, because it
  // has no name to check and no data to protect.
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

  // Returns a bit for each operation that is allowed on a topic, a group or the cluster (KIP-430).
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
