// Warn: the callback with which a parser reports a setting that is valid, but may be a mistake.
#pragma once

#include <functional>
#include <string>

namespace kafka {

using Warn = std::function<void(const std::string& sentence)>;

}  // namespace kafka
