// Chapters: the order of all labs (labs/chapters.toml). path.h has the ways through them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

struct ChapterLab {
  LabFiles files;
  int minutes = 0;  // The estimated time for the lab, or 0 without an estimate.
};

struct Chapter {
  std::string title;  // The English title, which is a message id in the grader's translations.
  std::vector<ChapterLab> labs;
};

// Returns chapters that contain each lab of the folder once. A class may have fewer labs than
// chapters.toml names, or more: an empty chapter is left out, and the labs that no chapter names
// form a last chapter.
Result<std::vector<Chapter>> load_chapters(const std::filesystem::path& labs_folder);

}  // namespace kraftlab
