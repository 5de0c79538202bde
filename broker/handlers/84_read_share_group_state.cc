// ReadShareGroupState: a partition's leader loads what a share group has finished (KIP-932). From then
// on, earlier leaders get FENCED_LEADER_EPOCH.
#include "broker/handlers/share_state_requests.h"

namespace kafka {

void handle_read_share_group_state(Node& node, Request& request) {
  handle_share_state<ReadShareState>(node, request);
}

}  // namespace kafka
