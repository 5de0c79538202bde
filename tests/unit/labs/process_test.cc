#include "labs/local/os/process.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <string>

namespace kraftlab {
namespace {

// The kernel chooses among some 14,000 ports, so it offers the excepted one several times here.
TEST(FreePort, IsNeverTheExceptedOne) {
  const uint16_t excepted = free_port();
  for (int i = 0; i < 100'000; ++i) {
    ASSERT_NE(free_port(excepted), excepted);
  }
}

TEST(OutputOf, GivesArgumentsAsTheyAreAndCollectsBothStreams) {
  const auto ended =
      output_of({.arguments = {"/bin/sh", "-c", R"(echo "$0"; echo oops >&2; exit 3)", "it's $x"}},
                std::chrono::steady_clock::now() + std::chrono::minutes(1));
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->text, "it's $x\noops\n");
  EXPECT_EQ(ended->exit_code, 3);
}

TEST(OutputOf, AProgramInheritsItsInputAndNoOtherDescriptor) {
  std::array<int, 2> ends{};
  ASSERT_EQ(pipe(ends.data()), 0);
  ASSERT_EQ(write(ends[1], "line\n", 5), 5);
  const std::string other = "/proc/self/fd/" + std::to_string(ends[1]);
  const auto ended = output_of(
      {.arguments = {"/bin/sh", "-c", R"(head -n 1; test ! -p "$0")", other}, .input = ends[0]},
      std::chrono::steady_clock::now() + std::chrono::minutes(1));
  close(ends[0]);
  close(ends[1]);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->text, "line\n");
  EXPECT_EQ(ended->exit_code, 0);
}

}  // namespace
}  // namespace kraftlab
