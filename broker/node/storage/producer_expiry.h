// Makes each log forget its expired producers every producer.id.expiration.check.interval.ms.
//
// A log is first checked when it is opened (storage.cc), and its intervals count from then, as in
// Apache Kafka. Nothing else makes a producer expire. Note: notes/idempotence.md
#pragma once

namespace kafka {

class Node;

// Checks the logs that are due, and sets a timer for the next ones.
void expire_producers_regularly(Node& node);

}  // namespace kafka
