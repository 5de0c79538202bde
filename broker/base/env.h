// The core's interface to files and random numbers. Time is not here:
// callers of the core pass now_ms (time_ms.h).
//
// broker/io/files.h implements Files on POSIX. tests/sim/sim_files.h implements it in memory, with
// faults, for tests and simulations. There is no other layer between the log and a disk, so a test
// that replaces Files controls the result of every write, fsync and rename.
//
// Rules for both implementations:
//   - Every failure is an Error with code KafkaStorageError. Its message names the operation,
//     the path and the system's reason ("write /data/t-0/…log: No space left on device").
//   - A File is a name and, when needed, an open descriptor. Opening an existing file costs no
//     system call until its first use. Open descriptors are limited and reused, so you may keep any
//     number of Files.
//   - Drop a File before it or its directory is renamed or removed: a Windows drive demands that.
//   - All calls come from the core thread, except those of a PendingSync or a FileWriter, and reading
//     a FileSlice.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/result.h"
#include "protocol/wire.h"  // FileSlice

namespace kafka {

// An fsync that can run on another thread. Until it has run, rename its file only to delete it.
class PendingSync {
 public:
  virtual ~PendingSync() = default;
  virtual Result<> run() = 0;  // blocks; any thread; at most once
};

// Writes to one file from another thread; it keeps the descriptor open itself.
class FileWriter {
 public:
  virtual ~FileWriter() = default;
  // Blocks; any thread, one at a time. After a failure any prefix may have been written.
  virtual Result<> write_at(int64_t position, std::span<const uint8_t> bytes) = 0;
};

class File {
 public:
  virtual ~File() = default;

  virtual const std::string& path() const = 0;
  virtual Result<int64_t> size() = 0;

  // Reads out.size() bytes at `position`; returns fewer only where the file ends.
  virtual Result<size_t> read_at(int64_t position, std::span<uint8_t> out) = 0;

  // Writes all parts in order from `position` on, with one system call if the disk takes them all.
  // After a failure any prefix may have been written.
  virtual Result<> write_at(int64_t position, std::span<const std::span<const uint8_t>> parts) = 0;
  Result<> write_at(int64_t position, std::span<const uint8_t> bytes) {
    return write_at(position, std::span<const std::span<const uint8_t>>(&bytes, 1));
  }
  virtual Result<std::unique_ptr<FileWriter>> prepare_writes() = 0;

  // Truncates the file; a size above the current one is an error.
  virtual Result<> truncate(int64_t size) = 0;

  // Makes contents and size durable (fdatasync).
  virtual Result<std::unique_ptr<PendingSync>> prepare_sync() = 0;
  Result<> sync();  // prepares and runs it here

  // A range of this file for a response. It stays readable after the File is dropped and after the
  // path is renamed or removed. Do not truncate these bytes while a client may still receive them.
  virtual Result<FileSlice> slice(int64_t position, int32_t length) = 0;
};

// An exclusive lock on a file, held until destruction or the end of the process.
class FileLock {
 public:
  virtual ~FileLock() = default;
};

struct DirectoryEntry {
  std::string name;
  bool is_directory = false;
};

struct FileStatus {
  int64_t size = 0;
  int64_t modified_ms = 0;
  bool is_directory = false;
  uint32_t identity = 0;  // of what has the name now: a replacement has another one
};

enum class OpenMode {
  Existing,         // for reading and writing; a missing file shows at the first use
  CreateIfMissing,  // created right away
  CreateEmpty,      // created right away; old contents are dropped
};

class Files {
 public:
  virtual ~Files() = default;

  virtual Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) = 0;

  // Names in no particular order, without "." and "..".
  virtual Result<std::vector<DirectoryEntry>> list(const std::string& directory) = 0;
  // nullopt if the path does not exist.
  virtual Result<std::optional<FileStatus>> status(const std::string& path) = 0;
  virtual Result<> make_directory(const std::string& path) = 0;  // the parent must be there
  virtual Result<> rename(const std::string& from, const std::string& to) = 0;
  virtual Result<> make_read_only(const std::string& path) = 0;  // for its owner alone: mode 0400
  virtual Result<> remove(const std::string& path) = 0;          // a file or an empty directory
  virtual Result<> set_modified(const std::string& path, int64_t wall_ms) = 0;
  // Makes the names in a directory durable: files created, renamed and removed there.
  virtual Result<std::unique_ptr<PendingSync>> prepare_directory_sync(const std::string& path) = 0;
  Result<> sync_directory(const std::string& path);
  // Makes everything durable on the file system of `path`, with one call. Cheaper than many fsyncs,
  // but more expensive than one, because it includes other programs' data.
  virtual Result<> sync_file_system(const std::string& path) = 0;
  // Null if another process (or another lock of this one) holds it.
  virtual Result<std::unique_ptr<FileLock>> lock(const std::string& path) = 0;
  // Copies the bytes of a slice, for readers that cannot pass it to the kernel.
  virtual Result<size_t> read_slice(const FileSlice& slice, std::span<uint8_t> out) = 0;

  // Called after every operation that failed because of the disk, or because a file was removed
  // from outside. Not called after errors of the process (no free descriptor), nor for a
  // PendingSync or a FileWriter, whose caller gets the result. So no caller has to report disk failures.
  enum class Cause : uint8_t { Broken, Full };
  using FailureListener = std::function<void(const std::string& path, const Error& error, Cause)>;
  virtual void on_failure(FailureListener listener) { failure_listener_ = std::move(listener); }

 protected:
  void note_failure(const std::string& path, const Error& error, Cause cause) const {
    if (failure_listener_) {
      failure_listener_(path, error, cause);
    }
  }

 private:
  FailureListener failure_listener_;
};

// Reads a whole small file (checkpoints, properties): nullopt if it does not exist,
// an error if it is larger than `limit_bytes`.
Result<std::optional<std::string>> read_file(Files& files, const std::string& path,
                                             size_t limit_bytes = 64 << 20);
Result<> write_file(Files& files, const std::string& path, std::string_view contents);
// Writes path.tmp, fsyncs it if asked to, renames it: readers see the old file or the new one.
Result<> write_file_atomically(Files& files, const std::string& path, std::string_view contents,
                               bool sync = true);
// Removes a directory and everything in it. Missing things are not an error.
Result<> remove_tree(Files& files, const std::string& path);

// Randomness is passed in, so that a run can be repeated from its seed.
class Random {
 public:
  virtual ~Random() = default;
  virtual uint64_t next() = 0;
  // Uniform enough for jitter and ids: [0, bound), 0 when bound is 0.
  uint64_t below(uint64_t bound) { return bound == 0 ? 0 : next() % bound; }
};

// splitmix64: the same sequence for the same seed, everywhere. Seed it from the system's entropy
// in a real broker.
class SeededRandom : public Random {
 public:
  explicit SeededRandom(uint64_t seed) : state_(seed) {}
  uint64_t next() override {
    uint64_t z = (state_ += 0x9e3779b97f4a7c15ULL);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
    return z ^ (z >> 31);
  }

 private:
  uint64_t state_;
};

}  // namespace kafka
