// BatchError: the error of one batch of a Produce request. Two indexes into the request identify
// the batch.
#pragma once

#include <cstddef>

#include "protocol/error.h"

namespace kafka {

struct BatchError {
  size_t topic_index = 0;
  size_t partition_index = 0;
  ErrorCode error = ErrorCode::None;  // None means that no batch has an error.
};

}  // namespace kafka
