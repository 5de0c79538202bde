// What the program of the first tools has in place of the rest.
#include "broker/tools/tools.h"

namespace kafka {

std::span<const Tool> more_tools() {
  return {};
}

std::optional<int> run_with_zookeeper(std::string_view /*tool*/, const Words& /*given*/) {
  return std::nullopt;
}

}  // namespace kafka
