#include "broker/io/user_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace kafka {
namespace {

using namespace std::string_literals;

std::string refusal_of(const std::string& bytes) {
  const auto decoded = decode_user_text(bytes);
  return decoded ? "accepted" : decoded.error().message;
}

TEST(UserText, EveryFormatGivesTheSameTextAndItsOwnBytesBack) {
  for (const auto encoding : {TextEncoding::Utf8, TextEncoding::Utf16Le, TextEncoding::Utf16Be}) {
    for (const bool has_mark : {false, true}) {
      for (const std::string_view end : {"\n", "\r\n", "\r"}) {
        const TextFormat format{encoding, has_mark, end};
        const std::string saved = "a=é"s.append(end).append("b=ক😀").append(end);
        const UserText decoded = decode_user_text(encode_user_text(saved, format)).value();
        EXPECT_EQ(decoded.text, "a=é\nb=ক😀\n");
        EXPECT_EQ(decoded.verbatim, saved);
        EXPECT_EQ(decoded.format, format);
      }
    }
  }
}

TEST(UserText, Utf16HasTheBytesOfTheStandard) {
  EXPECT_EQ(encode_user_text("a😀", {TextEncoding::Utf16Le, true}), "\xFF\xFE\x61\0=\xD8\0\xDE"s);
  EXPECT_EQ(encode_user_text("a😀", {TextEncoding::Utf16Be, false}), "\0a\xD8=\xDE\0"s);
}

TEST(UserText, Latin1AndMixedLineEndsStayAsTheyAre) {
  const std::string bytes = "a=caf\xE9\r\nb=1\n\xEF\xBB\xBFz=2";
  const UserText decoded = decode_user_text(bytes).value();
  EXPECT_EQ(decoded.text, "a=caf\xE9\nb=1\nz=2");
  EXPECT_EQ(encode_user_text(decoded.verbatim, decoded.format), bytes);
  EXPECT_EQ(decode_user_text("").value().text, "");
}

TEST(UserText, ARefusalNamesTheEncoding) {
  EXPECT_TRUE(refusal_of("\xFF\xFE\0\0z\0\0\0"s).contains("UTF-32"));
  EXPECT_TRUE(refusal_of("\0\0\0z"s).contains("UTF-32"));
  EXPECT_TRUE(refusal_of("\xFF\xFEz\0y"s).contains("broken UTF-16"));
  EXPECT_TRUE(refusal_of("\xFF\xFE\n\0=\xD8z\0"s).contains("broken UTF-16: line 2"));
  EXPECT_TRUE(refusal_of("\xFF\xFEz\0\n\0x=1\n"s).contains("its last line is in UTF-8"));
  EXPECT_TRUE(refusal_of("x=1\ny\0=\0"s).contains("line 2: it is not text, or a part"));
}

class UserFile : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(folder_); }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  void save(const std::string& name, const std::string& bytes) const {
    std::ofstream(folder_ / name) << bytes;
  }
  [[nodiscard]] std::string read(const std::string& name) const {
    const auto file = read_user_file(folder_ / name, 8);
    return !file ? file.error().message : *file ? (*file)->text : "missing";
  }

 private:
  std::filesystem::path folder_ = testing::TempDir() + "user_file_" + std::to_string(::getpid());
};

TEST_F(UserFile, IsFoundInOtherCapitalsUnlessThatIsAmbiguous) {
  EXPECT_EQ(read("answers.txt"), "missing");
  save("ANSWERS.TXT", "a=1\r\n");
  EXPECT_EQ(read("answers.txt"), "a=1\n");
  save("Answers.txt", "a=2");
  EXPECT_TRUE(read("answers.txt").contains("ANSWERS.TXT and Answers.txt differ only in capitals"));
  save("answers.txt", "a=3");
  EXPECT_EQ(read("answers.txt"), "a=3");
}

TEST_F(UserFile, AnAddedEndingIsNamed) {
  save("answers.txt.TXT", "a=1");
  EXPECT_TRUE(read("answers.txt").contains("the file is named answers.txt.TXT"));
}

TEST_F(UserFile, TheLimitHoldsForFilesAndDevices) {
  save("fits", "12345678");
  save("large", "123456789");
  EXPECT_EQ(read("fits"), "12345678");
  EXPECT_TRUE(read("large").contains("limit of 8 bytes"));
  EXPECT_TRUE(read("/dev/zero").contains("limit of 8 bytes"));
  EXPECT_TRUE(read(".").contains("Is a directory"));
}

}  // namespace
}  // namespace kafka
