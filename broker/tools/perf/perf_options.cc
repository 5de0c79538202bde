#include "broker/tools/perf/perf_options.h"

#include <fmt/format.h>

#include <charconv>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/client/given_properties.h"

namespace kafka {

ArgumentSpec perf_properties(std::string name, std::string doc) {
  ArgumentSpec spec = value_option(std::move(name), std::move(doc));
  spec.takes_many = true;
  return spec;
}

ToolResult<std::optional<int64_t>> perf_number(const ParsedCommand& command,
                                               const std::string& name, int64_t low) {
  const auto number = TRY(command.number(name, INT64_MIN, INT64_MAX));
  if (number && *number < low) {
    return tool_failure(usage_error, low == 1
                                         ? fmt::format("{} should be greater than zero.", name)
                                         : fmt::format("{} should be at least {}.", name, low));
  }
  return number;
}

ToolResult<double> perf_rate(const ParsedCommand& command, const std::string& name) {
  const std::string text = command.text(name).value_or("-1");
  double rate = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), rate);
  if (error != std::errc() || end != text.data() + text.size()) {
    return tool_failure(usage_error,
                        fmt::format("argument {}: could not convert '{}' to a number", name, text));
  }
  return rate;
}

ToolResult<ClientProperties> perf_given_properties(const ParsedCommand& command,
                                                   const std::string& client) {
  const std::string list = TRY(command.name_in_use("--command-property", "--" + client + "-props"));
  const std::string file = TRY(command.name_in_use("--command-config", "--" + client + ".config"));
  const auto from_file = TRY(file_properties(command.text(file)));
  for (const std::string& property : command.all(list)) {
    if (!property.contains('=')) {
      return tool_failure(illegal_argument, "Invalid property: " + property);
    }
  }
  return overridden(from_file, command.all(list));
}

ToolResult<ClientProperties> perf_client_properties(const ParsedCommand& command,
                                                    const std::string& client) {
  auto properties = TRY(perf_given_properties(command, client));
  if (const auto bootstrap = command.text("--bootstrap-server")) {
    properties["bootstrap.servers"] = *bootstrap;
  }
  if (!properties.contains("bootstrap.servers")) {
    return tool_failure(usage_error,
                        "At least one of --bootstrap-server, --command-property or "
                        "--command-config must name the brokers.");
  }
  return properties;
}

int print_perf_error(std::string_view program, const ToolError& error) {
  if (error.exception != usage_error) {
    return print_uncaught(error);
  }
  std::fflush(stdout);
  print_error("{}: error: {}\n", program, error.message);
  return 1;
}

}  // namespace kafka
