// SimShareMember: a member of a share group (KIP-932), with one session at each broker that leads one of
// its partitions. It accepts most records, rejects a few, releases some, and releases a few every time.
// Sometimes it works longer than its locks last, or closes a session without acknowledging.
// Every second member asks for few records, and sends ShareAcknowledge before each fetch.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "protocol/api/76_share_group_heartbeat.h"
#include "tests/sim/checker.h"
#include "tests/sim/client.h"
#include "tests/sim/share_history.h"
#include "tests/sim/share_turns.h"

namespace kafka::sim {

class SimShareMember : public SimClient {
 public:
  SimShareMember(World& world, Wire& wire, Machine machine, int number, std::string topic,
                 const std::vector<int32_t>& brokers, Checker& checker,
                 ShareHistory& history);

  void start();
  void stay() { restless_ = false; }  // from now on it accepts everything at once
  bool is_assigned(int32_t partition) const { return assigned_.contains(partition); }
  // The most deliveries for which the rule "partitions take turns" has seen a record wait.
  size_t longest_wait() const { return longest_wait_; }

 private:
  struct Session {
    uint64_t id = 0;
    int32_t epoch = 0;
    std::set<int32_t> partitions;
    std::vector<std::pair<ShareHistory::Delivery, AcknowledgeType>> held;
    int64_t asked_us = 0;
    std::map<int32_t, int32_t> leader_epochs;  // when it asked
    ShareTurns turns;
  };

  void find_coordinator();
  void heartbeat(int32_t coordinator);
  void commit_and_fetch(int32_t broker);
  void fetch(int32_t broker);
  ShareFetchRequest request_for(Session& session, std::set<int32_t> wanted);
  void on_fetched(int32_t broker, const Result<ShareFetchResponse>& answer);
  void take(int32_t broker, const ShareFetchResponse::PartitionData& data);
  AcknowledgeType verdict_on(int64_t offset);
  int32_t epoch_if_leader(int32_t broker, int32_t partition) const;

  std::string topic_name_;
  Checker& checker_;
  ShareHistory& history_;
  bool commits_;
  int lives_ = 0;  // it has a new member id after each leave
  int32_t epoch_ = 0;
  std::set<int32_t> assigned_;
  std::map<int32_t, Session> sessions_;  // by broker
  bool restless_ = true;
  size_t longest_wait_ = 0;
};

}  // namespace kafka::sim
