// DirectoryDriver: tells the active controller in which log directories this broker's replicas are
// (AssignReplicasToDirs). What is told is core/replica/directory_reports.h. A broker with one
// directory only corrects an id that is not that directory's.
#pragma once

#include <cstdint>

#include "broker/core/replica/directory_reports.h"
#include "broker/io/timers.h"
#include "broker/node/storage/storage.h"

namespace kafka {

class Node;
class Partition;

class DirectoryDriver {
 public:
  DirectoryDriver(Node& node, const Storage& storage, Timers& timers, const int64_t& now_ms)
      : node_(node), storage_(storage), timers_(timers), now_ms_(now_ms) {}

  // The metadata says that the replica is in `assigned`.
  void on_assigned(const Partition& replica, const Uuid& assigned);
  // Tells the controller where the replica is by now. One that moves is in its new directory as
  // soon as that is announced.
  void announce(const Partition& replica);
  // Whether the metadata says the same.
  bool controller_knows(const Partition& replica) const;
  void forget(const TopicIdPartition& replica) { reports_.forget(replica); }
  // At the end of an event: sends what there is to send.
  void finish_event();
  void stop() { stopped_ = true; }

 private:
  const Storage::Directory* announced(const Partition& replica) const;
  Uuid assigned(const Partition& replica) const;
  bool has_directories() const;  // the metadata
  void send(const AssignReplicasToDirsRequest& request);

  Node& node_;
  const Storage& storage_;
  DirectoryReports reports_;
  Timers& timers_;
  const int64_t& now_ms_;
  int64_t timer_ms_ = INT64_MAX;
  bool stopped_ = false;
};

}  // namespace kafka
