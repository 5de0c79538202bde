// error_response(): the answer to a request of which nothing is done. The error stands at the top if
// the API has a field there, and at each entry of the request if it has fields there.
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

// ---- the entries, by API

void fill(const auto& /*request*/, auto& /*response*/, const Error& /*error*/) {}

// Only while topics have names; since v13 the error at the top is all.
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

// The five requests to a share coordinator.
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
  if (Response::key != ApiKey::ElectLeaders || version >= 1) {  // v0 has no field for it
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
