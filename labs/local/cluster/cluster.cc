#include "labs/local/cluster/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <random>
#include <set>
#include <sstream>

#include "broker/base/starting_line.h"
#include "broker/base/text.h"
#include "broker/config/properties.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/places.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/daemon.h"
#include "labs/local/services/local_services.h"
#include "labs/local/services/secure_broker.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

// What is added to the base and a node's number. The relay listens where a port has a link.
enum PortOffset {
  clients = -1,
  internal = 100,
  internal_link = 200,
  controller = 300,
  controller_link = 400,
};

constexpr int base_tries = 200;
constexpr uint16_t bases_from = 20000;  // below the ports that the system gives to who dials
constexpr int base_count = 220;

// 20000, 20010, ... 20090, 20500, ...: clusters at two of these bases have no port in common.
uint16_t base_at(int index) {
  return static_cast<uint16_t>(bases_from + index / 10 * 500 + index % 10 * 10);
}

uint16_t port_at(uint16_t base, int node, PortOffset offset) {
  return static_cast<uint16_t>(base + offset + node);
}

bool has_role(const std::string& roles, std::string_view role) {
  return roles.find(role) != std::string::npos;
}

std::unexpected<kafka::Error> start_failure(int node, const fs::path& log) {
  return kafka::fail(
      kafka::ErrorCode::BrokerNotAvailable,
      fmt::format("node {} did not start: {}\nits log: {}", node, last_lines(log), log.string()));
}

// All nodes share the settings, but each needs its own port for metrics.
std::string with_own_metrics_port(const std::string& settings, int node) {
  const std::string name = "kraftlab.metrics.port";
  std::vector<std::string> lines = split_at('\n', settings);
  for (std::string& line : lines) {
    const auto parsed = kafka::parse_properties(line);  // the broker reports mistakes
    if (parsed && parsed->size() == 1 && parsed->front().key == name) {
      const int first = kafka::parse_number<uint16_t>(kafka::trim(parsed->front().value)).value_or(0);
      line = first > 0 ? fmt::format("{}={}", name, first + node - 1) : line;
    }
  }
  return kafka::join_with("\n", lines);
}

}  // namespace

// --- the files, and what is found in them --------------------------------------------------------

std::optional<uint16_t> Cluster::taken_port(uint16_t base, size_t nodes) {
  for (int node = 1; node <= static_cast<int>(nodes); ++node) {
    for (const PortOffset offset :
         {clients, internal, controller, internal_link, controller_link}) {
      if (const uint16_t port = port_at(base, node, offset); !is_free(port)) {
        return port;
      }
    }
  }
  return std::nullopt;
}

Result<> Cluster::choose_ports() {
  std::random_device device;
  std::uniform_int_distribution<int> any(0, base_count - 1);
  for (int attempt = 0; plan_.base_port == 0 && attempt < base_tries; ++attempt) {
    const uint16_t base = base_at(any(device));
    base_claim_ = PortClaim::of(base);
    plan_.base_port = base_claim_ && !taken_port(base, nodes_.size()) ? base : 0;
  }
  return plan_.base_port != 0 ? Result<>{}
                              : kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                                            "there are no free ports for a cluster");
}

std::string Cluster::properties(int node) const {
  const std::string& roles = nodes_.at(node).roles;
  const auto port = [&](int id, PortOffset offset) { return port_at(plan_.base_port, id, offset); };
  std::string voters;
  for (const auto& [id, other] : nodes_) {
    if (has_role(other.roles, "controller")) {
      voters += fmt::format("{}{}@127.0.0.1:{}", voters.empty() ? "" : ",", id,
                            port(id, needs_relay() ? controller_link : controller));
    }
  }
  std::vector<NodeListener> listeners;
  const auto listen = [&](const char* name, PortOffset at, PortOffset link) {
    listeners.push_back({name, port(node, at), port(node, needs_relay() ? link : at)});
  };
  const bool is_broker = has_role(roles, "broker");
  const char* protocol = plan_.is_secure ? "SASL_SSL" : "PLAINTEXT";
  if (is_broker) {
    listen(protocol, clients, clients);
    listen("INTERNAL", internal, internal_link);
  }
  if (has_role(roles, "controller")) {
    listen("CONTROLLER", controller, controller_link);
  }
  const std::string lines =
      listener_properties(listeners) + (is_broker ? "inter.broker.listener.name=INTERNAL\n" : "") +
      fmt::format("listener.security.protocol.map={0}:{0},INTERNAL:{0},CONTROLLER:{0}\n", protocol);
  return node_properties({roles, node, lines, voters, folder_of(node) / "data"}) +
         with_own_metrics_port(plan_.settings, node);
}

Result<> Cluster::write_files() {
  const HeldEndings held;  // the number of folders is the cluster's size
  if (plan_.is_secure) {
    const std::string security = TRY(prepare_security(logins_folder(), bootstrap(), "INTERNAL"));
    plan_.settings.insert(0, security);
  }
  for (const auto& [id, node] : nodes_) {
    std::error_code error;  // the write tells
    fs::create_directories(folder_of(id), error);
    // A secured node's file has passwords.
    TRY(replace_file(folder_of(id) / "server.properties", properties(id), {.is_private = plan_.is_secure}));
  }
  TRY(replace_file(folder_ / "cluster.id", plan_.cluster_id + "\n"));
  return replace_file(folder_ / "port", fmt::format("{}\n", plan_.base_port));
}

std::unique_ptr<Cluster> Cluster::find(const fs::path& dist, const fs::path& folder) {
  std::unique_ptr<Cluster> cluster(new Cluster(dist, folder, {.lasting = true}));
  for (int id = 1; id <= cluster_size(folder); ++id) {
    auto process = find_node(folder, id);
    Node& node = cluster->nodes_[id];
    const std::string settings = read_file(cluster->folder_of(id) / "server.properties");
    for (const char* only : {"broker", "controller"}) {
      node.roles = settings.starts_with(fmt::format("process.roles={}\n", only)) ? only : node.roles;
    }
    if (process) {
      node.process.emplace(std::move(*process));
    }
  }
  if (cluster->nodes_.empty()) {
    return nullptr;
  }
  cluster->plan_.base_port = static_cast<uint16_t>(std::atoi(read_file(folder / "port").c_str()));
  cluster->plan_.cluster_id = kafka::trim(read_file(folder / "cluster.id"));
  if (auto links = find_relay(folder)) {
    cluster->links_.emplace(std::move(*links));
  }
  return cluster;
}

std::string Cluster::address(int node) const {
  return fmt::format("127.0.0.1:{}", port_at(plan_.base_port, node, roles(node) == "controller" ? controller : clients));
}

std::string Cluster::controller_address(int node) const {
  return fmt::format("127.0.0.1:{}", port_at(plan_.base_port, node, controller));
}

std::string Cluster::bootstrap() const {
  std::string all;
  for (const auto& [id, node] : nodes_) {
    if (has_role(node.roles, "broker")) {
      all += (all.empty() ? "" : ",") + address(id);
    }
  }
  return all;
}

pid_t Cluster::pid(int node) const {
  const auto& process = nodes_.at(node).process;
  return process ? process->pid() : 0;
}

// --- the relay -----------------------------------------------------------------------------------

Result<> Cluster::start_links() {
  std::vector<std::string> arguments = {program_beside("kraftlab-links"), "--control",
                                        "links.sock"};
  for (const auto& [id, node] : nodes_) {
    const auto link = [&, id = id](PortOffset listen, PortOffset target) {
      arguments.push_back("--link");
      arguments.push_back(fmt::format("{}:{}:{}", id, port_at(plan_.base_port, id, listen),
                                      port_at(plan_.base_port, id, target)));
    };
    if (has_role(node.roles, "broker")) {
      link(internal_link, internal);
    }
    if (has_role(node.roles, "controller")) {
      link(controller_link, controller);
    }
  }
  const fs::path says = folder_ / "links.log";
  auto process = TRY(start_daemon(
      {.arguments = arguments, .folder = folder_, .output = says, .lasting = plan_.lasting},
      folder_ / "links.pid"));
  links_.emplace(std::move(process));
  return wait_for_text(says, "ready", *links_, steady_clock::now() + broker_start_max)
             ? Result<>{}
             : kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                           "the relay between the nodes did not start: " + last_lines(says));
}

Result<std::string> Cluster::ask_links(const std::string& order) {
  if (!needs_relay()) {
    return "";
  }
  if (!links_) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       adapted("the cluster is not running. Start it: ./lab cluster {}", size()));
  }
  return ask_relay(folder_, order);
}

Result<std::string> Cluster::cuts() {
  return ask_links("list");
}

// --- nodes ---------------------------------------------------------------------------------------

// The process runs at once. It is ready later (await_node), since a quorum needs the others.
Result<> Cluster::launch(int id) {
  Node& node = nodes_.at(id);
  ++node.starts;
  const fs::path file = folder_of(id) / "server.properties";
  if (!fs::exists(folder_of(id) / "data/meta.properties")) {
    TRY(format_storage(dist_, file, plan_.cluster_id));
  }
  const std::string recording = plan_.recording
                                    ? fmt::format("kraftlab.evidence.path={}/evidence-{}-{}",
                                                  folder_.string(), id, node.starts)
                                    : fmt::format("kraftlab.live.path={}", live_folder().string());
  Command command = broker_command(dist_, file, folder_of(id) / "server.log");
  command.lasting = plan_.lasting;
  std::vector<std::string>& arguments = command.arguments;
  arguments.insert(arguments.end(), {"--override", recording});
  if (plan_.faults.contains(id) && node.starts == 1) {  // a new start would count from 1 again
    arguments.insert(arguments.end(), {"--override", "kraftlab.faults=" + plan_.faults.at(id)});
  }
  if (plan_.takes_faults) {
    TRY(write_run_file(faults_file(id), ""));
    arguments.insert(arguments.end(), {"--override", "kraftlab.faults.path=" + faults_file(id).string()});
  }
  auto process = TRY(start_daemon(command, folder_of(id) / "pid"));
  node.process.emplace(std::move(process));
  TRY(ask_links(fmt::format("node {} {}", id, node.process->pid())));
  return {};
}

Result<> Cluster::await_node(int id) {
  const fs::path log = folder_of(id) / "server.log";
  return await_broker(*nodes_.at(id).process, log) ? Result<>{} : start_failure(id, log);
}

Result<> Cluster::await_process(int id) {
  const fs::path log = folder_of(id) / "server.log";
  return wait_for_text(log, kafka::starting_line, *nodes_.at(id).process,
                       steady_clock::now() + broker_start_max)
             ? Result<>{}
             : start_failure(id, log);
}

Result<std::vector<int>> Cluster::missing_voters(int id) {
  const std::string cut_list = TRY(cuts());
  std::istringstream listed(cut_list);
  const std::set<std::string> cut_links(std::istream_iterator<std::string>(listed), {});
  std::vector<int> missing;
  size_t voters = 0;
  for (const auto& [other, node] : nodes_) {
    if (!has_role(node.roles, "controller")) {
      continue;
    }
    ++voters;
    const std::string link = fmt::format("{}-{}", std::min(id, other), std::max(id, other));
    if (!node.process || is_paused(node.process->pid()) || cut_links.contains(link)) {
      missing.push_back(other);
    }
  }
  return 2 * missing.size() >= voters ? missing : std::vector<int>();
}

// A node that has exited is the cause, although others may still wait for it.
Result<> Cluster::await_all() {
  const Deadline deadline = steady_clock::now() + broker_start_max;
  for (int waiting = -1; waiting != 0;) {
    waiting = 0;
    for (auto& [id, node] : nodes_) {
      if (!node.process || is_ready(id)) {
        continue;
      }
      ++waiting;
      const auto now = steady_clock::now();
      if (now >= deadline || node.process->wait_until(now + std::chrono::milliseconds(2))) {
        return start_failure(id, folder_of(id) / "server.log");
      }
    }
  }
  return {};
}

bool Cluster::is_ready(int id) const {
  return read_file(folder_of(id) / "server.log").contains("Kafka Server started");
}

Result<> Cluster::check_nodes() {
  for (auto& [id, node] : nodes_) {
    if (node.process) {
      TRY(check_broker(*node.process));
    }
  }
  return {};
}

void Cluster::end_node(int id, Deadline deadline) {
  await_end_or_kill(*nodes_.at(id).process, folder_of(id) / "pid", deadline);
  nodes_.at(id).process.reset();
}

Result<std::unique_ptr<Cluster>> Cluster::start(const fs::path& dist, const fs::path& folder,
                                                ClusterPlan plan) {
  std::unique_ptr<Cluster> cluster(new Cluster(dist, folder, std::move(plan)));
  for (const std::string& roles : cluster->plan_.roles) {
    cluster->nodes_[cluster->size() + 1].roles = roles;
  }
  TRY(cluster->choose_ports());
  TRY(cluster->write_files());
  if (cluster->needs_relay()) {
    TRY(cluster->start_links());
  }
  for (const auto& [id, node] : cluster->nodes_) {
    if (std::ranges::count(cluster->plan_.spare_nodes, id) == 0) {
      TRY(cluster->launch(id));
    }
  }
  TRY(cluster->await_all());
  return cluster;
}

void Cluster::stop(std::chrono::seconds patience) {
  if (links_) {
    (void)ask_links("heal");  // who is cut off stops all the same, only later
  }
  for (const auto& [id, node] : nodes_) {
    if (node.process) {
      ask_to_stop(*node.process);
    }
  }
  const Deadline deadline = steady_clock::now() + patience;
  for (const auto& [id, node] : nodes_) {
    if (node.process) {
      end_node(id, deadline);
    }
  }
  if (links_) {
    ask_to_stop(*links_);
    await_end(*links_, folder_ / "links.pid", steady_clock::now() + broker_stop_max);
    links_.reset();
  }
}

}  // namespace kraftlab
