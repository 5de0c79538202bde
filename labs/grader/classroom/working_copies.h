// Temporary copies of what learners hand in. The originals never change.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

// "anna" for anna.zip or anna.tar.gz; empty if the name is not that of an archive.
std::string archive_stem(const std::filesystem::path& file);

class WorkingCopies {
 public:
  WorkingCopies();
  WorkingCopies(const WorkingCopies&) = delete;
  WorkingCopies& operator=(const WorkingCopies&) = delete;
  ~WorkingCopies();  // removes them

  // A folder that is named after the archive. `skipped` gets links, and paths that lead outside.
  kafka::Result<std::filesystem::path> unpack(const std::filesystem::path& file,
                                              std::vector<std::string>& skipped,
                                              int64_t& bytes_left);

  // A copy whose scripts are executable, in UTF-8 and with LF. `repaired` gets the names of the others.
  kafka::Result<std::filesystem::path> repair(const std::filesystem::path& solution,
                                              std::vector<std::string>& repaired);

 private:
  std::filesystem::path new_folder(const std::string& name);

  std::string root_;
  int count_ = 0;
};

}  // namespace kraftlab
