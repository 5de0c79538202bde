#include "broker/tools/dump/decoders.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "broker/client/common/text.h"
#include "broker/tools/common/camel_case.h"
#include "protocol/cluster_records.h"
#include "protocol/consumer_protocol.h"
#include "protocol/control_records.h"
#include "protocol/offset_records.h"
#include "protocol/txn_records.h"

namespace kafka {

namespace {

using nlohmann::ordered_json;

std::string as_text(BytesView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

// RegisterBrokerRecord -> REGISTER_BROKER_RECORD
std::string constant_name(std::string_view name) {
  std::string out;
  for (const char c : name) {
    const bool upper = c >= 'A' && c <= 'Z';
    out += upper && !out.empty() ? "_" : "";
    out += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return out;
}

// --- coordinators' topics ------------------------------------------------------------------------

template <class M>
ordered_json protocol_json(const Result<M>& message, const Bytes& bytes) {
  const auto version = static_cast<int16_t>(bytes.size() < 2 ? 0 : bytes[0] << 8 | bytes[1]);
  return message ? with_camel_case_names(to_json(*message, std::min(version, M::max_version)))
                 : ordered_json("undecodable: " + message.error().message);
}

template <class Value>
ordered_json value_json(const Value& value, int16_t version) {
  return with_camel_case_names(to_json(value, version));
}

// The members of a group of consumers: what they subscribe to and were given is spelled out.
template <>
ordered_json value_json(const GroupMetadataValue& value, int16_t version) {
  ordered_json json = with_camel_case_names(to_json(value, version));
  for (size_t i = 0; value.protocol_type == "consumer" && i < value.members.size(); ++i) {
    const auto& member = value.members[i];
    if (!member.subscription.empty()) {
      json["members"][i]["subscription"] =
          protocol_json(decode_subscription(member.subscription), member.subscription);
    }
    if (!member.assignment.empty()) {
      json["members"][i]["assignment"] =
          protocol_json(decode_assignment(member.assignment), member.assignment);
    }
  }
  return json;
}

// {"type":"2","data":{...}}: in these topics the numbers are strings.
std::string labeled_json(const char* label, int16_t number, ordered_json data) {
  ordered_json json;
  json[label] = std::to_string(number);
  json["data"] = std::move(data);
  return json.dump();
}

template <class Key, class Value>
struct Pair {};

template <class Key, class Value>
bool try_pair(Pair<Key, Value>, int16_t type, const RecordView& record, DecodedRecord& out) {
  if (type != Key::record_type) {
    return false;
  }
  const auto key = decode_key<Key>(*record.key);
  out.key = key ? labeled_json("type", type, value_json(*key, 0))
                : "undecodable key: " + key.error().message;
  if (!record.value) {
    out.payload = "<DELETE>";
    return true;
  }
  const auto value = decode_versioned<Value>(*record.value);
  const auto version = record.value->size() < 2
                           ? int16_t{0}
                           : static_cast<int16_t>((*record.value)[0] << 8 | (*record.value)[1]);
  out.payload = value ? labeled_json("version", version, value_json(*value, version))
                      : "undecodable value: " + value.error().message;
  return true;
}

template <class... Pairs>
DecodedRecord decode_typed(const RecordView& record) {
  DecodedRecord out;
  const auto type = record.key ? decode_record_type(*record.key)
                               : Result<int16_t>(fail(ErrorCode::InvalidRequest, "no key"));
  if (!type || !(try_pair(Pairs{}, *type, record, out) || ...)) {
    out.key = fmt::format("unknown::type={}", type ? *type : -1);
  }
  return out;
}

// --- control records -----------------------------------------------------------------------------

template <class M>
std::string control_text(std::string_view label, const RecordView& record) {
  const auto value = decode_control_value<M>(record.value.value_or(BytesView{}));
  return value ? fmt::format("{} {}", label,
                             with_camel_case_names(to_json(*value, value->version)).dump())
               : fmt::format("{} undecodable: {}", label, value.error().message);
}

std::string marker_text(std::string_view name, const RecordView& record) {
  const auto marker = decode_end_txn_marker(record.value.value_or(BytesView{}));
  return marker
             ? fmt::format("endTxnMarker: {} coordinatorEpoch: {}", name, marker->coordinator_epoch)
             : "endTxnMarker undecodable: " + marker.error().message;
}

template <class T>
std::string number_text(BytesView bytes) {
  uint64_t value = 0;
  for (const uint8_t byte : bytes) {
    value = value << 8 | byte;
  }
  return bytes.size() == sizeof(T) ? std::to_string(static_cast<T>(value))
                                   : fmt::format("{} bytes", bytes.size());
}

}  // namespace

DecodedRecord decode_text(const RecordView& record) {
  DecodedRecord out;
  if (record.key) {
    out.key = as_text(*record.key);
  }
  if (record.value) {
    out.payload = as_text(*record.value);
  }
  return out;
}

DecodedRecord decode_metadata(const RecordView& record) {
  DecodedRecord out;
  const BytesView value = record.value.value_or(BytesView{});
  const auto decoded = decode_metadata_record(value);
  if (!decoded) {
    out.payload = fmt::format("Error at {}, skipping. {}", record.offset, decoded.error().message);
    return out;
  }
  Reader head(value);
  (void)head.uvarint();  // frame version
  (void)head.uvarint();  // type
  const auto version = static_cast<int16_t>(head.uvarint());
  ordered_json json;
  json["type"] = constant_name(name(*decoded));
  json["version"] = version;
  json["data"] = with_camel_case_names(to_json(*decoded, version));
  out.payload = json.dump();
  return out;
}

DecodedRecord decode_offsets_topic(const RecordView& record) {
  return decode_typed<
      Pair<LegacyOffsetCommitKey, LegacyOffsetCommitValue>,
      Pair<OffsetCommitKey, OffsetCommitValue>, Pair<GroupMetadataKey, GroupMetadataValue>,
      Pair<ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>,
      Pair<ConsumerGroupPartitionMetadataKey, ConsumerGroupPartitionMetadataValue>,
      Pair<ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>,
      Pair<ConsumerGroupTargetAssignmentMetadataKey, ConsumerGroupTargetAssignmentMetadataValue>,
      Pair<ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue>,
      Pair<ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue>,
      Pair<ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue>>(record);
}

DecodedRecord decode_transaction_topic(const RecordView& record) {
  return decode_typed<Pair<TransactionLogKey, TransactionLogValue>>(record);
}

std::string control_record_text(const RecordView& record) {
  const auto type = decode_control_key(record.key.value_or(BytesView{}));
  if (!type) {
    return "control record undecodable: " + type.error().message;
  }
  switch (*type) {
    case ControlRecordType::Abort:
      return marker_text("ABORT", record);
    case ControlRecordType::Commit:
      return marker_text("COMMIT", record);
    case ControlRecordType::LeaderChange:
      return control_text<LeaderChangeMessage>("LeaderChange:", record);
    case ControlRecordType::SnapshotHeader:
      return control_text<SnapshotHeaderRecord>("SnapshotHeader", record);
    case ControlRecordType::SnapshotFooter:
      return control_text<SnapshotFooterRecord>("SnapshotFooter", record);
    case ControlRecordType::KRaftVersion:
      return control_text<KRaftVersionRecord>("KRaftVersion", record);
    case ControlRecordType::KRaftVoters:
      return control_text<VotersRecord>("KRaftVoters", record);
  }
  return fmt::format("controlType: {}", static_cast<int>(*type));
}

ToolResult<FieldDecoder> field_decoder(std::string_view class_name) {
  const std::string_view name = class_name.substr(class_name.rfind('.') + 1);
  if (name == "StringDecoder" || name == "DefaultDecoder") {
    return FieldDecoder(as_text);
  }
  if (name == "IntegerDecoder") {
    return FieldDecoder(number_text<int32_t>);
  }
  if (name == "LongDecoder") {
    return FieldDecoder(number_text<int64_t>);
  }
  return tool_failure("java.lang.ClassNotFoundException", std::string(class_name));
}

}  // namespace kafka
