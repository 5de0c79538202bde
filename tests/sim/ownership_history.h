// OwnershipHistory: what the members of a consumer group (KIP-848) were told, and its rules.
//
//   a partition has one owner        nobody is given a partition that a living member still reads: it
//                                    was revoked before. A member lives as long as the coordinator has
//                                    heard from it within the session timeout. A coordinator that
//                                    returns counts from when it last heard it: it may have removed the
//                                    member meanwhile, with a record that is committed only now
//   member epochs only grow          whichever broker coordinates the group
//   lost partitions take no commits  none with the epoch in which the member had the partition, once
//                                    somebody else has been given it. Unless that is still the member's
//                                    epoch: then any commit counts, as in Apache Kafka
//   committed offsets stay           as in group_history.h
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "tests/sim/group_history.h"
#include "tests/sim/world.h"

namespace kafka::sim {

class OwnershipHistory {
 public:
  OwnershipHistory(const World& world, int64_t session_timeout_ms)
      : world_(world), session_us_(session_timeout_ms * 1000) {}

  // group_history.h
  std::function<bool(int32_t broker)> is_deposed;
  void on_committed(std::function<void(int32_t partition, int64_t offset)> report) {
    offsets_.on_committed = std::move(report);
  }
  // Requests come more than once: one of a member's earlier heartbeats may revoke what it reads now.
  void expect_replays();
  bool has_replays() const { return replays_; }

  // The coordinator has answered a heartbeat that was sent at `sent_us`.
  void heard(const std::string& member, int32_t epoch, int32_t coordinator, int64_t sent_us);
  void given(const std::string& member, int32_t partition, int32_t epoch);
  void gave_up(const std::string& member, int32_t partition);
  void gone(const std::string& member);  // it reads nothing any more

  struct CommitTerms {
    int32_t epoch = 0;  // of the member, as the request says
    int32_t since = 0;  // the epoch in which it was given the partition
    int32_t partition = 0;
    int64_t offset = 0;
  };
  uint64_t begin_commit(const CommitTerms& terms, int32_t member_epoch);
  void committed(uint64_t commit);
  void refused(uint64_t commit);

  uint64_t begin_fetch(int32_t partition) const { return offsets_.begin_fetch(partition); }
  void fetched(int32_t partition, uint64_t since, int64_t offset) const {
    offsets_.fetched(partition, since, offset);
  }

 private:
  struct Member {
    int32_t epoch = 0;
    int32_t coordinator = -1;
    std::map<int32_t, int64_t> heard_us;    // by coordinator
    std::map<int32_t, int32_t> partitions;  // since which epoch
  };
  struct Commit {
    CommitTerms terms;
    int32_t newest_epoch;  // in which the partition had been given to somebody when it was sent
  };

  const World& world_;
  int64_t session_us_;
  bool replays_ = false;
  GroupHistory offsets_;
  std::map<std::string, Member> members_;
  std::map<int32_t, int32_t> newest_epochs_;  // by partition
  std::map<uint64_t, Commit> commits_;        // under way
};

}  // namespace kafka::sim
