// DescribeTopicPartitions: what Metadata says of topics, a page at a time (KIP-966).
//
// Topics come in order of their names, the asked ones or all. An answer holds at most
// response_partition_limit partitions, and no more than max.request.partition.size.limit; where it
// stops stands in next_cursor, and a request with that cursor goes on there. A cursor may point at
// a topic that is gone by then: the next one follows, and with named topics the gone one is
// reported.
//
//   v0  the first, with eligible leader replicas
#include "broker/handlers/75_describe_topic_partitions.h"

#include <algorithm>
#include <set>

#include "broker/config/broker_config.h"
#include "broker/core/controller/topic_name.h"
#include "broker/handlers/access.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/handlers/partition_view.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {
namespace {

using Request75 = DescribeTopicPartitionsRequest;
using Response75 = DescribeTopicPartitionsResponse;
using DescribeTopicPartitionsResponseTopic = Response75::DescribeTopicPartitionsResponseTopic;

// A cursor is one that we gave out: no negative partition, and on one of the topics asked for.
bool is_valid(const Request75& request) {
  if (!request.cursor) {
    return true;
  }
  const bool names_topic =
      request.topics.empty() ||
      std::ranges::find(request.topics, request.cursor->topic_name,
                        &Request75::TopicRequest::name) != request.topics.end();
  return request.cursor->partition_index >= 0 && names_topic;
}

Response75 refuse_topics(const Request75& request) {
  Response75 response;
  for (const Request75::TopicRequest& topic : request.topics) {
    DescribeTopicPartitionsResponseTopic& refused = response.topics.emplace_back();
    refused.error_code = static_cast<int16_t>(ErrorCode::InvalidRequest);
    refused.name = topic.name;
  }
  return response;
}

class Page {
 public:
  Page(const MetadataImage& image, const Access& access, std::string_view listener, int32_t room,
       int32_t missing_max)
      : image_(image), access_(access), rules_{listener}, room_(room), missing_left_(missing_max) {}

  // Adds the topic from a partition on. False when the page is full and the cursor set.
  bool add(const std::string& name, int32_t first_partition, bool report_missing) {
    if (!report_missing && !access_.allows(ResourceType::Topic, name)) {
      return true;
    }
    const TopicImage* topic = image_.topic(name);
    if (room_ == 0 || missing_left_ == 0) {
      response_.next_cursor = Response75::Cursor{name, 0};
      return false;
    }
    if (const Result<> allowed = access_.check(ResourceType::Topic, name); !allowed) {
      denied_.push_back({.error_code = static_cast<int16_t>(allowed.error().code), .name = name});
      --missing_left_;
      return true;
    }
    if (topic == nullptr) {
      if (report_missing) {
        add_missing(name);
        --missing_left_;
      }
      return true;
    }
    return add_partitions(*topic, first_partition);
  }

  Response75 take() {
    response_.topics.insert(response_.topics.end(), denied_.begin(), denied_.end());
    return std::move(response_);
  }

 private:
  DescribeTopicPartitionsResponseTopic& add_topic(const std::string& name) {
    DescribeTopicPartitionsResponseTopic& topic = response_.topics.emplace_back();
    topic.name = name;
    topic.is_internal = is_internal_topic(name);
    topic.topic_authorized_operations = access_.operations_on(ResourceType::Topic, name);
    return topic;
  }

  void add_missing(const std::string& name) {
    const ErrorCode error = check_topic_name(name) ? ErrorCode::UnknownTopicOrPartition
                                                   : ErrorCode::InvalidTopicException;
    add_topic(name).error_code = static_cast<int16_t>(error);
  }

  bool add_partitions(const TopicImage& image, int32_t first_partition) {
    DescribeTopicPartitionsResponseTopic& topic = add_topic(image.name);
    topic.topic_id = image.id;
    for (size_t index = static_cast<size_t>(first_partition); index < image.partitions.size();
         ++index) {
      if (!image.partitions[index].exists()) {
        continue;
      }
      if (room_ == 0) {
        response_.next_cursor = Response75::Cursor{image.name, static_cast<int32_t>(index)};
        return false;
      }
      add_partition(topic, static_cast<int32_t>(index), image.partitions[index]);
      --room_;
    }
    return true;
  }

  void add_partition(DescribeTopicPartitionsResponseTopic& topic, int32_t index,
                     const PartitionImage& image) {
    PartitionView view = view_partition(image, image_, rules_);
    auto& partition = topic.partitions.emplace_back();
    partition.error_code = static_cast<int16_t>(view.error);
    partition.partition_index = index;
    partition.leader_id = view.leader;
    partition.leader_epoch = image.leader_epoch;
    partition.replica_nodes = std::move(view.replicas);
    partition.isr_nodes = std::move(view.isr);
    partition.eligible_leader_replicas = image.eligible_leader_replicas;
    partition.last_known_elr = image.last_known_elr;
    partition.offline_replicas = std::move(view.offline);
  }

  const MetadataImage& image_;
  const Access& access_;
  ViewRules rules_;
  int32_t room_;          // for partitions
  int32_t missing_left_;  // topics that do not exist, or are denied
  Response75 response_;
  std::vector<DescribeTopicPartitionsResponseTopic> denied_;
};

std::set<std::string> all_topics(const MetadataImage& image) {
  std::set<std::string> names;
  for (const auto& [name, topic] : image.topics()) {
    names.insert(names.end(), name);
  }
  return names;
}

Task describe_page(Node& node, ReplyTo to, Access access, std::string listener, Request75 message) {
  std::set<std::string> names;
  for (const Request75::TopicRequest& topic : message.topics) {
    co_await node.turns().pause();
    names.insert(topic.name);
  }
  node.reply(
      to, answer_describe_topic_partitions(message, names, node.image(), listener,
                                           node.config().max_request_partition_size_limit, access));
}

}  // namespace

Response75 answer_describe_topic_partitions(const Request75& request,
                                            const std::set<std::string>& asked,
                                            const MetadataImage& image, std::string_view listener,
                                            int32_t partitions_max, const Access& access) {
  if (!is_valid(request)) {
    return refuse_topics(request);
  }
  const std::set<std::string> names = asked.empty() ? all_topics(image) : asked;
  auto begin = request.cursor ? names.lower_bound(request.cursor->topic_name) : names.begin();
  Page page(image, access, listener,
            std::clamp(request.response_partition_limit, 1, partitions_max), partitions_max);
  for (auto name = begin; name != names.end(); ++name) {
    const bool at_cursor = request.cursor && *name == request.cursor->topic_name;
    if (!page.add(*name, at_cursor ? request.cursor->partition_index : 0,
                  !request.topics.empty())) {
      break;
    }
  }
  return page.take();
}

void handle_describe_topic_partitions(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeTopicPartitionsRequest>(request)) {
    node.in_turns(request.reply_to, describe_page(node, request.reply_to, Access(node, request),
                                                  request.caller->listener, std::move(*message)));
  }
}

}  // namespace kafka
