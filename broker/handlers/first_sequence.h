// When the first batch of an idempotent producer must have the sequence 0 (KAFKA-15591).
//
// A producer sends two batches to a new topic. The first arrives before the partition is open, and
// gets a retriable error. If the second were stored, every retry of the first would be refused.
//
// Apache Kafka's fix refuses any other sequence in a partition that never had a record. This broker
// does so only if it knows that the earlier batches were not lost: see ProducerIds::is_new_to.
#pragma once

#include "protocol/api/00_produce.h"
#include "protocol/error.h"

namespace kafka {

class Node;
class Partition;

bool must_start_at_zero(Node& node, Partition& partition,
                        const ProduceRequest::PartitionProduceData& data);
void note_refused_batch(Node& node, const ProduceRequest::TopicProduceData& topic, ErrorCode error);

}  // namespace kafka
