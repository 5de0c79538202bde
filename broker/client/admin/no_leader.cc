// What a tool says when the controllers have no leader.
#include <fmt/format.h>

#include "broker/client/admin/admin_client.h"

namespace kafka {

ToolError AdminClient::no_leader(const std::vector<ClusterNode>& voters) {
  size_t answering = 0;
  std::string rows;
  for (const ClusterNode& voter : voters) {
    const bool here = answers(voter.address);
    answering += here ? 1 : 0;
    rows += fmt::format("\n  controller {} at {} {}", voter.id, kafka::to_string(voter.address),
                        here ? "answers" : "does not answer");
  }
  const size_t needed = voters.size() / 2 + 1;
  std::string what_now = "which is a majority: try again.";
  if (answering < needed) {
    what_now = fmt::format("{} must run to elect one.", needed);
  } else if (answering < voters.size()) {
    what_now += " If a voter was just removed, the election may need those that do not answer.";
  }
  return {"",
          fmt::format("The metadata quorum has no leader. Of {} controllers {} answer{}, {}{}",
                      voters.size(), answering, answering == 1 ? "s" : "", what_now, rows),
          ErrorCode::LeaderNotAvailable};
}

bool AdminClient::answers(const HostPort& address) {
  constexpr int32_t look_ms_max = 1000;
  return BrokerLink::open(address, network_, look_ms_max).has_value();
}

}  // namespace kafka
