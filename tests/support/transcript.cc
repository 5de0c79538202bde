#include "tests/support/transcript.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/support/source_folder.h"

namespace kafka::test {

std::vector<std::string> transcripts_in(const std::string& folder, const std::string& prefix) {
  std::vector<std::string> names;
  std::error_code missing;  // This runs before any test: an exception would end the whole program.
  for (const auto& file : std::filesystem::directory_iterator(source_folder() / folder, missing)) {
    const std::string name = file.path().stem().string();
    if (file.path().extension() == ".txt" && name.starts_with(prefix)) {
      names.push_back(name);
    }
  }
  std::ranges::sort(names);
  return names.empty() ? std::vector<std::string>{"no_transcript_found"} : names;
}

void play_transcript(const std::string& folder, const std::string& name,
                     const TranscriptInterpreter& interpreter) {
  const auto path = source_folder() / folder / (name + ".txt");
  SCOPED_TRACE(path.string());
  std::stringstream written;
  written << std::ifstream(path).rdbuf();
  std::string played;
  size_t commands = 0;
  for (std::string line; std::getline(written, line);) {
    const size_t indent = line.find_first_not_of(' ');
    if (line.starts_with("> ")) {
      ++commands;
      played += line + "\n";
      for (const std::string& output : interpreter(line.substr(2))) {
        played += "  " + output + "\n";
      }
    } else if (line.empty() || (indent != std::string::npos && line[indent] == '#')) {
      played += line + "\n";
    } else {
      ASSERT_TRUE(line.starts_with("  ")) << "neither command, output nor remark: " << line;
    }
  }
  ASSERT_GT(commands, 0u) << "the transcript is missing or has no command";
  if (std::getenv("KRAFTLAB_REWRITE") != nullptr ||
      std::getenv("KRAFTLAB_REWRITE_SCRIPTS") != nullptr) {  // another name for it
    std::ofstream(path) << played;
  }
  EXPECT_EQ(written.str(), played);
}

TranscriptCommand::TranscriptCommand(const std::string& line) {
  std::istringstream parts(line);
  for (std::string part; parts >> part;) {
    const size_t equals = part.find('=');
    if (equals != std::string::npos) {
      options[part.substr(0, equals)] = part.substr(equals + 1);
    } else if (verb.empty()) {
      verb = part;
    } else {
      words.push_back(part);
    }
  }
}

std::string TranscriptCommand::option(const std::string& key, const std::string& otherwise) const {
  const auto at = options.find(key);
  return at == options.end() ? otherwise : at->second;
}

int64_t TranscriptCommand::number(const std::string& key, int64_t otherwise) const {
  const auto at = options.find(key);
  return at == options.end() ? otherwise : std::stoll(at->second);
}

}  // namespace kafka::test
