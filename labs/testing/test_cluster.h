// TestCluster: the nodes of `./lab run`, for somebody's own tests. They have free ports and a
// temporary folder, record what they see, and end with this program.
//
// answer() takes the words of cluster.h (kill, pause, cut, heal, restart), in which `leader TOPIC [P]`
// or `coordinator GROUP` can stand for the only node, and these:
//
//   create TOPIC             as --topic takes it
//   leader TOPIC P           the node that leads partition P, or -1
//   coordinator GROUP        likewise
//   stored-offset TOPIC P GROUP   the group's offset, or -1
//   committed TOPIC P GROUP  the same, but it may count a commit that the fault search rejected
//   excuse TOPIC P OFFSET GROUP   `yes` if a wait may end without that commit (test_commit_wait.cc)
//   requests [API]           the clients' requests and their answers, as JSON lines (recorded_json.h)
//   records TOPIC            the records of its Produce requests, likewise
//   stored TOPIC             the records of its logs, likewise
//   add-fault FAULT          as --fault takes it; it counts from now on
//   remove-fault FAULT       the same text
//   unfired                  the planned faults that have had no effect, one a line
//   recording                the evidence file so far
//   logs N                   the log of that node's latest start
//   supervision              JSON: is there an `outage` or a handover, how many `starts`, which supervisors `gave_up` or `finished`
//
// A supervisor (supervise_command.cc) reports on the process group of each start:
//
//   supervised GROUP PID     the supervisor PID restarts it, so faults may kill or terminate it
//   exited GROUP             its sessions and transactions expire now
//   gave-up PID              that supervisor starts nothing more
//   finished PID             nor does this one, whose service has exited with status 0
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/evidence/faults.h"
#include "broker/evidence/history.h"
#include "labs/cli/run_command.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/temporary_folder.h"
#include "labs/local/services/registry_process.h"
#include "labs/testing/handover.h"
#include "labs/testing/stored_offsets.h"

namespace kraftlab {

class TestCluster {
 public:
  // Returns when every node is ready and knows the topics.
  static Result<std::unique_ptr<TestCluster>> start(const std::filesystem::path& dist,
                                                    const TestClusterPlan& plan);

  std::string bootstrap() const { return cluster_->bootstrap(); }
  std::filesystem::path logins_folder() const { return cluster_->logins_folder(); }
  std::string registry_url() const { return registry_ ? registry_->url : ""; }
  // No other test cluster that runs has this name.
  std::string name() const { return folder_->path().filename().string(); }

  Result<std::string> answer(const std::string& order);

  int size() const { return cluster_->size(); }
  // The supervisor's pid for each process group, including groups that have exited.
  const std::map<int, pid_t>& supervised() const { return supervised_; }
  // How many services have exited with status 0 by themselves.
  size_t finished_services() const { return finished_.size(); }
  // The process groups of those services.
  std::set<int> finished_programs() const;
  const std::optional<Handover>& handover() const { return handover_; }
  // Tells which of the planned faults the fault search has added. Only those can excuse a commit.
  Result<> set_search_fault(const std::string& option);
  bool has_excused_commit() const { return has_excused_commit_; }
  // From now on, the recording also has the records of Produce requests above 64 KB.
  Result<> record_whole_requests();

  // Returns a descriptor that becomes readable when follow_marks() may have work, or -1 if no
  // planned fault needs it.
  int marks_fd();
  // For each fault that has fired since the last call, does what follows its `then`, or kills the
  // program. Also takes the next step of a handover.
  Result<> follow_marks();

 private:
  struct PlannedFault {
    int node = 0;  // The node that has the fault, or 0 for every node.
    kafka::Fault fault;
    bool has_failed = false;  // True if the fault fired, but its follow-up action failed.
    int64_t added_us = 0;
    std::map<int, int64_t> outages_us = {};  // When the outage began, by node.
  };

  TestCluster() = default;

  static Result<std::vector<PlannedFault>> parse_faults(const std::string& option, int nodes);
  Result<> add_faults(const std::string& option);
  Result<> remove_faults(const std::string& option);
  Result<> plan_handover(const HandoverPlan& plan);
  Result<> remove_handover(const HandoverPlan& plan);
  Result<> advance_handover();
  // Sends the line to one node, or to every node if `node` is 0.
  Result<> tell_nodes(int node, const std::string& line);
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
  Result<> read_new_entries();
  Result<std::string> stored_offset(const std::string& group, const std::string& topic,
                                    const std::string& partition);
  // These serve the commands `committed` and `excuse`. `order` is the whole command.
  Result<std::string> committed(const std::string& order);
  Result<std::string> excuse_commit(const std::string& order);
  struct ExcusedCommit {
    int64_t offset = -1;  // The offset is -1 if no commit is excused.
    bool is_service_idle = false;
  };
  Result<ExcusedCommit> excused_commit(const std::string& group, const std::string& topic,
                                       const std::string& partition);
  bool is_search_fault(const kafka::FiredFault& fired) const;
  Result<std::string> supervision();
  std::optional<Result<std::string>> answer_supervisor(const std::vector<std::string>& words);
  Result<> expire(int process_group, bool has_exited);

  std::vector<PlannedFault> faults_;
  std::vector<PlannedFault> search_fault_;
  bool has_excused_commit_ = false;
  std::map<int, pid_t> supervised_;
  std::set<int> exited_;  // The process groups whose exit a supervisor has reported.
  std::optional<Handover> handover_;
  std::chrono::steady_clock::time_point next_handover_look_;
  std::set<pid_t> gave_up_;
  std::set<pid_t> finished_;
  bool records_whole_ = false;
  size_t entries_read_ = 0;
  kafka::evidence::History leaders_;  // A history with only the events that name a leader.
  // The offsets read so far, by log directory and leader epoch.
  std::map<std::pair<std::filesystem::path, int32_t>, StoredOffsets> offsets_;
  TopicMaker topic_maker_;
  int64_t began_us_ = 0;
  // The folder is declared before the cluster, so that the nodes end before it is removed.
  std::unique_ptr<TemporaryFolder> folder_;
  std::unique_ptr<Cluster> cluster_;
  std::optional<RegistryProcess> registry_;
  // The watch is created on first use, because closing one takes milliseconds.
  std::unique_ptr<EvidenceWatch> watch_;
};

}  // namespace kraftlab
