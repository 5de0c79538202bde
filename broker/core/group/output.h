// What the group coordinator hands back after each event: replies that may leave now, and records
// that must reach __consumer_offsets first (core/coordinator/result.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "broker/core/coordinator/result.h"
#include "broker/core/group/records.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/47_offset_delete.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "protocol/api/91_alter_share_group_offsets.h"
#include "protocol/api/92_delete_share_group_offsets.h"

namespace kafka {

using GroupResponse =
    std::variant<JoinGroupResponse, SyncGroupResponse, LeaveGroupResponse, OffsetCommitResponse,
                 TxnOffsetCommitResponse, OffsetDeleteResponse, DeleteGroupsResponse,
                 ConsumerGroupHeartbeatResponse, StreamsGroupHeartbeatResponse,
                 ShareGroupHeartbeatResponse, AlterShareGroupOffsetsResponse,
                 DeleteShareGroupOffsetsResponse>;

using GroupReply = CoordinatorReply<GroupResponse>;
using GroupAppend = CoordinatorAppend<GroupRecord>;

// A repartition or changelog topic that a streams group lacks.
struct InternalTopic {
  std::string group_id;
  CreateTopicsRequest::CreatableTopic topic;
  ReplyTo asked_by = {};  // the member whose rights count
};

struct GroupOutput : CoordinatorOutput<GroupRecord, GroupResponse> {
  std::vector<InternalTopic> topics_to_create;

  // Says the response in the API and version that were asked in.
  void reply(GroupReply reply);
  void reply(std::vector<GroupReply> several);
};

// A response, or a part of one, that only reports an error.
template <class Response>
Response response_with(const Error& error) {
  Response response;
  response.error_code = static_cast<int16_t>(error.code);
  if (!error.message.empty()) {
    response.error_message = error.message;
  }
  return response;
}

// Finds the topics of a response by name, or adds them.
template <class Response>
class TopicsOf {
 public:
  // `added`: how many topics will be added at most.
  TopicsOf(Response& response, size_t added) : topics_(response.topics) {
    topics_.reserve(topics_.size() + added);  // names stay where they are
    if (topics_.capacity() > searched_max) {
      for (size_t place = 0; place < topics_.size(); ++place) {
        places_.emplace(topics_[place].name, place);
      }
    }
  }

  auto& operator[](const std::string& name) {
    const size_t place = find(name);
    if (place == topics_.size()) {
      topics_.emplace_back().name = name;
      if (topics_.capacity() > searched_max) {
        places_.emplace(topics_.back().name, place);
      }
    }
    return topics_[place];
  }

 private:
  static constexpr size_t searched_max = 16;  // an index costs more than it saves for a few topics

  size_t find(const std::string& name) const {
    if (topics_.capacity() > searched_max) {
      const auto known = places_.find(name);
      return known == places_.end() ? topics_.size() : known->second;
    }
    const auto known =
        std::ranges::find_if(topics_, [&](const auto& topic) { return topic.name == name; });
    return static_cast<size_t>(known - topics_.begin());
  }

  decltype(Response::topics)& topics_;
  std::unordered_map<std::string_view, size_t> places_;
};

}  // namespace kafka
