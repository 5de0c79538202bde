// TransactionChecker: the rules that hold between the coordinators' log, __transaction_state, and the
// partitions where transactions write. It sees each batch when it is committed, wherever that is.
//
//   a decision lasts        what is Prepare becomes Complete, with the same outcome, and nothing else
//   a marker obeys          it commits what the coordinator has decided to commit, and aborts the rest
//   a marker ends its own   no transaction of a later epoch
//   complete is complete    then every partition of the transaction has its marker
//   nothing is mixed        a producer's next transaction begins in a partition after the last has ended
//   told is stored          how a transaction ended is in the log before its producer hears of it
//   an id stays             no run lasts until an id expires, and no limit removes one
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/log/transaction_marker.h"
#include "broker/core/txn/records.h"
#include "protocol/record_batch.h"

namespace kafka::sim {

class TransactionChecker {
 public:
  // In the order of the partition's offsets.
  void on_committed(const TopicPartition& partition, const BatchView& batch);
  // After an event: what depends on several partitions.
  void settle();
  // A producer was told that its transaction has ended so, and who it is from now on.
  void on_ended(const ProducerIdentity& next, bool committed) const;
  // Whether no transaction is open or has an end that was decided and not carried out.
  bool are_over(std::string& why) const;

 private:
  struct Written {
    TopicPartition partition;
    TransactionMarker marker;
  };
  void note(const TransactionRecord& record);
  void check_marker(const Written& written) const;
  void check_complete(const std::string& id, const Transaction& decided) const;

  std::map<std::string, Transaction, std::less<>>
      transactions_;                                       // by id: the newest record of each
  std::map<std::pair<int64_t, int16_t>, bool> decisions_;  // by producer id and epoch: commits
  // The epoch of the open transaction, by partition and producer id.
  std::map<TopicPartition, std::map<int64_t, int16_t>> open_;
  // Of this event.
  std::vector<Written> markers_;
  std::vector<std::pair<std::string, Transaction>> completed_;  // as they were decided
};

}  // namespace kafka::sim
