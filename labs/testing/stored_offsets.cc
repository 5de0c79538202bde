#include "labs/testing/stored_offsets.h"

#include <utility>

#include "broker/core/log/transaction_marker.h"
#include "labs/local/os/text_file.h"
#include "labs/testing/stored_records.h"
#include "protocol/offset_records.h"

namespace kraftlab {

kafka::Result<> StoredOffsets::read_new(const std::filesystem::path& partition) {
  auto segments = segments_in(partition);
  const bool has_other_segments = segments != segments_;
  if (has_other_segments) {
    *this = {};
    segments_ = std::move(segments);
  }
  for (const auto& segment : segments_) {
    if (has_other_segments) {
      position_ = 0;
    } else if (segment != *segments_.rbegin()) {
      continue;
    }
    const std::string bytes = read_file_from(segment, position_);
    kafka::Result<> applied;
    const size_t size =
        TRY(kafka::for_each_batch(kafka::bytes_of(bytes), [&](const kafka::BatchView& batch) {
          applied = apply(batch);
          return applied.has_value();
        }));
    if (!applied) {
      return applied;
    }
    position_ += size;
  }
  return {};
}

kafka::Result<> StoredOffsets::apply(const kafka::BatchView& batch) {
  if (batch.is_control()) {
    const auto ended = pending_.extract(batch.producer_id());
    if (const auto marker = kafka::marker_in(batch); ended && marker && marker->commits) {
      for (const auto& [key, offset] : ended.mapped()) {
        committed_[key] = offset;
      }
    }
    return {};
  }
  Offsets& offsets = batch.is_transactional() ? pending_[batch.producer_id()] : committed_;
  return kafka::for_each_record(batch.bytes(), [&](const kafka::RecordView& record) {
    // Records with other keys describe groups. A record without a value deletes the offset.
    constexpr std::span<const uint8_t> none;
    if (const auto key = kafka::decode_key<kafka::OffsetCommitKey>(record.key.value_or(none))) {
      const auto value =
          kafka::decode_versioned<kafka::OffsetCommitValue>(record.value.value_or(none));
      offsets[{key->group, key->topic, key->partition}] = value ? value->offset : -1;
    }
  });
}

int64_t StoredOffsets::find(const std::string& group, const std::string& topic,
                            int32_t partition) const {
  const auto found = committed_.find({group, topic, partition});
  return found != committed_.end() ? found->second : -1;
}

}  // namespace kraftlab
