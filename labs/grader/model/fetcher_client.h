// A follower fetches through the inter-broker listener, which may have any name.
#pragma once

#include <string_view>

namespace kraftlab {

// Such as "broker-3-fetcher-0".
inline bool is_fetcher_client_id(std::string_view client_id) {
  return client_id.starts_with("broker-") && client_id.contains("-fetcher-");
}

}  // namespace kraftlab
