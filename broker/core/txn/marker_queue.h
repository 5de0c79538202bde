// MarkerQueue: the markers that decided transactions still need. The leader of each partition appends
// its marker, and when all partitions have theirs, the transaction is complete.
//
//   add()  -->  next(): one request per leader  -->  answered() or failed()  -->  take_complete()
//                 ^                                        |
//                 `--- after retry_ms, to the leader ------'
//
// A leader gets one request at a time: markers that are decided meanwhile go into the next one.
//
// Pure; node/coordinators/transaction_markers.h sends. Note: notes/transactions.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "broker/core/txn/output.h"
#include "protocol/api/27_write_txn_markers.h"

namespace kafka {

class MarkerQueue {
 public:
  static constexpr int64_t retry_ms = 50;
  // What leader_of() returns for a deleted partition, which needs no marker.
  static constexpr int32_t no_partition = -2;

  struct World {
    std::function<int32_t(const std::string& topic, int32_t partition)> leader_of;  // -1: none
    // The broker epoch, which changes with each restart. -1: the broker is fenced.
    std::function<int64_t(int32_t leader)> life_of;
    // Whether this broker still coordinates the id. Otherwise the new coordinator writes its
    // markers.
    std::function<bool(const DecidedTransaction& decided)> is_pending;
  };
  explicit MarkerQueue(World world) : world_(std::move(world)) {}

  void add(DecidedTransaction decided, int64_t now_ms);

  struct Outgoing {
    int32_t leader = -1;
    WriteTxnMarkersRequest request;
  };
  // What can be sent now. Each must be reported with answered() or failed().
  std::vector<Outgoing> next(int64_t now_ms);
  // Returns the transactional ids that another coordinator has taken over.
  std::vector<std::string> answered(int32_t leader, const WriteTxnMarkersResponse& response,
                                    int64_t now_ms);
  void failed(int32_t leader, int64_t now_ms);
  // The metadata changed. Returns leaders that will not answer, because they restarted after the
  // request. After a power failure there is no other sign, and a new request would wait for the old
  // one to time out. The caller abandons these requests, and reports them with failed().
  std::vector<int32_t> leaders_moved(int64_t now_ms);

  // Transactions whose partitions all have their markers; each once.
  std::vector<DecidedTransaction> take_complete();

  int64_t next_deadline_ms() const;
  bool empty() const { return endings_.empty() && complete_.empty(); }

 private:
  struct Ending {
    DecidedTransaction decided;
    size_t markers_left = 0;
  };
  struct Marker {  // of one transaction, for some of its partitions
    uint64_t ending = 0;
    TransactionPartitions partitions = {};
  };
  struct Leader {
    std::vector<Marker> queued = {};
    std::vector<Marker> sent = {};  // their answer is on its way
    int64_t life = -1;              // the broker epoch when they were sent
  };
  struct Later {
    int64_t at_ms = 0;
    Marker marker;
  };

  void place(const Marker& marker, int64_t now_ms);
  TransactionPartitions take_moved(TransactionPartitions& partitions, int32_t leader) const;
  void retry(Marker marker, int64_t now_ms);
  void written(uint64_t ending, size_t partitions);
  WriteTxnMarkersRequest request_for(Leader& leader);

  World world_;
  std::map<uint64_t, Ending> endings_;
  std::map<int32_t, Leader> leaders_;
  std::deque<Later> later_;  // in the order of their times
  std::vector<DecidedTransaction> complete_;
  uint64_t last_ending_ = 0;
};

}  // namespace kafka
