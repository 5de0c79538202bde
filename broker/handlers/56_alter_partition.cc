// AlterPartition: the leader of partitions asks the controller to change their ISR (KIP-497). Sent
// by brokers to the active controller. The whole request fails when the broker is not the one that
// is registered (STALE_BROKER_EPOCH); else each partition has its own answer, the partition as it
// is now or the reason why not.
//
//   v2  topics by id; INELIGIBLE_REPLICA and NEW_LEADER_ELECTED (KIP-841)
//   v3  the epoch of each broker of the new ISR (KIP-903)
#include "protocol/api/56_alter_partition.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "broker/handlers/controller_decision.h"
#include "broker/handlers/topic_portions.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

void add_answers(std::vector<AlterPartitionResponse::TopicData> some,
                 std::vector<AlterPartitionResponse::TopicData>& topics) {
  for (auto& topic : some) {
    if (topics.empty() || topics.back().topic_id != topic.topic_id) {
      topics.push_back(std::move(topic));
    } else {
      std::ranges::move(topic.partitions, std::back_inserter(topics.back().partitions));
    }
  }
}

// Each portion is written as its own batch: no partition depends on another one.
Task alter_partitions(Node& node, ReplyTo to, AlterPartitionRequest request) {
  const Leadership leadership(node);
  const auto written = std::make_shared<Result<>>();
  AlterPartitionResponse response;
  for (TopicPortions portions(std::move(request.topics)); !portions.empty();) {
    co_await node.turns().pause();
    request.topics = portions.take();
    auto decision = node.controller().decide_alter_partition(request, to.api_version);
    if (decision.reply.error_code != 0) {
      response = std::move(decision.reply);
      break;
    }
    add_answers(std::move(decision.reply.topics), response.topics);
    commit_batches(node, std::move(decision.batches), first_failure(written));
  }
  if (!leadership.lasts()) {  // some batches may be lost
    response = failed_response<AlterPartitionResponse>(not_controller());
  }
  commit_batches(
      node, {},
      [&node, to, written, response = std::move(response)](const Result<>& committed) mutable {
        const Result<>& all = *written ? committed : *written;
        node.reply(
            to, all ? std::move(response) : failed_response<AlterPartitionResponse>(all.error()));
      });
}

}  // namespace

void handle_alter_partition(Node& node, Request& request) {
  auto message = node.decode_or_close<AlterPartitionRequest>(request);
  if (message && decides_here<AlterPartitionResponse>(node, request)) {
    node.in_turns(request.reply_to, alter_partitions(node, request.reply_to, std::move(*message)));
  }
}

}  // namespace kafka
