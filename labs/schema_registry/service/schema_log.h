// SchemaLog: the one partition of the registry's topic, read and written as any client does.
//
// Several registries may write to it, and none is the leader. All use one producer id, and a
// batch's sequence number follows the last one that its writer has read. So if two batches were
// decided on the same state, the broker accepts the first, and drops or refuses the second.
//
//   A: read to the end, decide id 7 | append, sequence 41: stored
//   B: read to the end, decide id 7 | append, sequence 41: a duplicate | read A's | decide id 8
//
// Compaction may remove a tombstone before an idle registry has read it. So a gap in the offsets
// restarts the reading, unless the gap is in the part that is being read from the start anyway.
//
// No call retries. Only one thread may use the log at a time.
#pragma once

#include <chrono>
#include <functional>

#include "broker/client/admin/admin_client.h"
#include "labs/schema_registry/store/store.h"

namespace kraftlab::schemas {

class SchemaLog {
 public:
  struct Plan {
    kafka::NetworkConfig network;
    std::string topic = usual_topic;
    // The replication factor if this creates the topic, capped at the number of brokers. With
    // 0, the log only reads.
    int16_t replicas = 0;
  };
  struct Reader {
    std::function<void()> start_over;  // Called when the topic was replaced or has lost records.
    std::function<void(int64_t offset, const LogRecord& record)> take;
  };

  SchemaLog(Plan plan, Reader reader);

  // Passes the new records, up to the high watermark, to the Reader.
  kafka::ToolResult<> catch_up();
  // Sends the records. Whatever it returns, they count as stored only if a later catch_up() makes
  // has_appended() true.
  kafka::ToolResult<> append(LogRecords records);
  // Whether the latest append() is stored directly after the records that had been read before it.
  bool has_appended() const { return !appended_.empty() && confirmed_ == appended_.size(); }

 private:
  kafka::ToolResult<> find_leader();
  kafka::ToolResult<> create();
  kafka::ToolResult<> check_policy();
  kafka::ToolResult<> rewind();
  kafka::ToolResult<bool> fetch();
  kafka::Result<> read(std::span<const uint8_t> batches);
  void advance_to(int64_t offset);
  kafka::ToolResult<> produce(kafka::Bytes batch);

  Plan plan_;
  Reader reader_;
  kafka::AdminClient client_;
  int32_t leader_ = -1;
  kafka::Uuid topic_id_;
  int64_t position_ = -1;  // The next offset to read, or -1 if the reading must start over.
  // The high watermark at the time when the reading started over.
  std::optional<int64_t> initial_end_;
  std::chrono::steady_clock::time_point fetched_at_;
  bool has_missed_records_ = false;
  int32_t next_sequence_ = 0;
  LogRecords appended_;
  int64_t appended_at_ = 0;
  size_t confirmed_ = 0;
};

}  // namespace kraftlab::schemas
