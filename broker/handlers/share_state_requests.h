// The five requests to a share coordinator (core/share/state_shard.h) are handled alike.
//
// The share partitions of one request may belong to different partitions of __share_group_state. So a
// request for several is split: the broker asks itself about each, and joins the answers.
#pragma once

#include <utility>

#include "broker/core/share/limits.h"
#include "broker/core/share/state_shard.h"
#include "broker/node/rpc/ask_broker.h"
#include "broker/node/scheduling/answers.h"

namespace kafka {

template <class Api>
Task ask_about_each(Node& node, ReplyTo to, typename Api::Request request) {
  using Response = typename Api::Response;
  Answers<Result<Response>> answers;
  for (auto& topic : request.topics) {
    for (auto& question : topic.partitions) {
      co_await node.turns().pause();
      const ShareKey key{request.group_id, {topic.topic_id, question.partition}};
      ask_self<typename Api::Request, Response>(node, Api::request_of(key, std::move(question)),
                                                answers.expect());
    }
  }
  co_await answers.all(node.turns());
  Response response;
  for (const auto& topic : request.topics) {
    auto& joined = response.results.emplace_back();
    joined.topic_id = topic.topic_id;
    for (size_t count = 0; count < topic.partitions.size(); ++count) {
      Result<Response>& answer = answers.next();
      if (!answer) {
        co_return node.close_connection(to, answer.error().message);
      }
      joined.partitions.push_back(std::move(answer->results.at(0).partitions.at(0)));
    }
  }
  node.reply(to, response);
}

template <class Api>
void handle_share_state(Node& node, Request& request) {
  auto message = node.decode_or_close<typename Api::Request>(request);
  if (!message) {
    return;
  }
  const ReplyTo& to = request.reply_to;
  size_t count = 0;
  for (const auto& topic : message->topics) {
    count += topic.partitions.size();
  }
  if (std::max(count, message->topics.size()) > share_session_partitions_max) {
    return node.close_connection(to, "the request names too many share partitions");
  }
  if (count == 0 || message->group_id.empty()) {
    return node.reply(to, typename Api::Response());
  }
  if (count > 1 || message->topics.size() > 1) {
    return node.in_turns(to, ask_about_each<Api>(node, to, std::move(*message)));
  }
  const auto& topic = message->topics[0];
  const ShareKey key{message->group_id, {topic.topic_id, topic.partitions[0].partition}};
  node.run(node.share_coordinator().ask<Api>(key, topic.partitions[0], to, node.now_ms()));
}

}  // namespace kafka
