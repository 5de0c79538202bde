// SimConsumerMember: one member of a consumer group (KIP-848). The coordinator assigns; the member sends
// heartbeats, reads and commits. Before a partition goes to another member it takes a moment to give it up,
// and says so with its next heartbeat. Sometimes it leaves or dies, and begins anew; sometimes it commits
// what it has lost, as a process that has not heard.
//
// What the members were told must keep the rules of ownership_history.h and session_history.h.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocol/api/08_offset_commit.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "tests/sim/client.h"
#include "tests/sim/ownership_history.h"
#include "tests/sim/session_history.h"

namespace kafka::sim {

class SimConsumerMember final : public SimClient {
 public:
  SimConsumerMember(World& world, Wire& wire, Machine machine, int number, std::string group,
                    std::string topic, std::vector<int32_t> brokers, OwnershipHistory& history,
                    SessionHistory& sessions);

  void start() { find_coordinator(); }
  void stay() { restless_ = false; }  // no more leaving
  // Those that it has committed since.
  std::vector<int32_t> partitions_read_since(int64_t us) const;
  std::string state() const;

 private:
  struct Reading {
    int32_t since = 0;      // the epoch in which it was given
    int64_t position = -1;  // -1: its offset was not fetched yet
    int64_t last_commit_us = -1;
    bool ends = false;  // it is being given up
  };

  void find_coordinator();
  void join();
  ConsumerGroupHeartbeatRequest heartbeat_request() const;
  void heartbeat(int run);
  void take(const ConsumerGroupHeartbeatResponse& answer);
  void give_up(const std::vector<int32_t>& partitions);
  void fetch_offsets(int run);
  void commit(int run);
  void commit_lost(int32_t partition, int32_t since, int32_t epoch);
  // Sends them, and tells the history what came of each.
  void send_commits(const std::string& member_id,
                    const std::vector<OwnershipHistory::CommitTerms>& terms);
  void failed(std::string_view what, ErrorCode error);
  void lose_everything();
  void leave();

  std::string group_;
  std::string topic_name_;
  OwnershipHistory& history_;
  SessionHistory& sessions_;
  int32_t coordinator_ = -1;
  std::string member_id_;
  int lives_ = 0;
  int32_t epoch_ = 0;
  std::map<int32_t, Reading> reading_;
  // After a failure the coordinator is told everything, and tells everything.
  bool says_everything_ = true;
  // Only one response has a new assignment, and it may go to a replayed or late heartbeat, which
  // nobody waits for. If there may be such a heartbeat, the member sometimes says everything.
  bool has_lost_a_heartbeat_ = false;
  int heartbeats_ = 0;
  int run_ = 0;  // grows with each new start; answers to older ones are void
  bool restless_ = true;
  std::string doing_ = "nothing";
};

}  // namespace kafka::sim
