// InitializeShareGroupState: a group coordinator creates the state of share partitions, or gives them
// a new start offset (KIP-932). With start offset -1, each leader applies share.auto.offset.reset.
#include "broker/handlers/share_state_requests.h"

namespace kafka {

void handle_initialize_share_group_state(Node& node, Request& request) {
  handle_share_state<InitializeShareState>(node, request);
}

}  // namespace kafka
