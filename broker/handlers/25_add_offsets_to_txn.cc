// AddOffsetsToTxn: announces that a transaction will commit offsets of a group. The group's partition of
// __consumer_offsets becomes part of the transaction, and gets a marker like any other.
//
//   v2  PRODUCER_FENCED    v3  flexible    v4  TRANSACTION_ABORTABLE (KIP-890)
//
// Since KIP-890 clients leave this out: the group's coordinator adds the partition.
#include "protocol/api/25_add_offsets_to_txn.h"

#include "broker/base/types.h"
#include "broker/config/broker_config.h"
#include "broker/core/coordinator/partition_of_key.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/txn/coordinator.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

// The topic is created when a client looks for the group's coordinator. That may come later.
int32_t offsets_partitions(Node& node) {
  const int32_t known = node.groups().partition_count();
  return known > 0 ? known : node.config().offsets_topic_num_partitions;
}

}  // namespace

void handle_add_offsets_to_txn(Node& node, Request& request) {
  const auto message = node.decode_or_close<AddOffsetsToTxnRequest>(request);
  if (!message) {
    return;
  }
  const int32_t partition = partition_of_key(message->group_id, offsets_partitions(node));
  node.run(node.transactions().add_offsets(*message, {{std::string(offsets_topic), {partition}}},
                                           request.reply_to, node.now_ms()));
}

}  // namespace kafka
