#include "labs/grader/course/tool_shelf.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>

#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr const char* called_file = ".called";

std::string refusal(const std::string& tool) {
  return fmt::format(
      "#!/bin/sh\necho {0} >>\"${{0%/*}}/{1}\"\n"
      "echo '{0}: this lab hides the tool, because your program must "
      "do that work itself.' >&2\necho 'In your own shell the tool works.' >&2\nexit 1\n",
      tool, called_file);
}

// Each tool has a name with .sh and one without, and kafka-run-class can start any tool.
std::set<std::string> ways_to_start(std::vector<std::string> tools) {
  tools.emplace_back("kafka-run-class");
  std::set<std::string> names;
  for (const std::string& tool : tools) {
    const std::string stem = tool.ends_with(".sh") ? tool.substr(0, tool.size() - 3) : tool;
    names.insert({stem, stem + ".sh"});
  }
  return names;
}

}  // namespace

Result<> fill_shelf(const fs::path& shelf, const fs::path& dist,
                    const std::vector<std::string>& hidden) {
  const std::set<std::string> refused = ways_to_start(hidden);
  std::error_code error;
  fs::create_directories(shelf, error);
  for (const auto& tool : fs::directory_iterator(fs::absolute(dist / "bin"), error)) {
    const std::string name = tool.path().filename().string();
    if (!error && !refused.contains(name)) {
      fs::create_symlink(tool.path(), shelf / name, error);
    }
  }
  for (const std::string& name : refused) {
    TRY(write_run_file(shelf / name, refusal(name)));
    if (!error) {
      fs::permissions(shelf / name, fs::perms::owner_all, error);
    }
  }
  if (error) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format("cannot fill {}: {}", shelf.string(), error.message()));
  }
  return {};
}

std::string shelf_path(const fs::path& shelf, const fs::path& dist) {
  std::string path = shelf.string();
  const char* before = std::getenv("PATH");
  std::istringstream folders(before != nullptr ? before : "/usr/bin:/bin");
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::error_code error;  // a folder that does not exist is not the distribution's
    if (!fs::equivalent(folder, dist / "bin", error)) {
      path += ":" + folder;
    }
  }
  return path;
}

std::vector<std::string> called_in_vain(const fs::path& shelf) {
  std::vector<std::string> called;
  std::istringstream lines(read_file(shelf / called_file));
  for (std::string tool; std::getline(lines, tool);) {
    if (std::ranges::find(called, tool) == called.end()) {
      called.push_back(tool);
    }
  }
  return called;
}

}  // namespace kraftlab
