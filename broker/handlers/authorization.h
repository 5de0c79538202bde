// What a caller may do: the one place where handlers ask.
//
// There is no authorizer yet: authorizer.class.name is refused at the start, and everybody may do
// everything, as in Apache Kafka without one. What is checked all the same is who somebody claims to
// be: another broker that replicates, or a user to whom a delegation token is given.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>

#include "broker/core/security/acl.h"
#include "broker/io/request.h"
#include "broker/node/node.h"

namespace kafka {

constexpr int32_t operation_bits(std::initializer_list<AclOperation> operations) {
  int32_t bits = 0;
  for (AclOperation operation : operations) {
    bits |= 1 << static_cast<int>(operation);
  }
  return bits;
}

inline constexpr int32_t topic_operations =
    operation_bits({AclOperation::Read, AclOperation::Write, AclOperation::Create,
                    AclOperation::Delete, AclOperation::Alter, AclOperation::Describe,
                    AclOperation::DescribeConfigs, AclOperation::AlterConfigs});

inline constexpr int32_t group_operations =
    operation_bits({AclOperation::Read, AclOperation::Delete, AclOperation::Describe,
                    AclOperation::DescribeConfigs, AclOperation::AlterConfigs});

inline constexpr int32_t cluster_operations = operation_bits(
    {AclOperation::Create, AclOperation::Alter, AclOperation::Describe, AclOperation::ClusterAction,
     AclOperation::DescribeConfigs, AclOperation::AlterConfigs, AclOperation::IdempotentWrite});

// The field's value when nobody asked.
inline constexpr int32_t operations_not_asked = INT32_MIN;

bool has_authorizer(const BrokerConfig& config);

// Whether the caller may fetch as this follower (nullopt: the version of its request has no broker
// epoch). It has to come through the listener of the brokers, as a broker of the cluster.
bool may_replicate(const Node& node, const Caller& caller, int32_t follower,
                   std::optional<int64_t> broker_epoch);

// A token speaks for somebody, so only somebody who is known gets one: nobody on a PLAINTEXT listener,
// and no anonymous client.
bool may_ask_for_tokens(const Node& node, const Caller& caller);

}  // namespace kafka
