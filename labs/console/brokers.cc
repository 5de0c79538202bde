#include "labs/console/brokers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "labs/console/labs_program.h"
#include "labs/grader/os/installation.h"
#include "labs/grader/model/json_text.h"
#include "protocol/api/55_describe_quorum.h"

namespace kraftlab::console {
namespace {

const char* const metadata_topic = "__cluster_metadata";

json describe_quorum(KafkaCalls& client) {
  kafka::DescribeQuorumRequest request;
  auto& topic = request.topics.emplace_back();
  topic.topic_name = metadata_topic;
  topic.partitions.emplace_back().partition_index = 0;
  const HostPort broker = client.any();
  const auto reply = client.ask<kafka::DescribeQuorumResponse>(broker, request);
  check(reply.message.error_code, "quorum", reply.message.error_message);
  if (reply.message.topics.empty() || reply.message.topics[0].partitions.empty()) {
    return json();
  }
  const auto& quorum = reply.message.topics[0].partitions[0];
  check(quorum.error_code, "quorum", quorum.error_message);
  int64_t end = 0;
  for (const auto& voter : quorum.current_voters) {
    end = std::max(end, voter.log_end_offset);
  }
  json voters = json::array();
  for (const auto& voter : quorum.current_voters) {
    voters.push_back(
        {{"id", voter.replica_id},
         {"log_end_offset", voter.log_end_offset},
         {"lag", voter.log_end_offset < 0 ? json() : json(end - voter.log_end_offset)}});
  }
  return {
      {"leader", quorum.leader_id}, {"epoch", quorum.leader_epoch}, {"voters", std::move(voters)}};
}

// A node that is down is missing from the metadata's brokers, but it is still a replica.
void count_partitions(json& brokers, const kafka::MetadataResponse& metadata) {
  std::map<int32_t, int> replicas;
  std::map<int32_t, int> leads;
  for (const auto& topic : metadata.topics) {
    for (const auto& partition : topic.partitions) {
      ++leads[partition.leader_id];
      for (const int32_t node : partition.replica_nodes) {
        ++replicas[node];
      }
    }
  }
  for (json& broker : brokers) {
    const int32_t node = broker["id"];
    broker["partitions"] = replicas[node];
    broker["leads"] = leads[node];
  }
}

// Nodes as the metadata lists them: those that the controller hears from.
json brokers_in(const kafka::MetadataResponse& metadata) {
  json brokers = json::array();
  for (const auto& broker : metadata.brokers) {
    brokers.push_back({{"id", broker.node_id},
                       {"host", broker.host},
                       {"port", broker.port},
                       {"rack", broker.rack ? json(*broker.rack) : json()},
                       {"alive", true},
                       {"state", "running"}});
  }
  return brokers;
}

// --- the nodes of ./lab cluster ------------------------------------------------------------------

struct LocalNodes {
  json nodes = json::array();  // id, address, state
  std::set<std::pair<int, int>> cuts;

  bool is_cut(int a, int b) const { return cuts.contains(std::minmax(a, b)); }
  bool is_cut_off(int node) const {
    return nodes.size() > 1 && std::all_of(nodes.begin(), nodes.end(), [&](const json& other) {
             return other["id"] == node || is_cut(node, other["id"]);
           });
  }
  std::string state_of(const json& node) const {
    const std::string state = node["state"];
    return state == "running" && is_cut_off(node["id"]) ? "cut" : state;
  }
};

LocalNodes local_nodes(const std::filesystem::path& program) {
  const std::vector<std::string> words = {program.string(), "cluster", "status", "--json"};
  const ProgramOutput end = run_labs_program({.arguments = words, .shares_stderr = true});
  const json status = json::parse(end.text, nullptr, false);
  if (end.exit_code != 0 || !status.is_object()) {
    throw Refusal(404, "there is no cluster any more", "start one: ./lab cluster 3");
  }
  LocalNodes local{.nodes = status["nodes"]};
  for (const json& cut : status["cuts"]) {
    local.cuts.insert(std::minmax(cut[0].get<int>(), cut[1].get<int>()));
  }
  return local;
}

// Those that answer first: a paused node would keep the page waiting, and one that is cut off knows
// only what was true before.
std::vector<HostPort> in_order_of_use(const LocalNodes& local) {
  std::vector<HostPort> addresses;
  for (const char* state : {"running", "cut", "paused", "killed"}) {
    for (const json& node : local.nodes) {
      if (local.state_of(node) == state) {
        addresses.push_back(addresses_of(node["address"].get_ref<const std::string&>()).at(0));
      }
    }
  }
  return addresses;
}

json with_local_nodes(const json& brokers, const LocalNodes& local) {
  json all = json::array();
  for (const json& node : local.nodes) {
    const auto known = std::find_if(brokers.begin(), brokers.end(),
                                    [&](const json& broker) { return broker["id"] == node["id"]; });
    const HostPort address = addresses_of(node["address"].get_ref<const std::string&>()).at(0);
    json broker = known != brokers.end() ? *known
                                         : json{{"id", node["id"]},
                                                {"host", address.host},
                                                {"port", address.port},
                                                {"rack", nullptr}};
    broker["state"] = local.state_of(node);
    broker["alive"] = broker["state"] != "killed";
    all.push_back(std::move(broker));
  }
  return all;
}

json links_of(const LocalNodes& local) {
  json links = json::array();
  for (const json& from : local.nodes) {
    for (const json& to : local.nodes) {
      if (from["id"] < to["id"]) {
        links.push_back(
            {{"from", from["id"]}, {"to", to["id"]}, {"cut", local.is_cut(from["id"], to["id"])}});
      }
    }
  }
  return links;
}

json cluster_json(const kafka::MetadataResponse& metadata, json brokers, const json& quorum) {
  count_partitions(brokers, metadata);
  return {{"cluster_id", metadata.cluster_id.value_or("")},
          {"brokers", std::move(brokers)},
          {"quorum", quorum},
          {"controller", quorum.is_null() ? json() : quorum["leader"]}};
}

struct Order {
  std::string_view name;
  std::string_view word;  // of ./lab cluster
};
constexpr std::array orders = {Order{"kill", "kill"},   Order{"pause", "pause"},
                               Order{"resume", "heal"}, Order{"revive", "restart"},
                               Order{"cut", "cut"},     Order{"heal", "heal"}};

void add_node(std::vector<std::string>& words, const json& wanted, const char* name) {
  const json node = wanted.value(name, json());
  if (node.is_number_integer()) {
    words.push_back(json_line(node));
  } else if (!node.is_null()) {
    throw Refusal(400, fmt::format("'{}' has to be the number of a node", name));
  }
}

}  // namespace

json describe_cluster(KafkaCalls& client, std::filesystem::path program) {
  if (program.empty()) {
    const auto metadata = client.metadata();
    json answer = cluster_json(metadata, brokers_in(metadata), describe_quorum(client));
    answer["links"] = json::array();
    answer["commands"] = false;
    return answer;
  }
  const LocalNodes local = local_nodes(program);
  client.set_bootstrap(in_order_of_use(local));
  kafka::MetadataResponse metadata;
  json quorum;
  try {
    metadata = client.metadata();
    quorum = describe_quorum(client);
  } catch (const Refusal&) {
    // No broker answers, or no controller: the nodes can still be shown, and started again.
  }
  json answer = cluster_json(metadata, with_local_nodes(brokers_in(metadata), local), quorum);
  answer["links"] = links_of(local);
  answer["commands"] = true;
  return answer;
}

json order_cluster(std::filesystem::path program, const std::string& order, json wanted) {
  const auto known = std::ranges::find(orders, order, &Order::name);
  if (known == orders.end()) {
    throw Refusal(404, fmt::format("nothing called '{}' can be done to a node", order));
  }
  if (program.empty()) {
    throw Refusal(409, "these nodes are not of ./lab cluster", "start such nodes: ./lab cluster 3");
  }
  std::vector<std::string> words = {program.string(), "cluster", std::string(known->word)};
  add_node(words, wanted, "node");
  add_node(words, wanted, "other");
  const ProgramOutput end = run_labs_program({.arguments = words});
  words[0] = adapted("./lab");
  const std::string command = fmt::format("{}", fmt::join(words, " "));
  if (end.exit_code != 0) {
    throw Refusal(409, fmt::format("{}: {}", command, end.text));
  }
  return {{"command", command}, {"output", end.text}};
}

}  // namespace kraftlab::console
