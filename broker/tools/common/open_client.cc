#include "broker/tools/common/open_client.h"

#include "broker/client/given_properties.h"

namespace kafka {

ToolResult<AdminClient> open_client(const Options& options) {
  const auto properties = TRY(file_properties(options.text("command-config")));
  if (const auto controllers = options.text("bootstrap-controller")) {
    return AdminClient::make(*controllers, properties, EndpointKind::Controller);
  }
  return AdminClient::make(options.text_or("bootstrap-server", ""), properties);
}

ToolResult<AdminClient> open_client(const ParsedCommand& command,
                                    const ClientProperties& properties) {
  if (const auto controllers = command.text("--bootstrap-controller")) {
    return AdminClient::make(*controllers, properties, EndpointKind::Controller);
  }
  return AdminClient::make(command.text("--bootstrap-server").value_or(""), properties);
}

}  // namespace kafka
