// ShareSession: what one member of a share group says to the leader of some partitions (KIP-932).
//
//   ShareFetch        epoch 0     opens the session, acquires records
//   ShareAcknowledge  epoch 1     accepts, releases or rejects them
//   ShareFetch        epoch 2     ...
//   ShareAcknowledge  epoch -1    closes the session; the broker releases what is still acquired
//
// After a request that failed as a whole, the next fetch opens a new session.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/console/formatter.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/79_share_acknowledge.h"

namespace kafka {

// As on the wire. Gap: the offset has no record for consumers (compacted, or a transaction marker).
enum class RecordFate : int8_t { Gap = 0, Accept = 1, Release = 2, Reject = 3 };

// nullopt: the reader wants neither this record nor any later one.
using RecordTaker = std::function<std::optional<RecordFate>(const ConsumedRecord&)>;

using FateRanges = std::vector<ShareAcknowledgeRequest::AcknowledgementBatch>;

// Passes the acquired records to `take`, and appends their fates. The broker sends whole batches,
// which also contain records that other members have acquired. Pure.
[[nodiscard]] Result<> take_acquired(std::string_view topic,
                                     const ShareFetchResponse::PartitionData& data,
                                     const RecordTaker& take, FateRanges& fates);

// The partitions of one topic that one broker leads.
struct LedPartitions {
  int32_t leader = -1;
  std::string topic;
  Uuid topic_id;
  std::vector<int32_t> partitions;

  bool operator==(const LedPartitions&) const = default;
};

class ShareSession {
 public:
  // `request` has the group, the member and the limits of each fetch.
  ShareSession(LedPartitions led, ShareFetchRequest request);

  [[nodiscard]] ToolResult<> fetch(AdminClient& client, const RecordTaker& take);
  // Sends the fates of the records of the last fetch, if there were any.
  [[nodiscard]] ToolResult<> acknowledge(AdminClient& client);
  [[nodiscard]] ToolResult<> close(AdminClient& client);

  [[nodiscard]] const LedPartitions& led() const { return led_; }

 private:
  template <class Response, class Request>
  ToolResult<Response> ask(AdminClient& client, Request request);

  LedPartitions led_;
  ShareFetchRequest request_;
  int32_t epoch_ = 0;                     // of the next request
  std::map<int32_t, FateRanges> unsent_;  // by partition
};

}  // namespace kafka
