// FindCoordinator: which broker answers for a group or a transactional id. It is the leader of the key's
// partition of __consumer_offsets or __transaction_state. The first question creates that topic. Apache
// Kafka answers COORDINATOR_NOT_AVAILABLE then, and the client asks again; here the answer waits until
// the topic exists. If the creation fails, the reason is logged.
//
// Key types: 0 a group; 1 a transactional id; 2 a share partition, as "group:topic id:partition", in
// __share_group_state.
//
//   v1  key types, an error message    v3  flexible    v4  many keys at once (KIP-699)
//   v5  TRANSACTION_ABORTABLE (KIP-890)    v6  share groups (KIP-932)
#include "protocol/api/10_find_coordinator.h"

#include <algorithm>
#include <utility>

#include "broker/base/types.h"
#include "broker/core/controller/image.h"
#include "broker/core/replica/replica_table.h"
#include "broker/core/share/state.h"
#include "broker/core/txn/records.h"
#include "broker/handlers/access.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/node/node.h"
#include "broker/node/rpc/ask_broker.h"
#include "broker/node/scheduling/turns.h"

namespace kafka {

namespace {

// The topic whose leaders coordinate keys of this type; empty: the type has no coordinator.
std::string topic_of(int8_t key_type, int16_t version) {
  constexpr std::string_view topics[] = {offsets_topic, transactions_topic, share_state_topic};
  const int known_types = version >= 6 ? 3 : 2;
  return std::string(key_type >= 0 && key_type < known_types ? topics[key_type] : "");
}

using Coordinator = FindCoordinatorResponse::Coordinator;

Coordinator no_coordinator(std::string key, ErrorCode error) {
  Coordinator answer;
  answer.key = std::move(key);
  answer.node_id = -1;
  answer.port = -1;
  answer.error_code = static_cast<int16_t>(error);
  if (error == ErrorCode::ClusterAuthorizationFailed) {  // the only one that Apache Kafka words
    answer.error_message = describe(error);
  }
  return answer;
}

// The logs of a new topic are opened a few at a time. A client that came before its log is open would be
// told NOT_COORDINATOR, which librdkafka's committed() passes on to the application.
bool is_still_opening(Node& node, const std::string& of_topic, const std::string& key) {
  return node.replicas().find(of_topic, node.key_partition(of_topic, key)) == nullptr;
}

Coordinator coordinator_of(Node& node, const std::string& listener, const std::string& of_topic,
                           std::string key) {
  if (of_topic == share_state_topic && !ShareKey::parse(key)) {
    return no_coordinator(std::move(key), ErrorCode::InvalidRequest);
  }
  const BrokerImage* broker = coordinating_broker(node, of_topic, key);
  const Endpoint* endpoint = broker == nullptr ? nullptr : broker->endpoint(listener);
  if (endpoint == nullptr ||
      (broker->id == node.broker_id() && is_still_opening(node, of_topic, key))) {
    return no_coordinator(std::move(key), ErrorCode::CoordinatorNotAvailable);
  }
  Coordinator answer;
  answer.key = std::move(key);
  answer.node_id = broker->id;
  answer.host = endpoint->host;
  answer.port = endpoint->port;
  return answer;
}

void reply_old(Node& node, const ReplyTo& to, Coordinator answer) {
  const auto error = static_cast<ErrorCode>(answer.error_code);
  FindCoordinatorResponse response;
  response.error_code = answer.error_code;
  response.error_message = error == ErrorCode::None ? name(error) : describe(error);
  response.node_id = answer.node_id;
  response.host = std::move(answer.host);
  response.port = answer.port;
  node.reply(to, response);
}

void reply_all(Node& node, const ReplyTo& to, std::vector<Coordinator> answers) {
  if (to.api_version < 4) {
    return reply_old(node, to, std::move(answers.front()));
  }
  FindCoordinatorResponse response;
  response.coordinators = std::move(answers);
  node.reply(to, response);
}

// A share partition's key stands for the cluster: only brokers look for its coordinator.
Action action_on_key(std::string_view of_topic, std::string_view key, const Access& access) {
  if (of_topic == share_state_topic) {
    return {access.rights().cluster, ResourceType::Cluster, cluster_resource_name};
  }
  const ResourceType type =
      of_topic == offsets_topic ? ResourceType::Group : ResourceType::TransactionalId;
  return {access.rights().on(type), type, key};
}

Task find_coordinators(Node& node, ReplyTo to, Access access, std::string listener,
                       std::string topic, std::vector<std::string> keys) {
  std::vector<Coordinator> answers;
  for (std::string& key : keys) {
    co_await node.turns().pause();
    const Result<> allowed =
        access.is_restricted() ? access.check(action_on_key(topic, key, access)) : Result<>();
    answers.push_back(allowed ? coordinator_of(node, listener, topic, std::move(key))
                              : no_coordinator(std::move(key), allowed.error().code));
  }
  reply_all(node, to, std::move(answers));
}

}  // namespace

void handle_find_coordinator(Node& node, Request& request) {
  auto message = node.decode_or_close<FindCoordinatorRequest>(request);
  if (!message) {
    return;
  }
  if (request.version() < 4) {
    message->coordinator_keys = {std::move(message->coordinator_key)};
  }
  const std::string topic = topic_of(message->key_type, request.version());
  if (topic.empty()) {
    std::vector<Coordinator> answers;
    for (std::string& key : message->coordinator_keys) {
      answers.push_back(no_coordinator(std::move(key), ErrorCode::InvalidRequest));
    }
    return reply_all(node, request.reply_to, std::move(answers));
  }
  const std::string& listener = request.caller->listener;
  const Access access(node, request);
  const bool is_denied =
      access.is_restricted() &&
      std::ranges::none_of(message->coordinator_keys, [&](const std::string& key) {
        return access.allows(action_on_key(topic, key, access));
      });
  if (is_denied || node.image().topic(topic) != nullptr) {
    return node.in_turns(request.reply_to,
                         find_coordinators(node, request.reply_to, access, listener, topic,
                                           std::move(message->coordinator_keys)));
  }
  auto_create_topic(node, topic,
                    [&node, to = request.reply_to, access, listener, topic,
                     keys = std::move(message->coordinator_keys)](const Result<>& /*logged*/) {
                      node.in_turns(to, find_coordinators(node, to, access, listener, topic, keys));
                    });
}

}  // namespace kafka
