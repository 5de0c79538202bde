#include "broker/handlers/first_sequence.h"

#include "broker/core/controller/image.h"
#include "broker/core/replica/partition.h"
#include "broker/node/metadata/producer_ids.h"
#include "broker/node/node.h"
#include "protocol/record_batch.h"

namespace kafka {

bool must_start_at_zero(Node& node, Partition& partition,
                        const ProduceRequest::PartitionProduceData& data) {
  // The log of a later leader may be empty because of an unclean election.
  if (partition.leader_epoch() != 0 || partition.log().log_end_offset() != 0) {
    return false;
  }
  const auto batch = BatchView::of_header(data.records.bytes);
  return batch && node.producer_ids().is_new_to(partition.topic().name, batch->producer_id());
}

void note_refused_batch(Node& node, const ProduceRequest::TopicProduceData& topic,
                        ErrorCode error) {
  if (is_retriable(error) || error == ErrorCode::OutOfOrderSequenceNumber) {
    return;
  }
  const TopicImage* known =
      topic.name.empty() ? node.image().topic(topic.topic_id) : node.image().topic(topic.name);
  if (known != nullptr) {
    node.producer_ids().note_lost_batches(known->name);
  }
}

}  // namespace kafka
