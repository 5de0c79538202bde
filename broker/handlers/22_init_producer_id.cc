// InitProducerId: gives a producer its id and epoch. Ids come from the broker's block of 1000; when
// the block is used up, the answer waits for the next one from the controller.
//
// Without a transactional id: a new id, with epoch 0. With one, this broker must be its coordinator:
// the id stays, the epoch grows, and older producers with the same transactional id are fenced. If one
// of them left a transaction open, that is aborted first; the client is told CONCURRENT_TRANSACTIONS
// and asks again.
//
//   v3  producer_id and epoch, to continue after an error (KIP-360)
//   v4  PRODUCER_FENCED    v5  TRANSACTION_ABORTABLE (KIP-890)
#include "protocol/api/22_init_producer_id.h"

#include "broker/core/txn/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/node/metadata/producer_ids.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

InitProducerIdResponse no_producer(ErrorCode error) {
  InitProducerIdResponse response;
  response.error_code = static_cast<int16_t>(error);
  response.producer_epoch = no_producer_epoch;
  return response;
}

Result<> check_producer_rights(const Access& access, const InitProducerIdRequest& init) {
  if (!init.transactional_id) {
    return access.allows(ResourceType::Cluster) || access.allows_some_topic()
               ? Result<>()
               : access.check(ResourceType::Cluster);
  }
  TRY(access.check(ResourceType::TransactionalId, *init.transactional_id));
  return init.enable2_pc ? access.check({AclOperation::TwoPhaseCommit,
                                         ResourceType::TransactionalId, *init.transactional_id})
                         : Result<>();
}

void init_transactional(Node& node, const Request& request, const InitProducerIdRequest& init) {
  const auto ask = [&node, to = request.reply_to, host = request.caller->peer_host, init] {
    node.run(node.transactions().init_producer(init, host, to, node.now_ms()));
  };
  node.transactions().is_new(*init.transactional_id) ? node.producer_ids().when_ready(ask) : ask();
}

void init_idempotent(Node& node, const ReplyTo& to) {
  node.producer_ids().when_ready([&node, to] {
    // Any failure to get ids from the controller is temporary. Stock clients retry only this error;
    // after any other one their producer stops.
    InitProducerIdResponse response = no_producer(ErrorCode::CoordinatorLoadInProgress);
    if (const int64_t id = node.producer_ids().take(); id != no_producer_id) {
      response.error_code = static_cast<int16_t>(ErrorCode::None);
      response.producer_id = id;
      response.producer_epoch = 0;
    }
    node.reply(to, response);
  });
}

}  // namespace

void handle_init_producer_id(Node& node, Request& request) {
  auto message = node.decode_or_close<InitProducerIdRequest>(request);
  if (!message) {
    return;
  }
  if (const Result<> allowed = check_producer_rights(Access(node, request), *message); !allowed) {
    node.reply(request.reply_to, no_producer(allowed.error().code));
    return;
  }
  if ((message->producer_id == no_producer_id) != (message->producer_epoch == no_producer_epoch)) {
    return node.reply(request.reply_to, no_producer(ErrorCode::InvalidRequest));
  }
  if (message->transactional_id) {
    init_transactional(node, request, *message);
  } else {
    init_idempotent(node, request.reply_to);
  }
}

}  // namespace kafka
