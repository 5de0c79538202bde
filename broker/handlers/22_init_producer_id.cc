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

#include <utility>

#include "broker/core/txn/coordinator.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

InitProducerIdResponse no_producer(ErrorCode error) {
  InitProducerIdResponse response;
  response.error_code = static_cast<int16_t>(error);
  response.producer_epoch = no_producer_epoch;
  return response;
}

void init_transactional(Node& node, const ReplyTo& to, InitProducerIdRequest init) {
  if (!node.transactions().needs_producer_id(*init.transactional_id)) {
    return node.run(node.transactions().init_producer(init, no_producer_id, to, node.now_ms()));
  }
  node.allocate_producer_id([&node, to, init = std::move(init)](const Result<int64_t>& id) {
    node.run(
        node.transactions().init_producer(init, id.value_or(no_producer_id), to, node.now_ms()));
  });
}

void init_idempotent(Node& node, const ReplyTo& to) {
  node.allocate_producer_id([&node, to](const Result<int64_t>& id) {
    // Any failure to get ids from the controller is temporary. Stock clients retry only this error;
    // after any other one their producer stops.
    InitProducerIdResponse response = no_producer(ErrorCode::CoordinatorLoadInProgress);
    if (id) {
      response.error_code = static_cast<int16_t>(ErrorCode::None);
      response.producer_id = *id;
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
  if ((message->producer_id == no_producer_id) != (message->producer_epoch == no_producer_epoch)) {
    return node.reply(request.reply_to, no_producer(ErrorCode::InvalidRequest));
  }
  if (message->transactional_id) {
    init_transactional(node, request.reply_to, std::move(*message));
  } else {
    init_idempotent(node, request.reply_to);
  }
}

}  // namespace kafka
