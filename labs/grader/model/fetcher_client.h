// Recognizes a follower by its client id. The listener does not identify a follower, because the
// inter-broker listener may have any name.
#pragma once

#include <string_view>

namespace kraftlab {

// Returns whether the client id has the form "broker-3-fetcher-0".
inline bool is_fetcher_client_id(std::string_view client_id) {
  return client_id.starts_with("broker-") && client_id.contains("-fetcher-");
}

}  // namespace kraftlab
