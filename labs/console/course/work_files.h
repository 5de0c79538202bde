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

inline constexpr size_t work_file_bytes_max = 256 << 10;
inline constexpr size_t work_files_max = 40;

// `files`, each with `name`, and `text` and `version` or else `why_not`; the number of `omitted` ones.
json read_work_files(const std::filesystem::path& folder);

// {"name", "text", "version"}; the version of a file that does not exist is "". Returns the new one.
json save_work_file(const std::filesystem::path& folder, const json& wanted);

}  // namespace kraftlab::console
