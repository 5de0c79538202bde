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
  // A name that begins with _ is an internal step of ./lab, which no help shows.
  std::string_view name;
  // Returns the command's exit status. An Error becomes status 1.
  Result<int> (*run)(const Places&, const Arguments&);
};

std::span<const ServiceCommand> broker_commands();   // Defined in broker_commands.cc.
std::span<const ServiceCommand> console_commands();  // Defined in cli/console_commands.cc.

// Runs the command that the first word names. Returns its exit status, or nothing if `commands`
// lacks it.
std::optional<int> run_service_command(std::span<const ServiceCommand> commands,
                                       const Arguments& words);

// The text of labs/cli/commands.txt.
std::string command_table(const Places& places);
// The text behind `key` in the command's entry; empty if there is none.
std::string command_text(std::string_view table, std::string_view command, std::string_view key);

std::unexpected<kafka::Error> refusal(const std::string& what, const std::string& next_step = "");
std::unexpected<kafka::Error> refusal_with_usage(const Places& places, std::string_view command,
                                                 const std::string& what);

// Escapes the text for use between double quotes in a shell.
std::string in_double_quotes(std::string_view text);

// `style` is an SGR parameter, such as "1" for bold. Plain text if the output has no color.
std::string styled(std::string_view style, std::string_view text);

}  // namespace kraftlab
