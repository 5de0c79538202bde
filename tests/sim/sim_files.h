// SimFiles: a file system in memory for tests and simulations, with the faults of a real one.
//
// Each file has two images: what readers see, and what is on the disk's plates. An fsync copies
// the first to the second. Names are journaled: creating, renaming and removing is seen at once,
// and survives a power loss up to some point of the journal that lies at or behind the last fsync
// of a directory.
//
//   kill -9      nothing to do: drop every File and go on with the same SimFiles
//   power loss   power_loss(random): each unsynced sector of each file stays or goes by itself,
//                and so does the unsynced tail of the journal of names
//   full disk    space_left(bytes): the write that crosses it fails after a prefix (ENOSPC)
//   no descriptor  has_descriptor(hook): creating and listing fail while it says no (EMFILE)
//   bad disk     fail_next(operation, path part): the next such operation fails (EIO)
//   bit rot      flip_bit(path, position)
//   other hands  cut(path, size), exchange(path, path), and remove as anybody does it
//
// Like a Windows drive, it refuses to rename, replace or remove a File that is open, or a directory
// that has one. Slices, syncs and writers do not count: PosixFiles closes those (io/busy_paths.h).
//
// A FileSlice of this class has fd -1 and is read with Files::read_slice only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/env.h"

namespace kafka {

enum class FileOperation { Create, Read, Write, Truncate, Sync, Rename, Remove, List };

class SimFiles final : public Files {
 public:
  static constexpr size_t sector_bytes = 512;

  SimFiles() = default;

  // -- Faults --
  void fail_next(FileOperation operation, std::string path_part, int after = 0);
  // Paths that contain `elsewhere` are on a disk with room.
  void space_left(int64_t bytes, std::string elsewhere = "") {
    space_left_ = bytes;
    elsewhere_ = std::move(elsewhere);
    refused_writes_ = 0;
  }
  void space_unlimited() { space_left_ = unlimited; }
  void heal() { faults_.clear(); }  // what has not struck yet will not
  void power_loss(Random& random);
  void flip_bit(const std::string& path, int64_t position, int bit = 0);
  // Of what is on the disk's plates, too.
  void cut(const std::string& path, size_t size);
  void exchange(const std::string& path, const std::string& other);
  // Called before each operation. Who throws there ends the process in the middle of something.
  void before_each(std::function<void(FileOperation)> hook) { before_each_ = std::move(hook); }

  void has_descriptor(std::function<bool()> hook) { has_descriptor_ = std::move(hook); }
  // As on Linux: for a test that renames or removes the files of an open log.
  void allow_changing_open_files() { refuses_open_files_ = false; }

  // -- What a test looks at --
  int64_t refused_writes() const { return refused_writes_; }  // since space_left()
  void set_now_ms(int64_t now_ms) { now_ms_ = now_ms; }  // modification times
  bool exists(const std::string& path) const { return nodes_.contains(path); }
  Bytes contents(const std::string& path) const;
  void put(const std::string& path, std::span<const uint8_t> bytes);  // directories are made
  void copy_from(const SimFiles& other);                              // what its readers see
  std::vector<std::string> paths_under(std::string_view prefix) const;
  int64_t count(FileOperation operation) const;

  // -- Files --
  Result<std::shared_ptr<File>> open(const std::string& path, OpenMode mode) override;
  Result<std::vector<DirectoryEntry>> list(const std::string& directory) override;
  Result<std::optional<FileStatus>> status(const std::string& path) override;
  Result<> make_directory(const std::string& path) override;
  Result<> rename(const std::string& from, const std::string& to) override;
  Result<> make_read_only(const std::string& path) override;  // nothing to see here
  Result<> set_modified(const std::string& path, int64_t wall_ms) override;
  Result<> remove(const std::string& path) override;
  Result<std::unique_ptr<PendingSync>> prepare_directory_sync(const std::string& path) override;
  Result<> sync_file_system(const std::string& path) override;
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;
  Result<size_t> read_slice(const FileSlice& slice, std::span<uint8_t> out) override;

 private:
  friend class SimFile;
  struct Node {
    bool is_directory = false;
    Bytes bytes = {};    // what readers see
    Bytes durable = {};  // what survives a power loss for sure
    int64_t modified_ms = 0;
    bool locked = false;
    int open_files = 0;
  };
  using NodePtr = std::shared_ptr<Node>;
  using Tree = std::map<std::string, NodePtr>;  // by full path
  struct NameChange {                           // an entry of the journal
    std::string from;                           // empty: a new name
    std::string to;                             // empty: a removed one
    NodePtr node;
  };
  struct Fault {
    FileOperation operation;
    std::string path_part;
    int after;
  };

  static std::unexpected<Error> error(std::string_view operation, const std::string& path,
                                      std::string_view reason);
  // The failure listener does not hear of what fails on another thread.
  enum class Thread { Core, Other };
  // Counts the operation; the error it must end with, if there is one.
  Result<> attempt(FileOperation operation, const std::string& path, Thread thread = Thread::Core);
  Result<> check_closed(std::string_view operation, const std::string& path) const;
  static void apply(Tree& tree, const NameChange& change);
  void change_names(NameChange change);
  Result<NodePtr> find(std::string_view operation, const std::string& path) const;

  Tree nodes_;
  Tree durable_nodes_;
  std::vector<NameChange> journal_;  // changes that durable_nodes_ does not have yet
  std::vector<Fault> faults_;
  std::function<void(FileOperation)> before_each_;
  std::map<FileOperation, int64_t> counts_;
  static constexpr int64_t unlimited = INT64_MAX;
  int64_t space_left_ = unlimited;
  std::string elsewhere_;
  int64_t refused_writes_ = 0;
  std::function<bool()> has_descriptor_;
  bool refuses_open_files_ = true;
  int64_t now_ms_ = 0;
};

}  // namespace kafka
