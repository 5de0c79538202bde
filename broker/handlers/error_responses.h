// error_response(): builds the response to a request that is refused entirely. It sets the
// top-level error if the API has one, and an error for each entry of the request if the API has
// those.
#pragma once

#include <set>
#include <string>

#include "broker/handlers/controller_decision.h"
#include "protocol/api/all.h"

namespace kafka {
namespace error_responses {

void set(auto& result, const Error& error) {
  if constexpr (requires { result.error_code; }) {
    result.error_code = static_cast<int16_t>(error.code);
  }
  if constexpr (requires { result.error_message; }) {
    result.error_message = message_of(error);
  }
}

// Appends a result with the error.
auto& add(auto& results, const Error& error) {
  set(results.emplace_back(), error);
  return results.back();
}

void add_indexes(const auto& indexes, auto& results, const Error& error) {
  for (const int32_t index : indexes) {
    add(results, error).partition_index = index;
  }
}

void add_partitions(const auto& topics, auto& results, const Error& error) {
  for (const auto& topic : topics) {
    auto& result = results.emplace_back();
    result.name = topic.name;
    if constexpr (requires { topic.topic_id; }) {
      result.topic_id = topic.topic_id;
    }
    for (const auto& partition : topic.partitions) {
      add(result.partitions, error).partition_index = partition.partition_index;
    }
  }
}

void add_names(const auto& names, auto& results, auto name_field, const Error& error) {
  for (const std::string& name : names) {
    add(results, error).*name_field = name;
  }
}

void add_resources(const auto& resources, auto& results, const Error& error) {
  for (const auto& resource : resources) {
    add(results, error).resource_type = resource.resource_type;
    results.back().resource_name = resource.resource_name;
  }
}

// ---- the entries, by API

void fill(const auto& /*request*/, auto& /*response*/, const Error& /*error*/) {}

// Fetch v13 and later name topics by id. Their response carries only the top-level error.
inline void fill(const FetchRequest& request, FetchResponse& response, const Error& error) {
  for (const auto& topic : request.topics) {
    if (topic.topic.empty()) {
      continue;
    }
    response.responses.push_back({topic.topic});
    for (const auto& partition : topic.partitions) {
      auto& result = add(response.responses.back().partitions, error);
      result.partition_index = partition.partition;
      result.high_watermark = -1;
    }
  }
}

inline void fill(const OffsetCommitRequest& request, OffsetCommitResponse& response,
                 const Error& error) {
  add_partitions(request.topics, response.topics, error);
}

inline void fill(const TxnOffsetCommitRequest& request, TxnOffsetCommitResponse& response,
                 const Error& error) {
  add_partitions(request.topics, response.topics, error);
}

inline void fill(const CreateTopicsRequest& request, CreateTopicsResponse& response,
                 const Error& error) {
  for (const auto& topic : request.topics) {
    add(response.topics, error).name = topic.name;
  }
}

inline void fill(const DeleteTopicsRequest& request, DeleteTopicsResponse& response,
                 const Error& error) {
  for (const std::string& name : request.topic_names) {
    add(response.responses, error).name = name;
  }
  for (const auto& topic : request.topics) {
    add(response.responses, error).name = topic.name;
    response.responses.back().topic_id = topic.topic_id;
  }
}

inline void fill(const CreatePartitionsRequest& request, CreatePartitionsResponse& response,
                 const Error& error) {
  for (const auto& topic : request.topics) {
    add(response.results, error).name = topic.name;
  }
}

inline void fill(const WriteTxnMarkersRequest& request, WriteTxnMarkersResponse& response,
                 const Error& error) {
  for (const auto& marker : request.markers) {
    auto& result = response.markers.emplace_back();
    result.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      result.topics.push_back({topic.name});
      add_indexes(topic.partition_indexes, result.topics.back().partitions, error);
    }
  }
}

inline void fill(const CreateAclsRequest& request, CreateAclsResponse& response,
                 const Error& error) {
  response.results.resize(request.creations.size());
  fail_all(response.results, error);
}

inline void fill(const DeleteAclsRequest& request, DeleteAclsResponse& response,
                 const Error& error) {
  response.filter_results.resize(request.filters.size());
  fail_all(response.filter_results, error);
}

inline void fill(const AlterReplicaLogDirsRequest& request, AlterReplicaLogDirsResponse& response,
                 const Error& error) {
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      response.results.push_back({topic.name});
      add_indexes(topic.partitions, response.results.back().partitions, error);
    }
  }
}

inline void fill(const ElectLeadersRequest& request, ElectLeadersResponse& response,
                 const Error& error) {
  if (!request.topic_partitions) {
    return;
  }
  for (const auto& asked : *request.topic_partitions) {
    auto& results = response.replica_election_results.emplace_back();
    results.topic = asked.topic;
    for (const int32_t partition : asked.partitions) {
      add(results.partition_result, error).partition_id = partition;
    }
  }
}

inline void fill(const AlterPartitionReassignmentsRequest& request,
                 AlterPartitionReassignmentsResponse& response, const Error& error) {
  add_partitions(request.topics, response.responses, error);
}

inline void fill(const ListPartitionReassignmentsRequest& request,
                 ListPartitionReassignmentsResponse& response, const Error& error) {
  if (!request.topics) {
    return;
  }
  for (const auto& topic : *request.topics) {
    response.topics.push_back({topic.name});
    add_indexes(topic.partition_indexes, response.topics.back().partitions, error);
  }
}

inline void fill(const DescribeClientQuotasRequest& /*request*/,
                 DescribeClientQuotasResponse& response, const Error& /*error*/) {
  response.entries.reset();
}

inline void fill(const AlterClientQuotasRequest& request, AlterClientQuotasResponse& response,
                 const Error& error) {
  for (const auto& entry : request.entries) {
    auto& result = add(response.entries, error);
    for (const auto& part : entry.entity) {
      result.entity.push_back({part.entity_type, part.entity_name});
    }
  }
}

inline void fill(const DescribeUserScramCredentialsRequest& request,
                 DescribeUserScramCredentialsResponse& response, const Error& error) {
  response.results.resize(request.users ? request.users->size() : 0);
  fail_all(response.results, error);
}

inline void fill(const AlterUserScramCredentialsRequest& request,
                 AlterUserScramCredentialsResponse& response, const Error& error) {
  std::set<std::string> users;
  for (const auto& deletion : request.deletions) {
    users.insert(deletion.name);
  }
  for (const auto& upsertion : request.upsertions) {
    users.insert(upsertion.name);
  }
  for (const std::string& user : users) {
    add(response.results, error).user = user;
  }
}

inline void fill(const ListOffsetsRequest& request, ListOffsetsResponse& response,
                 const Error& error) {
  add_partitions(request.topics, response.topics, error);
}

inline void fill(const DeleteRecordsRequest& request, DeleteRecordsResponse& response,
                 const Error& error) {
  add_partitions(request.topics, response.topics, error);
}

inline void fill(const MetadataRequest& request, MetadataResponse& response, const Error& error) {
  for (const auto& topic :
       request.topics.value_or(std::vector<MetadataRequest::MetadataRequestTopic>())) {
    add(response.topics, error).name = topic.name.value_or("");
    response.topics.back().topic_id = topic.topic_id;
  }
}

inline void fill(const OffsetFetchRequest& request, OffsetFetchResponse& response,
                 const Error& error) {
  for (const auto& group : request.groups) {
    add(response.groups, error).group_id = group.group_id;
  }
  for (size_t i = 0; request.topics && i < request.topics->size(); ++i) {
    response.topics.push_back({(*request.topics)[i].name});
    for (const int32_t partition : (*request.topics)[i].partition_indexes) {
      add(response.topics.back().partitions, error).partition_index = partition;
      response.topics.back().partitions.back().committed_offset = -1;
    }
  }
}

inline void fill(const FindCoordinatorRequest& request, FindCoordinatorResponse& response,
                 const Error& error) {
  if (request.coordinator_keys.empty()) {
    response.node_id = response.port = -1;
    return;
  }
  response = {};
  for (const std::string& key : request.coordinator_keys) {
    auto& coordinator = add(response.coordinators, error);
    coordinator.key = key;
    coordinator.node_id = coordinator.port = -1;
  }
}

inline void fill(const OffsetForLeaderEpochRequest& request, OffsetForLeaderEpochResponse& response,
                 const Error& error) {
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.topic});
    for (const auto& partition : topic.partitions) {
      add(response.topics.back().partitions, error).partition = partition.partition;
    }
  }
}

inline void fill(const AddPartitionsToTxnRequest& request, AddPartitionsToTxnResponse& response,
                 const Error& error) {
  for (const auto& topic : request.v3_and_below_topics) {
    response.results_by_topic_v3_and_below.push_back({topic.name});
    for (const int32_t partition : topic.partitions) {
      response.results_by_topic_v3_and_below.back().results_by_partition.push_back(
          {partition, static_cast<int16_t>(error.code)});
    }
  }
}

inline void fill(const DescribeProducersRequest& request, DescribeProducersResponse& response,
                 const Error& error) {
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name});
    add_indexes(topic.partition_indexes, response.topics.back().partitions, error);
  }
}

inline void fill(const DescribeTopicPartitionsRequest& request,
                 DescribeTopicPartitionsResponse& response, const Error& error) {
  for (const auto& topic : request.topics) {
    add(response.topics, error).name = topic.name;
  }
}

inline void fill(const DescribeShareGroupOffsetsRequest& request,
                 DescribeShareGroupOffsetsResponse& response, const Error& error) {
  for (const auto& group : request.groups) {
    add(response.groups, error).group_id = group.group_id;
  }
}

inline void fill(const DescribeConfigsRequest& request, DescribeConfigsResponse& response,
                 const Error& error) {
  add_resources(request.resources, response.results, error);
}

inline void fill(const AlterConfigsRequest& request, AlterConfigsResponse& response,
                 const Error& error) {
  add_resources(request.resources, response.responses, error);
}

inline void fill(const IncrementalAlterConfigsRequest& request,
                 IncrementalAlterConfigsResponse& response, const Error& error) {
  add_resources(request.resources, response.responses, error);
}

inline void fill(const DescribeGroupsRequest& request, DescribeGroupsResponse& response,
                 const Error& error) {
  add_names(request.groups, response.groups, &DescribeGroupsResponse::DescribedGroup::group_id,
            error);
}

inline void fill(const DeleteGroupsRequest& request, DeleteGroupsResponse& response,
                 const Error& error) {
  add_names(request.groups_names, response.results,
            &DeleteGroupsResponse::DeletableGroupResult::group_id, error);
}

inline void fill(const DescribeTransactionsRequest& request, DescribeTransactionsResponse& response,
                 const Error& error) {
  add_names(request.transactional_ids, response.transaction_states,
            &DescribeTransactionsResponse::TransactionState::transactional_id, error);
}

inline void fill(const ConsumerGroupDescribeRequest& request,
                 ConsumerGroupDescribeResponse& response, const Error& error) {
  add_names(request.group_ids, response.groups,
            &ConsumerGroupDescribeResponse::DescribedGroup::group_id, error);
}

inline void fill(const ShareGroupDescribeRequest& request, ShareGroupDescribeResponse& response,
                 const Error& error) {
  add_names(request.group_ids, response.groups,
            &ShareGroupDescribeResponse::DescribedGroup::group_id, error);
}

inline void fill(const StreamsGroupDescribeRequest& request, StreamsGroupDescribeResponse& response,
                 const Error& error) {
  add_names(request.group_ids, response.groups,
            &StreamsGroupDescribeResponse::DescribedGroup::group_id, error);
}

// Fills the response to any of the five requests that a share coordinator serves.
void fill_share_state(const auto& request, auto& response, const Error& error) {
  const Error plain = explained({error.code});
  for (const auto& topic : request.topics) {
    response.results.push_back({topic.topic_id});
    for (const auto& partition : topic.partitions) {
      add(response.results.back().partitions, plain).partition = partition.partition;
    }
  }
}

}  // namespace error_responses

template <class Response, class Message>
Response error_response(const Message& request, int16_t version, const Error& error) {
  Response response;
  // ElectLeaders v0 has no top-level error.
  if (Response::key != ApiKey::ElectLeaders || version >= 1) {
    error_responses::set(response, error);
  }
  if constexpr (requires { response.results.front().topic_id, request.group_id; }) {
    error_responses::fill_share_state(request, response, error);
  } else {
    error_responses::fill(request, response, error);
  }
  if constexpr (std::same_as<Response, JoinGroupResponse>) {
    response.protocol_name = version >= 7 ? std::nullopt : std::optional<std::string>("");
  }
  return response;
}

}  // namespace kafka
