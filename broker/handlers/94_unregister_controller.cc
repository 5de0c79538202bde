// UnregisterController: removes a controller's registration (kafka-cluster unregister-controller,
// KIP-1312). Until then, a controller that is gone blocks every upgrade to a feature level that it
// did not support. The voters of the quorum do not change: RemoveRaftVoter does that.
#include "protocol/api/94_unregister_controller.h"

#include "broker/handlers/controller_decision.h"

namespace kafka {

void handle_unregister_controller(Node& node, Request& request) {
  const auto message = node.decode_or_close<UnregisterControllerRequest>(request);
  if (!message || !decides_here<UnregisterControllerResponse>(node, request)) {
    return;
  }
  auto batches = node.controller().decide_unregister_controller(message->controller_id);
  if (!batches) {
    node.reply(request.reply_to, failed_response<UnregisterControllerResponse>(batches.error()));
    return;
  }
  reply_when_committed(node, request.reply_to, std::move(*batches), UnregisterControllerResponse{});
}

}  // namespace kafka
