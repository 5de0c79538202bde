// StarterLines: tells the lines that a learner has written from those of the lab's starters.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace kraftlab {

class StarterLines {
 public:
  // `starters` is a lab's folder `app`, and `solution` is the learner's folder.
  StarterLines(std::filesystem::path starters, std::filesystem::path solution)
      : starters_(std::move(starters)), solution_(std::move(solution)) {}

  // Returns whether this line of the learner's file, counted from 1, is in no starter's file of
  // that name. Indentation does not count.
  bool is_own(const std::string& file, int line);

 private:
  [[nodiscard]] std::set<int> own_lines_of(const std::string& file) const;

  std::filesystem::path starters_;
  std::filesystem::path solution_;
  std::map<std::string, std::set<int>> own_lines_;  // A stack trace can name a file many times.
};

}  // namespace kraftlab
