// A group with members turns from the classic protocol to the consumer protocol (KIP-848) and back,
// while they read.
//
//   up     the first member of the consumer protocol joins a classic group of consumers. The others
//          keep their partitions, and go on with classic requests (classic_members.h)
//   down   the last member of the consumer protocol goes, and classic members are left; or it is a
//          static member, and comes back with the classic protocol
//
// group.consumer.migration.policy allows either way, both or none.
#pragma once

#include <string>
#include <vector>

#include "broker/core/group/consumer/consumer_group.h"
#include "broker/core/group/group.h"
#include "protocol/result.h"

namespace kafka {

// The records that make a consumer group of a classic one, its tombstone among them.
// GROUP_ID_NOT_FOUND, with the reason: it has to stay as it is.
Result<std::vector<GroupRecord>> upgrade(const Group& group, const ConsumerGroupSettings& settings,
                                         const MetadataImage& image);

// Would only classic members be left without these?
bool can_downgrade(const ConsumerGroup& group, const std::vector<std::string>& leaving,
                   const ConsumerGroupSettings& settings);
// The records that make a classic group of those who are left.
std::vector<GroupRecord> downgrade(const ConsumerGroup& group,
                                   const std::vector<std::string>& leaving,
                                   const MetadataImage& image, int64_t wall_ms);

}  // namespace kafka
