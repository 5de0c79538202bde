// The records of the metadata log (KIP-631). All changes together give the state of the cluster.
//
// The value of each record (its key is null):
//
//   uvarint frame version (1) | uvarint record type | uvarint version | fields, always flexible
//
// The structs are in protocol/cluster/, one file per subject. MetadataRecord holds any of them.
#pragma once

#include <concepts>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "protocol/cluster/config_records.h"
#include "protocol/cluster/log_records.h"
#include "protocol/cluster/node_records.h"
#include "protocol/cluster/security_records.h"
#include "protocol/cluster/topic_records.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

using MetadataRecord =
    std::variant<RegisterBrokerRecord, UnregisterBrokerRecord, TopicRecord, PartitionRecord,
                 ConfigRecord, PartitionChangeRecord, FenceBrokerRecord, UnfenceBrokerRecord,
                 RemoveTopicRecord, DelegationTokenRecord, UserScramCredentialRecord,
                 FeatureLevelRecord, ClientQuotaRecord, ProducerIdsRecord,
                 BrokerRegistrationChangeRecord, AccessControlEntryRecord,
                 RemoveAccessControlEntryRecord, NoOpRecord, ZkMigrationStateRecord,
                 RemoveUserScramCredentialRecord, BeginTransactionRecord, EndTransactionRecord,
                 AbortTransactionRecord, RemoveDelegationTokenRecord, RegisterControllerRecord,
                 ClearElrRecord, UnregisterControllerRecord>;

// The version that Kafka 4.4 writes at metadata.version 33: the newest one. Exception:
// BrokerRegistrationChangeRecord uses the lowest version that has all fields it needs.
[[nodiscard]] int16_t written_version(const MetadataRecord& record);

[[nodiscard]] Result<Bytes> encode_metadata_record(const MetadataRecord& record, int16_t version);
[[nodiscard]] Result<> encode_metadata_record(const MetadataRecord& record, int16_t version,
                                              Writer& out);
[[nodiscard]] Result<MetadataRecord> decode_metadata_record(std::span<const uint8_t> value);

// "PartitionChangeRecord"
[[nodiscard]] std::string_view name(const MetadataRecord& record);

// Templates, so that only programs that print records compile this.
[[nodiscard]] std::string to_text(const std::same_as<MetadataRecord> auto& record,
                                  int16_t version) {
  return std::visit([&](const auto& r) { return to_text(r, version); }, record);
}
[[nodiscard]] std::string to_json(const std::same_as<MetadataRecord> auto& record,
                                  int16_t version) {
  return std::visit([&](const auto& r) { return to_json(r, version); }, record);
}

}  // namespace kafka
