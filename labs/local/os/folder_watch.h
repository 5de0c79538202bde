// FolderWatch: tells when one of a folder's source files was saved. The folder may be moved away and
// made anew, as `./lab reset` does: then its successor is watched.
//
// It compares the files' times and sizes ten times a second. inotify would miss what an editor on
// Windows saves, in WSL and in a folder that Docker shares.
//
// Thread: one.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

class FolderWatch {
 public:
  static Result<std::unique_ptr<FolderWatch>> start(const std::filesystem::path& folder);

  // True when something was saved since the last call, or the folder is a new one; -1 waits without
  // a limit.
  bool wait_ms(int timeout_ms);

 private:
  using Stamps = std::map<std::string, std::array<int64_t, 4>>;  // by the file's name

  explicit FolderWatch(std::filesystem::path folder) : folder_(std::move(folder)) {}

  std::optional<Stamps> look() const;  // none: the folder cannot be read now

  std::filesystem::path folder_;
  std::optional<Stamps> seen_;
};

}  // namespace kraftlab
