#include "broker/core/group/streams/statuses.h"

#include <fmt/format.h>

#include "broker/base/text.h"
#include "broker/core/group/limits.h"

namespace kafka {

std::string obstacle_detail(const StreamsGroup& group, const TopologyPlan& plan,
                            const StreamsSurroundings& around,
                            std::vector<CreateTopicsRequest::CreatableTopic>& to_create) {
  const std::string& detail = plan.obstacle->detail;
  std::vector<std::string> denied;
  for (const auto& topic : plan.missing) {
    if (around.may_create && !around.may_create(topic.name)) {
      denied.push_back(topic.name);
    }
  }
  if (!denied.empty()) {
    return fmt::format("{}; Unauthorized to CREATE on topics {}.", detail,
                       shortened(join_with(", ", denied), status_bytes_max));
  }
  std::vector<std::string> failures;
  for (const auto& topic : plan.missing) {
    if (const std::string* why = group.creation_error(topic.name, around.now_ms)) {
      failures.push_back(fmt::format("{} ({})", topic.name, *why));
    } else {
      to_create.push_back(topic);
    }
  }
  return failures.empty()
             ? detail
             : fmt::format("{}; Creation failed: {}.", detail, first_few(failures, "more"));
}

std::optional<std::string> missing_tags_detail(const StreamsMember& member,
                                               const StreamsSurroundings& around) {
  std::vector<std::string> missing = around.settings.required_tags;
  for (const auto& tag : member.metadata.client_tags) {
    std::erase(missing, tag.key);
  }
  if (missing.empty() || around.api_version < 1) {
    return std::nullopt;
  }
  return fmt::format(
      "Missing required client tags for rack-aware standby assignment: [{}]. Configure them via "
      "'client.tag.<tagKey>' in your Streams config.",
      shortened(join_with(", ", missing), status_bytes_max));
}

}  // namespace kafka
