// What the owners of descriptors see when a drive refuses to change a path that is open.
#include "broker/io/busy_paths.h"

#include <gtest/gtest.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <string>

#include "broker/io/files.h"

namespace kafka {
namespace {

class BusyPathsTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string name = (std::filesystem::temp_directory_path() / "busy-test-XXXXXX").string();
    root_ = std::filesystem::canonical(::mkdtemp(name.data())).string();
    from_ = root_ + "/t-1";
    to_ = root_ + "/t-1.deleted";
    ASSERT_TRUE(files_.make_directory(from_));
  }
  void TearDown() override { std::filesystem::remove_all(root_); }

  // Runs `change` unless this process has a descriptor for `from_`, or below it.
  std::function<int()> on_windows(std::function<int()> change) const {
    return [this, change = std::move(change)] {
      for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd")) {
        if ((std::filesystem::read_symlink(entry).string() + "/").starts_with(from_ + "/")) {
          errno = EACCES;
          return -1;
        }
      }
      return change();
    };
  }
  int rename_on_windows() const {
    return change_busy_path(from_, to_,
                            on_windows([this] { return std::rename(from_.c_str(), to_.c_str()); }));
  }

  FileSlice slice_of_new_file(const std::string& path, std::string_view text) {
    EXPECT_TRUE(write_file(files_, path, text));
    const auto file = files_.open(path, OpenMode::Existing).value();
    return file->slice(0, static_cast<int32_t>(text.size())).value();
  }
  std::string text_of(const FileSlice& slice) {
    Bytes bytes(static_cast<size_t>(slice.length));
    bytes.resize(files_.read_slice(slice, bytes).value());
    return {bytes.begin(), bytes.end()};
  }

  std::string root_;
  std::string from_;
  std::string to_;
  PosixFiles files_{64};
};

TEST_F(BusyPathsTest, SlicesWritersAndSyncsGoOnAfterTheRename) {
  const FileSlice slice = slice_of_new_file(from_ + "/a", "abc");
  const auto writer = files_.open(from_ + "/a", OpenMode::Existing).value()->prepare_writes();
  const auto sync = files_.prepare_directory_sync(from_);
  ASSERT_EQ(rename_on_windows(), 0);
  EXPECT_TRUE(writer.value()->write_at(0, Bytes{'x'}));
  EXPECT_TRUE(sync.value()->run());
  EXPECT_EQ(text_of(slice), "xbc");
  EXPECT_EQ(read_file(files_, to_ + "/a").value(), "xbc");
}

TEST_F(BusyPathsTest, ASliceOfARemovedFileGetsNoBytesOfItsSuccessor) {
  const FileSlice removed = slice_of_new_file(from_ + "/a", "old");
  ASSERT_TRUE(files_.remove(from_ + "/a"));
  const FileSlice successor = slice_of_new_file(from_ + "/a", "new");
  ASSERT_EQ(rename_on_windows(), 0);
  EXPECT_EQ(text_of(removed), "");
  EXPECT_EQ(text_of(successor), "new");
}

TEST_F(BusyPathsTest, ADirectoryIsRemovedAlthoughItsRemovedFileIsOpen) {
  const FileSlice slice = slice_of_new_file(from_ + "/a", "abc");
  ASSERT_TRUE(files_.remove(from_ + "/a"));
  EXPECT_EQ(change_busy_path(from_, "", on_windows([this] { return std::remove(from_.c_str()); })),
            0);
  EXPECT_FALSE(std::filesystem::exists(from_));
}

TEST_F(BusyPathsTest, ADirectoryWhoseNameBeginsTheSameIsLeftAlone) {
  ASSERT_TRUE(files_.make_directory(from_ + "0"));
  const FileSlice other = slice_of_new_file(from_ + "0/a", "other");
  const FileSlice slice = slice_of_new_file(from_ + "/a", "abc");
  ASSERT_EQ(rename_on_windows(), 0);
  EXPECT_EQ(text_of(other), "other");
}

TEST_F(BusyPathsTest, ARefusalForAnotherReasonChangesNothing) {
  const FileSlice slice = slice_of_new_file(from_ + "/a", "abc");
  const auto refuse = [] {
    errno = EACCES;
    return -1;
  };
  EXPECT_EQ(change_busy_path(from_, to_, refuse), EACCES);
  EXPECT_EQ(text_of(slice), "abc");
}

}  // namespace
}  // namespace kafka
