#include "broker/handlers/refusal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/base/check.h"
#include "broker/handlers/access.h"
#include "broker/handlers/error_responses.h"
#include "broker/node/node.h"
#include "protocol/api/all.h"

namespace kafka {
namespace {

std::string_view name_or_empty(const std::optional<std::string>& name) {
  return name ? std::string_view(*name) : std::string_view();
}

std::string_view name_or_empty(const std::string& name) {
  return name;
}

template <class Question, class Answer>
void refuse_as(Node& node, const Request& request, const Error& error) {
  if (const auto message = node.decode_or_close<Question>(request)) {
    node.reply(request.reply_to, error_response<Answer>(*message, request.version(), error));
  }
}

// Checks the request's transactional id and group. This decodes the request an extra time, but only
// if an authorizer is configured.
template <class Question>
Result<> check_named_resources(const Access& access, const Request& request) {
  constexpr bool has_id = requires(Question message) { message.transactional_id; };
  constexpr bool has_group = requires(Question message) { message.group_id; };
  if constexpr (has_id || has_group) {
    const auto message = TRY(request.decode<Question>());
    if constexpr (has_id) {
      TRY(access.check(ResourceType::TransactionalId, message.transactional_id));
    }
    if constexpr (has_group) {
      TRY(access.check(ResourceType::Group, name_or_empty(message.group_id)));
    }
    return {};
  } else {
    return fail(ErrorCode::InvalidRequest, "the request names no group or transactional id");
  }
}

struct Refusable {
  ApiKey key;
  void (*refuse)(Node&, const Request&, const Error&);
  Result<> (*check_named)(const Access&, const Request&);
};

template <class Question, class Answer>
constexpr Refusable refusable{Question::key, refuse_as<Question, Answer>,
                              check_named_resources<Question>};

template <class Question, class Answer>
constexpr Refusable refusable_by_fault{Question::key, refuse_as<Question, Answer>, nullptr};

constexpr std::array refusable_apis{
    refusable<FetchRequest, FetchResponse>,
    refusable<OffsetCommitRequest, OffsetCommitResponse>,
    refusable<JoinGroupRequest, JoinGroupResponse>,
    refusable<HeartbeatRequest, HeartbeatResponse>,
    refusable<LeaveGroupRequest, LeaveGroupResponse>,
    refusable<SyncGroupRequest, SyncGroupResponse>,
    refusable<CreateTopicsRequest, CreateTopicsResponse>,
    refusable<DeleteTopicsRequest, DeleteTopicsResponse>,
    refusable<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>,
    refusable<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>,
    refusable<EndTxnRequest, EndTxnResponse>,
    refusable<WriteTxnMarkersRequest, WriteTxnMarkersResponse>,
    refusable<TxnOffsetCommitRequest, TxnOffsetCommitResponse>,
    refusable<DescribeAclsRequest, DescribeAclsResponse>,
    refusable<CreateAclsRequest, CreateAclsResponse>,
    refusable<DeleteAclsRequest, DeleteAclsResponse>,
    refusable<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>,
    refusable<DescribeLogDirsRequest, DescribeLogDirsResponse>,
    refusable<CreatePartitionsRequest, CreatePartitionsResponse>,
    refusable<CreateDelegationTokenRequest, CreateDelegationTokenResponse>,
    refusable<RenewDelegationTokenRequest, RenewDelegationTokenResponse>,
    refusable<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>,
    refusable<ElectLeadersRequest, ElectLeadersResponse>,
    refusable<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>,
    refusable<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>,
    refusable<OffsetDeleteRequest, OffsetDeleteResponse>,
    refusable<DescribeClientQuotasRequest, DescribeClientQuotasResponse>,
    refusable<AlterClientQuotasRequest, AlterClientQuotasResponse>,
    refusable<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>,
    refusable<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>,
    refusable<VoteRequest, VoteResponse>,
    refusable<BeginQuorumEpochRequest, BeginQuorumEpochResponse>,
    refusable<EndQuorumEpochRequest, EndQuorumEpochResponse>,
    refusable<DescribeQuorumRequest, DescribeQuorumResponse>,
    refusable<AlterPartitionRequest, AlterPartitionResponse>,
    refusable<UpdateFeaturesRequest, UpdateFeaturesResponse>,
    refusable<EnvelopeRequest, EnvelopeResponse>,
    refusable<FetchSnapshotRequest, FetchSnapshotResponse>,
    refusable<DescribeClusterRequest, DescribeClusterResponse>,
    refusable<BrokerRegistrationRequest, BrokerRegistrationResponse>,
    refusable<BrokerHeartbeatRequest, BrokerHeartbeatResponse>,
    refusable<UnregisterBrokerRequest, UnregisterBrokerResponse>,
    refusable<AllocateProducerIdsRequest, AllocateProducerIdsResponse>,
    refusable<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>,
    refusable<ControllerRegistrationRequest, ControllerRegistrationResponse>,
    refusable<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>,
    refusable<ListConfigResourcesRequest, ListConfigResourcesResponse>,
    refusable<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>,
    refusable<ShareFetchRequest, ShareFetchResponse>,
    refusable<ShareAcknowledgeRequest, ShareAcknowledgeResponse>,
    refusable<AddRaftVoterRequest, AddRaftVoterResponse>,
    refusable<RemoveRaftVoterRequest, RemoveRaftVoterResponse>,
    refusable<UpdateRaftVoterRequest, UpdateRaftVoterResponse>,
    refusable<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>,
    refusable<ReadShareGroupStateRequest, ReadShareGroupStateResponse>,
    refusable<WriteShareGroupStateRequest, WriteShareGroupStateResponse>,
    refusable<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>,
    refusable<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>,
    refusable<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>,
    refusable<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>,
    refusable<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>,
    refusable<StreamsGroupTopologyDescriptionUpdateRequest,
              StreamsGroupTopologyDescriptionUpdateResponse>,
    refusable<UnregisterControllerRequest, UnregisterControllerResponse>,
    // Only a planned fault refuses the following APIs as a whole.
    refusable_by_fault<ListOffsetsRequest, ListOffsetsResponse>,
    refusable_by_fault<MetadataRequest, MetadataResponse>,
    refusable_by_fault<OffsetFetchRequest, OffsetFetchResponse>,
    refusable_by_fault<FindCoordinatorRequest, FindCoordinatorResponse>,
    refusable_by_fault<DescribeGroupsRequest, DescribeGroupsResponse>,
    refusable_by_fault<ListGroupsRequest, ListGroupsResponse>,
    refusable_by_fault<SaslHandshakeRequest, SaslHandshakeResponse>,
    refusable_by_fault<ApiVersionsRequest, ApiVersionsResponse>,
    refusable_by_fault<DeleteRecordsRequest, DeleteRecordsResponse>,
    refusable_by_fault<InitProducerIdRequest, InitProducerIdResponse>,
    refusable_by_fault<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>,
    refusable_by_fault<DescribeConfigsRequest, DescribeConfigsResponse>,
    refusable_by_fault<AlterConfigsRequest, AlterConfigsResponse>,
    refusable_by_fault<SaslAuthenticateRequest, SaslAuthenticateResponse>,
    refusable_by_fault<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>,
    refusable_by_fault<DeleteGroupsRequest, DeleteGroupsResponse>,
    refusable_by_fault<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>,
    refusable_by_fault<DescribeProducersRequest, DescribeProducersResponse>,
    refusable_by_fault<DescribeTransactionsRequest, DescribeTransactionsResponse>,
    refusable_by_fault<ListTransactionsRequest, ListTransactionsResponse>,
    refusable_by_fault<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>,
    refusable_by_fault<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>,
    refusable_by_fault<PushTelemetryRequest, PushTelemetryResponse>,
    refusable_by_fault<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>,
    refusable_by_fault<ShareGroupDescribeRequest, ShareGroupDescribeResponse>,
    refusable_by_fault<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>,
    refusable_by_fault<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>,
};

const Refusable* find_refusable(const Request& request) {
  const auto* found =
      std::ranges::find(refusable_apis, ApiKey{request.header.api_key}, &Refusable::key);
  return found != refusable_apis.end() ? found : nullptr;
}

// Gives a denial the message that Apache Kafka uses for this API. There are three forms.
Error worded_denial(const ApiRights& rights, ErrorCode code) {
  switch (rights.key) {
    case ApiKey::DescribeClientQuotas:
    case ApiKey::DescribeUserScramCredentials:
      return {code};
    case ApiKey::AlterClientQuotas:
    case ApiKey::DescribeQuorum:
    case ApiKey::ControllerRegistration:
    case ApiKey::AddRaftVoter:
    case ApiKey::RemoveRaftVoter:
    case ApiKey::AlterShareGroupOffsets:
    case ApiKey::DeleteShareGroupOffsets:
      return explained({code});
    default:
      break;
  }
  if (code != ErrorCode::ClusterAuthorizationFailed) {
    return {code};
  }
  return {code,
          fmt::format("Request {} needs {} permission.", name(rights.key), name(rights.cluster))};
}

Result<> check_whole_request(const Access& access, const Request& request) {
  const ApiRights& rights = access.rights();
  if (rights.cluster != ApiRights::none) {
    const bool has_other_right =
        rights.or_cluster != ApiRights::none &&
        access.allows({rights.or_cluster, ResourceType::Cluster, cluster_resource_name});
    return has_other_right ? Result<>() : access.check(ResourceType::Cluster);
  }
  if (rights.transactional_id == ApiRights::none && rights.group == ApiRights::none) {
    return {};
  }
  const Refusable* api = find_refusable(request);
  CHECK(api != nullptr && api->check_named != nullptr,
        "{} is not among the APIs that can be refused", name(rights.key));
  return api->check_named(access, request);
}

}  // namespace

bool authorize_request(Node& node, const Request& request) {
  const Access access(node, request);
  if (!access.is_restricted() || access.rights().by_handler) {
    return true;
  }
  const Result<> allowed = check_whole_request(access, request);
  if (!allowed) {
    refuse_request(node, request, worded_denial(access.rights(), allowed.error().code));
  }
  return allowed.has_value();
}

void refuse_request(Node& node, const Request& request, const Error& error) {
  if (const Refusable* api = find_refusable(request)) {
    api->refuse(node, request, error);
  } else {
    node.close_connection(request.reply_to, name(error.code));
  }
}

}  // namespace kafka
