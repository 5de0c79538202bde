// Converts a group from the classic protocol to the consumer protocol (KIP-848) and back, while its
// members keep reading.
//
//   up     the first member of the consumer protocol joins a classic group of consumers. The others
//          keep their partitions, and continue with classic requests (classic_members.h)
//   down   the last member of the consumer protocol leaves, and classic members remain; or it is a
//          static member, and rejoins with the classic protocol
//
// group.consumer.migration.policy allows one direction, both or neither.
#pragma once

#include <string>
#include <vector>

#include "broker/core/group/classic/group.h"
#include "broker/core/group/consumer/consumer_group.h"
#include "protocol/result.h"

namespace kafka {

// The records that convert a classic group to a consumer group, including the classic tombstone.
// GROUP_ID_NOT_FOUND, with the reason, if the group cannot be converted.
Result<std::vector<GroupRecord>> upgrade(const Group& group, const ConsumerGroupSettings& settings,
                                         const MetadataImage& image);
// Whether a subscribed topic has a partition that no member owns, or a member is giving one up.
bool has_unassigned_partition(const ConsumerGroup& group, const MetadataImage& image);

// Whether only classic members would remain without these members.
bool can_downgrade(const ConsumerGroup& group, const std::vector<std::string>& leaving,
                   const ConsumerGroupSettings& settings);
// The records that convert the remaining members to a classic group. If it must rebalance, its
// record names no leader, so that a later coordinator knows that, too (Group::restored).
std::vector<GroupRecord> downgrade(const ConsumerGroup& group,
                                   const std::vector<std::string>& leaving, bool must_rebalance,
                                   const MetadataImage& image, int64_t wall_ms);

}  // namespace kafka
