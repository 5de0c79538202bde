#include "labs/console/cluster/brokers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <set>

#include "labs/console/cluster/replication_json.h"
#include "labs/console/server/labs_program.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab::console {
namespace {

constexpr int64_t shown_partitions_max = 1000;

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
    throw Refusal(404, "there is no cluster any more", lab_advice("start one: ./lab cluster 3"));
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
      if (local.state_of(node) == state && node["roles"] != "controller") {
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
    broker["roles"] = node["roles"];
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

ReplicationState look_at(Replication& replication, const LocalNodes& local, bool only_nodes) {
  if (only_nodes) {
    return local.nodes.empty() ? replication.look_at_nodes() : ReplicationState{};
  }
  std::map<int32_t, HostPort> known;
  std::set<int32_t> left_out;
  for (const json& node : local.nodes) {
    if (node["roles"] == "controller") {
      continue;  // it answers no client
    }
    const int32_t id = node["id"];
    known[id] = addresses_of(node["address"].get_ref<const std::string&>()).at(0);
    if (node["state"] != "running") {
      left_out.insert(id);
    }
  }
  return replication.look(known, left_out);
}

PartitionChoice partitions_chosen_in(const Request& request) {
  return {.topic = std::string(request.parameter("topic")),
          .has_internal = request.query.contains("internal"),
          .only_under_replicated = request.query.contains("under_replicated"),
          .from = number_in(request, "from", 0, 0, INT32_MAX),
          .limit = number_in(request, "limit", 0, 0, shown_partitions_max)};
}

json cluster_json(const ReplicationState& state, json brokers, const PartitionChoice& choice) {
  json absent = absent_nodes(brokers, state);
  describe_nodes(brokers, state);
  describe_nodes(absent, state);
  const auto& metadata = state.survey.metadata;
  json answer = {{"cluster_id", metadata ? metadata->cluster_id.value_or("") : ""},
                 {"brokers", std::move(brokers)},
                 {"absent", std::move(absent)},
                 {"partitions", describe_partitions(state, choice)},
                 {"quorum", state.quorum},
                 {"controller", state.quorum.is_null() ? json() : state.quorum["leader"]}};
  if (state.quorum.is_null()) {
    answer["last_quorum"] = state.last_quorum;
  }
  // Not allowed, or not supported: that says nothing about the quorum.
  if (const auto& refusal = state.quorum_refusal;
      refusal && (refusal->status() == 403 || refusal->status() == 501)) {
    answer["quorum_hidden"] = {{"error", refusal->what()}, {"next", refusal->next()}};
  }
  return answer;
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

json describe_cluster(KafkaCalls& client, Replication& replication,
                      const std::filesystem::path& program, const Request& request) {
  const PartitionChoice choice = partitions_chosen_in(request);
  const bool is_local = !program.empty();
  const LocalNodes local = is_local ? local_nodes(program) : LocalNodes{};
  if (is_local) {
    client.set_bootstrap(in_order_of_use(local));
  }
  const ReplicationState state = look_at(replication, local, request.query.contains("nodes"));
  // The nodes of ./lab cluster can be shown, and started again, even if none of them answers.
  if (!is_local && state.survey.refusal) {
    throw Refusal(*state.survey.refusal);
  }
  const json brokers = state.survey.metadata ? brokers_in(*state.survey.metadata) : json::array();
  json answer = cluster_json(state, is_local ? with_local_nodes(brokers, local) : brokers, choice);
  answer["links"] = links_of(local);
  answer["commands"] = is_local;
  return answer;
}

HostPort controller_address_of(const std::filesystem::path& program, int64_t node) {
  const LocalNodes local = program.empty() ? LocalNodes{} : local_nodes(program);
  for (const json& each : local.nodes) {
    if (each["id"] == node && each["roles"] != "broker") {
      return addresses_of(each["controller_address"].get_ref<const std::string&>()).at(0);
    }
  }
  throw Refusal(409, adapted("node {} is not a controller of ./lab cluster", node),
                lab_advice("start three controllers: ./lab switch three-nodes"));
}

json change_layout(const std::filesystem::path& program, const json& wanted) {
  const json layout = wanted.value("layout", json());
  if (layout != "single" && layout != "two-brokers" && layout != "three-nodes") {
    throw Refusal(400, "'layout' has to be single, two-brokers or three-nodes");
  }
  static std::mutex one_change;
  const std::scoped_lock lock(one_change);
  const ProgramOutput end = run_labs_program({.arguments = {program, "switch", layout}});
  if (end.exit_code != 0) {
    std::string why;
    for (const std::string& line : split_at('\n', end.text)) {
      why += line.contains("lab: ") || line.starts_with("     ") ? line + " " : "";
    }
    throw Refusal(409, why.empty() ? end.text : why);
  }
  if (const auto next = Process::start({.arguments = {program, "_restart-console"}, .lasting = true}); !next) {
    throw Refusal(500, next.error().message, lab_advice("./lab console stop, then ./lab console"));
  }
  return {{"layout", layout}};
}

json order_cluster(std::filesystem::path program, const std::string& order, json wanted) {
  const auto known = std::ranges::find(orders, order, &Order::name);
  if (known == orders.end()) {
    throw Refusal(404, fmt::format("nothing called '{}' can be done to a node", order));
  }
  if (program.empty()) {
    throw Refusal(409, adapted("these nodes are not of ./lab cluster"),
                  lab_advice("start such nodes: ./lab cluster 3"));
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
