#include "labs/local/os/installation.h"

#include <gtest/gtest.h>

#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab {
namespace {

class InstalledText : public FolderTest {
 protected:
  InstalledText() {
    std::filesystem::create_directories(folder_ / "build/kafka");
    std::filesystem::create_directories(folder_ / "notes");
    write("notes/topic.md", "");
  }

  std::string shown(std::string_view text) const {
    return adapted_text({.command = "kraftlab", .root = folder_, .root_word = "/opt/k"}, text);
  }
};

TEST_F(InstalledText, NamesTheCommandThatWasTyped) {
  EXPECT_EQ(shown("./lab down; `./lab up`, see\n./lab."),
            "kraftlab down; `kraftlab up`, see\nkraftlab.");
  EXPECT_EQ(shown("затем ./lab grade 01"), "затем kraftlab grade 01");
}

TEST_F(InstalledText, LeadsToTheInstallationsFiles) {
  EXPECT_EQ(shown("Read on: notes/topic.md."), "Read on: /opt/k/notes/topic.md.");
  EXPECT_EQ(shown("PATH=$PWD/build/kafka/bin:$PATH"), "PATH=/opt/k/build/kafka/bin:$PATH");
}

TEST_F(InstalledText, LeavesOtherWordsAndPathsAlone) {
  for (const char* text :
       {"../lab up", "./labs", "./lab.toml", "./lab-python", "x/./lab", "...", "notes/mine.md",
        "work/notes/topic.md", "/opt/k/notes/topic.md", "$PWD/work", "$PWD/", ""}) {
    EXPECT_EQ(shown(text), text);
  }
}

}  // namespace
}  // namespace kraftlab
