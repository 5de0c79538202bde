#include "broker/core/controller/topic_name.h"

#include <fmt/format.h>

#include <algorithm>

namespace kafka {
namespace {

bool is_allowed(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
         c == '_' || c == '-';
}

std::unexpected<Error> invalid_name(std::string_view why) {
  return fail(ErrorCode::InvalidTopicException, fmt::format("Topic name is invalid: {}", why));
}

}  // namespace

Result<> check_topic_name(std::string_view name) {
  if (name.empty()) {
    return invalid_name("the empty string is not allowed");
  }
  if (name == "." || name == "..") {
    return invalid_name(fmt::format("'{}' is not allowed", name));
  }
  if (name.size() > topic_name_bytes_max) {
    return invalid_name(fmt::format("the length of '{}' is longer than the max allowed length {}",
                                    name, topic_name_bytes_max));
  }
  if (!std::ranges::all_of(name, is_allowed)) {
    return invalid_name(fmt::format(
        "'{}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'",
        name));
  }
  return {};
}

}  // namespace kafka
