// DescribeProducers: the idempotent and transactional producers that a replica knows,
// with the sequence and time of their last batch (KIP-664).
#include "protocol/api/61_describe_producers.h"

#include <string>
#include <utility>

#include "broker/core/controller/image.h"
#include "broker/core/controller/topic_name.h"
#include "broker/handlers/access.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

Result<std::vector<ProducerInfo>> producers_of(Node& node, const Access& access,
                                               const std::string& topic, int32_t index) {
  TRY(check_topic_name(topic));
  TRY(access.check(ResourceType::Topic, topic));
  const auto partition = TRY(find_partition(node, topic, index));
  return partition->log().producers();
}

Task describe_producers(Node& node, ReplyTo to, Access access, DescribeProducersRequest message) {
  DescribeProducersResponse response;
  for (const auto& topic : message.topics) {
    auto& answers = response.topics.emplace_back();
    answers.name = topic.name;
    for (const int32_t index : topic.partition_indexes) {
      co_await node.turns().pause();
      auto& answer = answers.partitions.emplace_back();
      answer.partition_index = index;
      const auto producers = producers_of(node, access, topic.name, index);
      if (!producers) {
        answer.error_code = static_cast<int16_t>(producers.error().code);
        if (producers.error().code == ErrorCode::InvalidTopicException) {
          answer.error_message = producers.error().message;
        } else if (producers.error().code == ErrorCode::TopicAuthorizationFailed ||
                   node.image().topic(topic.name) == nullptr) {
          answer.error_message = describe(producers.error().code);
        }
        continue;
      }
      for (const ProducerInfo& producer : *producers) {
        answer.active_producers.push_back({producer.producer_id, producer.producer_epoch,
                                           producer.last_sequence, producer.last_timestamp,
                                           producer.coordinator_epoch,
                                           producer.current_transaction_start_offset});
      }
    }
  }
  node.reply(to, response);
}

}  // namespace

void handle_describe_producers(Node& node, Request& request) {
  if (auto message = node.decode_or_close<DescribeProducersRequest>(request)) {
    node.in_turns(request.reply_to, describe_producers(node, request.reply_to,
                                                       Access(node, request), std::move(*message)));
  }
}

}  // namespace kafka
