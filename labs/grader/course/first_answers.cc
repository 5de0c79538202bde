#include "labs/grader/course/first_answers.h"

#include <fstream>
#include <system_error>

namespace kraftlab {

std::string remember_answers(const std::filesystem::path& file, const Answers& now) {
  Answers first;
  std::ifstream kept(file);
  for (std::string line; std::getline(kept, line);) {
    const size_t mark = line.find('=');
    if (mark != line.npos) {
      first[line.substr(0, mark)] = line.substr(mark + 1);
    }
  }
  std::error_code error;  // a disk that keeps nothing costs the reminder, not the verdict
  std::filesystem::create_directories(file.parent_path(), error);
  std::ofstream keep(file, std::ios::app);
  std::string different;
  for (const auto& [name, answer] : now) {
    if (answer.empty()) {
      continue;
    }
    const auto [known, is_new] = first.try_emplace(name, answer);
    if (is_new) {
      keep << name << "=" << answer << "\n";
    } else if (known->second != answer) {
      different += (different.empty() ? "" : ", ") + name + "=" + known->second;
    }
  }
  return different;
}

}  // namespace kraftlab
