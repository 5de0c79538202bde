// DeleteShareGroupState: a group coordinator deletes the state of share partitions (KIP-932).
#include "broker/handlers/share_state_requests.h"

namespace kafka {

void handle_delete_share_group_state(Node& node, Request& request) {
  handle_share_state<DeleteShareState>(node, request);
}

}  // namespace kafka
