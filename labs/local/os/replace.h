// How a command replaces a folder or a file whose path the user may have chosen.
#pragma once

#include <filesystem>
#include <functional>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

// Fails if `target` is a source, is inside one or contains one, also by way of a link in a source.
// None of the paths has to exist.
kafka::Result<> check_no_overlap(const std::filesystem::path& target,
                                 const std::vector<std::filesystem::path>& sources);

struct Replacement {
  std::filesystem::path target;
  std::vector<std::filesystem::path> sources = {};  // The paths that `target` must not overlap.
  // Where the old folder is moved. If this is empty, the old folder is deleted.
  std::filesystem::path backup = {};
};

// `fill` writes a new folder beside the target, which then takes the target's place. If `fill` fails,
// throws a filesystem_error or is interrupted, the target stays as it was; likewise if the backup
// cannot be made. No old file is deleted before the backup is whole, and a later error names it.
kafka::Result<> replace_folder(
    const Replacement& plan,
    const std::function<kafka::Result<>(const std::filesystem::path&)>& fill);

// Returns a path such as STEM-20261231-235959, with a number appended if that exists.
std::filesystem::path unused_backup_path(const std::filesystem::path& stem);

// Fails if the file holds something other than earlier output, which has that beginning or extension.
kafka::Result<> check_overwritable(const std::filesystem::path& file, std::string_view beginning,
                                   std::string_view extension);

}  // namespace kraftlab
