// CoordinatorWrites: how a coordinator's driver writes to its internal topic.
#pragma once

#include <cstdint>

#include "protocol/compression.h"

namespace kafka {

struct CoordinatorWrites {
  Codec codec = Codec::None;
  int32_t linger_ms = 0;  // how long records wait for others, to share a batch
  // How long a write waits for the high watermark, unless a record has its own timeout.
  int32_t timeout_ms = 30'000;
};

}  // namespace kafka
