#include "broker/tools/share/share_session.h"

#include <algorithm>
#include <utility>

#include "protocol/record_batch.h"

namespace kafka {

namespace {

constexpr int32_t closing_epoch = -1;

// Goes through the acquired offsets in their order, and notes a fate for each.
class AcquiredOffsets {
 public:
  AcquiredOffsets(std::span<const ShareFetchResponse::AcquiredRecords> ranges, FateRanges& fates)
      : ranges_(ranges), fates_(fates) {}

  // Acquired offsets before this one are gaps. Returns its delivery count if it is acquired.
  std::optional<int16_t> skip_to(int64_t offset) {
    for (; !ranges_.empty() && ranges_.front().first_offset <= offset;
         ranges_ = ranges_.subspan(1)) {
      const auto& range = ranges_.front();
      note(std::max(next_, range.first_offset), std::min(offset - 1, range.last_offset),
           RecordFate::Gap);
      if (offset <= range.last_offset) {
        return range.delivery_count;
      }
    }
    return std::nullopt;
  }

  void note(int64_t first, int64_t last, RecordFate fate) {
    if (first > last) {
      return;
    }
    const int8_t type = std::to_underlying(fate);
    if (!fates_.empty() && first == next_ && fates_.back().acknowledge_types.front() == type) {
      fates_.back().last_offset = last;
    } else {
      fates_.push_back({first, last, {type}});
    }
    next_ = last + 1;
  }

 private:
  std::span<const ShareFetchResponse::AcquiredRecords> ranges_;
  FateRanges& fates_;
  int64_t next_ = 0;
};

ToolResult<> check_partitions(const auto& response) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != 0) {
        return std::unexpected(server_error(partition.error_code, partition.error_message));
      }
    }
  }
  return {};
}

}  // namespace

Result<> take_acquired(std::string_view topic, const ShareFetchResponse::PartitionData& data,
                       const RecordTaker& take, FateRanges& fates) {
  std::vector<BatchView> batches;
  TRY(for_each_batch(data.records.bytes, [&](const BatchView& one) { batches.push_back(one); }));
  AcquiredOffsets acquired(data.acquired_records, fates);
  bool wants_more = true;
  for (const BatchView& batch : batches) {
    if (!batch.crc_matches()) {
      return fail(ErrorCode::CorruptMessage, "the checksum of a record batch does not match");
    }
    const auto offer = [&](const RecordView& view) {
      ConsumedRecord record = consumed_record(batch, view);
      record.topic = topic;
      record.partition = data.partition_index;
      record.delivery_count = acquired.skip_to(view.offset);
      if (!record.delivery_count) {
        return true;
      }
      const auto fate = take(record);
      if (fate) {
        acquired.note(view.offset, view.offset, *fate);
      }
      wants_more = fate.has_value();
      return wants_more;
    };
    TRY(for_each_record(batch.bytes(), offer));
    if (!wants_more) {
      return {};
    }
  }
  acquired.skip_to(INT64_MAX);
  return {};
}

ShareSession::ShareSession(LedPartitions led, ShareFetchRequest request)
    : led_(std::move(led)), request_(std::move(request)) {
  request_.topics = {{led_.topic_id, {}}};
  for (const int32_t partition : led_.partitions) {
    request_.topics.front().partitions.emplace_back().partition_index = partition;
  }
}

template <class Response, class Request>
ToolResult<Response> ShareSession::ask(AdminClient& client, Request request) {
  request.group_id = request_.group_id;
  request.member_id = request_.member_id;
  request.share_session_epoch = std::exchange(epoch_, 0);
  auto response = TRY(client.ask<Response>(led_.leader, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  epoch_ = request.share_session_epoch == INT32_MAX ? 1 : request.share_session_epoch + 1;
  return response;
}

ToolResult<> ShareSession::fetch(AdminClient& client, const RecordTaker& take) {
  const auto response = TRY(ask<ShareFetchResponse>(client, request_));
  for (const auto& topic : response.responses) {
    for (const auto& data : topic.partitions) {
      const auto taken = take_acquired(led_.topic, data, take, unsent_[data.partition_index]);
      if (!taken) {
        return tool_failure(exception_of(taken.error().code), taken.error().message);
      }
    }
  }
  return check_partitions(response);
}

ToolResult<> ShareSession::acknowledge(AdminClient& client) {
  ShareAcknowledgeRequest request;
  request.topics = {{led_.topic_id, {}}};
  auto& partitions = request.topics.front().partitions;
  for (auto& [partition, fates] : std::exchange(unsent_, {})) {
    if (!fates.empty()) {
      partitions.push_back({partition, std::move(fates)});
    }
  }
  if (partitions.empty()) {
    return {};
  }
  const auto response = TRY(ask<ShareAcknowledgeResponse>(client, std::move(request)));
  return check_partitions(response);
}

ToolResult<> ShareSession::close(AdminClient& client) {
  if (epoch_ != 0) {
    epoch_ = closing_epoch;
    TRY(ask<ShareAcknowledgeResponse>(client, ShareAcknowledgeRequest{}));
  }
  return {};
}

}  // namespace kafka
