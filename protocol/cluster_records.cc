#include "protocol/cluster_records.h"

#include <utility>

namespace kafka {
namespace {

constexpr uint32_t frame_version = 1;

// The lowest version that has every field which is set (see node_records.h).
int16_t lowest_version(const BrokerRegistrationChangeRecord& record) {
  const BrokerRegistrationChangeRecord untouched;
  if (record.cordoned_log_dirs != untouched.cordoned_log_dirs) {
    return 3;
  }
  if (record.log_dirs != untouched.log_dirs) {
    return 2;
  }
  return record.in_controlled_shutdown != untouched.in_controlled_shutdown ? 1 : 0;
}

template <class R>
int16_t written_version_of(const R& record) {
  if constexpr (std::is_same_v<R, BrokerRegistrationChangeRecord>) {
    return lowest_version(record);
  } else {
    return R::max_version;
  }
}

// Decodes into the alternative that has this type.
template <size_t index = 0>
Result<> decode_as(uint32_t type, int16_t version, std::span<const uint8_t> fields,
                   MetadataRecord& record) {
  if constexpr (index == std::variant_size_v<MetadataRecord>) {
    return fail(ErrorCode::UnsupportedVersion,
                "there is no metadata record of type " + std::to_string(type));
  } else if (std::cmp_not_equal(type,
                                std::variant_alternative_t<index, MetadataRecord>::record_type)) {
    return decode_as<index + 1>(type, version, fields, record);
  } else {
    return decode_into(fields, version, record.emplace<index>());
  }
}

}  // namespace

int16_t written_version(const MetadataRecord& record) {
  return std::visit([](const auto& r) { return written_version_of(r); }, record);
}

Result<> encode_metadata_record(const MetadataRecord& record, int16_t version, Writer& out) {
  return std::visit(
      [&]<class R>(const R& r) {
        out.uvarint(frame_version);
        out.uvarint(R::record_type);
        out.uvarint(static_cast<uint32_t>(version));
        return encode(r, version, out);
      },
      record);
}

Result<Bytes> encode_metadata_record(const MetadataRecord& record, int16_t version) {
  Writer out;
  TRY(encode_metadata_record(record, version, out));
  return out.take();
}

Result<MetadataRecord> decode_metadata_record(std::span<const uint8_t> value) {
  Reader in(value);
  const uint32_t frame = in.uvarint();
  const uint32_t type = in.uvarint();
  const uint32_t version = in.uvarint();
  if (!in.ok()) {
    return detail::bad_bytes(in);
  }
  if (frame != frame_version || version > static_cast<uint32_t>(version_max)) {
    return fail(ErrorCode::UnsupportedVersion, "a metadata record has an unknown frame");
  }
  Result<MetadataRecord> record{std::in_place};
  TRY(decode_as(type, static_cast<int16_t>(version), in.rest(), *record));
  return record;
}

std::string_view name(const MetadataRecord& record) {
  return std::visit([]<class R>(const R&) { return type_name<R>(); }, record);
}

}  // namespace kafka
