// WriteTxnMarkers: appends the markers that end a transaction to partitions that this broker leads.
//
// The transaction's coordinator sends this to every leader of a partition in the transaction, until each
// has answered without an error. `kafka-transactions abort` sends it, too, for a transaction that no
// coordinator knows any more. The answer waits until all in-sync replicas have the markers.
//
//   UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS...   the sender tries again
//   INVALID_PRODUCER_EPOCH             the producer has a newer epoch: the transaction is over
//   TRANSACTION_COORDINATOR_FENCED     another coordinator has taken over
//
//   v1  flexible    v2  transaction_version: from 2 on each transaction has an epoch of its own (KIP-1228)
#include "protocol/api/27_write_txn_markers.h"

#include <utility>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/core/log/transaction_marker.h"
#include "broker/handlers/park.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using WantedMarker = WriteTxnMarkersRequest::WritableTxnMarker;

// A marker that not all in-sync replicas have.
struct UncommittedMarker {
  TopicIdPartition partition;
  int64_t end_offset = 0;
  size_t marker_index = 0;  // where its answer stands
  size_t topic_index = 0;
  size_t partition_index = 0;
};

struct MarkerWriting {
  WriteTxnMarkersResponse response;
  std::vector<UncommittedMarker> waits;
};

Result<std::pair<Partition*, int64_t>> write_marker(Node& node, const std::string& topic,
                                                    int32_t index, const WantedMarker& wanted) {
  const auto partition = TRY(find_partition(node, topic, index));
  const TransactionMarker marker{wanted.producer_id, wanted.producer_epoch,
                                 wanted.coordinator_epoch, wanted.transaction_result};
  Bytes batch = encode_marker(marker, node.now_ms().wall);
  const auto appended = TRY(partition->append_as_leader(
      batch, acks_all, node.now_ms(),
      {.transaction_version = wanted.transaction_version, .by_coordinator = true}));
  node.tell_marker(*partition, appended.last_offset, marker.producer_id, marker.commits);
  return std::pair(partition, appended.last_offset);
}

// Whether the marker is committed, or can no longer be.
bool settle_marker(Node& node, MarkerWriting& writing, const UncommittedMarker& wait,
                   bool expired) {
  auto& answer = writing.response.markers[wait.marker_index]
                     .topics[wait.topic_index]
                     .partitions[wait.partition_index];
  const Result<Partition*> partition =
      find_partition(node, wait.partition.topic_id, wait.partition.partition);
  const Result<bool> committed =
      partition ? (*partition)->is_committed(wait.end_offset) : std::unexpected(partition.error());
  answer.error_code = static_cast<int16_t>(!committed   ? committed.error().code
                                           : *committed ? ErrorCode::None
                                                        : ErrorCode::RequestTimedOut);
  return expired || !committed || *committed;
}

Task write_markers(Node& node, ReplyTo to, WriteTxnMarkersRequest message) {
  MarkerWriting writing;
  for (const WantedMarker& marker : message.markers) {
    auto& result = writing.response.markers.emplace_back();
    result.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      auto& answers = result.topics.emplace_back();
      answers.name = topic.name;
      for (const int32_t index : topic.partition_indexes) {
        co_await node.turns().pause();
        const auto written = write_marker(node, topic.name, index, marker);
        answers.partitions.push_back(
            {index, static_cast<int16_t>(written ? ErrorCode::None : written.error().code)});
        if (written) {
          writing.waits.push_back({written->first->key(), written->second + 1,
                                   writing.response.markers.size() - 1, result.topics.size() - 1,
                                   answers.partitions.size() - 1});
        }
      }
    }
  }
  std::erase_if(writing.waits, [&](const UncommittedMarker& wait) {
    return settle_marker(node, writing, wait, false);
  });
  if (writing.waits.empty()) {
    node.reply(to, writing.response);
  } else {
    park_until_settled(node, to, node.config().request_timeout_ms, std::move(writing),
                       &settle_marker);
  }
}

}  // namespace

void handle_write_txn_markers(Node& node, Request& request) {
  if (auto message = node.decode_or_close<WriteTxnMarkersRequest>(request)) {
    node.in_turns(request.reply_to, write_markers(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
