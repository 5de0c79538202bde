// SchemaLog: the one partition of the registry's topic, read and written as any client does.
//
// Several registries may write to it, and none leads. All use one producer id, and a batch has the
// sequence that follows the last one that its writer has read. So of two batches that were decided
// on the same state, the broker takes the first, and drops or refuses the second.
//
//   A: read to the end, decide id 7 | append, sequence 41: stored
//   B: read to the end, decide id 7 | append, sequence 41: a duplicate | read A's | decide id 8
//
// Compaction may remove a tombstone before an idle registry has read it. So a gap in the offsets
// starts the reading over, unless it lies in the part that is being read from the start anyway.
//
// Each call is one try. Thread: one at a time.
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
    int16_t replicas =
        0;  // of a topic that it creates, if there are so many brokers; 0: it only reads
  };
  struct Reader {
    std::function<void()> start_over;  // the topic is another one now, or has lost records
    std::function<void(int64_t offset, const LogRecord& record)> take;
  };

  SchemaLog(Plan plan, Reader reader);

  // Passes on what is new, up to the high watermark.
  kafka::ToolResult<> catch_up();
  // Whatever it returns, the records count only if a later catch_up() makes has_appended() true.
  kafka::ToolResult<> append(LogRecords records);
  // The latest append() is stored, and nothing came between it and what was read before.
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
  int64_t position_ = -1;               // -1: the reading starts over
  std::optional<int64_t> initial_end_;  // the high watermark when the reading started over
  std::chrono::steady_clock::time_point fetched_at_;
  bool has_missed_records_ = false;
  int32_t next_sequence_ = 0;
  LogRecords appended_;
  int64_t appended_at_ = 0;
  size_t confirmed_ = 0;
};

}  // namespace kraftlab::schemas
