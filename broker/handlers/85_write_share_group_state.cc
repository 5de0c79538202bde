// WriteShareGroupState: a partition's leader stores acknowledgements and delivery counts (KIP-932).
//
//   v1  the number of finished records above the start offset, for the lag (KIP-1226)
#include "broker/handlers/share_state_requests.h"

namespace kafka {

void handle_write_share_group_state(Node& node, Request& request) {
  handle_share_state<WriteShareState>(node, request);
}

}  // namespace kafka
