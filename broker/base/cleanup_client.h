// The client id whose ListOffsets requests start retention and compaction (handlers/02_list_offsets.cc).
#pragma once

#include <string_view>

namespace kafka {

inline constexpr std::string_view cleanup_client_id = "kraftlab-cleanup";

}  // namespace kafka
