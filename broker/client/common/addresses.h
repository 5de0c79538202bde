// Where to find a cluster: the value of --bootstrap-server, and the client properties that
// --command-config names. Pure but for reading the file.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/common/tool_error.h"
#include "broker/config/listeners.h"

namespace kafka {

// key=value of client.properties files; the last one of a key wins.
using ClientProperties = std::map<std::string, std::string, std::less<>>;

// "host:port,host2:port". The error is the ConfigException that Kafka's clients give.
[[nodiscard]] ToolResult<std::vector<HostPort>> parse_bootstrap(std::string_view text);

// A file in the format of java.util.Properties.
[[nodiscard]] ToolResult<ClientProperties> read_client_properties(const std::string& path);

// key=value arguments; a key alone has an empty value. Later ones win.
[[nodiscard]] ClientProperties parse_key_values(const std::vector<std::string>& arguments);

// The value of a property, or what stands in its place.
[[nodiscard]] std::string text_of(const ClientProperties& properties, std::string_view name,
                                  std::string_view otherwise);

// Names each property that is not among the `known` ones of `owner`, on stderr.
void warn_about_unknown(const ClientProperties& properties, const std::vector<std::string>& known,
                        std::string_view owner);
void warn_about_config(std::string_view text);

}  // namespace kafka
