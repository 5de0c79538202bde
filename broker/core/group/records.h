// The records of __consumer_offsets that this broker's groups need, as values and as bytes.
//
//   key   = int16 type + fields, strings with int16 lengths
//   value = int16 version (those that Apache Kafka 4.3 writes) + fields; null removes
//
//   offsets          1   an offset that a group committed
//   classic groups   2   a generation with its members' assignments
//   consumer groups  3   the group's epoch            5   a member and what it subscribes to
//   (KIP-848)        6   the target assignment's epoch    7   a member's target assignment
//                    8   what a member owns now      16   the topics that match a pattern
//                    4   the topics' partitions: groups from before Kafka 4.1, until they change
//   share groups    11   the group's epoch           10   a member          15   partitions with state
//   (KIP-932)       12   the target assignment's epoch   13   a member's target assignment
//                   14   the partitions that a member has now
//   streams groups  17   the group's epoch           19   a member          23   the topology
//   (KIP-1071)      20   the target assignment's epoch   21   a member's target tasks
//                   22   the tasks that a member has now
//
// The broker reads past records of other types, and leaves them in the log.
//
// Note: notes/groups.md
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>

#include "broker/core/coordinator/keyed_record.h"
#include "protocol/offset_records.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

using OffsetRecord = KeyedRecord<OffsetCommitKey, OffsetCommitValue>;
using MetadataOfGroup = KeyedRecord<GroupMetadataKey, GroupMetadataValue>;

using GroupEpochRecord = KeyedRecord<ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>;
using PartitionMetadataRecord =
    KeyedRecord<ConsumerGroupPartitionMetadataKey, ConsumerGroupPartitionMetadataValue>;
using MemberRecord = KeyedRecord<ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>;
using TargetEpochRecord = KeyedRecord<ConsumerGroupTargetAssignmentMetadataKey,
                                      ConsumerGroupTargetAssignmentMetadataValue>;
using TargetAssignmentRecord =
    KeyedRecord<ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue>;
using CurrentAssignmentRecord =
    KeyedRecord<ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue>;
using PatternRecord =
    KeyedRecord<ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue>;

using StreamsEpochRecord = KeyedRecord<StreamsGroupMetadataKey, StreamsGroupMetadataValue>;
using TopologyRecord = KeyedRecord<StreamsGroupTopologyKey, StreamsGroupTopologyValue>;
using StreamsMemberRecord =
    KeyedRecord<StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue>;
using StreamsTargetEpochRecord =
    KeyedRecord<StreamsGroupTargetAssignmentMetadataKey, StreamsGroupTargetAssignmentMetadataValue>;
using TargetTasksRecord =
    KeyedRecord<StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue>;
using CurrentTasksRecord =
    KeyedRecord<StreamsGroupCurrentMemberAssignmentKey, StreamsGroupCurrentMemberAssignmentValue>;

using ShareEpochRecord = KeyedRecord<ShareGroupMetadataKey, ShareGroupMetadataValue>;
using ShareMemberRecord = KeyedRecord<ShareGroupMemberMetadataKey, ShareGroupMemberMetadataValue>;
using ShareTargetEpochRecord =
    KeyedRecord<ShareGroupTargetAssignmentMetadataKey, ShareGroupTargetAssignmentMetadataValue>;
using ShareTargetRecord =
    KeyedRecord<ShareGroupTargetAssignmentMemberKey, ShareGroupTargetAssignmentMemberValue>;
using ShareAssignmentRecord =
    KeyedRecord<ShareGroupCurrentMemberAssignmentKey, ShareGroupCurrentMemberAssignmentValue>;
using SharePartitionsRecord =
    KeyedRecord<ShareGroupStatePartitionMetadataKey, ShareGroupStatePartitionMetadataValue>;

using GroupRecord =
    std::variant<OffsetRecord, MetadataOfGroup, GroupEpochRecord, PartitionMetadataRecord,
                 MemberRecord, TargetEpochRecord, TargetAssignmentRecord, CurrentAssignmentRecord,
                 PatternRecord, StreamsEpochRecord, TopologyRecord, StreamsMemberRecord,
                 StreamsTargetEpochRecord, TargetTasksRecord, CurrentTasksRecord, ShareEpochRecord,
                 ShareMemberRecord, ShareTargetEpochRecord, ShareTargetRecord,
                 ShareAssignmentRecord, SharePartitionsRecord>;

KeyAndValue encode_group_record(const GroupRecord& record);

// nullopt: a record of another kind of group. CORRUPT_MESSAGE: the bytes are not a valid record.
Result<std::optional<GroupRecord>> decode_group_record(
    std::span<const uint8_t> key, std::optional<std::span<const uint8_t>> value);

GroupRecord offset_tombstone(std::string group, std::string topic, int32_t partition);
GroupRecord group_tombstone(std::string group);

}  // namespace kafka
