// The translations of the comments in a lab's starters. comments.ru.toml has a line
// "English text" = "Russian text" for each piece of a comment.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "labs/grader/course/catalog.h"

namespace kraftlab {

// Each translation, by its English text.
using StarterComments = std::map<std::string, std::string>;

// The result is empty if the lab has no file for this language.
Result<StarterComments> load_starter_comments(const LabFiles& lab, const std::string& language);

// Translates the comments in `folder`, which is a new copy of a starter.
Result<> translate_starter(const StarterComments& comments, const std::filesystem::path& folder);

}  // namespace kraftlab
