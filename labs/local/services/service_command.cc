#include "labs/local/services/service_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

int report_failure(const std::string& message) {
  const size_t first_line = std::min(message.find('\n'), message.size());
  fmt::print(stderr, "{}{}\n", styled("31", with_program_name(message.substr(0, first_line))),
             message.substr(first_line));
  return 1;
}

}  // namespace

std::optional<int> run_service_command(std::span<const ServiceCommand> commands,
                                       const Arguments& words) {
  const auto command =
      std::ranges::find(commands, words.empty() ? "" : words[0], &ServiceCommand::name);
  if (command == commands.end()) {
    return std::nullopt;
  }
  const Places places;
  if (std::ranges::count(words, "--help") + std::ranges::count(words, "-h") > 0) {
    fmt::print("usage: {}\n", command_text(command_table(places), command->name, "usage"));
    return 0;
  }
  // Buffer by line, because child processes write to the same stdout.
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  try {
    const auto status = command->run(places, {words.begin() + 1, words.end()});
    return status ? *status : report_failure(status.error().message);
  } catch (const std::filesystem::filesystem_error& error) {
    return report_failure(fmt::format("{}: {}", error.path1().string(), error.code().message()));
  }
}

std::string command_table(const Places& places) {
  return adapted_text(read_file(places.labs() / "cli/commands.txt"));
}

std::string command_text(std::string_view table, std::string_view command, std::string_view key) {
  bool is_inside = false;
  for (const std::string& line : split_at('\n', table)) {
    std::istringstream rest(line);
    std::string first;
    rest >> first >> std::ws;
    if (!line.starts_with(' ')) {
      is_inside = first == command;
    } else if (std::string text; is_inside && first == key && std::getline(rest, text)) {
      return text;
    }
  }
  return "";
}

std::unexpected<kafka::Error> refusal(const std::string& what, const std::string& next_step) {
  return kafka::fail(kafka::ErrorCode::InvalidRequest,
                     next_step.empty() ? what : what + "\n     " + next_step);
}

std::unexpected<kafka::Error> refusal_with_usage(const Places& places, std::string_view command,
                                                 const std::string& what) {
  return refusal(what, "usage: " + command_text(command_table(places), command, "usage"));
}

std::string in_double_quotes(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    escaped += std::string_view("\"$`\\").contains(c) ? std::string{'\\', c} : std::string{c};
  }
  return escaped;
}

std::string styled(std::string_view style, std::string_view text) {
  return output_has_color() ? fmt::format("\x1b[{}m{}\x1b[0m", style, text) : std::string(text);
}

}  // namespace kraftlab
