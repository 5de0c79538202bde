// LogCleaner: compacts the logs of topics with cleanup.policy=compact, one after the other.
//
//   look for the dirtiest log ---- none ----> look again after log.cleaner.backoff.ms
//        |
//   next piece of work -> another thread -> take its result -> ... -> write the checkpoint
//        ^-------- wait, if log.cleaner.io.max.bytes.per.second is used up, or if clients are busy
//
// A piece takes a few milliseconds, so clients and other work come in between. Whatever removes or
// renames segments of the log meanwhile ends its cleaning (core/log/cleaning.h); a later one starts
// again.
//
// The rests for the sake of clients must not let the disk fill up. The cleaner is behind if as many
// bytes became due during a cleaning as that one cleaned. Then it does not rest until nothing is due.
//
// Apache Kafka compacts log.cleaner.threads logs at a time; here any number above 0 means one.
//
// Concept note: notes/compaction.md
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_set>

#include "broker/base/env.h"
#include "broker/base/time_ms.h"
#include "broker/config/broker_config.h"
#include "broker/core/replica/replica_table.h"
#include "broker/io/disk_thread.h"
#include "broker/io/timers.h"
#include "broker/node/storage.h"
#include "protocol/result.h"

namespace kafka {

struct CleaningWork;
struct DirtyPart;

class LogCleaner {
 public:
  struct Load {
    std::function<int64_t()> clock_us;  // steady; unlike now_ms it moves during an event
    const int64_t& last_request_ms;     // of any client
  };

  // `background` reads, sorts out, writes and fsyncs records.
  // `on_replaced` is called when files of a log have to be removed after a while.
  LogCleaner(const BrokerConfig& config, Files& files, Random& random, Storage& storage,
             ReplicaTable& replicas, DiskThread& background, Load load, Timers& timers,
             const TimeMs& now_ms, std::function<void()> on_replaced)
      : config_(config),
        files_(files),
        random_(random),
        storage_(storage),
        replicas_(replicas),
        background_(background),
        load_(std::move(load)),
        timers_(timers),
        now_ms_(now_ms),
        on_replaced_(std::move(on_replaced)) {}

  void start();
  int64_t idle_ms() const { return idle_ms_; }  // when there was last nothing to compact
  void stop() { stopped_ = true; }  // Log::close() removes the files of what is under way

 private:
  void look_after(int64_t delay_ms);
  void look();
  struct Candidate {
    Partition* partition = nullptr;
    double ratio = 0;
    int64_t all_due_bytes = 0;  // the dirty bytes of all logs that are due
  };
  void consider(Partition& partition, Candidate& dirtiest);
  Result<DirtyPart> find_due(Partition& partition);
  Result<> begin(Partition& partition);
  void step();
  Result<bool> run_next(Partition& partition);
  void on_done(CleaningWork& work);
  int64_t pause_ms() const;
  int64_t rest_ms();
  void finish(Partition& partition);
  void give_up(Partition& partition, const Error& why);

  const BrokerConfig& config_;
  Files& files_;
  Random& random_;
  Storage& storage_;
  ReplicaTable& replicas_;
  DiskThread& background_;
  Load load_;
  Timers& timers_;
  const TimeMs& now_ms_;
  std::function<void()> on_replaced_;
  TopicIdPartition current_;
  int64_t began_ms_ = 0;
  int64_t moved_bytes_ = 0;  // since then, read and written
  int64_t core_us_ = 0;      // what it took of the core thread since its last rest
  int64_t given_ms_ = 0;     // when the background thread got its last piece
  int64_t due_bytes_ = 0;    // of all logs, at the last look
  bool is_behind_ = false;
  int64_t idle_ms_ = 0;
  bool stopped_ = false;
  // Their cleaning failed, and would fail again.
  std::unordered_set<TopicIdPartition> uncleanable_;
};

}  // namespace kafka
