// FolderWatch: tells when a file in a folder was saved. The folder may be moved away and made anew, as
// `./lab reset` does: then its successor is watched.
//
// Thread: one. Linux (inotify).
#pragma once

#include <filesystem>
#include <memory>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

class FolderWatch {
 public:
  static Result<std::unique_ptr<FolderWatch>> start(const std::filesystem::path& folder);

  FolderWatch(const FolderWatch&) = delete;
  FolderWatch& operator=(const FolderWatch&) = delete;
  ~FolderWatch();

  // True when something was saved, or the folder is a new one; -1 waits without a limit.
  bool wait_ms(int timeout_ms);

 private:
  FolderWatch(int fd, std::filesystem::path folder) : fd_(fd), folder_(std::move(folder)) {}

  void watch_folder();
  bool take_events();

  int fd_;
  std::filesystem::path folder_;
  int watched_ = -1;  // the folder's watch; -1: it does not exist now
  int parent_ = -1;
};

}  // namespace kraftlab
