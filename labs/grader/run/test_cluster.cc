#include "labs/grader/run/test_cluster.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <thread>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "broker/evidence/faults.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/run/recorded_json.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/daemon.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

constexpr int flush_ms_max = 30'000;

// The cluster's ports, folders and recordings depend on these.
bool is_set_by_cluster(std::string_view name) {
  constexpr std::array<std::string_view, 13> names = {"process.roles",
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
  return name.starts_with("kraftlab.") || std::ranges::find(names, name) != names.end();
}

// A line of server.properties.
Result<std::string> property_line(const std::string& setting) {
  const size_t mark = setting.find('=');
  const std::string name = setting.substr(0, mark);
  if (mark == std::string::npos || setting.find_first_of("\r\n") != std::string::npos) {
    return refusal(fmt::format("a setting is NAME=VALUE on one line, not '{}'", setting));
  }
  const kafka::ConfigDef* known = kafka::find_broker_config(name);
  if (known == nullptr) {
    return refusal(
        fmt::format("a broker has no setting '{}'", name),
        adapted("notes/manual/configuration.md lists them; a topic's settings go with the topic"));
  }
  if (is_set_by_cluster(name)) {
    return refusal(fmt::format("{} cannot be set: a test's nodes get their own", name));
  }
  TRY(kafka::check_value(*known, setting.substr(mark + 1)));
  std::string line;
  for (const char c : setting) {
    line.append(c == '\\' ? 2 : 1, c);
  }
  return line + "\n";
}

// A node writes out its recording before it closes a connection (broker/evidence/recorder.h).
// False if it keeps the connection open. One that does not listen has nothing to write.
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

// SIGSTOP takes effect a moment after it was sent, and never on a node that has ended by itself.
void await_pause(pid_t node) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  while (!is_paused(node) && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

}  // namespace

// --- the start -----------------------------------------------------------------------------------

Result<> TestCluster::plan_faults(const TestClusterPlan& plan) {
  constexpr std::string_view node_word = "node ";
  for (const std::string& option : plan.faults) {
    std::string_view text = kafka::trim(option);
    int node = 0;
    if (text.starts_with(node_word)) {
      const size_t colon = std::min(text.find(':'), text.size());
      node = number_in(text.substr(0, colon).substr(node_word.size()), 1, plan.nodes).value_or(0);
      if (node == 0 || colon == text.size()) {
        return refusal(
            fmt::format("\"{}\": one node's fault begins with `node N:`, where N is 1 to {}", text,
                        plan.nodes));
      }
      text.remove_prefix(colon + 1);
    }
    const auto parsed = kafka::FaultPlan::parse(text);
    if (!parsed) {
      const std::string& why = parsed.error().message;  // it begins with the broker's setting
      return refusal("the fault " + why.substr(why.find('"')),
                     adapted("notes/manual/your_tests.md has the syntax"));
    }
    for (const kafka::Fault& fault : parsed->faults()) {
      if (fault.action == kafka::FaultAction::Crash) {
        return refusal(fmt::format("\"{}\": only a lab can crash a program", fault.text));
      }
      if (const auto order = Cluster::check_order(fault.deed, plan.nodes);
          !order && fault.action == kafka::FaultAction::Mark) {
        return refusal(fmt::format("the fault \"{}\": {}", fault.text, order.error().message),
                       "after `then` comes kill N, pause N, cut N [M], heal [N] or restart N");
      }
      faults_.push_back({node, fault.text, fault.deed});
    }
  }
  return {};
}

Result<std::unique_ptr<TestCluster>> TestCluster::start(const std::filesystem::path& dist,
                                                        const TestClusterPlan& plan) {
  std::unique_ptr<TestCluster> made(new TestCluster);
  TRY(made->plan_faults(plan));
  ClusterPlan nodes{
      .roles = std::vector<std::string>(static_cast<size_t>(plan.nodes), "broker,controller"),
      .settings = replication_settings(plan.nodes),
      .cluster_id = std::string(run_cluster_id),
      .recording = true};
  for (const std::string& setting : plan.settings) {
    const std::string line = TRY(property_line(setting));
    nodes.settings += line;
  }
  for (const PlannedFault& fault : made->faults_) {
    for (int node = 1; node <= plan.nodes; ++node) {
      if (fault.node == 0 || fault.node == node) {
        nodes.faults[node] += fault.text + ";";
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
    return refusal(why.substr(0, why.rfind("\nits log: ")));  // which goes with the folder
  }
  made->cluster_ = std::move(*cluster);
  TRY(made->create(plan.topics));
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
  return create_topics(cluster_->address(awake.front()), topics,
                       reaches_all ? awake : std::vector<int>());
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

Result<> TestCluster::act(const std::string& order) {
  TRY(Cluster::check_order(order, cluster_->size()));
  TRY(flush_recordings());
  const Action due = parse_action(order);
  if (is_one_of<action::KillNode>(due)) {  // the others may elect a leader before obey() returns
    TRY(add_deed(folder_->path(), due));
    return cluster_->obey(order);
  }
  TRY(cluster_->obey(order));
  if (const auto* pause = std::get_if<action::PauseNode>(&due)) {
    await_pause(cluster_->pid(pause->node));
  }
  return add_deed(folder_->path(), due);
}

// A node is ready only once it reaches a quorum. Without one, the test has more to do first.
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

int TestCluster::marks_fd() {
  const bool has_marks =
      std::ranges::any_of(faults_, [](const PlannedFault& fault) { return !fault.deed.empty(); });
  return has_marks ? watch().fd() : -1;
}

Result<> TestCluster::follow_marks() {
  if (marks_fd() < 0) {
    return {};
  }
  Result<> all;
  for (const Fired& fired : watch().take_fired()) {
    const auto fault = std::ranges::find(faults_, fired.fault, &PlannedFault::text);
    if (fault == faults_.end() || fault->deed.empty()) {
      continue;
    }
    if (const auto done = act(fault->deed); !done) {
      all = refusal(fmt::format("the fault \"{}\": {}", fault->text, done.error().message));
    }
  }
  return all;
}

// --- the recording -------------------------------------------------------------------------------

Result<> TestCluster::flush_recordings() {
  for (const int node : awake_nodes()) {
    // One that waits for a quorum listens already, but accepts no connection.
    if (cluster_->is_ready(node) && !flush_recording_at(cluster_->address(node))) {
      return refusal(fmt::format("node {} does not write out its recording", node));
    }
  }
  return {};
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

Result<std::string> TestCluster::unfired() {
  if (faults_.empty()) {
    return "";
  }
  const std::string file = TRY(watch().read());  // a node writes out each fault as it fires
  const auto entries = TRY(kafka::evidence::read_all(file));
  std::string lines;
  for (const PlannedFault& fault : faults_) {
    const bool has_fired = std::ranges::any_of(entries, [&](const kafka::evidence::Entry& entry) {
      return entry.type == kafka::evidence::Type::Fault && entry.text == fault.text &&
             (fault.node == 0 || fault.node == kafka::evidence::node_of(entry.connection));
    });
    if (!has_fired) {
      lines += (fault.node == 0 ? "" : fmt::format("node {}: ", fault.node)) + fault.text + "\n";
    }
  }
  return lines;
}

// --- orders --------------------------------------------------------------------------------------

Result<std::string> TestCluster::answer(const std::string& order) {
  const std::vector<std::string> words = split_at(' ', order);
  const auto is = [&](std::string_view word, size_t arguments) {
    return words[0] == word && words.size() == arguments + 1;
  };
  if (is("unfired", 0)) {
    return unfired();
  }
  if (is("recording", 0) || is("requests", 0) || is("records", 1) || is("leader", 2)) {
    std::string file = TRY(recording());
    return is("requests", 0)  ? requests_json(file)
           : is("records", 1) ? records_json(file, words[1])
           : is("leader", 2)  ? leader_json(file, words[1], words[2])
                              : Result<std::string>(std::move(file));
  }
  if (words[0] == "create" && words.size() > 1) {
    TRY(create({order.substr(order.find(' ') + 1)}));
    return "";
  }
  if (const auto known = Cluster::check_order(order, cluster_->size()); !known) {
    return refusal(known.error().message,
                   "a test's nodes take: kill N, pause N, cut N [M], heal [N], restart N, create "
                   "TOPIC, leader TOPIC PARTITION, requests, records TOPIC, unfired, recording");
  }
  TRY(act(order));
  if (is("restart", 1)) {
    TRY(await_restarts());
  }
  return "";
}

}  // namespace kraftlab
