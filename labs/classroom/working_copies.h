// Temporary copies of what learners hand in. The originals never change.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/local/os/archive_name.h"
#include "protocol/result.h"

namespace kraftlab {

// What may be unpacked for one learner, or for a class.
struct UnpackBudget {
  int files_max = 20'000;       // The limit for each archive.
  int64_t mebibytes_max = 256;  // The limit for all archives together.
  int64_t bytes_used = 0;
};

// The first paths in a zip file, as far as it can be read.
std::vector<std::filesystem::path> paths_in_zip(const std::filesystem::path& file);

class WorkingCopies {
 public:
  WorkingCopies();
  WorkingCopies(const WorkingCopies&) = delete;
  WorkingCopies& operator=(const WorkingCopies&) = delete;
  ~WorkingCopies();  // Removes all copies.

  // Unpacks the archive into a new folder that is named after it. Links, and paths that lead
  // outside, are left out and added to `skipped`.
  kafka::Result<std::filesystem::path> unpack(const std::filesystem::path& file,
                                              std::vector<std::string>& skipped,
                                              UnpackBudget& budget);

  // Returns a copy of the solution whose scripts are executable, in UTF-8 and with LF line ends.
  // `repaired` gets the names of the files that had to change.
  kafka::Result<std::filesystem::path> repair(const std::filesystem::path& solution,
                                              std::vector<std::string>& repaired);

  std::filesystem::path new_folder(const std::string& name);

 private:
  std::string root_;
  int count_ = 0;
};

}  // namespace kraftlab
