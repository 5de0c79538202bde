// ClusterReader: reads a drill's cluster for a check. It changes nothing, and joins no group.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/client/admin/admin_client.h"
#include "broker/client/consumer/fetched_records.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab::drills {

using TopicMetadata = kafka::MetadataResponse::MetadataResponseTopic;

class ClusterReader {
 public:
  // Fails if no broker responds.
  static kafka::ToolResult<ClusterReader> connect(const std::string& bootstrap);

  [[nodiscard]] const kafka::MetadataResponse& metadata() const { return metadata_; }
  // Null if it does not exist.
  [[nodiscard]] const TopicMetadata* topic(const std::string& name) const;

  // Visits the records up to the high watermark, and returns that offset.
  kafka::ToolResult<int64_t> read(const kafka::TopicPartition& partition,
                                  const std::function<void(const kafka::ConsumedRecord&)>& visit);
  // The value that applies. Nothing if there is none.
  kafka::ToolResult<std::optional<std::string>> topic_setting(const std::string& topic,
                                                              const std::string& name);
  kafka::ToolResult<std::optional<std::string>> broker_setting(int32_t broker,
                                                               const std::string& name);
  // The size of each topic's logs on this broker.
  kafka::ToolResult<std::map<std::string, int64_t>> log_bytes(int32_t broker);
  // The producer_byte_rate that applies to a client without authentication; INT64_MAX if none does.
  kafka::ToolResult<int64_t> producer_quota(const std::string& client_id);

 private:
  explicit ClusterReader(kafka::AdminClient client) : client_(std::move(client)) {}

  kafka::AdminClient client_;
  kafka::MetadataResponse metadata_;
};

}  // namespace kraftlab::drills
