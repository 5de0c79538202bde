// The enums of access control (KIP-11, KIP-290). Their values are those on the wire and in records.
//
//   principal | host | ALLOW or DENY | operation | resource type | LITERAL or PREFIXED | name
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/cluster/security_records.h"

namespace kafka {

enum class ResourceType : int8_t {
  Unknown,
  Any,
  Topic,
  Group,
  Cluster,
  TransactionalId,
  DelegationToken,
  User,
};

// In a filter, Match selects every pattern that covers a resource with the filter's name.
enum class PatternType : int8_t { Unknown, Any, Match, Literal, Prefixed };

enum class AclOperation : int8_t {
  Unknown,
  Any,
  All,
  Read,
  Write,
  Create,
  Delete,
  Alter,
  Describe,
  ClusterAction,
  DescribeConfigs,
  AlterConfigs,
  IdempotentWrite,
  CreateTokens,
  DescribeTokens,
  TwoPhaseCommit,
};

enum class AclPermission : int8_t { Unknown, Any, Deny, Allow };

inline constexpr std::string_view cluster_resource_name = "kafka-cluster";
inline constexpr std::string_view acl_wildcard = "*";  // Matches every name, or every host.
inline constexpr std::string_view any_user = "User:*";

// These return Apache Kafka's names, such as "TRANSACTIONAL_ID", or "UNKNOWN" for other values.
std::string_view name(ResourceType type);
std::string_view name(PatternType type);
std::string_view name(AclOperation operation);
std::string_view name(AclPermission permission);

// Converts "TRANSACTIONAL_ID" to "TransactionalId", the spelling in logs and in kafka-acls.sh.
std::string in_pascal_case(std::string_view constant);

// An operation on a resource, for which a client needs permission.
struct Action {
  AclOperation operation = AclOperation::Unknown;
  ResourceType resource_type = ResourceType::Unknown;
  std::string_view resource_name;
};

// Formats an ACL, for example "DENY User:bob from * to Read Topic:PREFIXED:orders".
std::string to_string(const AccessControlEntryRecord& acl);

}  // namespace kafka
