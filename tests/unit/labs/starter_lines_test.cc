// Which line of a stack trace is the learner's own.
#include "labs/grader/run/starter_lines.h"

#include "labs/grader/run/program_error.h"
#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab {
namespace {

class OwnLine : public FolderTest {
 protected:
  // Only line 2 of the learner's file differs from the starter.
  int marked_in(const std::string& file, const std::string& output) const {
    std::filesystem::create_directories(folder_ / "app/language");
    std::filesystem::create_directories(folder_ / "work");
    write("app/language/" + file, "produce()\nTODO\nhandle()\n");
    write("work/" + file, "  produce()\nwrite(1)\nhandle()\n");
    StarterLines starter(folder_ / "app", folder_ / "work");
    const auto is_own = [&](const std::string& name, int line) {
      return starter.is_own(name, line);
    };
    return first_error_in(output, {file}, is_own).line;
  }
};

TEST_F(OwnLine, OfPythonGoesBeforeTheStartersHelper) {
  const std::string outer = "  File \"/w/main.py\", line 3, in <module>\n";
  const std::string own = "  File \"/w/main.py\", line 2, in handle\n";
  const std::string helper = "  File \"/w/main.py\", line 1, in write\nTypeError: no\n";
  EXPECT_EQ(marked_in("main.py", outer + own + helper), 2);
  EXPECT_EQ(marked_in("main.py", outer + helper), 1);
  EXPECT_EQ(marked_in("main.py", own + "  File \"/w/main.py\", line 1\nSyntaxError: no\n"), 1);
}

TEST_F(OwnLine, OfJavaAndGoGoesBeforeTheStartersHelper) {
  EXPECT_EQ(marked_in("Main.java",
                      "Exception in thread \"main\" java.lang.Error\n\tat Main.write(Main.java:1)\n"
                      "\tat Main.handle(Main.java:2)\n\tat Main.main(Main.java:3)\n"),
            2);
  const std::string panic =
      "panic: no\n\ngoroutine 1 [running]:\nmain.write()\n\t/w/main.go:1 +0x1\n";
  const std::string own = "main.handle()\n\t/w/main.go:2 +0x2\n";
  EXPECT_EQ(marked_in("main.go", panic + own), 2);
  EXPECT_EQ(marked_in("main.go", panic + "\ngoroutine 2 [sleep]:\n" + own), 1);
}

}  // namespace
}  // namespace kraftlab
