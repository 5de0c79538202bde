// AlterConfigs: replaces all of a resource's own configurations by those given. What is not named
// goes back to its default, which is why IncrementalAlterConfigs took its place.
//
//   v1  throttled replies go out first    v2  flexible
#include "protocol/api/33_alter_configs.h"

#include "broker/handlers/alteration_messages.h"

namespace kafka {

void handle_alter_configs(Node& node, Request& request) {
  handle_alterations<AlterConfigsRequest, AlterConfigsResponse>(node, request);
}

}  // namespace kafka
