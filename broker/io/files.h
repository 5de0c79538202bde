// PosixFiles: the core's Files on a real file system.
//
// A File is a path and an entry in a list ordered by last use. Its descriptor is opened at first
// use. When too many are open (descriptor_budget.h), the least recently used one is closed, so that
// 10,000 partitions work with `ulimit -n 1024`. A FileSlice, a PendingSync and a FileWriter share the
// descriptor with the File: it is closed when the last owner releases it. When descriptors are
// scarce, a PendingSync keeps only the path, and opens it when it runs.
//
//   File --> Descriptor(fd) <-- FileSlice, PendingSync, FileWriter
//     \__ list of Files with an open descriptor, most recently used first
//
// Removing a name is quick. Freeing the file's pages and blocks takes milliseconds, and the kernel does
// that when the last descriptor is closed. So remove() can leave a descriptor to another thread.
//
// If the drive refuses to rename or remove what is open, busy_paths.h closes the shared descriptors.
//
// Use it only on the core thread. Exceptions: using a PendingSync or a FileWriter, reading a slice,
// and closing a descriptor with its last owner.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/io/descriptor_budget.h"

namespace kafka {

class DiskThread;
class PosixFile;

class PosixFiles final : public Files {
 public:
  // Raises the soft limit of descriptors to the hard limit; returns the new limit.
  static size_t raise_descriptor_limit();

  // So many stay open, however few descriptors are left.
  static constexpr size_t cached_min = 8;

  explicit PosixFiles(size_t descriptor_limit);  // of the whole process
  ~PosixFiles() override;

  Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  Result<std::vector<DirectoryEntry>> list(const std::string& directory) override;
  Result<std::optional<FileStatus>> status(const std::string& path) override;
  Result<> make_directory(const std::string& path) override;
  Result<> rename(const std::string& from, const std::string& to) override;
  Result<> make_read_only(const std::string& path) override;
  Result<> set_modified(const std::string& path, int64_t wall_ms) override;
  Result<> remove(const std::string& path) override;
  Result<std::unique_ptr<PendingSync>> prepare_directory_sync(const std::string& path) override;
  Result<> sync_file_system(const std::string& path) override;
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;
  Result<size_t> read_slice(const FileSlice& slice, std::span<uint8_t> out) override;

  // From now on `thread` frees the space of removed files, a moment after remove() has returned.
  // The files that wait for it take at most an eighth of the descriptors.
  void free_space_on(DiskThread& thread) { freeing_thread_ = &thread; }

  DescriptorBudget& descriptors() { return *descriptors_; }
  size_t open_descriptors() const { return used_.size(); }

 private:
  friend class PosixFile;
  // Returns the error, and reports it to the listener if the disk is the cause.
  std::unexpected<Error> failed(std::string_view operation, const std::string& path,
                                int error) const;
  // Opens a descriptor. If the process has none left, closes cached ones and tries again.
  int open_descriptor(const std::string& path, int flags);
  void close_least_recently_used(size_t keep);
  // A descriptor that keeps the file's space in use; -1: remove() has to free it itself.
  int hold_space_of(const std::string& path) const;

  std::shared_ptr<DescriptorBudget> descriptors_;  // each open descriptor shares it
  std::list<PosixFile*> used_;  // Files with a descriptor, most recently used first
  DiskThread* freeing_thread_ = nullptr;
  size_t unfreed_files_ = 0;  // removed, and waiting for that thread
};

}  // namespace kafka
