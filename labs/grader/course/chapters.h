// Chapters: the order of all labs (labs/chapters.toml). path.h has the way for a new learner.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"
#include "labs/grader/course/progress.h"

namespace kraftlab {

struct ChapterLab {
  LabFiles files;
  int minutes = 0;  // an estimate; 0: none
};

struct Chapter {
  std::string title;  // a message of the grader's catalog
  std::vector<ChapterLab> labs;
};

// Every lab of the folder, once. A class may have fewer labs than chapters.toml names, or more: an
// empty chapter is left out, and the labs that no chapter names make a last one.
Result<std::vector<Chapter>> load_chapters(const std::filesystem::path& labs_folder);

// The first lab behind lab `after` that is not passed, else the first such before it. Without
// `after`, the first of the course. Null: there is none.
const LabFiles* next_lab(const std::vector<Chapter>& chapters, const Progress& progress,
                         const std::string& after = "");

}  // namespace kraftlab
