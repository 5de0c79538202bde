// What a Fetch reads: one partition after the other, into its FetchItem. 01_fetch.cc decides when that
// is answered.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/replica/partition.h"
#include "broker/core/reply_to.h"
#include "broker/handlers/access.h"
#include "protocol/api/01_fetch.h"

namespace kafka {

class Node;

// The limit for the partitions of one Fetch: each takes a FetchItem and a copy of its topic's name.
inline constexpr size_t fetch_bytes_max = 64u << 20;

// The records of one answer, if they are copied because no descriptor can be lent to it.
inline constexpr size_t fetch_copied_bytes_max = 4u << 20;

inline constexpr int16_t racks_in_fetch_since = 11;
inline constexpr int16_t topic_ids_in_fetch_since = 13;

// What stays the same however often a request is tried.
struct FetchJob {
  ReplyTo reply_to;
  int16_t version = 0;
  int32_t min_bytes = 0;
  int32_t max_bytes = 0;
  std::optional<FollowerFetch> follower;
  std::string rack;      // of a consumer that may be sent to a follower; mostly empty
  std::string listener;  // that it came in on, with a rack
  Isolation isolation = Isolation::ReadUncommitted;
  FetchContext context;
  Access access;
  bool is_denied = false;  // it claims to be a follower, without the right
};

// What has been read of a request so far.
struct ReadState {
  int32_t bytes_left = 0;  // of max_bytes
  bool min_one_batch = true;
  int64_t available_bytes = 0;  // up to each partition's own max_bytes
  bool answer_now = false;  // an error, a history that is not ours, or waiting would add nothing
};

// The next partition. Those before it used up some of max_bytes.
void read_next(Node& node, FetchJob& job, FetchItem& item, ReadState& state);
ReadState read_all(Node& node, FetchJob& job);

// A partition named twice counts once, in its first place and as last said: that is what the map is
// that Apache Kafka puts them in.
void fold_partitions(FetchRequest& message);

}  // namespace kafka
