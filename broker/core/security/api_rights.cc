#include "broker/core/security/api_rights.h"

#include <algorithm>
#include <array>

namespace kafka {
namespace {

constexpr auto rights_by_key = [] {
  using enum AclOperation;
  return std::to_array<ApiRights>({
      // Produce needs the transactional id's permission only for transactional batches.
      {.key = ApiKey::Produce, .transactional_id = Write, .topic = Write, .by_handler = true},
      // Followers need the cluster's permission, and consumers need the topic's.
      {.key = ApiKey::Fetch, .cluster = ClusterAction, .topic = Read, .by_handler = true},
      {.key = ApiKey::ListOffsets, .topic = Describe},
      {.key = ApiKey::Metadata, .topic = Describe},
      {.key = ApiKey::OffsetCommit, .group = Read, .topic = Read},
      {.key = ApiKey::OffsetFetch, .group = Describe, .topic = Describe, .by_handler = true},
      // The key type selects the resource. Share partitions need the cluster's permission.
      {.key = ApiKey::FindCoordinator,
       .cluster = ClusterAction,
       .transactional_id = Describe,
       .group = Describe,
       .by_handler = true},
      {.key = ApiKey::JoinGroup, .group = Read},
      {.key = ApiKey::Heartbeat, .group = Read},
      {.key = ApiKey::LeaveGroup, .group = Read},
      {.key = ApiKey::SyncGroup, .group = Read},
      {.key = ApiKey::DescribeGroups, .group = Describe, .by_handler = true},
      // Either of the two permissions is enough for ListGroups.
      {.key = ApiKey::ListGroups, .cluster = Describe, .group = Describe, .by_handler = true},
      {.key = ApiKey::SaslHandshake},
      {.key = ApiKey::ApiVersions},
      // Either of the two permissions is enough for CreateTopics.
      {.key = ApiKey::CreateTopics, .cluster = Create, .topic = Create, .by_handler = true},
      // Either of the two permissions is enough for DeleteTopics.
      {.key = ApiKey::DeleteTopics, .cluster = Delete, .topic = Delete, .by_handler = true},
      {.key = ApiKey::DeleteRecords, .topic = Delete},
      // Without a transactional id, the permission on the cluster or on any one topic is enough.
      {.key = ApiKey::InitProducerId,
       .cluster = IdempotentWrite,
       .transactional_id = Write,
       .topic = Write,
       .by_handler = true},
      // Either of the two permissions is enough for OffsetForLeaderEpoch.
      {.key = ApiKey::OffsetForLeaderEpoch,
       .cluster = ClusterAction,
       .topic = Describe,
       .by_handler = true},
      {.key = ApiKey::AddPartitionsToTxn,
       .transactional_id = Write,
       .topic = Write,
       .by_handler = true},
      {.key = ApiKey::AddOffsetsToTxn, .transactional_id = Write, .group = Read},
      {.key = ApiKey::EndTxn, .transactional_id = Write},
      {.key = ApiKey::WriteTxnMarkers, .cluster = ClusterAction, .or_cluster = Alter},
      {.key = ApiKey::TxnOffsetCommit, .transactional_id = Write, .group = Read, .topic = Read},
      {.key = ApiKey::DescribeAcls, .cluster = Describe},
      {.key = ApiKey::CreateAcls, .cluster = Alter},
      {.key = ApiKey::DeleteAcls, .cluster = Alter},
      {.key = ApiKey::DescribeConfigs,
       .cluster = DescribeConfigs,
       .group = DescribeConfigs,
       .topic = DescribeConfigs,
       .by_handler = true},
      {.key = ApiKey::AlterConfigs,
       .cluster = AlterConfigs,
       .group = AlterConfigs,
       .topic = AlterConfigs,
       .by_handler = true},
      {.key = ApiKey::AlterReplicaLogDirs, .cluster = Alter},
      {.key = ApiKey::DescribeLogDirs, .cluster = Describe},
      {.key = ApiKey::SaslAuthenticate},
      {.key = ApiKey::CreatePartitions, .topic = Alter},
      // The permission is needed only to create a token for another owner.
      {.key = ApiKey::CreateDelegationToken, .user = CreateTokens, .by_handler = true},
      // Only the token's owner or a renewer may renew it.
      {.key = ApiKey::RenewDelegationToken, .by_handler = true},
      // Only the token's owner or a renewer may expire it.
      {.key = ApiKey::ExpireDelegationToken, .by_handler = true},
      // Either permission is enough. The token's owner, requester and renewers need none.
      {.key = ApiKey::DescribeDelegationToken,
       .delegation_token = Describe,
       .user = DescribeTokens,
       .by_handler = true},
      {.key = ApiKey::DeleteGroups, .group = Delete, .by_handler = true},
      {.key = ApiKey::ElectLeaders, .cluster = Alter},
      {.key = ApiKey::IncrementalAlterConfigs,
       .cluster = AlterConfigs,
       .group = AlterConfigs,
       .topic = AlterConfigs,
       .by_handler = true},
      {.key = ApiKey::AlterPartitionReassignments, .cluster = Alter},
      {.key = ApiKey::ListPartitionReassignments, .cluster = Describe},
      {.key = ApiKey::OffsetDelete, .group = Delete, .topic = Read},
      {.key = ApiKey::DescribeClientQuotas, .cluster = DescribeConfigs},
      {.key = ApiKey::AlterClientQuotas, .cluster = AlterConfigs},
      {.key = ApiKey::DescribeUserScramCredentials, .cluster = Describe},
      {.key = ApiKey::AlterUserScramCredentials, .cluster = Alter},
      {.key = ApiKey::Vote, .cluster = ClusterAction},
      {.key = ApiKey::BeginQuorumEpoch, .cluster = ClusterAction},
      {.key = ApiKey::EndQuorumEpoch, .cluster = ClusterAction},
      {.key = ApiKey::DescribeQuorum, .cluster = Describe},
      {.key = ApiKey::AlterPartition, .cluster = ClusterAction},
      {.key = ApiKey::UpdateFeatures, .cluster = Alter},
      {.key = ApiKey::Envelope, .cluster = ClusterAction},
      {.key = ApiKey::FetchSnapshot, .cluster = ClusterAction},
      {.key = ApiKey::DescribeCluster},
      {.key = ApiKey::DescribeProducers, .topic = Read},
      {.key = ApiKey::BrokerRegistration, .cluster = ClusterAction},
      {.key = ApiKey::BrokerHeartbeat, .cluster = ClusterAction},
      {.key = ApiKey::UnregisterBroker, .cluster = Alter},
      {.key = ApiKey::DescribeTransactions,
       .transactional_id = Describe,
       .topic = Describe,
       .by_handler = true},
      {.key = ApiKey::ListTransactions, .transactional_id = Describe, .by_handler = true},
      {.key = ApiKey::AllocateProducerIds, .cluster = ClusterAction},
      {.key = ApiKey::ConsumerGroupHeartbeat, .group = Read, .topic = Describe},
      {.key = ApiKey::ConsumerGroupDescribe,
       .group = Describe,
       .topic = Describe,
       .by_handler = true},
      {.key = ApiKey::ControllerRegistration, .cluster = ClusterAction},
      {.key = ApiKey::AssignReplicasToDirs, .cluster = ClusterAction},
      {.key = ApiKey::ListConfigResources, .cluster = DescribeConfigs},
      {.key = ApiKey::DescribeTopicPartitions, .topic = Describe},
      {.key = ApiKey::ShareGroupHeartbeat, .group = Read, .topic = Describe},
      {.key = ApiKey::ShareGroupDescribe, .group = Describe, .topic = Describe, .by_handler = true},
      {.key = ApiKey::ShareFetch, .group = Read, .topic = Read},
      {.key = ApiKey::ShareAcknowledge, .group = Read, .topic = Read},
      {.key = ApiKey::AddRaftVoter, .cluster = Alter},
      {.key = ApiKey::RemoveRaftVoter, .cluster = Alter},
      {.key = ApiKey::UpdateRaftVoter, .cluster = ClusterAction},
      {.key = ApiKey::InitializeShareGroupState, .cluster = ClusterAction},
      {.key = ApiKey::ReadShareGroupState, .cluster = ClusterAction},
      {.key = ApiKey::WriteShareGroupState, .cluster = ClusterAction},
      {.key = ApiKey::DeleteShareGroupState, .cluster = ClusterAction},
      {.key = ApiKey::ReadShareGroupStateSummary, .cluster = ClusterAction},
      {.key = ApiKey::StreamsGroupHeartbeat, .group = Read, .topic = Describe},
      {.key = ApiKey::StreamsGroupDescribe,
       .group = Describe,
       .topic = Describe,
       .by_handler = true},
      {.key = ApiKey::DescribeShareGroupOffsets,
       .group = Describe,
       .topic = Describe,
       .by_handler = true},
      {.key = ApiKey::AlterShareGroupOffsets, .group = Read, .topic = Read},
      {.key = ApiKey::DeleteShareGroupOffsets, .group = Delete, .topic = Read},
      {.key = ApiKey::StreamsGroupTopologyDescriptionUpdate, .group = Read},
      {.key = ApiKey::UnregisterController, .cluster = Alter},
  });
}();
static_assert(std::ranges::is_sorted(rights_by_key, {}, &ApiRights::key));

// These rows replace the table's for a controller's listener, and for a request between brokers.
constexpr ApiRights fetch_of_metadata{.key = ApiKey::Fetch, .cluster = AclOperation::ClusterAction};
constexpr ApiRights describe_controllers{.key = ApiKey::DescribeCluster,
                                         .cluster = AclOperation::Alter};
constexpr ApiRights add_partitions_by_broker{.key = ApiKey::AddPartitionsToTxn,
                                             .cluster = AclOperation::ClusterAction};
constexpr int16_t brokers_add_partitions_since = 4;

}  // namespace

AclOperation ApiRights::on(ResourceType type) const {
  switch (type) {
    case ResourceType::Cluster:
      return cluster;
    case ResourceType::TransactionalId:
      return transactional_id;
    case ResourceType::Group:
      return group;
    case ResourceType::Topic:
      return topic;
    case ResourceType::DelegationToken:
      return delegation_token;
    case ResourceType::User:
      return user;
    default:
      return none;
  }
}

const ApiRights* find_rights(ApiKey key, int16_t version, bool on_controller_listener) {
  if (on_controller_listener && key == ApiKey::Fetch) {
    return &fetch_of_metadata;
  }
  if (on_controller_listener && key == ApiKey::DescribeCluster) {
    return &describe_controllers;
  }
  if (key == ApiKey::AddPartitionsToTxn && version >= brokers_add_partitions_since) {
    return &add_partitions_by_broker;
  }
  const auto* found = std::ranges::lower_bound(rights_by_key, key, {}, &ApiRights::key);
  return found != rights_by_key.end() && found->key == key ? found : nullptr;
}

}  // namespace kafka
