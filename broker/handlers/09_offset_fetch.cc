// OffsetFetch: how far groups have read. The answer is -1 for a partition without a committed
// offset, and for an unknown group; neither is an error.
//
//   v1  from the coordinator; a group's error has no field, so each partition repeats it
//   v2  null topics: all the group has; an error of the group    v5  leader epochs (KIP-320)
//   v6  flexible    v7  require_stable: UNSTABLE_OFFSET_COMMIT while a commit is on its way
//   v8  many groups at once (KIP-709)    v9  member id and epoch, for consumer groups (KIP-848)
//   v10  topic ids instead of names: UNKNOWN_TOPIC_ID
#include "protocol/api/09_offset_fetch.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "broker/core/controller/image.h"
#include "broker/core/group/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using GroupAsked = OffsetFetchRequest::OffsetFetchRequestGroup;
using GroupAnswer = OffsetFetchResponse::OffsetFetchResponseGroup;
using OffsetFetchResponseTopics = OffsetFetchResponse::OffsetFetchResponseTopics;
using PartitionAnswer = OffsetFetchResponse::OffsetFetchResponsePartitions;

constexpr int16_t group_errors_since = 2;
constexpr int16_t many_groups_since = 8;

// The same question in the form of v8, and without names.
GroupAsked as_group(OffsetFetchRequest& request) {
  GroupAsked group;
  group.group_id = std::move(request.group_id);
  if (!request.topics) {
    group.topics.reset();
    return group;
  }
  for (auto& topic : *request.topics) {
    group.topics->push_back({std::move(topic.name), {}, std::move(topic.partition_indexes)});
  }
  return group;
}

PartitionAnswer failed_partition(int32_t partition, int16_t error_code) {
  PartitionAnswer answer;
  answer.partition_index = partition;
  answer.committed_offset = -1;
  answer.error_code = error_code;
  return answer;
}

OffsetFetchResponseTopics failed_topic(const OffsetFetchRequest::OffsetFetchRequestTopics& topic,
                                       ErrorCode error) {
  OffsetFetchResponseTopics answer;
  answer.name = topic.name;
  answer.topic_id = topic.topic_id;
  for (const int32_t partition : topic.partition_indexes) {
    answer.partitions.push_back(failed_partition(partition, static_cast<int16_t>(error)));
  }
  return answer;
}

// v10: ids in, ids out; the coordinator knows topics by name.
GroupAnswer fetch_by_id(Node& node, GroupAsked group, bool require_stable) {
  const MetadataImage& image = node.image();
  std::vector<OffsetFetchResponseTopics> unknown;
  if (group.topics) {
    std::erase_if(*group.topics, [&](auto& topic) {
      const TopicImage* found = image.topic(topic.topic_id);
      if (found == nullptr) {
        unknown.push_back(failed_topic(topic, ErrorCode::UnknownTopicId));
        return true;
      }
      topic.name = found->name;
      return false;
    });
  }
  GroupAnswer answer = node.groups().fetch_offsets(group, require_stable);
  if (answer.error_code != 0) {
    return answer;
  }
  std::erase_if(answer.topics, [&](auto& topic) {  // of all a group has, what still exists
    const TopicImage* found = image.topic(topic.name);
    topic.topic_id = found == nullptr ? Uuid{} : found->id;
    return found == nullptr;
  });
  std::move(unknown.begin(), unknown.end(), std::back_inserter(answer.topics));
  return answer;
}

OffsetFetchResponse::OffsetFetchResponseTopic in_old_form(OffsetFetchResponseTopics topic) {
  OffsetFetchResponse::OffsetFetchResponseTopic old;
  old.name = std::move(topic.name);
  for (PartitionAnswer& partition : topic.partitions) {
    old.partitions.push_back({partition.partition_index, partition.committed_offset,
                              partition.committed_leader_epoch, std::move(partition.metadata),
                              partition.error_code});
  }
  return old;
}

// v0 and v1 have no field for an error of the whole group, so each partition repeats it.
void tell_each_partition(const GroupAsked& group, GroupAnswer& answer) {
  for (const auto& asked : *group.topics) {
    OffsetFetchResponseTopics& topic = answer.topics.emplace_back();
    topic.name = asked.name;
    for (const int32_t partition : asked.partition_indexes) {
      topic.partitions.push_back(failed_partition(partition, answer.error_code));
    }
  }
}

// Splits a group's request into parts that each take little time, also within a large topic.
std::vector<GroupAsked> parts_of(GroupAsked group) {
  constexpr size_t partitions_max = 500;
  std::vector<GroupAsked> parts;
  parts.push_back(std::move(group));
  if (!parts.front().topics) {
    return parts;
  }
  auto topics = std::exchange(*parts.front().topics, {});
  size_t room = partitions_max;
  for (auto& topic : topics) {
    std::span<const int32_t> left = topic.partition_indexes;
    do {
      if (room == 0) {
        GroupAsked& next = parts.emplace_back();
        next.group_id = parts.front().group_id;
        next.member_id = parts.front().member_id;
        next.member_epoch = parts.front().member_epoch;
        room = partitions_max;
      }
      const auto taken = left.first(std::min(room, left.size()));
      left = left.subspan(taken.size());
      room -= std::max<size_t>(taken.size(), 1);
      parts.back().topics->push_back({topic.name, topic.topic_id, {taken.begin(), taken.end()}});
    } while (!left.empty());
  }
  return parts;
}

// Appends the answer of the next part.
void join_answers(GroupAnswer& answer, GroupAnswer more) {
  answer.error_code = more.error_code;
  for (OffsetFetchResponseTopics& topic : more.topics) {
    if (!answer.topics.empty() && answer.topics.back().name == topic.name &&
        answer.topics.back().topic_id == topic.topic_id) {
      std::ranges::move(topic.partitions, std::back_inserter(answer.topics.back().partitions));
    } else {
      answer.topics.push_back(std::move(topic));
    }
  }
}

// A topic that the client may not describe is refused if it was named, and left out otherwise.
GroupAnswer fetch_part(Node& node, const Access& access, GroupAsked part, int16_t version,
                       bool require_stable) {
  if (const Result<> allowed = access.check(ResourceType::Group, part.group_id); !allowed) {
    return {.error_code = static_cast<int16_t>(allowed.error().code)};
  }
  const bool asks_for_all = !part.topics;
  std::vector<OffsetFetchResponseTopics> denied;
  if (!asks_for_all) {
    std::erase_if(*part.topics, [&](const auto& topic) {
      const Result<> allowed = access.check_topic(topic.name, topic.topic_id);
      if (!allowed) {
        denied.push_back(failed_topic(topic, allowed.error().code));
      }
      return !allowed;
    });
  }
  GroupAnswer answer = version >= 10 ? fetch_by_id(node, std::move(part), require_stable)
                                     : node.groups().fetch_offsets(part, require_stable);
  if (asks_for_all) {
    std::erase_if(answer.topics, [&](const auto& topic) {
      return !access.allows(ResourceType::Topic, topic.name);
    });
  }
  std::ranges::move(denied, std::back_inserter(answer.topics));
  return answer;
}

// The answer in the form of v7 and before.
OffsetFetchResponse of_one_group(GroupAnswer answer) {
  OffsetFetchResponse response;
  response.error_code = answer.error_code;
  for (OffsetFetchResponseTopics& topic : answer.topics) {
    response.topics.push_back(in_old_form(std::move(topic)));
  }
  return response;
}

Task fetch_of_groups(Node& node, ReplyTo to, Access access, OffsetFetchRequest message) {
  if (to.api_version < many_groups_since) {
    message.groups = {as_group(message)};
  }
  OffsetFetchResponse response;
  for (const GroupAsked& group : message.groups) {
    GroupAnswer answer;
    answer.group_id = group.group_id;
    std::vector<GroupAsked> parts = parts_of(group);
    for (GroupAsked& part : parts) {
      co_await node.turns().pause();
      join_answers(answer, fetch_part(node, access, std::move(part), to.api_version,
                                      message.require_stable));
      if (answer.error_code != 0) {
        answer.topics.clear();
        break;
      }
    }
    if (answer.error_code != 0 && to.api_version < group_errors_since && group.topics) {
      tell_each_partition(group, answer);
    }
    response.groups.push_back(std::move(answer));
  }
  node.reply(to, to.api_version < many_groups_since
                     ? of_one_group(std::move(response.groups.front()))
                     : response);
}

}  // namespace

void handle_offset_fetch(Node& node, Request& request) {
  if (auto message = node.decode_or_close<OffsetFetchRequest>(request)) {
    node.in_turns(request.reply_to, fetch_of_groups(node, request.reply_to, Access(node, request),
                                                    std::move(*message)));
  }
}

}  // namespace kafka
