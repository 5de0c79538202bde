// LogCleaner: compacts the logs of topics with cleanup.policy=compact, one after the other.
//
//   look for the dirtiest log ---- none ----> retention; look again after log.cleaner.backoff.ms
//        |
//   next piece of work -> another thread -> take its result -> ... -> checkpoint; retention; look
//        ^-------- wait, if log.cleaner.io.max.bytes.per.second is used up
//
// A piece takes a few milliseconds, so clients and other work come in between.
//
// As in Apache Kafka, the cleaner also applies retention to these logs, between two cleanings. So
// retention never ends a cleaning, as a truncation or a deletion does (core/log/cleaning.h).
//
// No log is cleaned a second time while another one that is due waits for its first time. (In Apache
// Kafka a log that is always the dirtiest keeps all others waiting.)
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
#include "broker/node/storage/storage.h"
#include "protocol/result.h"

namespace kafka {

struct CleaningWork;
struct DirtyPart;

class LogCleaner {
 public:
  // `background` reads, sorts out, writes and fsyncs records.
  // `on_replaced` is called when files of a log have to be removed after a while.
  LogCleaner(const BrokerConfig& config, Files& files, Random& random, Storage& storage,
             ReplicaTable& replicas, DiskThread& background, Timers& timers, const TimeMs& now_ms,
             std::function<void()> on_replaced)
      : config_(config),
        files_(files),
        random_(random),
        storage_(storage),
        replicas_(replicas),
        background_(background),
        timers_(timers),
        now_ms_(now_ms),
        on_replaced_(std::move(on_replaced)) {}

  void start();
  int64_t idle_ms() const { return idle_ms_; }  // when there was last nothing to compact
  void stop() { stopped_ = true; }  // Log::close() removes the files of what is under way

 private:
  void end_round(int64_t delay_ms);
  void look_after(int64_t delay_ms);
  void look();
  struct Candidate {
    Partition* partition = nullptr;
    bool is_waiting = false;  // it was not cleaned in this cycle
    double ratio = 0;
  };
  void consider(Partition& partition, Candidate& dirtiest);
  Result<DirtyPart> find_due(Partition& partition);
  Result<> begin(Partition& partition);
  void step();
  Result<bool> run_next(Partition& partition);
  void on_done(CleaningWork& work);
  int64_t pause_ms() const;
  void finish(Partition& partition);
  void give_up(Partition& partition, const Error& why);

  const BrokerConfig& config_;
  Files& files_;
  Random& random_;
  Storage& storage_;
  ReplicaTable& replicas_;
  DiskThread& background_;
  Timers& timers_;
  const TimeMs& now_ms_;
  std::function<void()> on_replaced_;
  TopicIdPartition current_;
  int64_t began_ms_ = 0;
  int64_t moved_bytes_ = 0;  // since then, read and written
  int64_t idle_ms_ = 0;
  bool stopped_ = false;
  // A cycle ends when no log that is due has been left out.
  std::unordered_set<TopicIdPartition> cleaned_in_cycle_;
  // Their cleaning failed, and would fail again.
  std::unordered_set<TopicIdPartition> uncleanable_;
};

}  // namespace kafka
