// ShareReader: a member of a share group that reads one topic.
//
// It has no thread. Each poll() sends a heartbeat if one is due, and fetches from the next of the
// leaders of its partitions. A failure that a retry can repair is a warning, and the next poll()
// looks up the coordinator and the leaders again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/tools/share/share_session.h"
#include "protocol/api/76_share_group_heartbeat.h"

namespace kafka {

class ShareReader {
 public:
  // `properties` have the names of Java's consumer. Dials nothing yet.
  [[nodiscard]] static ToolResult<ShareReader> make(std::string topic,
                                                    const ClientProperties& properties);

  // Waits for at most a fraction of a second if there are no records.
  [[nodiscard]] ToolResult<> poll(const RecordTaker& take);
  // Call it after each poll(). If it fails, it warns: the broker delivers these records again.
  void acknowledge();
  // The broker releases the records that are not acknowledged.
  void leave();

 private:
  explicit ShareReader(AdminClient client) : client_(std::move(client)) {}

  ToolResult<> step(const RecordTaker& take);
  ToolResult<ShareGroupHeartbeatResponse> send_heartbeat();
  ToolResult<> keep_membership();
  ToolResult<> find_partitions();
  void open_sessions(const std::vector<LedPartitions>& wanted);
  void warn(std::string_view action, const ToolError& error);

  AdminClient client_;
  std::string topic_;
  std::optional<std::string> rack_;
  bool may_create_topic_ = true;
  ShareFetchRequest fetch_;

  std::optional<int32_t> coordinator_;
  int32_t member_epoch_ = 0;
  int64_t next_heartbeat_ms_ = 0;
  int64_t unassigned_pause_ms_ = 0;
  ShareGroupHeartbeatResponse::Assignment assignment_;

  bool knows_leaders_ = false;
  std::vector<ShareSession> sessions_;
  size_t turn_ = 0;
  std::string last_warning_;
};

}  // namespace kafka
