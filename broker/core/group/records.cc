#include "broker/core/group/records.h"

#include <utility>

namespace kafka {

namespace {

int16_t version_of(const OffsetCommitValue& value) {
  return value.expire_timestamp == -1 ? offset_commit_version : int16_t{1};
}
int16_t version_of(const GroupMetadataValue&) {
  return group_metadata_version;
}
int16_t version_of(const auto& /*of a consumer group*/) {
  return 0;
}

using Decoded = Result<std::optional<GroupRecord>>;

// Type 0, from before 0.9: the same fields, less of them.
Decoded decode_legacy_offset(std::span<const uint8_t> key,
                             std::optional<std::span<const uint8_t>> value) {
  auto old_key = TRY(decode_key<LegacyOffsetCommitKey>(key));
  OffsetRecord record{{old_key.group, old_key.topic, old_key.partition}, std::nullopt};
  if (value) {
    auto old = TRY(decode_versioned<LegacyOffsetCommitValue>(*value));
    auto& fresh = record.value.emplace();
    fresh.offset = old.offset;
    fresh.metadata = std::move(old.metadata);
    fresh.commit_timestamp = old.commit_timestamp;
  }
  return record;
}

}  // namespace

KeyAndValue encode_group_record(const GroupRecord& record) {
  return std::visit(
      [](const auto& keyed) {
        return encode_keyed(keyed, keyed.value ? version_of(*keyed.value) : int16_t{0});
      },
      record);
}

Result<std::optional<GroupRecord>> decode_group_record(
    std::span<const uint8_t> key, std::optional<std::span<const uint8_t>> value) {
  const auto type = TRY(decode_record_type(key));
  if (type == LegacyOffsetCommitKey::record_type) {
    return decode_legacy_offset(key, value);
  }
  return decode_keyed<GroupRecord>(type, key, value);
}

GroupRecord offset_tombstone(std::string group, std::string topic, int32_t partition) {
  return OffsetRecord{{std::move(group), std::move(topic), partition}, std::nullopt};
}

GroupRecord group_tombstone(std::string group) {
  return MetadataOfGroup{{std::move(group)}, std::nullopt};
}

}  // namespace kafka
