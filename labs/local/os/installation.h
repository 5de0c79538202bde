// Every text of the labs is written for a checkout: "./lab hint 01", "notes/topic.md". An installed
// kraftlab has another command, and runs far from its files. A message's template is adapted
// before its arguments go in, so no message has two forms, and a user's text stays as it is.
#pragma once

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace kraftlab {

struct Installation {
  std::string command;         // The command as the user typed it, such as "kraftlab".
  std::filesystem::path root;  // The installed folder that has the layout of a checkout.
  std::string root_word;       // The root as texts show it, quoted as one word for the shell.
};

// Returns the installation that this process runs from, or nothing in a checkout.
const std::optional<Installation>& installation();

// "./lab" becomes the command. A relative path of a file or folder of the installation becomes
// absolute.
std::string adapted_text(const Installation& installed, std::string_view text);

// Adapts the text to this process's installation. In a checkout, the text stays as it is. Use it
// only for the project's own texts.
std::string adapted_text(std::string_view text);
// Adapts a format string. Braces in the inserted text are doubled.
std::string adapted_template(std::string_view format);

// As fmt::format, for a message that names ./lab or a file of the project.
template <class... Args>
std::string adapted(fmt::format_string<Args...> format, Args&&... arguments) {
  const fmt::string_view text = format;
  return fmt::vformat(adapted_template({text.data(), text.size()}),
                      fmt::make_format_args(arguments...));
}

// "lab: MESSAGE", or "kraftlab: MESSAGE" in an installation.
std::string with_program_name(std::string_view message);
// Prints with_program_name(message) as a line on stderr.
void print_error(std::string_view message);

}  // namespace kraftlab
