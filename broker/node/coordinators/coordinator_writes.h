// CoordinatorWrites: how a coordinator's driver writes to its internal topic.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/compression.h"

namespace kafka {

struct CoordinatorWrites {
  Codec codec = Codec::None;
  int32_t linger_ms = 0;                   // how long records wait for others, to share a batch
  std::optional<int32_t> timeout_ms = {};  // for the high watermark; nullopt: no limit
};

}  // namespace kafka
