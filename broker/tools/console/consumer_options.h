// The command line of kafka-console-consumer.sh and what it configures. Pure but for the files it
// is pointed to.
#pragma once

#include <optional>
#include <string>

#include "broker/client/common/addresses.h"
#include "broker/tools/common/options.h"

namespace kafka {

[[nodiscard]] OptionParser consumer_option_parser();

// What is wrong with the combination of options, or nullopt.
[[nodiscard]] std::optional<std::string> consumer_options_complaint(const Options& options);

inline constexpr DeprecationWording consumer_deprecation = {
    "Option --{0} is deprecated and will be removed in a future version. Use --{1} instead.",
    "Options --{0} and --{1} cannot be specified together."};

struct ConsumerPlan {
  ClientProperties properties;  // under Java's names
  std::optional<int32_t> partition;
  // Where to begin in it: -2 earliest, -1 latest, or an offset.
  int64_t offset = -1;
  // What is wrong with the group, however it was given; else nullopt.
  std::optional<std::string> complaint;
  // --from-beginning beside another auto.offset.reset: a sentence without the table.
  std::optional<std::string> conflict;
};
// Only the properties that were given. `old_file` is the tool's earlier name for --command-config.
[[nodiscard]] ToolResult<ConsumerPlan> given_consumer_plan(const Options& options,
                                                           const char* old_file);
// With the defaults of kafka-console-consumer.sh.
[[nodiscard]] ToolResult<ConsumerPlan> plan_consumer(const Options& options);
[[nodiscard]] ToolResult<ClientProperties> formatter_properties(const Options& options);

}  // namespace kafka
