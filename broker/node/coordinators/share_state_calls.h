// Requests of this broker to the share coordinators (core/share/state_shard.h). The first one creates
// __share_group_state. Apache Kafka: DefaultStatePersister. Thread: the core thread.
#pragma once

#include <functional>
#include <memory>

#include "broker/core/share/state_messages.h"

namespace kafka {

class Node;
struct ShareStateChange;

// Asks about one share partition, and retries while its coordinator moves or cannot be reached. After
// twice share.coordinator.write.timeout.ms it gives up with COORDINATOR_NOT_AVAILABLE; the request may
// have taken effect then. `done` runs once, and never inside this call.
template <class Api>
void ask_share_coordinator(Node& node, ShareKey key, typename Api::Question question,
                           std::function<void(const Result<typename Api::Answer>&)> done);

// Carries out what the group coordinator asked for, and tells it the outcome.
void change_share_state(Node& node, std::shared_ptr<ShareStateChange> change);

// Every share.coordinator.state.topic.prune.interval.ms: deletes the records before the last snapshots,
// and has new snapshots written. One partition in each event, from `index` on.
void prune_share_state(Node& node, int32_t index = 0);

}  // namespace kafka
