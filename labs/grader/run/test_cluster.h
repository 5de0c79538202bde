// TestCluster: the nodes of `./lab run`, for somebody's own tests. They have free ports and a
// temporary folder, record what they see, and end with this program.
//
// answer() takes the words of cluster.h (kill, pause, cut, heal, restart), in which `leader TOPIC [P]`
// or `coordinator GROUP` can stand for the only node, and these:
//
//   create TOPIC             as --topic takes it
//   leader TOPIC P           the node that leads partition P, or -1
//   coordinator GROUP        likewise
//   committed TOPIC P GROUP  the group's offset, or -1
//   requests [API]           the clients' requests and their answers, as JSON lines (recorded_json.h)
//   records TOPIC            the records of its Produce requests, likewise
//   stored TOPIC             the records of its logs, likewise
//   add-fault FAULT          as --fault takes it; it counts from now on
//   remove-fault FAULT       the same text
//   unfired                  the planned faults that have had no effect, one a line
//   recording                the evidence file so far
//   logs N                   the log of that node's latest start
//   supervised PID           this process group is started again, so `crash` may kill it
//   search                   what ./lab run --every-fault needs (fault_search.h)
//
// Thread: one.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/evidence/faults.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/temporary_folder.h"
#include "labs/local/services/registry_process.h"

namespace kraftlab {

// As the command line has them.
struct TestClusterPlan {
  int nodes = 1;
  std::vector<std::string> topics;    // NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]...
  std::vector<std::string> settings;  // NAME=VALUE
  std::vector<std::string> faults;    // broker/evidence/faults.h; `node N:` may come first
  uint16_t port = 0;                  // of node 1; 0: any
  bool is_secure = false;
  bool has_registry = false;
};

class TestCluster {
 public:
  // Then every node is ready, and knows the topics.
  static Result<std::unique_ptr<TestCluster>> start(const std::filesystem::path& dist,
                                                    const TestClusterPlan& plan);

  std::string bootstrap() const { return cluster_->bootstrap(); }
  std::filesystem::path logins_folder() const { return cluster_->logins_folder(); }
  std::string registry_url() const { return registry_ ? registry_->url : ""; }
  // No other test cluster that runs has this name.
  std::string name() const { return folder_->path().filename().string(); }

  Result<std::string> answer(const std::string& order);

  // Readable when a fault may have fired that needs more than a node; -1 if none is planned.
  int marks_fd();
  // For those that have fired since the last call: does what follows `then`, or kills the program.
  Result<> follow_marks();

 private:
  struct PlannedFault {
    int node = 0;  // 0: each
    kafka::Fault fault;
    bool has_failed = false;  // it fired, and what had to follow could not be done
    int64_t added_us = 0;
  };

  TestCluster() = default;

  static Result<std::vector<PlannedFault>> parse_faults(const std::string& option, int nodes);
  Result<> add_faults(const std::string& option);
  Result<> remove_faults(const std::string& option);
  Result<> tell_nodes(int node, const std::string& line);  // 0: each
  Result<> follow(const kafka::Fault& fault, const Fired& fired);
  Result<std::string> with_node_number(const std::string& order);
  Result<> act(const std::string& order);
  Result<> await_restarts();
  Result<> create(const std::vector<std::string>& topics);
  std::vector<int> awake_nodes() const;
  Result<> flush_recordings();
  EvidenceWatch& watch();
  Result<std::string> recording();
  Result<std::string> unfired();
  std::optional<Result<std::string>> answer_from_recording(const std::string& order);

  std::vector<PlannedFault> faults_;
  std::set<int> supervised_;
  TopicMaker topic_maker_;
  int64_t began_us_ = 0;
  std::unique_ptr<TemporaryFolder> folder_;  // before the cluster: the nodes end first
  std::unique_ptr<Cluster> cluster_;
  std::optional<RegistryProcess> registry_;
  std::unique_ptr<EvidenceWatch> watch_;  // made when it is needed: closing one takes milliseconds
};

}  // namespace kraftlab
