// A whole file as text.
#pragma once

#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <limits>
#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// Empty when there is no such file.
std::string read_file(const std::filesystem::path& path);
// What a growing file has after `offset`, but at most `length_max` bytes.
std::string read_file_from(const std::filesystem::path& path, size_t offset,
                           size_t length_max = std::numeric_limits<size_t>::max());

struct FileOptions {
  bool is_private = false;  // only its owner may read it; else it keeps the old file's permissions
  // For a path that the user chose: a link stays and its file is replaced, and a device or a pipe is
  // written to. Else the new file takes the place of any of them.
  bool follows_link = false;
  bool is_durable = false;                   // it is on the disk before it replaces the old file
  std::function<void()> before_rename = {};  // may throw to keep the old file
};

// Writes a draft beside the file, and renames it. So a reader finds the old content or all of the
// new, and a failure such as a full disk leaves the file as it was.
Result<> replace_file(const std::filesystem::path& path, std::string_view content,
                      const FileOptions& options = {});
// For content that is too large to hold twice.
Result<> replace_file(const std::filesystem::path& path,
                      const std::function<void(std::FILE*)>& write, const FileOptions& options);

// Writes in place: for a log, or a file that a failure may destroy. Not for a user's file.
Result<> write_run_file(const std::filesystem::path& path, std::string_view content,
                        bool append = false);

// For a recording: only its owner may read it. Without `append`, it uses replace_file.
Result<> write_private_file(const std::filesystem::path& path, std::string_view content,
                            bool append = false);

}  // namespace kraftlab
