// LogCleaner: compacts the logs of topics with cleanup.policy=compact, one after the other.
//
//   look for the dirtiest log ---- none ----> retention; look again after log.cleaner.backoff.ms
//        |
//   next piece of work -> another thread -> take its result -> ... -> checkpoint; retention; look
//        ^-------- wait, if log.cleaner.io.max.bytes.per.second is used up
//
// A piece takes a few milliseconds, so clients and other work come in between.
//
// As in Apache Kafka, the cleaner also applies retention to these logs, between two cleanings. Each
// log says whether it may be cleaned, and ends its own cleaning (core/log/activities.cc).
//
// No log is cleaned a second time while another one that is due waits for its first time. (In Apache
// Kafka a log that is always the dirtiest keeps all others waiting.)
//
// Apache Kafka compacts log.cleaner.threads logs at a time; here any number above 0 means one.
//
// Concept note: notes/compaction.md
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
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
  LogCleaner(const BrokerConfig& config, Files& files, Random& random, Storage& storage,
             ReplicaTable& replicas, DiskThread& background, Timers& timers, const TimeMs& now_ms)
      : config_(config),
        files_(files),
        random_(random),
        storage_(storage),
        replicas_(replicas),
        background_(background),
        timers_(timers),
        now_ms_(now_ms) {}

  void start();
  // As in Apache Kafka, the cleaner starts again if one of its settings has changed.
  void reconfigure();
  // Does now, for this log alone, what the next look would do: compaction if it is due, and then
  // retention. A disabled cleaner does nothing, and a cleaner at work begins no second compaction.
  void look_at(Partition& partition);
  int64_t idle_ms() const { return idle_ms_; }  // when there was last nothing to compact
  void stop() { stopped_ = true; }  // Log::close() removes the files of what is under way

 private:
  struct Settings {
    int64_t threads = 0;
    int64_t backoff_ms = 0;
    int64_t dedupe_buffer_size = 0;
    int64_t io_buffer_size = 0;
    double io_buffer_load_factor = 0;
    double io_max_bytes_per_second = 0;

    friend bool operator==(const Settings&, const Settings&) = default;
  };
  Settings settings() const;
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
  void clean(Partition& partition);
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
  std::optional<Settings> started_with_;
  std::optional<TimerId> timer_;  // of the next look or step; none while a piece is under way
  int64_t next_look_ms_ = 0;
  bool is_waiting_ = false;      // for that look
  bool is_out_of_turn_ = false;  // look_at() began the current cleaning
  TopicIdPartition current_;
  int64_t began_ms_ = 0;
  int64_t moved_bytes_ = 0;  // since then, read and written
  int64_t idle_ms_ = 0;
  bool stopped_ = false;
  // A cycle ends when no log that is due has been left out.
  std::unordered_set<TopicIdPartition> cleaned_in_cycle_;
};

}  // namespace kafka
