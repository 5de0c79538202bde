// The copies of a lab's texts in its work folder: README.md, and the texts of its stages.
#pragma once

#include <filesystem>

#include "labs/grader/course/catalog.h"
#include "labs/grader/language/client.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// Writes each text in the learner's language, under its English name, which verdicts use. `folder`
// is about to become the work folder.
Result<> write_work_texts(const Places& places, const LabFiles& lab, Client client,
                          const std::filesystem::path& folder);

// Replaces the outdated copies that the learner has not edited, and names the other outdated ones.
// It reports on stderr, and never stops a command. True if it changed the work folder.
bool refresh_work_texts(const Places& places, const LabFiles& lab);

}  // namespace kraftlab
