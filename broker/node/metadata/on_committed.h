// OnCommitted: runs once, when records of the metadata log are committed or have failed. It often
// holds a whole response, which is moved and never copied.
#pragma once

#include <functional>

#include "protocol/result.h"

namespace kafka {

using OnCommitted = std::move_only_function<void(const Result<>&)>;

}  // namespace kafka
