#include "broker/handlers/authorization.h"

#include <algorithm>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"

namespace kafka {

// In clusters of an old metadata.version brokers fetch with versions that do not name their epoch.
bool may_replicate(const Node& node, int32_t follower, std::optional<int64_t> broker_epoch) {
  constexpr int16_t followers_name_epoch_since = 10;  // metadata.version 3.5-IV1
  const bool proven = broker_epoch ? *broker_epoch >= 0
                                   : node.image().metadata_version() < followers_name_epoch_since;
  return proven && follower != node.config().node_id && node.image().broker(follower) != nullptr;
}

bool may_ask_for_tokens(const Caller& caller) {
  return caller.principal != "User:ANONYMOUS" && !caller.token_authenticated;
}

}  // namespace kafka
