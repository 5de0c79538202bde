#include "labs/grader/run/starter_lines.h"

#include <system_error>
#include <vector>

#include "broker/base/text.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

// The learner's program may have replaced the file with a link, a pipe or a huge file.
std::vector<std::string> trimmed_source_lines(const std::filesystem::path& file) {
  std::error_code unreadable;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, unreadable)) ||
      std::filesystem::file_size(file, unreadable) > source_file_bytes_max) {
    return {};
  }
  std::vector<std::string> lines = split_at('\n', read_file(file));
  for (std::string& line : lines) {
    line = std::string(kafka::trim(line));
  }
  return lines;
}

}  // namespace

bool StarterLines::is_own(const std::string& file, int line) {
  if (!own_lines_.contains(file)) {
    own_lines_[file] = own_lines_of(file);
  }
  return own_lines_[file].contains(line);
}

std::set<int> StarterLines::own_lines_of(const std::string& file) const {
  std::set<std::string> given;
  for (const std::string& name : source_files_in(starters_)) {
    if (name == file || name.ends_with("/" + file)) {
      given.insert_range(trimmed_source_lines(starters_ / name));
    }
  }
  std::set<int> own;
  for (int number = 1; const std::string& line : trimmed_source_lines(solution_ / file)) {
    if (!given.contains(line)) {
      own.insert(number);
    }
    ++number;
  }
  return own;
}

}  // namespace kraftlab
