// Command lines of the performance tools: numbers, and the properties of the client under their old
// and new names.
#pragma once

#include <optional>
#include <string>

#include "broker/client/common/addresses.h"
#include "broker/tools/common/subcommands.h"

namespace kafka {

// --command-property a=1 b=2
[[nodiscard]] ArgumentSpec perf_properties(std::string name, std::string doc);

// Not below `low`.
[[nodiscard]] ToolResult<std::optional<int64_t>> perf_number(const ParsedCommand& command,
                                                             const std::string& name, int64_t low);
[[nodiscard]] ToolResult<double> perf_rate(const ParsedCommand& command, const std::string& name);

// What --command-config and --command-property say. `client` is the word in the old names:
// --producer.config, --producer-props.
[[nodiscard]] ToolResult<ClientProperties> perf_given_properties(const ParsedCommand& command,
                                                                 const std::string& client);
// The same, and over it --bootstrap-server.
[[nodiscard]] ToolResult<ClientProperties> perf_client_properties(const ParsedCommand& command,
                                                                  const std::string& client);

int print_perf_error(std::string_view program, const ToolError& error);

}  // namespace kafka
