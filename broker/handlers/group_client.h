// Who sends a membership request, as the group coordinator shows it to others.
#pragma once

#include <string>

#include "broker/base/text.h"
#include "broker/core/group/coordinator.h"
#include "broker/handlers/access.h"
#include "broker/io/request.h"

namespace kafka {

// "/127.0.0.1", "/0:0:0:0:0:0:0:1": an address as Java prints it, which tools expect.
std::string java_address(const std::string& host);

inline GroupClient group_client(const Request& request, TopicFilter may_use = {}) {
  const std::string client_id = request.header.client_id.value_or("");
  return {std::string(shortened(client_id, client_id_bytes_max)),
          java_address(request.caller->peer_host), std::move(may_use)};
}

// For a request that names the topics: denials are logged.
inline TopicFilter named_topics_filter(Access access) {
  if (!access.is_restricted()) {
    return {};
  }
  return [access = std::move(access)](std::string_view topic) {
    return access.check(ResourceType::Topic, topic).has_value();
  };
}

// For the topics that match a member's pattern.
inline TopicFilter described_topics_filter(Access access) {
  if (!access.is_restricted()) {
    return {};
  }
  return [access = std::move(access)](std::string_view topic) {
    return access.allows({AclOperation::Describe, ResourceType::Topic, topic});
  };
}

}  // namespace kafka
