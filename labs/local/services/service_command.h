// The commands that start, stop and watch the broker and the console. They read their few arguments
// themselves: CLI11 would take longer to compile than all of this folder.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "labs/local/os/places.h"
#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;
using Arguments = std::vector<std::string>;

struct ServiceCommand {
  std::string_view name;  // with _ in front: a step of ./lab, which no help shows
  Result<int> (*run)(const Places&, const Arguments&);  // its exit status; an Error is status 1
};

std::span<const ServiceCommand> broker_commands();   // broker_commands.cc
std::span<const ServiceCommand> console_commands();  // cli/console_commands.cc

// Runs the command that the first word names. Nothing if it is none of these.
std::optional<int> run_service_command(std::span<const ServiceCommand> commands,
                                       const Arguments& words);

// The text of labs/cli/commands.txt.
std::string command_table(const Places& places);
// The text behind `key` in the command's entry; empty if there is none.
std::string command_text(std::string_view table, std::string_view command, std::string_view key);

std::unexpected<kafka::Error> refusal(const std::string& what, const std::string& next_step = "");
std::unexpected<kafka::Error> refusal_with_usage(const Places& places, std::string_view command,
                                                 const std::string& what);

// What to write between double quotes, so that a shell reads this text.
std::string in_double_quotes(std::string_view text);

// `style` is an SGR parameter, such as "1" for bold. Plain text if the output has no color.
std::string styled(std::string_view style, std::string_view text);

}  // namespace kraftlab
