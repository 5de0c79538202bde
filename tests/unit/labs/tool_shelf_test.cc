#include "labs/grader/course/tool_shelf.h"

#include "labs/local/os/text_file.h"
#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab {
namespace {

using ToolShelfTest = FolderTest;

TEST_F(ToolShelfTest, AHiddenToolCannotBeStartedUnderAnotherName) {
  std::filesystem::create_directories(folder_ / "bin");
  for (const std::string tool : {"kafka-dump-log", "kafka-run-class", "kafka-topics"}) {
    write("bin/" + tool, "the tool");
    write("bin/" + tool + ".sh", "the tool");
  }
  ASSERT_TRUE(fill_shelf(folder_ / "shelf", folder_, {"kafka-dump-log.sh"}));
  for (const char* name :
       {"kafka-dump-log", "kafka-dump-log.sh", "kafka-run-class", "kafka-run-class.sh"}) {
    EXPECT_TRUE(read_file(folder_ / "shelf" / name).contains("this lab hides")) << name;
  }
  EXPECT_EQ(read_file(folder_ / "shelf/kafka-topics"), "the tool");
}

}  // namespace
}  // namespace kraftlab
