// Dead letters of share groups (KIP-1191): for each record that a group gives up, the partition's
// leader writes a record to the topic that the group names.
//
//   1. A reject, or the last failed delivery, makes the record Archiving. The share coordinator
//      stores that, and the member gets its response. The record still holds the start offset.
//   2. The leader produces the dead letter with acks=all, and without a producer id.
//   3. The record becomes Archived, also if step 2 has failed for good.
//
// A leader that loads Archiving records repeats steps 2 and 3. So a crash can duplicate a dead
// letter, and only a failed write loses one.
//
// Apache Kafka: ShareGroupDLQStateManager. Pure. Note: notes/share_groups.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "protocol/record_batch.h"

namespace kafka {

struct DeadLetter {
  enum class Cause : uint8_t { Rejected, DeliveryLimit };

  int64_t offset = 0;
  int16_t delivery_count = 0;
  Cause cause = Cause::Rejected;

  friend bool operator==(const DeadLetter&, const DeadLetter&) = default;
};

// What the dead letters of one batch have in common.
struct DeadLetterTerms {
  std::string_view group_id;
  std::string_view source_topic;
  int32_t source_partition = 0;
  int64_t timestamp_ms = 0;
  size_t batch_bytes_max = 0;  // max.message.bytes of the dead-letter topic
};

struct DeadLetterBatch {
  Bytes bytes;
  size_t count = 0;
};

// Returns a batch with the first of the letters, and at least one. `letters` ascend by offset.
//
// `source` has the batches from which key, value and headers are copied, and the result ends where
// they end. If it is empty, nothing is copied. A letter also has no copy if its record is missing or
// unreadable, or if the copy or the record's unpacked batch would exceed batch_bytes_max.
DeadLetterBatch build_dead_letters(std::span<const DeadLetter> letters, BytesView source,
                                   const DeadLetterTerms& terms);

// Returns the pause before the next attempt to write dead letters, or nullopt to give them up.
std::optional<int64_t> dead_letter_backoff_ms(ErrorCode error, int failed_attempts);

}  // namespace kafka
