#include "labs/console/cluster/replication.h"

#include <algorithm>
#include <charconv>

#include "labs/console/cluster/topic_config.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/46_list_partition_reassignments.h"
#include "protocol/api/55_describe_quorum.h"
#include "protocol/api/75_describe_topic_partitions.h"

namespace kraftlab::console {
namespace {

// How long to wait for the nodes. A polling page waits briefly, because it gets a late response at
// its next poll. A single request has no next poll.
constexpr std::chrono::milliseconds repeated_patience{300};
constexpr std::chrono::milliseconds single_patience{2500};
constexpr std::chrono::seconds answer_lifetime{3};
constexpr size_t detailed_topics_max = 100;

json replicas_of_quorum(const std::vector<kafka::DescribeQuorumResponse::ReplicaState>& replicas,
                        int64_t end, int64_t now_ms) {
  json described = json::array();
  for (const auto& replica : replicas) {
    const int64_t fetched = replica.last_fetch_timestamp;
    described.push_back(
        {{"id", replica.replica_id},
         {"log_end_offset", replica.log_end_offset},
         {"lag", replica.log_end_offset < 0 ? json() : json(end - replica.log_end_offset)},
         {"fetched_ms_ago", fetched < 0 ? json() : json(now_ms - fetched)}});
  }
  return described;
}

json quorum_at(KafkaCalls& client, const HostPort& broker) {
  kafka::DescribeQuorumRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = "__cluster_metadata";
  topic.partitions.emplace_back().partition_index = 0;
  const auto reply = client.ask<kafka::DescribeQuorumResponse>(broker, request);
  check(reply.message.error_code, "quorum", reply.message.error_message);
  if (reply.message.topics.empty() || reply.message.topics[0].partitions.empty()) {
    throw Refusal(502, "quorum: the broker's answer has no partition");
  }
  const auto& quorum = reply.message.topics[0].partitions[0];
  check(quorum.error_code, "quorum", quorum.error_message);
  int64_t end = 0;
  // The time by the leader's clock, which the leader reports as its own last fetch.
  int64_t now_ms = 0;
  for (const auto& voter : quorum.current_voters) {
    end = std::max(end, voter.log_end_offset);
    now_ms = std::max(now_ms, voter.last_fetch_timestamp);
  }
  json voters = replicas_of_quorum(quorum.current_voters, end, now_ms);
  for (json& voter : voters) {
    for (const auto& node : reply.message.nodes) {
      if (voter["id"] == node.node_id && !node.listeners.empty()) {
        voter["host"] = node.listeners[0].host;
        voter["port"] = node.listeners[0].port;
      }
    }
  }
  return {{"leader", quorum.leader_id},
          {"epoch", quorum.leader_epoch},
          {"high_watermark", quorum.high_watermark},
          {"voters", std::move(voters)},
          {"observers", replicas_of_quorum(quorum.observers, end, now_ms)}};
}

NodeLogs logs_at(KafkaCalls& client, int32_t node, const HostPort& address,
                 const kafka::MetadataResponse& metadata) {
  // Read the high watermarks first, so that none is beyond its log end.
  NodeLogs logs{.high_watermarks = offsets_at(client, node, address, metadata, at_log_end)};
  logs.ends = offsets_at(client, node, address, metadata, at_replica_end);
  for (const auto& topic : metadata.topics) {
    logs.ids[*topic.name] = topic.topic_id;
  }
  return logs;
}

EligibleReplicas eligible_at(KafkaCalls& client, const HostPort& broker,
                             const std::vector<std::string>& topics) {
  kafka::DescribeTopicPartitionsRequest request;
  for (const std::string& topic : topics) {
    request.topics.emplace_back().name = topic;
  }
  const auto reply = client.ask<kafka::DescribeTopicPartitionsResponse>(broker, request);
  EligibleReplicas eligible;
  for (const auto& topic : reply.message.topics) {
    for (const auto& partition : topic.partitions) {
      if (topic.name && partition.eligible_leader_replicas) {
        eligible[{*topic.name, partition.partition_index}] = *partition.eligible_leader_replicas;
      }
    }
  }
  return eligible;
}

// A topic whose configuration the console may not read is left out.
MinInSync min_in_sync_at(KafkaCalls& client, const HostPort& broker,
                         const std::vector<std::string>& topics) {
  kafka::DescribeConfigsRequest request;
  for (const std::string& topic : topics) {
    request.resources.push_back(
        {topic_resource, topic, std::vector<std::string>(1, "min.insync.replicas")});
  }
  const auto reply = client.ask<kafka::DescribeConfigsResponse>(broker, request);
  MinInSync least;
  for (const auto& resource : reply.message.results) {
    for (const auto& config : resource.configs) {
      const std::string text = config.value.value_or("");
      int64_t value = 0;
      if (std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc()) {
        least[resource.resource_name] = value;
      }
    }
  }
  return least;
}

Moves moves_at(KafkaCalls& client, const HostPort& broker) {
  kafka::ListPartitionReassignmentsRequest request;
  request.topics.reset();
  const auto reply = client.ask<kafka::ListPartitionReassignmentsResponse>(broker, request);
  check(reply.message.error_code, "reassignments", reply.message.error_message);
  Moves moves;
  for (const auto& topic : reply.message.topics) {
    for (const auto& partition : topic.partitions) {
      moves[{topic.name, partition.partition_index}] = {partition.adding_replicas,
                                                        partition.removing_replicas};
    }
  }
  return moves;
}

}  // namespace

void Replication::ask_logs(const Survey& survey, const std::set<int32_t>& left_out) {
  for (const auto& [node, address] : survey.nodes) {
    if (!left_out.contains(node)) {
      logs_.start(node, [&client = client_, node, address, metadata = survey.metadata] {
        return logs_at(client, node, address, *metadata);
      });
    }
  }
}

void Replication::ask_about_under_replicated(const Survey& survey) {
  std::vector<std::string> topics;
  for (const auto& topic : survey.metadata->topics) {
    if (topics.size() < detailed_topics_max &&
        std::ranges::any_of(topic.partitions, is_under_replicated)) {
      topics.push_back(*topic.name);
    }
  }
  if (topics.empty()) {
    return;
  }
  eligible_.start(0, [&client = client_, source = survey.source, topics] {
    return eligible_at(client, source, topics);
  });
  min_in_sync_.start(0, [&client = client_, source = survey.source, topics] {
    return min_in_sync_at(client, source, topics);
  });
  moves_.start(0, [&client = client_, source = survey.source] { return moves_at(client, source); });
}

void Replication::take_quorum(ReplicationState& state, const std::vector<int32_t>& asked) {
  std::pair<int64_t, Moment> newest(-1, {});
  for (const int32_t node : asked) {
    const auto heard = quorums_.of(node);
    if (const auto quorum = heard.answer_since(state.oldest)) {
      const std::pair<int64_t, Moment> age(quorum->at("epoch").get<int64_t>(), heard.last_at);
      if (age > newest) {
        newest = age;
        state.quorum = *quorum;
      }
    } else if (heard.refusal) {
      state.quorum_refusal = heard.refusal;
    }
  }
  if (!state.quorum.is_null()) {
    last_quorum_ = state.quorum;
    state.quorum_refusal.reset();
  }
  state.last_quorum = last_quorum_;
}

// The console's login is meant for the brokers, so it is not sent to a controller.
bool Replication::do_controllers_respond(const ReplicationState& state, Moment deadline) {
  if (last_quorum_.is_null() || client_.network().tls || client_.network().sasl) {
    return false;
  }
  std::vector<int32_t> controllers;
  for (const json& voter : last_quorum_.at("voters")) {
    const int32_t node = voter.at("id");
    if (state.survey.nodes.contains(node)) {
      continue;
    }
    controllers.push_back(node);
    if (voter.contains("host")) {
      const HostPort address{voter.at("host"), voter.at("port")};
      controllers_.start(node, [&client = client_, address] {
        return client.ask<kafka::ApiVersionsResponse>(address, kafka::ApiVersionsRequest{}, 0)
            .message.error_code;
      });
    }
  }
  controllers_.await(deadline);
  return std::ranges::all_of(controllers, [&](int32_t node) {
    return controllers_.of(node).answer_since(state.oldest) != nullptr;
  });
}

ReplicationState Replication::look(const std::map<int32_t, HostPort>& known,
                                   const std::set<int32_t>& left_out) {
  return look(known, left_out, /*only_nodes=*/false);
}

ReplicationState Replication::look_at_nodes() {
  return look({}, {}, /*only_nodes=*/true);
}

ReplicationState Replication::look(const std::map<int32_t, HostPort>& known,
                                   const std::set<int32_t>& left_out, bool only_nodes) {
  const std::scoped_lock lock(mutex_);
  const Moment began = std::chrono::steady_clock::now();
  ReplicationState state{.oldest = began - answer_lifetime};
  const auto patience =
      only_nodes || looked_at_ < state.oldest ? single_patience : repeated_patience;
  for (const auto& [node, address] : known) {
    survey_.learn(node, address);
  }
  state.survey =
      survey_.look({.deadline = began + patience, .oldest = state.oldest, .left_out = left_out});
  if (state.survey.metadata) {
    ask_logs(state.survey, left_out);
  }
  if (state.survey.metadata && !only_nodes) {
    ask_about_under_replicated(state.survey);
  }
  std::vector<int32_t> asked;
  if (only_nodes && do_controllers_respond(state, began + patience)) {
    state.quorum = last_quorum_;
  } else if (state.survey.metadata) {
    for (const auto& [node, view] : state.survey.views) {
      const auto known_at = state.survey.nodes.find(node);
      const HostPort address =
          known_at == state.survey.nodes.end() ? state.survey.source : known_at->second;
      quorums_.start(node, [&client = client_, address] { return quorum_at(client, address); });
      asked.push_back(node);
    }
  }
  const Moment deadline = std::chrono::steady_clock::now() + patience;
  logs_.await(deadline);
  quorums_.await(deadline);
  eligible_.await(deadline);
  min_in_sync_.await(deadline);
  moves_.await(deadline);
  for (const auto& [node, address] : state.survey.nodes) {
    state.logs[node] = logs_.of(node);
    if (left_out.contains(node)) {
      state.logs[node].last_at = {};
    }
  }
  take_quorum(state, asked);
  if (const auto eligible = eligible_.of(0).answer_since(state.oldest)) {
    state.eligible = *eligible;
  }
  if (const auto least = min_in_sync_.of(0).answer_since(state.oldest)) {
    state.min_in_sync = *least;
  }
  if (const auto moves = moves_.of(0).answer_since(state.oldest)) {
    state.moves = *moves;
  }
  looked_at_ = std::chrono::steady_clock::now();
  return state;
}

}  // namespace kraftlab::console
