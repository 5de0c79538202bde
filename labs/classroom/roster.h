// Maps a class's folder to the learners and their work. Each entry of the class's folder is a
// learner, except in the download of a learning management system (download_names.h). Each entry
// gets into one of the roster's lists.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "labs/classroom/working_copies.h"
#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct Roster {
  std::map<std::string, std::vector<std::filesystem::directory_entry>> learners = {};
  std::vector<std::string> unclaimed = {};  // Work on a lab that belongs to no learner.
  std::vector<std::string> ignored = {};
  std::vector<std::string> downloads = {};  // The entries that hold several learners' work.
};

// Reads the class in `path`, which is a folder or an archive. If its entries are labs, `path` is
// itself the only learner.
kafka::Result<Roster> roster_of(const std::vector<LabFiles>& catalog,
                                const std::filesystem::path& path, const std::string& lab,
                                WorkingCopies& copies);

}  // namespace kraftlab
