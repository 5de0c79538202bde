// Every text of the labs is written for a checkout: "./lab hint 01", "notes/topic.md". An installed
// kraftlab has another command, and runs far from its files. The texts are adapted here, as they
// leave the program, so no message and no translation has two forms.
#pragma once

#include <cstdint>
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
std::string adapted(const Installation& installed, std::string_view text);

// The same for this process; under ./lab, the text as it is.
std::string adapted(std::string_view text);

enum class StandardOutput : uint8_t {
  Messages,
  Data,  // JSON, records or the user's own file, of which no byte may change
};

// From now on, the messages on stderr and stdout are adapted. Call it before anything is printed.
void adapt_messages(StandardOutput output);

}  // namespace kraftlab
