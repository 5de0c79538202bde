// TransactionMarkers: ends the transactions that this broker's coordinator has decided. It sends the
// markers to the partitions' leaders (WriteTxnMarkers), this broker included, until each partition has
// one. Then the coordinator stores that the transaction is complete.
//
// Whose marker goes where, and what an answer means: core/txn/marker_queue.h.
//
// Thread: the core thread. Note: notes/transactions.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "broker/base/time_ms.h"
#include "broker/core/txn/coordinator.h"
#include "broker/core/txn/marker_queue.h"
#include "broker/io/peers.h"
#include "broker/io/timers.h"

namespace kafka {

class Node;

class TransactionMarkers {
 public:
  TransactionMarkers(Node& node, TransactionCoordinator& coordinator, Timers& timers,
                     const TimeMs& now_ms);

  // Partitions have new leaders, or are gone.
  void on_metadata();
  // At the end of an event: sends what was decided in it.
  void finish_event();
  void stop() { stopped_ = true; }

 private:
  int32_t leader_of(const std::string& topic, int32_t partition) const;
  int64_t life_of(int32_t broker) const;
  std::optional<PeerAddress> address_of(int32_t broker) const;
  void send(const MarkerQueue::Outgoing& outgoing);
  void on_answer(int32_t leader, const Result<WriteTxnMarkersResponse>& answer);
  void arm();

  Node& node_;
  TransactionCoordinator& coordinator_;
  MarkerQueue queue_;
  Timers& timers_;
  const TimeMs& now_ms_;
  std::map<int32_t, PeerAddress> asked_;  // where each leader's last request went
  std::set<int32_t> failing_;             // each is logged once
  int64_t timer_ms_ = INT64_MAX;
  bool stopped_ = false;
};

}  // namespace kafka
