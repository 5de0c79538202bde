// kafka-tools: every command-line tool of the distribution in one program.
//
//   kafka-tools kafka-topics --list ...     what bin/kafka-topics.sh runs
//   kafka-topics --list ...                 the same, when a link has the tool's name
//
// One program because they share most of their code and because it starts in milliseconds.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <span>
#include <string>
#include <string_view>

#include "broker/client/common/console.h"
#include "broker/tools/common/old_options.h"
#include "broker/tools/tools.h"

namespace kafka {
namespace {

const Tool* find_tool(std::string_view name) {
  for (std::span<const Tool> tools : {first_tools(), more_tools()}) {
    const auto found = std::ranges::find(tools, name, &Tool::name);
    if (found != tools.end()) {
      return &*found;
    }
  }
  return nullptr;
}

// "/opt/kafka/bin/kafka-topics.sh" -> "kafka-topics"
std::string_view tool_name(std::string_view path) {
  path = path.substr(path.rfind('/') + 1);
  return path.ends_with(".sh") ? path.substr(0, path.size() - 3) : path;
}

int list_tools() {
  fmt::print(stderr, "usage: kafka-tools TOOL [options]; each tool takes --help\n");
  for (std::span<const Tool> tools : {first_tools(), more_tools()}) {
    for (const Tool& tool : tools) {
      fmt::print(stderr, "  {:<33}{}\n", tool.name, tool.purpose);
    }
  }
  return 1;
}

int run(std::string_view name, Words words) {
  if (!replace_removed_options(name, words)) {
    return 1;
  }
  if (const auto status = run_with_zookeeper(name, words)) {
    return *status;
  }
  if (const Tool* tool = find_tool(name)) {
    const int status = tool->run(words);
    if (has_option_word(words, "help")) {
      print_removed_options(name);
    }
    return status;
  }
  if (explain_absent_tool(name, words)) {
    return 1;
  }
  fmt::print(stderr, "{} is not a tool of this distribution.\n", name);
  return list_tools();
}

}  // namespace
}  // namespace kafka

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_DFL);  // `kafka-topics.sh ... | head` ends quietly
  kafka::Words words(argv + 1, argv + argc);
  std::string name(kafka::tool_name(argc > 0 ? argv[0] : ""));
  if (name.ends_with("-tools")) {  // all of them, or the first ones
    if (words.empty() || words.front() == "--help") {
      return kafka::list_tools();
    }
    if (words.front() == "--version") {
      return kafka::print_version();
    }
    name = kafka::tool_name(words.front());
    words.erase(words.begin());
  }
  const int code = kafka::run(name, words);
  return std::fflush(stdout) == 0 ? code : 1;
}
