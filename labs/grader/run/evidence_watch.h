// EvidenceWatch: what a run's brokers have written so far, followed while the run goes on.
//
// One broker writes the run's `evidence` itself. Of a cluster each start of each node writes a file
// of its own, evidence-NODE-START beside it; they are merged by time, and connections are numbered
// so that node and start stand in the number (node_connection). Each file is read once,
// as it grows. Of a lab's run that passes its limit, only the beginning is kept (run_limit.h).
//
// Thread: one. POSIX (inotify).
#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/evidence/fired_fault.h"
#include "broker/evidence/format.h"
#include "labs/grader/model/run_limit.h"
#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// A planned fault that fired, and the client that set it off.
struct Fired {
  kafka::FiredFault fault;
  std::string client_id;
  int process_group = 0;  // 0: not known
  int node = 0;
};

class EvidenceWatch {
 public:
  explicit EvidenceWatch(std::filesystem::path evidence);
  ~EvidenceWatch();
  EvidenceWatch(const EvidenceWatch&) = delete;
  EvidenceWatch& operator=(const EvidenceWatch&) = delete;

  int fd() const { return fd_; }  // readable when something was written
  bool has_nodes() const { return files_.size() > 1; }  // that write files of their own

  // The whole history so far as one evidence file, head first.
  Result<std::string> read();

  // Appends what was written since the last call to entries().
  Result<> follow();
  const std::vector<kafka::evidence::Entry>& entries() const { return run_.entries(); }
  bool is_full() const { return run_.is_full(); }

  // The faults that fired since the last call, each of the plan once, every rejection and
  // rebalance, and each node's crashes.
  std::vector<Fired> take_fired();

  // This fault was planned anew, so take_fired() has it again.
  void forget(const std::string& fault) { taken_.erase(fault); }

  // Waits until the evidence has a new closed connection, and no open one. Gives up after ten
  // seconds: a broker that has stopped recording makes the verdict INCONCLUSIVE.
  void await_disconnections();

 private:
  struct File {
    std::filesystem::path path;
    int node = 0;  // 0: of the grader and a broker that is alone
    int start = 0;
    size_t read_to = 0;
  };

  void find_files();
  void clear_notifications() const;
  Result<bool> follow(File& file);
  Fired with_sender(Fired fired, const kafka::evidence::Entry& fault) const;

  std::filesystem::path evidence_;
  int fd_;
  std::vector<File> files_;
  BoundedRun run_;        // The entries of all files, in the order in which they were read.
  size_t looked_at_ = 0;  // of entries(), for faults
  std::map<std::string, std::set<std::pair<std::string, int>>> taken_;  // by plan: text, node
  ptrdiff_t disconnections_ = 0;
};

}  // namespace kraftlab
