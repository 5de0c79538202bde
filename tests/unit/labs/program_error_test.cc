// Which line of a program's output is its first error.
#include "labs/grader/run/program_error.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace kraftlab {
namespace {

std::string error_told_in(std::string_view output) {
  const ProgramError error =
      first_error_in(output, {"Main.java", "main.cc", "main.go", "main.py", "run"});
  return fmt::format("{}:{}{} {}", error.file, error.line, error.is_of_syntax ? " syntax" : "",
                     error.text);
}

TEST(FirstError, OfACompilerComesAfterItsWarnings) {
  EXPECT_EQ(error_told_in("main.cc: In function 'int main()':\n"
                          "main.cc:3:7: warning: unused variable 'a'\n"
                          "main.cc:4:3: error: 'b' was not declared\n"
                          "main.cc:9:1: error: expected ';'\n"
                          "/w/run: 3: exec: : Permission denied\n"),
            "main.cc:4 syntax error: 'b' was not declared");
  EXPECT_EQ(error_told_in("# lab\n./main.go:12:5: undefined: x\n"),
            "main.go:12 syntax undefined: x");
}

TEST(FirstError, OfPythonIsAtTheInnermostCallInTheLearnersFiles) {
  EXPECT_EQ(error_told_in("Traceback (most recent call last):\n"
                          "  File \"/w/main.py\", line 30, in <module>\n    write()\n"
                          "  File \"/w/main.py\", line 12, in write\n    send()\n"
                          "  File \"/lib/domain.py\", line 99, in send\n"
                          "KeyError: 'x'\n"),
            "main.py:12 KeyError: 'x'");
}

TEST(FirstError, OfPythonIsTheOneThatEndedTheProgram) {
  const std::string first =
      "main.py:3: starting\n  File \"/w/main.py\", line 5, in f\nKeyError: 'x'\n\n";
  const std::string second =
      "  File \"/w/main.py\", line 9, in g\n%3|1|FAIL|rdkafka: Error: down\n";
  EXPECT_EQ(error_told_in(first + second + "NameError: y\n"), "main.py:9 NameError: y");
  EXPECT_EQ(error_told_in(first + second + "SystemError: flush\n"), "main.py:5 KeyError: 'x'");
}

std::string place_in_project(std::string_view output) {
  const ProgramError error = first_error_in(
      output, {"main.cc", "main.py", "shop/main.py", "shop/consumer.py", "util/total.h",
               "util/total.go", "src/main/java/bank/App.java", "src/main/java/shop/App.java"});
  return fmt::format("{}:{}{}", error.file, error.line, error.is_of_syntax ? " syntax" : "");
}

TEST(FirstError, OfPythonIsInTheSubfolderThatItsPathNames) {
  const std::string outer = "  File \"/w/main.py\", line 4, in <module>\n";
  EXPECT_EQ(place_in_project(outer + "  File \"/w/shop/main.py\", line 2, in f\nKeyError: 1\n"),
            "shop/main.py:2");
  for (const char* library : {"/lib/kafka/consumer.py", "/v/site-packages/kafka/main.py"}) {
    EXPECT_EQ(place_in_project(outer + "  File \"" + library + "\", line 9, in f\nKeyError: 1\n"),
              "main.py:4");
  }
}

TEST(FirstError, OfACompilerMayBeInASubfolder) {
  EXPECT_EQ(place_in_project("In file included from main.cc:1:\nutil/total.h:3:29: error: no\n"),
            "util/total.h:3 syntax");
  EXPECT_EQ(place_in_project("./total.go:7:2: undefined: x\n"), "util/total.go:7 syntax");
  EXPECT_EQ(place_in_project("[WARNING] /w/src/main/java/bank/App.java:[3,1] deprecated\n"
                             "[ERROR] /w/src/main/java/shop/App.java:[12,5] cannot find symbol\n"),
            "src/main/java/shop/App.java:12 syntax");
}

TEST(FirstError, OfJavaIsInTheFolderOfItsPackage) {
  EXPECT_EQ(place_in_project("Exception in thread \"main\" java.lang.Error\n"
                             "\tat org.library.App.run(App.java:7)\n"
                             "\tat app//shop.App$Part.<init>(App.java:21)\n"),
            "src/main/java/shop/App.java:21");
}

TEST(FirstError, IsNotGuessed) {
  EXPECT_EQ(error_told_in("usage\n--skip-on-error  Skip an error\n--version  Show the version.\n"),
            ":0 ");
}

TEST(FirstError, OfJavaStandsAboveItsCalls) {
  EXPECT_EQ(error_told_in("Exception in thread \"main\" java.lang.IllegalStateException: no\n"
                          "\tat org.apache.kafka.A.b(A.java:7)\n\tat Main.main(Main.java:21)\n"),
            "Main.java:21 Exception in thread \"main\" java.lang.IllegalStateException: no");
}

TEST(FirstError, WithoutAPlaceIsNoLineOfTheGrader) {
  EXPECT_EQ(error_told_in("lab: planned fault. Errors are expected\nMissing required option\n"),
            ":0 Missing required option");
  EXPECT_EQ(error_told_in(""), ":0 ");
}

TEST(FirstError, OfACompilerIsSoughtOnlyAtBothEndsOfAFlood) {
  std::string flood;
  for (int i = 0; i < 100'000; ++i) {
    flood += "y\n";
  }
  const std::string error = "./main.go:12:5: undefined: x\n";
  EXPECT_EQ(error_told_in(error + flood + flood), "main.go:12 syntax undefined: x");
  EXPECT_EQ(error_told_in(flood + flood + error), "main.go:12 syntax undefined: x");
  EXPECT_EQ(error_told_in(flood + error + flood), ":0 ");
}

TEST(FirstError, IsACrashAnywhereInAFlood) {
  const std::string flood = std::string(size_t{1} << 20, 'y') + '\n';
  const std::string crash =
      "Traceback (most recent call last):\n  File \"/w/main.py\", line 5, in f\nKeyError: 'x'\n";
  EXPECT_EQ(error_told_in(flood + crash), "main.py:5 KeyError: 'x'");
  EXPECT_EQ(error_told_in(flood + crash + flood), "main.py:5 KeyError: 'x'");
}

TEST(FirstError, IsShortValidText) {
  EXPECT_EQ(error_told_in("\x1b[1m\xff"), ":0  [1m\uFFFD");
  EXPECT_EQ(error_told_in(std::string(100'000, 'x')), ":0 " + std::string(800, 'x') + "...");
}

}  // namespace
}  // namespace kraftlab
