// DirectoryMoves: moves replicas between the log directories of this broker (AlterReplicaLogDirs,
// KIP-113), while clients read and write them.
//
//   copy      the disk thread reads a portion and an event appends it, until the copy is complete;
//             then the copy is fsynced
//   announce  the controller is told the new directory, so that it knows which replicas are lost if
//             that directory fails (KIP-858)
//   finish    once the metadata has it: copies the last records, and replaces the original
//
// Replicas are copied one at a time, in the order of the requests, and never faster than
// replica.alter.log.dirs.io.max.bytes.per.second. core/replica/future_replica.h explains the copy,
// and how it follows a log that is truncated meanwhile. storage_moves.cc names the files.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <unordered_map>

#include "broker/core/replica/replica_table.h"
#include "broker/io/disk_thread.h"
#include "broker/io/timers.h"
#include "broker/node/storage/storage.h"

namespace kafka {

class DirectoryMoves {
 public:
  static constexpr int32_t portion_bytes = 256 << 10;
  static constexpr int64_t unsynced_bytes_max = 64 << 20;  // a copy is synced after these bytes
  static constexpr int64_t retry_ms = 1'000;               // after an error
  static constexpr int64_t throttled_ms = 100;

  struct Controller {
    // Tells the controller where the replica is, or is about to be (FutureReplica::announced).
    std::function<void(const Partition&)> announce;
    // Whether the metadata has the replica where its future log is.
    std::function<bool(const Partition&)> knows;
  };

  DirectoryMoves(Files& files, Storage& storage, ReplicaTable& replicas, DiskThread& disk,
                 Timers& timers, const TimeMs& now_ms, Controller controller)
      : files_(files),
        storage_(storage),
        replicas_(replicas),
        disk_(disk),
        timers_(timers),
        now_ms_(now_ms),
        controller_(std::move(controller)) {}

  // Moves the replica to this directory instead of any other. Its current directory cancels a move.
  Result<> move(Partition& partition, Storage::Directory& to);
  // Resumes the moves that an earlier process began.
  void resume();

  // The partition's metadata changed.
  void on_assigned(const Partition& partition);
  // A directory went offline: cancels the moves to it and from it.
  void on_failed_directory();
  void forget(const TopicIdPartition& partition) { moves_.erase(partition); }

  void finish_event();  // at the end of an event: one step of one move
  void stop() { stopped_ = true; }

 private:
  struct Move {
    uint64_t number = 0;  // an answer of the disk thread may be for an earlier move
    bool is_ready = false;
    bool failing = false;  // logged once
  };
  struct Copied;

  void begin(const Partition& partition);
  void make_ready(const TopicIdPartition& partition);
  Result<> step(Partition& partition);
  Result<bool> copy_rest(Partition& partition);
  Result<> copy(Partition& partition);
  Result<> on_copied(Partition& partition, const Copied& copied);
  Result<> sync(Partition& partition);
  Result<> finish(Partition& partition);
  void end(Partition& partition);
  void wait(const TopicIdPartition& partition, int64_t for_ms);
  // Runs `job` on the disk thread, then `done` if the move is still the same.
  void run_on_disk(const Partition& partition, std::function<void()> job,
                   std::function<Result<>(Partition&)> done);
  void note_outcome(const Partition& partition, const Result<>& outcome);

  Files& files_;
  Storage& storage_;
  ReplicaTable& replicas_;
  DiskThread& disk_;
  Timers& timers_;
  const TimeMs& now_ms_;
  Controller controller_;
  std::unordered_map<TopicIdPartition, Move> moves_;
  std::deque<TopicIdPartition> ready_;  // have something to do; the first one is copied
  uint64_t last_number_ = 0;
  bool busy_ = false;  // the disk thread is running a job of a move
  bool stopped_ = false;
};

}  // namespace kafka
