// ./lab modernize: the new text goes to stdout, a remark about what is left to do to stderr.
#include <fmt/format.h>

#include <cstdio>
#include <iostream>
#include <iterator>

#include "labs/grader/cli/command_kit.h"
#include "labs/grader/cli/commands.h"
#include "labs/grader/os/text_file.h"
#include "labs/modernize/modernize.h"

namespace kraftlab {
namespace {

std::string in_shell_quotes(const std::string& word) {
  std::string quoted = "'";
  for (const char c : word) {
    quoted += c == '\'' ? "'\\''" : std::string(1, c);
  }
  return quoted + "'";
}

// The command line as you typed it. The shell has removed the quotes, so they are added again.
std::string command_line(const std::vector<std::string>& words) {
  if (words.size() == 1) {
    return words[0];
  }
  std::string line;
  for (const std::string& word : words) {
    const bool is_plain =
        !word.empty() && word.find_first_of(" \t\n$`*?&;|<>()#\"'\\") == std::string::npos;
    line += (line.empty() ? "" : " ") + (is_plain ? word : in_shell_quotes(word));
  }
  return line;
}

}  // namespace

int modernize_text(const std::vector<std::string>& words) {
  std::error_code error;
  const bool is_file = words.size() == 1 && std::filesystem::is_regular_file(words[0], error);
  const bool is_input = words.empty() || (words.size() == 1 && words[0] == "-");
  if (words.size() == 1 && !is_file && !is_input && !words[0].contains(' ')) {
    return refuse(fmt::format("there is no file {}", words[0]));
  }
  const std::string text = is_file    ? read_file(words[0])
                           : is_input ? std::string(std::istreambuf_iterator<char>(std::cin), {})
                                      : command_line(words);
  const auto made = modernize(text, is_file ? words[0] : "");
  if (!made) {
    return refuse(made.error().message);
  }
  fmt::print("{}", *made);
  std::fflush(stdout);
  if (made->contains(not_translated)) {
    fmt::print(stderr, "lab: Kafka 4 has no replacement for the parts marked {}\n", not_translated);
  }
  return 0;
}

}  // namespace kraftlab
