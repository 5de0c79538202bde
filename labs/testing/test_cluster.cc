#include "labs/testing/test_cluster.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <random>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/legacy.h"
#include "broker/evidence/registry_client.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/daemon.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/order_words.h"
#include "labs/testing/recorded_json.h"

namespace kraftlab {
namespace {

constexpr int flush_ms_max = 30'000;

// Whether the test cluster sets this setting itself. Its ports, folders and recordings depend on
// these settings.
bool is_set_by_cluster(std::string_view name) {
  constexpr std::array<std::string_view, 17> names = {"kraftlab.faults.path",
                                                      "kraftlab.evidence.path",
                                                      "kraftlab.live.path",
                                                      "kraftlab.faults",
                                                      "process.roles",
                                                      "node.id",
                                                      "broker.id",
                                                      "listeners",
                                                      "advertised.listeners",
                                                      "listener.security.protocol.map",
                                                      "inter.broker.listener.name",
                                                      "controller.listener.names",
                                                      "controller.quorum.voters",
                                                      "controller.quorum.bootstrap.servers",
                                                      "log.dir",
                                                      "log.dirs",
                                                      "metadata.log.dir"};
  return std::ranges::find(names, name) != names.end();
}

// Checks a NAME=VALUE setting, and returns it as a line of server.properties.
Result<std::string> property_line(const std::string& setting) {
  const size_t mark = setting.find('=');
  const std::string name = setting.substr(0, mark);
  if (mark == std::string::npos || setting.find_first_of("\r\n") != std::string::npos) {
    return refusal(fmt::format("a setting is NAME=VALUE on one line, not '{}'", setting));
  }
  const kafka::ConfigDef* known = kafka::find_broker_config(name);
  if (known == nullptr && (kafka::note_on_key(name) || name.starts_with("kraftlab."))) {
    return refusal(
        fmt::format("a broker has no setting '{}'", name),
        adapted("notes/manual/configuration.md lists them; a topic's settings go with the topic"));
  }
  if (is_set_by_cluster(name)) {
    return refusal(fmt::format("{} cannot be set: a test's nodes get their own", name));
  }
  if (known != nullptr) {
    TRY(kafka::check_value(*known, setting.substr(mark + 1)));
  }
  std::string line;
  for (const char c : setting) {
    line.append(c == '\\' ? 2 : 1, c);
  }
  return line + "\n";
}

// Connects and disconnects, because a node writes out its recording before it closes a connection
// (broker/evidence/recorder.h). Returns false if the node keeps the connection open. A node that
// does not listen has nothing to write.
bool flush_recording_at(const std::string& address) {
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  to.sin_port = htons(number_in(address.substr(address.find(':') + 1), 1, UINT16_MAX).value_or(0));
  const Descriptor probe(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (connect(probe.get(), reinterpret_cast<sockaddr*>(&to), sizeof to) != 0) {
    return errno == ECONNREFUSED || errno == ECONNRESET;
  }
  shutdown(probe.get(), SHUT_WR);
  pollfd closed{.fd = probe.get(), .events = POLLIN, .revents = 0};
  int ready = -1;
  do {
    ready = poll(&closed, 1, flush_ms_max);
  } while (ready < 0 && errno == EINTR);
  return ready > 0;
}

// Like Apache Kafka's ids, the result never begins with a dash.
std::string random_cluster_id() {
  std::random_device device;
  std::uniform_int_distribution<uint64_t> any;
  return kafka::Uuid{any(device) >> 1, any(device)}.to_string();
}

// Port 0 stands for any free ports.
Result<> check_ports(uint16_t port, size_t nodes) {
  if (const auto taken = port != 0 ? Cluster::taken_port(port, nodes) : std::nullopt) {
    return refusal(
        fmt::format("port {} on 127.0.0.1 is already in use", *taken),
        "stop its program, or choose another port. The nodes also use some of the next 410");
  }
  return {};
}

int setting_or(const std::vector<std::string>& settings, const std::string& name, int usual) {
  for (const std::string& setting : settings) {
    if (setting.starts_with(name + "=")) {
      usual = number_in(kafka::trim(setting.substr(name.size() + 1)), 1, INT32_MAX).value_or(usual);
    }
  }
  return usual;
}

}  // namespace

// --- the start -----------------------------------------------------------------------------------

Result<std::unique_ptr<TestCluster>> TestCluster::start(const std::filesystem::path& dist,
                                                        const TestClusterPlan& plan) {
  std::unique_ptr<TestCluster> made(new TestCluster);
  std::vector<HandoverPlan> handovers;
  for (const std::string& option : plan.faults) {
    auto handover = TRY(parse_handover(option));
    if (handover) {
      handovers.push_back(std::move(*handover));
      continue;
    }
    const auto faults = TRY(parse_faults(option, plan.nodes));
    std::ranges::copy(faults, std::back_inserter(made->faults_));
  }
  ClusterPlan nodes{
      .roles = std::vector<std::string>(static_cast<size_t>(plan.nodes), "broker,controller"),
      .settings = replication_settings(plan.nodes),
      .cluster_id = random_cluster_id(),
      .base_port = plan.port,
      .recording = true,
      .takes_faults = true,
      .is_secure = plan.is_secure};
  TRY(check_ports(plan.port, nodes.roles.size()));
  for (const std::string& setting : plan.settings) {
    const std::string line = TRY(property_line(setting));
    nodes.settings += line;
  }
  for (const PlannedFault& fault : made->faults_) {
    for (int node = 1; node <= plan.nodes; ++node) {
      if (fault.node == 0 || fault.node == node) {
        nodes.faults[node] += fault.fault.text + ";";
      }
    }
  }
  auto folder = TRY(TemporaryFolder::make());
  made->folder_ = std::move(folder);
  if (made->folder_->path().string().find_first_of(",\\") != std::string::npos) {
    return refusal("Kafka cannot keep data in a path with a comma or a backslash",
                   "set TMPDIR to another folder");
  }
  TRY(write_private_file(made->folder_->path() / "evidence", kafka::evidence::magic));
  auto cluster = Cluster::start(dist, made->folder_->path(), std::move(nodes));
  if (!cluster) {
    const std::string& why = cluster.error().message;
    // Drop the log's path from the message, because the temporary folder is about to be removed.
    return refusal(why.substr(0, why.rfind("\nits log: ")));
  }
  made->cluster_ = std::move(*cluster);
  made->topic_maker_ = {
      .login = plan.is_secure ? (made->logins_folder() / "admin.properties").string() : "",
      .partitions = setting_or(plan.settings, "num.partitions", 1),
      .replicas = setting_or(plan.settings, "default.replication.factor", std::min(plan.nodes, 3))};
  TRY(made->create(plan.topics));
  for (const HandoverPlan& handover : handovers) {
    TRY(made->plan_handover(handover));
  }
  if (plan.has_registry) {
    auto registry = TRY(start_registry({.dist = dist,
                                        .folder = made->folder_->path(),
                                        .bootstrap = made->bootstrap(),
                                        .login = made->topic_maker_.login,
                                        .client_id = kafka::evidence::registry_client_id}));
    made->registry_.emplace(std::move(registry));
  }
  made->began_us_ = realtime_us();
  return made;
}

Result<> TestCluster::create(const std::vector<std::string>& topics) {
  const std::vector<int> awake = awake_nodes();
  if (awake.empty()) {
    return refusal("no node runs that could create a topic");
  }
  if (topics.empty() && cluster_->size() == 1) {
    return {};
  }
  const auto cuts = began_us_ == 0 ? Result<std::string>("") : cluster_->cuts();
  const bool reaches_all = cuts && cuts->empty();  // a node that is cut off learns of no topic
  topic_maker_.bootstrap = cluster_->address(awake.front());
  topic_maker_.brokers = reaches_all ? awake : std::vector<int>();
  return create_topics(topic_maker_, topics);
}

// --- what is done to nodes -----------------------------------------------------------------------

std::vector<int> TestCluster::awake_nodes() const {
  std::vector<int> awake;
  for (int node = 1; node <= cluster_->size(); ++node) {
    if (const pid_t pid = cluster_->pid(node); pid != 0 && !is_paused(pid)) {
      awake.push_back(node);
    }
  }
  return awake;
}

Result<std::string> TestCluster::with_node_number(const std::string& order) {
  const std::vector<std::string> words = split_at(' ', order);
  if (!names_node_by_role(words)) {
    return order;
  }
  const std::string file = TRY(recording());
  const std::string node =
      TRY(words[1] == "leader" ? leader_json(file, words[2], words.size() > 3 ? words[3] : "0")
                               : coordinator_json(file, rest_after(order, 2)));
  if (node.starts_with('-')) {
    return refusal(fmt::format("no node is the {} now", rest_after(order, 1)));
  }
  return fmt::format("{} {}", words[0], kafka::trim(node));
}

Result<> TestCluster::act(const std::string& order) {
  TRY(Cluster::check_order(order, cluster_->size()));
  TRY(flush_recordings());
  const Action due = parse_action(order);
  // Record a kill first, because the other nodes may elect a leader before obey() returns.
  if (is_one_of<action::KillNode>(due)) {
    TRY(add_deed(folder_->path(), due));
    return cluster_->obey(order);
  }
  TRY(cluster_->obey(order));
  if (records_whole_) {  // A restarted node has forgotten that it must record whole requests.
    TRY(record_whole_requests());
  }
  return add_deed(folder_->path(), due);
}

// Waits until the running nodes are ready, but only if they can form a quorum. Otherwise they
// cannot get ready until the test repairs more.
Result<> TestCluster::await_restarts() {
  const std::string cuts = TRY(cluster_->cuts());
  const std::vector<int> awake = awake_nodes();
  if (cuts.empty() && 2 * std::ssize(awake) > cluster_->size()) {
    for (const int node : awake) {
      TRY(cluster_->await_node(node));
    }
  }
  return {};
}

// --- the recording -------------------------------------------------------------------------------

Result<> TestCluster::flush_recordings() {
  for (const int node : awake_nodes()) {
    // Skip a node that waits for a quorum: it listens already, but accepts no connection.
    if (cluster_->is_ready(node) && !flush_recording_at(cluster_->address(node))) {
      return refusal(fmt::format("node {} does not write out its recording", node));
    }
  }
  return {};
}

Result<> TestCluster::record_whole_requests() {
  records_whole_ = true;
  return tell_nodes(0, "record-whole");
}

EvidenceWatch& TestCluster::watch() {
  if (!watch_) {
    watch_ = std::make_unique<EvidenceWatch>(folder_->path() / "evidence");
  }
  return *watch_;
}

Result<std::string> TestCluster::recording() {
  TRY(flush_recordings());
  const std::string whole = TRY(watch().read());
  const int64_t duration_ms = (realtime_us() - began_us_) / 1000;
  return whole + sealed_end(whole, {.duration_ms = duration_ms, .began_us = began_us_});
}

// --- orders --------------------------------------------------------------------------------------

// Serves the commands that query the recording. Returns nothing for any other command.
std::optional<Result<std::string>> TestCluster::answer_from_recording(const std::string& order) {
  const std::vector<std::string> words = split_at(' ', order);
  using Answer = std::function<Result<std::string>(const std::string& file)>;
  struct Question {
    std::string_view word;
    size_t arguments_min;
    size_t arguments_max;
    Answer answer;
  };
  const std::array<Question, 6> questions = {{
      {"recording", 0, 0, [](const auto& file) { return file; }},
      {"requests", 0, 1,
       [&](const auto& file) { return requests_json(file, rest_after(order, 1)); }},
      {"records", 1, 1, [&](const auto& file) { return records_json(file, words[1]); }},
      {"stored", 1, 1,
       [&](const auto& file) { return stored_json(file, words[1], folder_->path()); }},
      {"leader", 2, 2, [&](const auto& file) { return leader_json(file, words[1], words[2]); }},
      {"coordinator", 1, SIZE_MAX,
       [&](const auto& file) { return coordinator_json(file, rest_after(order, 1)); }},
  }};
  const auto* asked = std::ranges::find(questions, words[0], &Question::word);
  if (asked == questions.end() || words.size() - 1 < asked->arguments_min ||
      words.size() - 1 > asked->arguments_max) {
    return std::nullopt;
  }
  const auto file = recording();
  return file ? asked->answer(*file) : file;
}

Result<std::string> TestCluster::answer(const std::string& order) {
  if (auto answered = answer_from_recording(order)) {
    return std::move(*answered);
  }
  const std::vector<std::string> words = split_at(' ', order);
  if (auto answered = answer_supervisor(words)) {
    return std::move(*answered);
  }
  if (words[0] == "committed" && words.size() > 3) {
    return committed(order);
  }
  if (words[0] == "stored-offset" && words.size() > 3) {
    return stored_offset(rest_after(order, 3), words[1], words[2]);
  }
  if (words[0] == "excuse" && words.size() > 4) {
    return excuse_commit(order);
  }
  const int number = number_in(rest_after(order, 1), 1, INT32_MAX).value_or(0);
  if (order == "unfired") {
    return unfired();
  }
  if (words[0] == "create" && words.size() > 1) {
    TRY(create({rest_after(order, 1)}));
    return "";
  }
  if ((words[0] == "add-fault" || words[0] == "remove-fault") && words.size() > 1) {
    TRY(words[0] == "add-fault" ? add_faults(rest_after(order, 1))
                                : remove_faults(rest_after(order, 1)));
    return "";
  }
  if (words[0] == "logs") {
    TRY(Cluster::check_order("kill " + rest_after(order, 1), cluster_->size()));
    return read_file(cluster_->folder_of(number) / "server.log");
  }
  const std::string numbered = TRY(with_node_number(order));
  if (const auto known = Cluster::check_order(numbered, cluster_->size()); !known) {
    return refusal(
        known.error().message,
        "a test's nodes take: kill N, pause N, cut N [M], heal [N], restart N, logs N, create "
        "TOPIC, leader TOPIC PARTITION, coordinator GROUP, committed TOPIC PARTITION GROUP, "
        "requests [API], records TOPIC, stored TOPIC, add-fault FAULT, remove-fault FAULT, "
        "unfired, recording");
  }
  TRY(act(numbered));
  if (words[0] == "restart") {
    TRY(await_restarts());
  }
  return "";
}

}  // namespace kraftlab
