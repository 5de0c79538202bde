#include "broker/tools/console/offsets_formatter.h"

#include <array>
#include <concepts>
#include <nlohmann/json.hpp>
#include <span>
#include <string>

#include "broker/tools/common/camel_case.h"
#include "protocol/offset_records.h"
#include "protocol/txn_records.h"

namespace kafka {

namespace {

std::string transaction_status_name(int8_t status) {
  constexpr std::array names = {
      "Empty",          "Ongoing",       "PrepareCommit", "PrepareAbort",
      "CompleteCommit", "CompleteAbort", "Dead",          "PrepareEpochFence"};
  const auto index = static_cast<size_t>(status);
  return index < names.size() ? names[index] : std::to_string(status);
}

template <Message Value>
nlohmann::ordered_json value_json(std::span<const uint8_t> bytes) {
  nlohmann::ordered_json json = {{"version", -1}, {"data", "unknown"}};
  if (const auto decoded = decode_versioned<Value>(bytes)) {
    const auto version = static_cast<int16_t>(bytes[0] << 8 | bytes[1]);
    json["version"] = version;
    json["data"] = with_camel_case_names(to_json(*decoded, version));
    if constexpr (std::same_as<Value, TransactionLogValue>) {
      json["data"]["transactionStatus"] = transaction_status_name(decoded->transaction_status);
    }
  }
  return json;
}

template <TypedRecord Key, Message Value>
ToolResult<> format(const ConsumedRecord& record, std::string& out) {
  if (!record.key) {
    return {};
  }
  const auto key = decode_key<Key>(bytes_of(*record.key));
  if (!key) {
    return {};  // a record of another kind
  }
  nlohmann::ordered_json json;
  json["key"]["type"] = Key::record_type;
  json["key"]["data"] = with_camel_case_names(to_json(*key, 0));
  json["value"] =
      record.value ? value_json<Value>(bytes_of(*record.value)) : nlohmann::ordered_json();
  out += json.dump();
  return {};
}

}  // namespace

ToolResult<> format_committed_offset(const ConsumedRecord& record, std::string& out) {
  return format<OffsetCommitKey, OffsetCommitValue>(record, out);
}

ToolResult<> format_group_metadata(const ConsumedRecord& record, std::string& out) {
  return format<GroupMetadataKey, GroupMetadataValue>(record, out);
}

ToolResult<> format_transaction_state(const ConsumedRecord& record, std::string& out) {
  return format<TransactionLogKey, TransactionLogValue>(record, out);
}

}  // namespace kafka
