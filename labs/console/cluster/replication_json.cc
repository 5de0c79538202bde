#include "labs/console/cluster/replication_json.h"

#include <algorithm>
#include <tuple>

namespace kraftlab::console {
namespace {

using TopicMetadata = kafka::MetadataResponse::MetadataResponseTopic;

struct Placed {
  const TopicMetadata* topic;
  const PartitionMetadata* partition;

  std::pair<std::string, int32_t> key() const { return {*topic->name, partition->partition_index}; }
};

std::vector<Placed> partitions_in(const ReplicationState& state) {
  std::vector<Placed> all;
  if (state.survey.metadata) {
    for (const auto& topic : state.survey.metadata->topics) {
      for (const auto& partition : topic.partitions) {
        all.push_back({&topic, &partition});
      }
    }
  }
  return all;
}

bool is_answering(const ReplicationState& state, int32_t node) {
  const auto heard = state.logs.find(node);
  return heard != state.logs.end() && heard->second.answer_since(state.oldest);
}

// Returns the offset that the node last reported for the partition, however long ago.
std::optional<int64_t> offset_told(const ReplicationState& state, int32_t node, Placed place,
                                   Offsets NodeLogs::* which = &NodeLogs::ends) {
  const auto heard = state.logs.find(node);
  if (heard == state.logs.end() || !heard->second.last) {
    return std::nullopt;
  }
  const NodeLogs& logs = *heard->second.last;
  const auto id = logs.ids.find(*place.topic->name);
  const auto offset = (logs.*which).find(place.key());
  if (id == logs.ids.end() || id->second != place.topic->topic_id ||
      offset == (logs.*which).end()) {
    return std::nullopt;
  }
  return offset->second;
}

// Returns the replica's lag, which is at least 0: the two nodes respond a moment apart, so a
// follower can seem to be ahead.
std::optional<int64_t> replica_lag(const ReplicationState& state, int32_t node, Placed place) {
  const int32_t leader = place.partition->leader_id;
  const auto own = offset_told(state, node, place);
  const auto leaders = offset_told(state, leader, place);
  if (!own || !leaders || !is_answering(state, node) || !is_answering(state, leader)) {
    return std::nullopt;
  }
  return std::max<int64_t>(0, *leaders - *own);
}

json or_null(std::optional<int64_t> value) {
  return value ? json(*value) : json();
}

// Whether the node's own metadata still names it as the leader, in an epoch that is over.
bool is_deposed_leader(const ReplicationState& state, int32_t node, Placed place) {
  const auto view = state.survey.views.find(node);
  if (view == state.survey.views.end() || node == place.partition->leader_id) {
    return false;
  }
  const auto& topics = view->second->topics;
  const auto topic = std::ranges::find(topics, place.topic->name, &TopicMetadata::name);
  return topic != topics.end() && std::ranges::any_of(topic->partitions, [&](const auto& own) {
           return own.partition_index == place.partition->partition_index &&
                  own.leader_id == node && own.leader_epoch < place.partition->leader_epoch;
         });
}

json partition_json(const ReplicationState& state, Placed place) {
  const PartitionMetadata& partition = *place.partition;
  const auto eligible = state.eligible.find(place.key());
  const bool is_moving = is_under_replicated(partition) && state.moves.contains(place.key());
  const Move move = is_moving ? state.moves.at(place.key()) : Move();
  json replicas = json::array();
  for (const int32_t node : partition.replica_nodes) {
    replicas.push_back({{"node", node},
                        {"in_sync", std::ranges::count(partition.isr_nodes, node) > 0},
                        {"eligible", eligible != state.eligible.end() &&
                                         std::ranges::count(eligible->second, node) > 0},
                        {"adding", std::ranges::count(move.adding, node) > 0},
                        {"removing", std::ranges::count(move.removing, node) > 0},
                        {"deposed", is_deposed_leader(state, node, place)},
                        {"end", or_null(offset_told(state, node, place))},
                        {"lag", or_null(replica_lag(state, node, place))}});
  }
  const auto least = state.min_in_sync.find(*place.topic->name);
  const auto committed = offset_told(state, partition.leader_id, place, &NodeLogs::high_watermarks);
  return {
      {"topic", *place.topic->name},
      {"index", partition.partition_index},
      {"leader", partition.leader_id},
      {"epoch", partition.leader_epoch},
      {"high_watermark", is_answering(state, partition.leader_id) ? or_null(committed) : json()},
      {"min_in_sync", least == state.min_in_sync.end() ? json() : json(least->second)},
      {"replicas", std::move(replicas)}};
}

struct NodeShare {
  int64_t partitions = 0;
  int64_t leads = 0;
  int64_t out_of_sync = 0;
  int64_t lag = 0;  // The total lag of the node's replicas that are out of sync.
};

// A node that is down is missing from the metadata's brokers, but it is still a replica.
std::map<int32_t, NodeShare> shares_in(const ReplicationState& state, bool has_internal) {
  std::map<int32_t, NodeShare> shares;
  for (const Placed place : partitions_in(state)) {
    if (place.topic->is_internal && !has_internal) {
      continue;
    }
    for (const int32_t node : place.partition->replica_nodes) {
      NodeShare& share = shares[node];
      ++share.partitions;
      share.leads += node == place.partition->leader_id ? 1 : 0;
      if (std::ranges::count(place.partition->isr_nodes, node) == 0) {
        ++share.out_of_sync;
        share.lag += replica_lag(state, node, place).value_or(0);
      }
    }
  }
  return shares;
}

json share_json(const NodeShare& share) {
  return {{"partitions", share.partitions},
          {"leads", share.leads},
          {"out_of_sync", share.out_of_sync},
          {"lag", share.lag}};
}

json counts_json(const std::vector<Placed>& all) {
  const auto count = [&](auto is_counted) { return std::ranges::count_if(all, is_counted); };
  return {
      {"count", all.size()},
      {"internal", count([](Placed each) { return each.topic->is_internal; })},
      {"under_replicated", count([](Placed each) { return is_under_replicated(*each.partition); })},
      {"offline", count([](Placed each) { return each.partition->leader_id < 0; })}};
}

void describe_silence(json& node, const ReplicationState& state) {
  const int32_t id = node["id"];
  const auto heard = state.logs.find(id);
  node["answers"] = is_answering(state, id);
  node["problem"] = nullptr;
  if (heard != state.logs.end() && heard->second.refusal) {
    node["problem"] = heard->second.refusal->what();
  }
}

}  // namespace

void describe_nodes(json& nodes, const ReplicationState& state) {
  auto shares = shares_in(state, true);
  auto own_shares = shares_in(state, false);
  const auto& metadata = state.survey.metadata;
  for (json& node : nodes) {
    const int32_t id = node["id"];
    node.update(share_json(shares[id]));
    node["without_internal"] = share_json(own_shares[id]);
    node["fenced"] = metadata && std::ranges::none_of(metadata->brokers, [&](const auto& broker) {
                       return broker.node_id == id;
                     });
    describe_silence(node, state);
  }
}

json absent_nodes(const json& brokers, const ReplicationState& state) {
  std::map<int32_t, json> absent;
  for (const Placed place : partitions_in(state)) {
    for (const int32_t node : place.partition->replica_nodes) {
      absent.try_emplace(node);
    }
  }
  for (const auto& [node, address] : state.survey.nodes) {
    absent[node] = {{"host", address.host}, {"port", address.port}};
  }
  for (const json& broker : brokers) {
    absent.erase(broker["id"].get<int32_t>());
  }
  json nodes = json::array();
  for (auto& [id, node] : absent) {
    node["id"] = id;
    nodes.push_back(std::move(node));
  }
  return nodes;
}

json describe_partitions(const ReplicationState& state, const PartitionChoice& choice) {
  std::vector<Placed> all = partitions_in(state);
  json described = counts_json(all);
  std::vector<Placed> own = all;
  std::erase_if(own, [](Placed each) { return each.topic->is_internal; });
  described["without_internal"] = counts_json(own);
  std::erase_if(all, [&](Placed each) {
    return !each.topic->name->contains(choice.topic) ||
           (each.topic->is_internal && !choice.has_internal) ||
           (choice.only_under_replicated && !is_under_replicated(*each.partition));
  });
  std::ranges::sort(all, {}, [](Placed each) {
    return std::tie(each.topic->is_internal, *each.topic->name, each.partition->partition_index);
  });
  described["matching"] = all.size();
  json& shown = described["shown"] = json::array();
  for (int64_t i = choice.from; i < std::min<int64_t>(std::ssize(all), choice.from + choice.limit);
       ++i) {
    shown.push_back(partition_json(state, all[static_cast<size_t>(i)]));
  }
  return described;
}

}  // namespace kraftlab::console
