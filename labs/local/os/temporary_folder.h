// TemporaryFolder: a private folder, which is removed however this program ends. It is in TMPDIR;
// without that in /dev/shm if 1 GB is free there, else in /tmp.
//
// A destructor does not run after SIGKILL. So a shell in a session of its own removes the folder, as
// soon as a pipe from this program closes.
#pragma once

#include <filesystem>
#include <memory>
#include <utility>

#include "labs/local/os/descriptor.h"
#include "labs/local/os/process.h"

namespace kraftlab {

class TemporaryFolder {
 public:
  static Result<std::unique_ptr<TemporaryFolder>> make();

  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder();  // Returns when the folder has been removed.

  const std::filesystem::path& path() const { return path_; }

 private:
  TemporaryFolder(std::filesystem::path path, Process remover, Descriptor pipe)
      : path_(std::move(path)), remover_(std::move(remover)), pipe_(std::move(pipe)) {}

  std::filesystem::path path_;
  Process remover_;
  Descriptor pipe_;
};

}  // namespace kraftlab
