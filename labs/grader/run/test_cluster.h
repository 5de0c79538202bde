// TestCluster: the nodes of `./lab run`, for somebody's own tests. They have free ports and a
// temporary folder, record what they see, and end with this program.
//
// answer() takes the words of cluster.h (kill, pause, cut, heal, restart), and these:
//
//   create TOPIC       as --topic takes it
//   leader TOPIC P     the node that leads partition P, or -1
//   requests           the clients' requests and their answers, as JSON lines (recorded_json.h)
//   records TOPIC      the records of its Produce requests, likewise
//   unfired            the planned faults that have not fired, one a line
//   recording          the evidence file so far
//
// Thread: one.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/run/evidence_watch.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/temporary_folder.h"

namespace kraftlab {

// As the command line has them.
struct TestClusterPlan {
  int nodes = 1;
  std::vector<std::string> topics;    // NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]...
  std::vector<std::string> settings;  // NAME=VALUE
  std::vector<std::string> faults;    // broker/evidence/faults.h; `node N:` may come first
};

class TestCluster {
 public:
  // Then every node is ready, and knows the topics.
  static Result<std::unique_ptr<TestCluster>> start(const std::filesystem::path& dist,
                                                    const TestClusterPlan& plan);

  std::string bootstrap() const { return cluster_->bootstrap(); }
  // No other test cluster that runs has this name.
  std::string name() const { return folder_->path().filename().string(); }

  Result<std::string> answer(const std::string& order);

  // Readable when a `mark` may have fired; -1 if none is planned.
  int marks_fd();
  // Does what follows `then` in the marks that have fired since the last call.
  Result<> follow_marks();

 private:
  struct PlannedFault {
    int node = 0;  // 0: each
    std::string text;
    std::string deed;
  };

  TestCluster() = default;

  Result<> plan_faults(const TestClusterPlan& plan);
  Result<> act(const std::string& order);
  Result<> await_restarts();
  Result<> create(const std::vector<std::string>& topics);
  std::vector<int> awake_nodes() const;
  Result<> flush_recordings();
  EvidenceWatch& watch();
  Result<std::string> recording();
  Result<std::string> unfired();

  std::vector<PlannedFault> faults_;
  int64_t began_us_ = 0;
  std::unique_ptr<TemporaryFolder> folder_;  // before the cluster: the nodes end first
  std::unique_ptr<Cluster> cluster_;
  std::unique_ptr<EvidenceWatch> watch_;  // made when it is needed: closing one takes milliseconds
};

}  // namespace kraftlab
