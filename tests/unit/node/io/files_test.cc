// PosixFiles on a real file system.
#include "broker/io/files.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <numeric>
#include <utility>
#include <vector>

#include "protocol/record_batch.h"
#include "tests/unit/node/stepwise_disk.h"

namespace kafka {
namespace {

class PosixFilesTest : public ::testing::Test {
 protected:
  PosixFilesTest() {
    // On the build's disk, because tests/run makes TMPDIR a tmpfs.
    std::string name = (std::filesystem::current_path() / "files-test-XXXXXX").string();
    path_ = ::mkdtemp(name.data());
  }
  ~PosixFilesTest() override { std::filesystem::remove_all(path_); }

  std::string path_;
  PosixFiles files_{16};  // files may have half of them
};

TEST_F(PosixFilesTest, PartsAreWrittenOneAfterAnother) {
  const auto file = *files_.open(path_ + "/a", OpenMode::CreateIfMissing);
  std::vector<Bytes> bytes;
  std::vector<std::span<const uint8_t>> parts;
  Bytes expected;
  for (size_t i = 0; i < 40; ++i) {  // more than one system call takes
    bytes.emplace_back(i * 3 % 11, static_cast<uint8_t>(i));
    expected.insert(expected.end(), bytes.back().begin(), bytes.back().end());
  }
  for (const Bytes& part : bytes) {
    parts.emplace_back(part);
  }
  ASSERT_TRUE(file->write_at(0, parts).has_value());
  Bytes read(expected.size() + 10);
  EXPECT_EQ(*file->read_at(0, read), expected.size());
  read.resize(expected.size());
  EXPECT_EQ(read, expected);
  ASSERT_TRUE(file->truncate(5).has_value());
  EXPECT_EQ(*file->size(), 5);
  EXPECT_TRUE(file->sync().has_value());
}

TEST_F(PosixFilesTest, DescriptorsAreBoundedAndReopenedAtNeed) {
  std::vector<std::shared_ptr<File>> all;
  for (uint8_t i = 0; i < 100; ++i) {
    all.push_back(*files_.open(path_ + "/" + std::to_string(i), OpenMode::CreateIfMissing));
    ASSERT_TRUE(all.back()->write_at(0, Bytes{i}).has_value());
    ASSERT_LE(files_.open_descriptors(), 8u);
  }
  for (uint8_t i = 0; i < 100; ++i) {
    Bytes byte(1);
    ASSERT_EQ(*all[i]->read_at(0, byte), 1u);
    ASSERT_EQ(byte[0], i);
    ASSERT_LE(files_.open_descriptors(), 8u);
  }
}

TEST_F(PosixFilesTest, SyncsOfManyFilesKeepFewDescriptors) {
  const auto in_use = [] {
    return std::ranges::distance(std::filesystem::directory_iterator("/proc/self/fd"));
  };
  const auto before = in_use();
  std::vector<std::unique_ptr<PendingSync>> syncs;
  for (int i = 0; i < 100; ++i) {
    const auto file = *files_.open(path_ + "/" + std::to_string(i), OpenMode::CreateIfMissing);
    syncs.push_back(*file->prepare_sync());
    syncs.push_back(*files_.prepare_directory_sync(path_));
  }
  EXPECT_LE(in_use() - before, 8);
  ASSERT_TRUE(files_.remove(path_ + "/99"));
  for (const auto& sync : syncs) {
    EXPECT_TRUE(sync->run());
  }
}

TEST_F(PosixFilesTest, ASliceOutlivesItsFileItsNameAndTheCache) {
  FileSlice slice;
  {
    const auto file = *files_.open(path_ + "/a", OpenMode::CreateIfMissing);
    ASSERT_TRUE(file->write_at(0, Bytes{1, 2, 3, 4}).has_value());
    slice = *file->slice(1, 2);
  }
  ASSERT_TRUE(files_.remove(path_ + "/a").has_value());
  EXPECT_EQ(files_.open_descriptors(), 0u);
  Bytes bytes(2);
  EXPECT_EQ(*files_.read_slice(slice, bytes), 2u);
  EXPECT_EQ(bytes, (Bytes{2, 3}));
}

TEST_F(PosixFilesTest, AWriterOutlivesItsFileAndNeverTouchesAnotherOfThatName) {
  const std::string path = path_ + "/a";
  const auto writer = *(*files_.open(path, OpenMode::CreateEmpty))->prepare_writes();
  ASSERT_TRUE(writer->write_at(0, bytes_of("one")));
  ASSERT_TRUE(writer->write_at(3, bytes_of("two")));
  EXPECT_EQ(read_file(files_, path).value(), "onetwo");
  ASSERT_TRUE(files_.remove(path));
  ASSERT_TRUE(write_file(files_, path, "new"));
  EXPECT_TRUE(writer->write_at(0, bytes_of("late")));
  EXPECT_EQ(read_file(files_, path).value(), "new");
  const auto failed = writer->write_at(-1, bytes_of("x"));
  ASSERT_FALSE(failed);
  EXPECT_EQ(failed.error().message, "write " + path + ": Invalid argument");
}

TEST_F(PosixFilesTest, AMissingFileShowsAtItsFirstUse) {
  const auto file = *files_.open(path_ + "/nothing", OpenMode::Existing);
  Bytes byte(1);
  const auto read = file->read_at(0, byte);
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().code, ErrorCode::KafkaStorageError);
  EXPECT_EQ(read.error().message, "open " + path_ + "/nothing: No such file or directory");
  EXPECT_EQ(*files_.status(path_ + "/nothing"), std::nullopt);
}

TEST_F(PosixFilesTest, AFullDiskIsReportedWithPathAndReason) {
  if (!std::filesystem::exists("/dev/full")) {
    GTEST_SKIP() << "no /dev/full";
  }
  const auto file = *files_.open("/dev/full", OpenMode::Existing);
  const auto written = file->write_at(0, Bytes{1});
  ASSERT_FALSE(written.has_value());
  EXPECT_EQ(written.error().message, "write /dev/full: No space left on device");
}

TEST_F(PosixFilesTest, TheListenerCanTellADiskThatFailsFromAFullOne) {
  std::vector<std::string> heard;
  std::vector<std::string> heard_full;
  files_.on_failure([&](const std::string& path, const Error&, Files::Cause cause) {
    (cause == Files::Cause::Full ? heard_full : heard).push_back(path);
  });
  const auto full = *files_.open("/dev/full", OpenMode::Existing);
  EXPECT_FALSE(full->write_at(0, Bytes{1}).has_value());
  EXPECT_TRUE(files_.make_directory(path_ + "/d").has_value());
  EXPECT_FALSE(files_.make_directory(path_ + "/d").has_value());
  EXPECT_EQ(*files_.status(path_ + "/nothing"), std::nullopt);
  EXPECT_TRUE(heard.empty());
  EXPECT_EQ(heard_full, std::vector<std::string>{"/dev/full"});
  EXPECT_FALSE(files_.open(path_ + "/gone/new", OpenMode::CreateEmpty).has_value());
  EXPECT_FALSE(files_.open(path_ + "/d", OpenMode::CreateEmpty).has_value());
  EXPECT_EQ(heard, (std::vector<std::string>{path_ + "/gone/new", path_ + "/d"}));
}

TEST_F(PosixFilesTest, DirectoriesAreListedRenamedAndRemoved) {
  ASSERT_TRUE(files_.make_directory(path_ + "/d").has_value());
  EXPECT_FALSE(files_.make_directory(path_ + "/d").has_value());
  ASSERT_TRUE(write_file_atomically(files_, path_ + "/d/f", "text").has_value());
  const auto entries = *files_.list(path_ + "/d");
  ASSERT_EQ(entries.size(), 1u);
  EXPECT_EQ(entries[0].name, "f");
  EXPECT_FALSE(entries[0].is_directory);
  EXPECT_TRUE((*files_.list(path_))[0].is_directory);
  ASSERT_TRUE(files_.rename(path_ + "/d", path_ + "/e").has_value());
  EXPECT_EQ(**read_file(files_, path_ + "/e/f"), "text");
  EXPECT_FALSE(files_.remove(path_ + "/e").has_value());  // not empty
  ASSERT_TRUE(remove_tree(files_, path_ + "/e").has_value());
  EXPECT_TRUE(files_.list(path_)->empty());
  EXPECT_TRUE(files_.sync_directory(path_).has_value());
}

TEST_F(PosixFilesTest, ALockIsExclusiveUntilItIsDropped) {
  auto lock = files_.lock(path_ + "/.lock");
  ASSERT_TRUE(lock.has_value());
  ASSERT_NE(*lock, nullptr);
  EXPECT_EQ(files_.lock(path_ + "/.lock").value(), nullptr);
  lock->reset();
  EXPECT_NE(files_.lock(path_ + "/.lock").value(), nullptr);
}

// Files of this process below `directory` that have lost their name, and still take space.
int removed_but_open(const std::string& directory) {
  int count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
    std::error_code closed;
    const std::string target = std::filesystem::read_symlink(entry, closed);
    count += target.starts_with(directory) && target.ends_with("(deleted)") ? 1 : 0;
  }
  return count;
}

TEST_F(PosixFilesTest, AnotherThreadFreesTheSpaceOfSomeRemovedFiles) {
  StepwiseDisk thread;
  files_.free_space_on(thread);
  for (int round = 0; round < 2; ++round) {
    for (const char* name : {"/a", "/b", "/c"}) {
      ASSERT_TRUE(write_file_atomically(files_, path_ + name, std::string(10'000, 'x')));
      ASSERT_TRUE(files_.remove(path_ + name));
    }
    EXPECT_TRUE(files_.list(path_)->empty());
    EXPECT_EQ(removed_but_open(path_), 2);  // an eighth of the descriptors
    while (thread.run_next()) {
    }
    EXPECT_EQ(removed_but_open(path_), 0);
  }
  EXPECT_FALSE(files_.remove(path_ + "/a"));
  EXPECT_FALSE(thread.run_next());
}

TEST_F(PosixFilesTest, ADeniedFileNamesWhoseItIs) {
  const uid_t own = ::geteuid();
  constexpr uid_t nobody = 65534;
  if (own == 0) {
    ASSERT_EQ(::seteuid(nobody), 0);
  }
  const auto lock = files_.lock("/etc/.lock");
  ASSERT_EQ(::seteuid(own), 0);
  ASSERT_FALSE(lock);
  EXPECT_TRUE(lock.error().message.starts_with(
      "create /etc/.lock: Permission denied (/etc belongs to root, and this process runs as "))
      << lock.error().message;
}

}  // namespace
}  // namespace kafka
