// OffsetDelete: a group forgets offsets (KIP-496). Of a group in use only those of topics that no
// member subscribes to (GROUP_SUBSCRIBED_TO_TOPIC), and only of consumers, whose subscriptions we
// can read (NON_EMPTY_GROUP otherwise).
//
//   v0, not flexible
#include "protocol/api/47_offset_delete.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"
#include "broker/handlers/access.h"
#include "broker/handlers/topic_portions.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

using OffsetDeleteRequestTopic = OffsetDeleteRequest::OffsetDeleteRequestTopic;

// Splits the request: partitions that exist and may be read stay, the others are answered.
void refuse_unknown(const MetadataImage& image, const Access& access, OffsetDeleteRequest& request,
                    OffsetDeleteResponse& response) {
  std::vector<OffsetDeleteRequestTopic> known;
  for (const OffsetDeleteRequestTopic& topic : request.topics) {
    const Result<> allowed = access.check(ResourceType::Topic, topic.name);
    const ErrorCode error = allowed ? ErrorCode::UnknownTopicOrPartition : allowed.error().code;
    const TopicImage* found = allowed ? image.topic(topic.name) : nullptr;
    OffsetDeleteRequestTopic there{topic.name, {}};
    OffsetDeleteResponse::OffsetDeleteResponseTopic missing{topic.name, {}};
    for (const auto& partition : topic.partitions) {
      if (found != nullptr && found->partition(partition.partition_index) != nullptr) {
        there.partitions.push_back(partition);
      } else {
        missing.partitions.push_back({partition.partition_index, static_cast<int16_t>(error)});
      }
    }
    if (!response.topics.empty() && response.topics.back().name == topic.name) {
      std::ranges::move(missing.partitions, std::back_inserter(response.topics.back().partitions));
    } else if (!missing.partitions.empty()) {
      response.topics.push_back(std::move(missing));
    }
    if (!there.partitions.empty()) {
      known.push_back(std::move(there));
    }
  }
  request.topics = std::move(known);
}

Task delete_offsets(Node& node, ReplyTo to, Access access, OffsetDeleteRequest request) {
  OffsetDeleteResponse response;
  std::vector<OffsetDeleteRequestTopic> known;
  size_t offsets = 0;
  for (TopicPortions portions(std::move(request.topics)); !portions.empty();) {
    co_await node.turns().pause();
    request.topics = portions.take();
    refuse_unknown(node.image(), access, request, response);
    for (auto& topic : request.topics) {
      offsets += topic.partitions.size();
      known.push_back(std::move(topic));
    }
  }
  if (offsets > offsets_per_commit_max) {
    response = {};
    response.error_code = static_cast<int16_t>(ErrorCode::UnknownServerError);
    node.reply(to, response);
    co_return;
  }
  request.topics = std::move(known);
  node.run(node.groups().delete_offsets(request, std::move(response), to));
}

}  // namespace

void handle_offset_delete(Node& node, Request& request) {
  auto message = node.decode_or_close<OffsetDeleteRequest>(request);
  if (message) {
    node.in_turns(request.reply_to, delete_offsets(node, request.reply_to, Access(node, request),
                                                   std::move(*message)));
  }
}

}  // namespace kafka
