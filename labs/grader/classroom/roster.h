// Whose work is where. Each entry of the class's folder is a learner, except in the download of a
// learning management system (LMS), whose entries begin with their owner:
//
//   Anna Smith_4711_assignsubmission_file/handed-in.zip     Moodle
//   Anna Smith_4711_assignsubmission_file_handed-in.zip     Moodle, without folders
//   smithanna_LATE_4711_90210_handed-in-1.zip               Canvas; "-1" marks a second upload
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/classroom/working_copies.h"
#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct Roster {
  std::map<std::string, std::vector<std::filesystem::directory_entry>> learners = {};
  std::vector<std::string> unclaimed = {};  // work on a lab, beside the learners
  std::vector<std::string> ignored = {};
};

// `path` is a folder or an archive. It is itself the only learner if its entries are labs.
kafka::Result<Roster> roster_of(const std::vector<LabFiles>& catalog,
                                const std::filesystem::path& path, const std::string& lab,
                                WorkingCopies& copies);

}  // namespace kraftlab
