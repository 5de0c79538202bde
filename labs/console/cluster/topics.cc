#include "labs/console/cluster/topics.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "broker/base/types.h"
#include "labs/console/cluster/controller_calls.h"
#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/topic_config.h"
#include "labs/grader/model/json_text.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/35_describe_log_dirs.h"
#include "protocol/api/61_describe_producers.h"

namespace kraftlab::console {
namespace {

using PartitionSizes = std::map<std::pair<std::string, int32_t>, int64_t>;

// The bytes of each partition in the log of its leader.
PartitionSizes sizes_of(KafkaCalls& client, const kafka::MetadataResponse& metadata) {
  std::map<std::pair<std::string_view, int32_t>, int32_t> leaders;
  for (const auto& topic : metadata.topics) {
    for (const auto& partition : topic.partitions) {
      leaders[{*topic.name, partition.partition_index}] = partition.leader_id;
    }
  }
  PartitionSizes sizes;
  const kafka::DescribeLogDirsRequest request{.topics = std::nullopt};
  for (const auto& broker : metadata.brokers) {
    const auto reply =
        client.ask<kafka::DescribeLogDirsResponse>(address_of(metadata, broker.node_id), request);
    for (const auto& folder : reply.message.results) {
      for (const auto& topic : folder.topics) {
        for (const auto& partition : topic.partitions) {
          const auto leader = leaders.find({topic.name, partition.partition_index});
          if (leader != leaders.end() && leader->second == broker.node_id &&
              !partition.is_future_key) {
            sizes[{topic.name, partition.partition_index}] = partition.partition_size;
          }
        }
      }
    }
  }
  return sizes;
}

// Returns the sum over the topic's partitions, or nothing if one of them is unknown.
std::optional<int64_t> total_of(const Offsets& values,
                                const kafka::MetadataResponse::MetadataResponseTopic& topic) {
  int64_t total = 0;
  for (const auto& partition : topic.partitions) {
    const auto found = values.find({*topic.name, partition.partition_index});
    if (found == values.end()) {
      return std::nullopt;
    }
    total += found->second;
  }
  return total;
}

json named(const kafka::MetadataResponse::MetadataResponseTopic& topic) {
  size_t replicas = 0;
  for (const auto& partition : topic.partitions) {
    replicas = std::max(replicas, partition.replica_nodes.size());
  }
  return {{"name", *topic.name},
          {"partitions", topic.partitions.size()},
          {"replication_factor", replicas},
          {"internal", topic.is_internal}};
}

json producers_in(const kafka::DescribeProducersResponse& response) {
  json producers = json::array();
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      for (const auto& each : partition.active_producers) {
        const int64_t start = each.current_txn_start_offset;
        producers.push_back({{"partition", partition.partition_index},
                             {"producer_id", each.producer_id},
                             {"epoch", each.producer_epoch},
                             {"transaction_start", start < 0 ? json() : json(start)}});
      }
    }
  }
  return producers;
}

// Each leader knows who writes to its partitions.
json producers_of(KafkaCalls& client, const kafka::MetadataResponse& metadata) {
  std::map<int32_t, kafka::DescribeProducersRequest> requests;
  const auto& topic = metadata.topics.at(0);
  for (const auto& partition : topic.partitions) {
    if (partition.leader_id >= 0) {
      auto& topics = requests[partition.leader_id].topics;
      topics.resize(1);
      topics[0].name = *topic.name;
      topics[0].partition_indexes.push_back(partition.partition_index);
    }
  }
  json producers = json::array();
  for (const auto& [leader, request] : requests) {
    const HostPort broker = address_of(metadata, leader);
    const auto reply = client.ask<kafka::DescribeProducersResponse>(broker, request);
    for (json& each : producers_in(reply.message)) {
      producers.push_back(std::move(each));
    }
  }
  return producers;
}

std::string name_in(const json& wanted) {
  if (!wanted.contains("name") || !wanted["name"].is_string()) {
    throw Refusal(400, "the topic needs a name");
  }
  return wanted["name"];
}

template <class Number>
Number count_in(const json& wanted, const char* name) {
  // -1: the broker's default
  return static_cast<Number>(wanted.contains(name) ? number_field(wanted, name, -1, INT16_MAX) : -1);
}

}  // namespace

Offsets offsets_at(KafkaCalls& client, int32_t node, const HostPort& address,
                   const kafka::MetadataResponse& metadata, OffsetQuery query) {
  constexpr int32_t consumer_id = -1;
  constexpr int32_t debugging_id = -2;
  kafka::ListOffsetsRequest request;
  request.replica_id = query.of_replica ? debugging_id : consumer_id;
  request.isolation_level = query.committed_only ? 1 : 0;
  for (const auto& topic : metadata.topics) {
    for (const auto& partition : topic.partitions) {
      const bool is_asked = query.of_replica ? std::ranges::count(partition.replica_nodes, node) > 0
                                             : partition.leader_id == node;
      if (!is_asked) {
        continue;
      }
      if (request.topics.empty() || request.topics.back().name != *topic.name) {
        request.topics.push_back({.name = *topic.name});
      }
      request.topics.back().partitions.push_back(
          {.partition_index = partition.partition_index, .timestamp = query.timestamp});
    }
  }
  Offsets offsets;
  const auto reply = client.ask<kafka::ListOffsetsResponse>(address, request);
  for (const auto& topic : reply.message.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code == 0) {
        offsets[{topic.name, partition.partition_index}] = partition.offset;
      }
    }
  }
  return offsets;
}

Offsets offsets_of(KafkaCalls& client, const kafka::MetadataResponse& metadata, OffsetQuery query) {
  std::set<int32_t> leaders;
  for (const auto& topic : metadata.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.leader_id >= 0) {
        leaders.insert(partition.leader_id);
      }
    }
  }
  Offsets offsets;
  for (const int32_t leader : leaders) {
    offsets.merge(offsets_at(client, leader, address_of(metadata, leader), metadata, query));
  }
  return offsets;
}

int64_t required_offset(const Offsets& offsets, const Offsets::key_type& partition) {
  const auto found = offsets.find(partition);
  if (found == offsets.end()) {
    throw without_leader(fmt::format("no leader of {}-{} reports its offsets now", partition.first,
                                     partition.second),
                         "start a broker of its in-sync replicas, and try again");
  }
  return found->second;
}

json offset_or_null(const Offsets& offsets, const Offsets::key_type& partition) {
  const auto found = offsets.find(partition);
  return found == offsets.end() ? json() : json(found->second);
}

// One question to the broker.
json name_topics(KafkaCalls& client) {
  const auto metadata = client.metadata();
  json topics = json::array();
  for (const auto& topic : metadata.topics) {
    topics.push_back(named(topic));
  }
  return {{"topics", std::move(topics)}};
}

json list_topics(KafkaCalls& client) {
  const auto metadata = client.metadata();
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  const PartitionSizes sizes = sizes_of(client, metadata);
  json topics = json::array();
  for (const auto& topic : metadata.topics) {
    const auto start = total_of(starts, topic);
    const auto end = total_of(ends, topic);
    const auto bytes = total_of(sizes, topic);
    json& listed = topics.emplace_back(named(topic));
    listed["records"] = start && end ? json(*end - *start) : json();
    listed["size_bytes"] = bytes ? json(*bytes) : json();
  }
  return {{"topics", std::move(topics)}};
}

json describe_topic(KafkaCalls& client, const std::string& name) {
  const auto metadata = client.metadata(std::vector<std::string>(1, name));
  const auto& topic = metadata.topics.at(0);
  check(topic.error_code, "topic " + name);
  const Offsets starts = offsets_of(client, metadata, at_log_start);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  const Offsets stable = offsets_of(client, metadata, at_last_stable);
  std::map<int32_t, json> partitions;  // in their order
  for (const auto& partition : topic.partitions) {
    const int32_t index = partition.partition_index;
    partitions[index] = {{"index", index},
                         {"leader", partition.leader_id},
                         {"epoch", partition.leader_epoch},
                         {"replicas", partition.replica_nodes},
                         {"isr", partition.isr_nodes},
                         {"start", offset_or_null(starts, {name, index})},
                         {"end", offset_or_null(ends, {name, index})},
                         {"stable", offset_or_null(stable, {name, index})}};
  }
  json answer = {{"name", name},
                 {"topic_id", topic.topic_id.to_string()},
                 {"internal", topic.is_internal},
                 {"partitions", json::array()}};
  for (auto& [index, partition] : partitions) {
    answer["partitions"].push_back(std::move(partition));
  }
  answer["config"] = own_config_of(client, name);
  answer["groups"] = groups_reading(client, metadata, name);
  answer["producers"] = producers_of(client, metadata);
  return answer;
}

json create_topic(KafkaCalls& client, json wanted) {
  kafka::CreateTopicsRequest request{.timeout_ms = admin_timeout_ms};
  auto& topic = request.topics.emplace_back();
  topic.name = name_in(wanted);
  topic.num_partitions = count_in<int32_t>(wanted, "partitions");
  topic.replication_factor = count_in<int16_t>(wanted, "replication_factor");
  const json configs = object_field(wanted, "config");
  for (const auto& [name, value] : configs.items()) {
    topic.configs.push_back(
        {.name = name, .value = value.is_string() ? value.get<std::string>() : json_line(value)});
  }
  const auto response = ask_controller<kafka::CreateTopicsResponse>(client, request);
  const auto& created = response.topics.at(0);
  check_change(created.error_code, "topic " + topic.name, created.error_message,
               "nothing was created: correct the value, and try again");
  return json::object();
}

json delete_topic(KafkaCalls& client, const std::string& name) {
  if (kafka::is_internal_topic(name)) {
    throw Refusal(403,
                  fmt::format("the console does not delete {}, because the brokers keep the state "
                              "of all groups or transactions in such a topic",
                              name),
                  "to delete one group, use kafka-consumer-groups.sh --delete");
  }
  kafka::DeleteTopicsRequest request;
  request.topics.emplace_back().name = name;
  request.timeout_ms = admin_timeout_ms;
  const auto response = ask_controller<kafka::DeleteTopicsResponse>(client, request);
  const auto& deleted = response.responses.at(0);
  check_change(deleted.error_code, "topic " + name, deleted.error_message, "");
  return json::object();
}

}  // namespace kraftlab::console
