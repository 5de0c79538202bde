// Bounds on what a broker keeps for share groups, whatever clients send. Apache Kafka has none of them.
#pragma once

#include <cstddef>
#include <cstdint>

namespace kafka {

// Partitions in one share session, and in all sessions of a broker.
inline constexpr size_t share_session_partitions_max = 10'000;
inline constexpr size_t share_sessions_partitions_max = 200'000;

// A fetch acquires whole batches, so it may exceed share.partition.max.record.locks, but not this.
inline constexpr int64_t share_records_in_flight_max = 20'000;

// What one ShareFetch reads from the logs, after its first batch.
inline constexpr int32_t share_fetch_bytes_max = 8 << 20;

// The dead letters in one Produce request. The next request has the rest.
inline constexpr size_t dead_letters_at_once_max = 500;

// The delivery state that one share coordinator keeps (core/coordinator/state_limit.h).
inline constexpr size_t share_state_bytes_max = 64u << 20;
// Ranges of offsets in the state of one share partition: its snapshot must fit into one record batch.
inline constexpr size_t share_state_batches_max = 30'000;
// Changes to one partition of __share_group_state that wait for its high watermark.
inline constexpr size_t share_writes_under_way_max = 2'000;

}  // namespace kafka
