#include "broker/node/rpc/ask_broker.h"

#include <memory>

#include "broker/node/rpc/ask_here.h"

namespace kafka {

void ask_self(Node& node, PeerCall call) {
  const auto self = std::make_shared<Caller>();
  self->is_this_node = true;
  self->listener = node.config().inter_broker_listener_name;
  call.done = [self, done = std::move(call.done)](Result<PeerAnswer> answer) {
    return done(std::move(answer));
  };
  const int16_t version = call.versions.max;
  ask_here(node, self.get(), std::move(call), version);
}

void ask_broker(Node& node, const BrokerImage* broker, std::string channel, PeerCall call,
                int64_t timeout_ms) {
  const Endpoint* endpoint =
      broker == nullptr ? nullptr : broker->endpoint(node.config().inter_broker_listener_name);
  if (endpoint == nullptr) {
    call.done(fail(ErrorCode::BrokerNotAvailable, "no live broker leads the partition"));
  } else if (broker->id == node.broker_id()) {
    ask_self(node, std::move(call));
  } else {
    node.peers().send_call({endpoint->host, endpoint->port, std::move(channel)}, std::move(call),
                           timeout_ms);
  }
}

}  // namespace kafka
