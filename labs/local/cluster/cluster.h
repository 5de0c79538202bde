// Several nodes on this machine as processes, and a relay between them so that their network can be
// cut (kraftlab-links). `./lab cluster` starts one that lasts, a graded run one of its
// own. What can be done to a cluster has the same words for both:
//
//   kill I       SIGKILL; its data stay
//   pause I      SIGSTOP
//   cut I J      no connection between I and J      cut I     from every other node
//   heal         every cut is mended and every      heal I    of this node
//                paused node goes on
//   stop I       SIGTERM: it hands over what it leads, and ends
//   restart I    it is stopped if it runs, and started with its data
//
// Clients reach node I at base + I - 1. What nodes say to each other goes through the relay:
//
//   clients       base + I - 1                       9092, 9093, 9094
//   inter-broker  base + 100 + I, advertised as base + 200 + I, where the relay listens
//   controllers   base + 300 + I, quorum voter at base + 400 + I, likewise
//
// The folder holds the relay's links.sock, log and pid, and for each node a folder with its number:
// server.properties, data, server.log and pid.
#pragma once

#include <array>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "labs/local/os/port_claim.h"
#include "labs/local/os/process.h"
#include "labs/local/services/node_properties.h"

namespace kraftlab {

struct ClusterPlan {
  std::vector<std::string> roles;  // process.roles of node 1, 2, ...
  std::string settings;            // properties of every node, besides those that make it a cluster
  std::string cluster_id;
  uint16_t base_port = 0;  // 0: wherever there is room
  bool lasting = false;    // it goes on when this program ends
  bool recording = false;  // into evidence-NODE-START in the folder; else live, into live_folder()
  std::map<int, std::string> faults = {};  // kraftlab.faults by node, until its first restart
  bool takes_faults = false;  // later ones: from faults_file(), which each start empties
  std::vector<int> spare_nodes = {};  // that only `restart` starts
  bool is_secure = false;  // as ./lab up --secure; logins_folder() has the clients' files
  std::filesystem::path logins = "secure";  // that folder, absolute or in the cluster's
};

class Cluster {
 public:
  // Every node is ready then. An Error holds the last words of one that does not start.
  static Result<std::unique_ptr<Cluster>> start(const std::filesystem::path& dist,
                                                const std::filesystem::path& folder,
                                                ClusterPlan plan);
  // The lasting one that stands in the folder, whether it runs or not; null if there is none.
  static std::unique_ptr<Cluster> find(const std::filesystem::path& dist,
                                       const std::filesystem::path& folder);
  // The first port that such a cluster would need and somebody has.
  static std::optional<uint16_t> taken_port(uint16_t base, size_t nodes);

  // Every broker's address, with commas.
  std::string bootstrap() const;
  std::string address(int node) const;  // of its broker, if it has one
  const std::string& roles(int node) const { return nodes_.at(node).roles; }
  std::string controller_address(int node) const;
  std::filesystem::path live_folder() const { return folder_ / "live"; }  // evidence/live.h
  std::filesystem::path faults_file(int node) const { return folder_of(node) / "faults"; }
  std::filesystem::path logins_folder() const { return folder_ / plan_.logins; }
  std::filesystem::path folder_of(int node) const { return folder_ / std::to_string(node); }
  int size() const { return static_cast<int>(nodes_.size()); }
  bool is_running() const { return links_.has_value(); }
  pid_t pid(int node) const;  // 0: it is down

  // "kill 2", "cut 1 3": one of the words above. A node that restarts is ready later.
  Result<> obey(const std::string& order);
  // Whether a cluster of that many nodes understands the order.
  static Result<> check_order(const std::string& order, int nodes);
  Result<> await_node(int node);
  // Until a broker has got as far as it can without a majority.
  Result<> await_process(int node);
  // The controllers that are down, paused or cut off from the node, if it needs them for a majority.
  Result<std::vector<int>> missing_voters(int node);
  bool is_ready(int node) const;  // its latest start has got that far
  Result<> check_nodes();  // an Error if a signal that no order sent has ended one
  Result<std::string> cuts();  // "1-2 1-3"

  // All at once, so that a quorum is there while brokers hand over what they lead. Those that do not
  // stop in time are killed. RunningLayout stops a lasting cluster.
  void stop(std::chrono::seconds patience);

 private:
  struct Node {
    std::string roles = "broker,controller";
    int starts = 0;
    std::optional<Process> process;  // none: it is down
  };

  Cluster(const std::filesystem::path& dist, const std::filesystem::path& folder, ClusterPlan plan)
      : dist_(dist), folder_(std::filesystem::absolute(folder)), plan_(std::move(plan)) {}

  // A test's single node starts sooner without one. A lasting cluster is found by its relay.
  bool needs_relay() const { return plan_.lasting || size() > 1; }
  std::string properties(int node) const;
  Result<> choose_ports();
  Result<> write_files();
  Result<> start_links();
  Result<std::string> ask_links(const std::string& order);
  Result<> launch(int node);
  Result<> await_all();
  void end_node(int node, Deadline deadline);

  Result<> kill(int node, int other);
  Result<> pause(int node, int other);
  Result<> cut(int node, int other);
  Result<> heal(int node, int other);
  Result<> stop_node(int node, int other);
  Result<> restart(int node, int other);

  struct Order {
    Result<> (Cluster::*act)(int node, int other);
    std::array<int, 2> nodes;  // 0: not named
  };
  static Result<Order> parse_order(const std::string& order, int nodes);

  std::filesystem::path dist_;
  std::filesystem::path folder_;
  ClusterPlan plan_;
  std::unique_ptr<PortClaim> base_claim_;  // if it chose its ports itself
  std::map<int, Node> nodes_;
  std::optional<Process> links_;  // none: the cluster is not running
};

}  // namespace kraftlab
