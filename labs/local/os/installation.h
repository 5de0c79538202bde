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
  std::string command;         // as the user typed it, such as "kraftlab"
  std::filesystem::path root;  // has the folders of a checkout
  std::string root_word;       // the root as a text shows it: one word for the shell
};

// None under ./lab.
const std::optional<Installation>& installation();

// "./lab" becomes the command. A relative path of a file or folder of the installation becomes
// absolute.
std::string adapted_text(const Installation& installed, std::string_view text);

// The same for this process; under ./lab, the text as it is. Only for texts of the project.
std::string adapted_text(std::string_view text);
std::string adapted_template(std::string_view format);  // braces in what it adds are doubled

// As fmt::format, for a message that names ./lab or a file of the project.
template <class... Args>
std::string adapted(fmt::format_string<Args...> format, Args&&... arguments) {
  const fmt::string_view text = format;
  return fmt::vformat(adapted_template({text.data(), text.size()}),
                      fmt::make_format_args(arguments...));
}

// "lab: MESSAGE", or "kraftlab: MESSAGE" in an installation.
std::string with_program_name(std::string_view message);
void print_error(std::string_view message);  // that, as a line on stderr

}  // namespace kraftlab
