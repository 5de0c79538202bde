// Helpers that parse a command to a test's nodes (test_cluster.h).
#pragma once

#include <string>
#include <vector>

namespace kraftlab {

// Returns the text after the first `words` words. It is not split, because a group's name may have
// spaces.
inline std::string rest_after(const std::string& order, size_t words) {
  size_t at = 0;
  for (; words > 0 && at != std::string::npos; --words) {
    at = order.find(' ', at);
    at += at != std::string::npos ? 1 : 0;
  }
  return at != std::string::npos ? order.substr(at) : "";
}

// Whether the command names its node by a role, as in "kill leader orders" or "pause coordinator
// billing".
inline bool names_node_by_role(const std::vector<std::string>& words) {
  return words.size() >= 3 &&
         (words[1] == "coordinator" || (words[1] == "leader" && words.size() <= 4));
}

}  // namespace kraftlab
