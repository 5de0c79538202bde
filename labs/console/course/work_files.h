// The files in a learner's folder of one lab, for the editor of the page.
//
// Only regular files in that folder and below it are read or written, and no link is followed. A save
// replaces the file with a new one, so it is never half written, and a hard link keeps its old text.
// It names the `version` that it began from: what another editor has saved since is not overwritten.
//
// Thread: any; one save at a time.
#pragma once

#include <cstddef>
#include <filesystem>

#include "labs/console/server/http.h"

namespace kraftlab::console {

inline constexpr size_t work_files_max = 40;

// Returns `files`, and the number of `omitted` ones. Each file has `name`, and either `text` and
// `version`, or `why_not`.
json read_work_files(const std::filesystem::path& folder);

// Saves {"name", "text", "version"}, and returns the new version. A file that does not exist yet
// has the version "".
json save_work_file(const std::filesystem::path& folder, const json& wanted);

// Gives the file {"name", "version"} its "new_name". It never replaces another file.
json rename_work_file(const std::filesystem::path& folder, const json& wanted);

// Deletes the file {"name", "version"}.
json delete_work_file(const std::filesystem::path& folder, const json& wanted);

}  // namespace kraftlab::console
