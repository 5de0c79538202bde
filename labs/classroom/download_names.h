// The entries of a download from a learning management system (LMS) begin with their owner:
//
//   Anna Smith_4711_assignsubmission_file/handed-in.zip     Moodle
//   Anna Smith_4711_assignsubmission_file_handed-in.zip     Moodle, without folders
//   smithanna_LATE_4711_90210_handed-in-1.zip               Canvas: the ids of the user and the file
//   LATE_anon_x7Kq2_90210_handed-in.zip                     Canvas, with anonymous grading
//   smithanna_4711_text.html, smithanna_4711_link.html      Canvas, without a file
//
// A learner's own files can look like those of Canvas, so only all names together show a download. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct UploadName {
  std::string learner;
  std::string id;
  std::string file_id;  // Only Canvas gives each file an id.
  std::string file;
  bool is_of_moodle = false;
  bool is_certain = false;  // True if nobody would give a file such a name by chance.
};

std::optional<UploadName> parse_upload_name(const std::string& text);

// "main.py" for "main (1).py" or "main-1.py", as browsers and Canvas name another copy of a file.
std::string without_copy_marks(const std::string& file);

// Returns the lab that a folder, an archive or an evidence file is named after, or null. A copy
// mark such as " (1)" is ignored.
const LabFiles* lab_named_by(const std::vector<LabFiles>& catalog, const std::string& file);

struct EntryName {
  std::string text;
  bool is_folder = false;
};

// Whether the entry is a folder, an archive or an evidence file. Hidden entries, and those that
// tools leave behind, hold no work.
bool can_hold_work(const EntryName& entry);

// Whether a folder with these entries is a download from an LMS. Beside other learners' entries, a
// folder with one owner is that learner's own. So a download with one submitter is recognized only
// if the folder `is_alone`.
bool is_download(const std::vector<LabFiles>& catalog, const std::vector<EntryName>& entries,
                 bool is_alone);

}  // namespace kraftlab
