// Finds programs and evidence in files that nobody vouches for: it follows no links, and has limits.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "labs/classroom/working_copies.h"
#include "labs/grader/course/catalog.h"

namespace kraftlab {

// Whether the entry is a regular file, and not a link to one.
bool is_plain_file(const std::filesystem::directory_entry& entry);
bool is_plain_folder(const std::filesystem::directory_entry& entry);

std::vector<std::filesystem::directory_entry> sorted_entries(const std::filesystem::path& folder);

struct FoundPath {
  std::filesystem::path path;
  // The path as the teacher sees it, because `path` may be that of a temporary copy.
  std::string name;
};

// What one learner handed in, found below a folder.
class Finder {
 public:
  // Without `copies`, archives are ignored.
  Finder(const std::vector<LabFiles>& catalog, const std::string& lab, WorkingCopies* copies)
      : catalog_(catalog), lab_(lab), copies_(copies) {}

  // Searches the entry for work. `name` is its path as the teacher sees it. A folder without any
  // work is ignored as a whole.
  void look(const std::filesystem::directory_entry& entry, const std::filesystem::path& name,
            int depth = 0);

  size_t count() const { return evidence.size() + programs_; }

  std::vector<FoundPath> evidence;
  std::map<std::string, std::vector<FoundPath>> solutions;  // The programs found, by lab id.
  std::vector<std::string> ignored;
  std::vector<std::string> problems;

 private:
  void look_in_folder(const std::filesystem::path& folder, const std::filesystem::path& name,
                      int depth);
  void look_in_archive(const std::filesystem::path& file, const std::filesystem::path& name,
                       int depth);

  const std::vector<LabFiles>& catalog_;
  const std::string& lab_;
  WorkingCopies* copies_;
  size_t programs_ = 0;
  size_t seen_ = 0;
  UnpackBudget budget_;
};

}  // namespace kraftlab
