// ReadShareGroupStateSummary: the start offsets and epochs of share partitions (KIP-932).
//
//   v1  the number of finished records above the start offset, for the lag (KIP-1226)
#include "broker/handlers/share_state_requests.h"

namespace kafka {

void handle_read_share_group_state_summary(Node& node, Request& request) {
  handle_share_state<SummarizeShareState>(node, request);
}

}  // namespace kafka
