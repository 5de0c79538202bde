// Where a reader of settings and files says what works, but may not be what its user meant.
#pragma once

#include <functional>
#include <string>

namespace kafka {

using Warn = std::function<void(const std::string& sentence)>;

}  // namespace kafka
