// CoordinatorDriver: connects one coordinator to the node. It appends the records of each decision to
// the internal topic, sends the replies, and sets a timer for the next deadline.
//
//   this broker becomes the leader    on_role() -> load(): reads the partition, 4 MiB an event, so
//     of a partition                  that other requests are served in between, and waits until
//                                     all of it is committed
//   ... and no longer is              on_role() or on_removed() -> unload()
//   the high watermark moves          on_moved(): tells the coordinator which appends are committed,
//                                     as for acks=all
//   it does not move in time          advance_writes(): the client gets an error, the append stays
//
// A partition that cannot be read is logged, and its clients go on being told
// COORDINATOR_LOAD_IN_PROGRESS. What all this means for clients: core/coordinator/runtime.h.
//
// Thread: the core thread. Note: notes/coordinators.md
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "broker/core/coordinator/loader.h"
#include "broker/core/coordinator/runtime.h"
#include "broker/core/replica/replica_table.h"
#include "broker/io/timers.h"
#include "broker/node/coordinators/coordinator_writes.h"
#include "broker/node/replication/partition_listener.h"

namespace kafka {

class Node;

template <class Shard>
class CoordinatorDriver : public PartitionListener {
 public:
  using Output = typename Shard::Output;
  using Record = typename Shard::Record;
  using Append = CoordinatorAppend<Record>;

  CoordinatorDriver(CoordinatorRuntime<Shard>& coordinator, Node& node, ReplicaTable& replicas,
                    Timers& timers, const TimeMs& now_ms)
      : coordinator_(coordinator),
        node_(node),
        replicas_(replicas),
        timers_(timers),
        now_ms_(now_ms) {}

  // Does what an event of the coordinator asks for: every request ends here.
  void run(Output output);
  void set_writes(const CoordinatorWrites& writes) { writes_ = writes; }
  // `look` sees each append that was made.
  void on_append(std::function<void(const Append&)> look) { look_ = std::move(look); }

  void on_role(Partition& partition) override;
  void on_removed(std::string_view topic, int32_t partition) override;
  void on_moved(Partition& partition) override;
  void on_topics_deleted(const std::vector<DeletedTopicId>& topics) override;
  void on_marker(Partition& partition, int64_t marker_offset, int64_t producer_id,
                 bool committed) override;

 private:
  struct EndedTransaction {
    int64_t producer_id;
    bool committed;
  };
  struct Waiting {
    Append append;  // of a marker: only the partition and its leader epoch
    int64_t end_offset;
    std::optional<EndedTransaction> ended = {};
  };

  struct Loading {
    int32_t leader_epoch;
    int64_t offset;        // of the next batch to read
    bool is_read = false;  // up to the high watermark, and waits for that to move
    std::unique_ptr<CoordinatorLoader<Shard>> loader = {};
  };

  struct Lingering {
    int64_t until_ms = 0;
    std::vector<Append> appends;
  };
  struct WriteDeadline {
    int64_t at_ms;
    int32_t partition;
    uint64_t token;
  };

  void append(Append append, Output& next);
  void write_lingering(int32_t partition, Output& next);
  void write(std::span<Append> appends, Output& next);
  bool add_batches(const Append& like, std::span<const Record* const> records, bool may_divide,
                   size_t bytes_max, std::vector<Bytes>& batches) const;
  std::optional<Bytes> batch_of(const Append& like, std::span<const Record* const> records,
                                size_t bytes_max) const;
  void await_commit(Append append, const Partition& partition, int64_t end_offset, Output& next);
  int64_t next_deadline_ms();
  void advance_writes(Output& next);
  void load(Partition& partition);
  void load_some(int32_t partition, int32_t leader_epoch);
  Result<bool> load_step(Partition& partition, Loading& loading);
  void unload(int32_t partition);
  void arm();

  CoordinatorRuntime<Shard>& coordinator_;
  Node& node_;
  ReplicaTable& replicas_;
  Timers& timers_;
  const TimeMs& now_ms_;
  std::function<void(const Append&)> look_;
  std::vector<Waiting> waiting_;        // for the high watermark
  std::map<int32_t, Loading> loading_;  // by partition
  CoordinatorWrites writes_;
  std::map<int32_t, Lingering> lingering_;  // by partition
  std::deque<WriteDeadline> deadlines_;     // the earliest first
  TimerId timer_ = 0;
  int64_t timer_ms_ = INT64_MAX;
};

}  // namespace kafka
