// Topics that come into being because a client asked for them: by name in Metadata, or a
// coordinator's own topic in FindCoordinator.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/result.h"

namespace kafka {

class Node;
struct Caller;
struct InternalTopic;

// Asks the active controller for the topic with what the broker's configuration says about it:
// partitions, replicas and configurations of its own for __consumer_offsets, __transaction_state and
// __share_group_state. Any other topic gets this broker's num.partitions and default.replication.factor
// where they are set, and otherwise the controller's. `done` runs when the topic is committed, or with
// the reason why it will not be; a topic that is there is not an error. Where the controller is
// another node, the topic may come to this one's image a moment later. Who asks for a topic that is
// asked for already waits for the same answer.
void auto_create_topic(Node& node, const std::string& name,
                       std::function<void(Result<>)> done = {});

// The same for a topic that the caller describes in full.
void auto_create_described_topic(Node& node, const CreateTopicsRequest::CreatableTopic& topic,
                                 std::function<void(Result<>)> done);

// The same for topics that a client named, and with its rights. At most so many are on their way at a time; a client asks
// again until its topics exist, and then the next ones come into being.
inline constexpr size_t topics_on_demand_max = 100;
void auto_create_topics(Node& node, const Caller* client, const std::vector<std::string>& names);

// The same for streams groups, whose every heartbeat asks again. A group is told why a topic was refused.
void create_internal_topics(Node& node, const std::vector<InternalTopic>& topics);

// The topic as it is asked of the controller.
CreateTopicsRequest::CreatableTopic auto_created_topic(const std::string& name,
                                                       const BrokerConfig& config);

}  // namespace kafka
