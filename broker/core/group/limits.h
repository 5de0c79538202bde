// Limits of the group coordinator: the most that one broker keeps, whatever clients send.
//
// Apache Kafka sets almost none of these (group.max.size defaults to 2^31-1). They are far above
// what a working cluster reaches. A flood of groups, members or metadata gets an error code instead
// of using up memory. A lower group.max.size takes precedence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace kafka {

// All groups of one broker with their members and committed offsets: enough for some 40,000 groups
// or 300,000 offsets. core/coordinator/state_limit.h says what happens above it.
inline constexpr size_t groups_bytes_max = 64u << 20;

// Groups that one request deletes. Clients send the others again.
inline constexpr size_t groups_per_deletion_max = 10'000;

// The measured memory cost of each of these, without its names and metadata.
inline constexpr size_t group_bytes = 1'300;
inline constexpr size_t member_bytes = 900;
inline constexpr size_t pending_member_bytes = 120;
inline constexpr size_t subscribed_name_bytes = 80;  // a topic or pattern, once for each group
inline constexpr size_t offset_bytes = 200;

// A partition of a share group also has state at a share coordinator, which does not know the
// client. So the group coordinator counts that state, and stops a flood before it arrives there.
inline constexpr size_t share_state_bytes(std::string_view group_id) {
  return 300 + group_id.size();
}

// Members of one group, including pending ones that have an id and have not rejoined with it yet.
inline constexpr size_t members_per_group_max = 10'000;
inline constexpr size_t pending_members_per_group_max = 10'000;

// Requests to a consumer group that wait until the decision before them is stored.
inline constexpr size_t postponed_per_group_max = 10'000;

// Regular expressions that the members of one group subscribe to. Whenever a topic is created or
// deleted, each of them is matched against all topic names.
inline constexpr size_t patterns_per_group_max = 50;

// Streams groups. A topology is one record, and the assignor places all of its tasks in one event.
inline constexpr size_t topology_bytes_max = 2u << 20;
inline constexpr size_t topology_entry_bytes = 200;  // what an entry of any of its lists counts as
inline constexpr size_t subtopologies_max = 500;
inline constexpr size_t partitions_per_topology_max = 20'000;
inline constexpr size_t topology_name_bytes_max = 255;  // ids that are kept once for each task
inline constexpr size_t task_bytes = 420;
inline constexpr size_t task_offset_bytes = 100;
inline constexpr size_t client_tags_max = 100;
inline constexpr size_t status_bytes_max = 2'000;  // longer explanations are cut

// Assignors one member may offer.
inline constexpr size_t protocols_per_member_max = 64;

// Share groups. A leader keeps the group's id once for each partition.
inline constexpr size_t share_topics_per_member_max = 10'000;
inline constexpr size_t share_group_id_bytes_max = 1'024;

// Groups and members are named in records with 16-bit lengths; a member id is a client id and 37
// characters more.
inline constexpr size_t name_bytes_max = INT16_MAX - 64;

// Offsets that one request commits or deletes. They are written as one batch, at about 50 bytes an
// offset, so the default of message.max.bytes allows fewer than half as many.
inline constexpr size_t offsets_per_commit_max = 50'000;

// The pause before the coordinator tries again to remove a member, or a deleted topic's offsets.
inline constexpr int32_t removal_retry_ms = 1'000;

// A new member waits at most this long for its first generation: it cannot heartbeat yet, and a
// client that gave up must not hold the rebalance. Apache Kafka's constant.
inline constexpr int32_t new_member_join_timeout_ms = 5 * 60 * 1000;

}  // namespace kafka
