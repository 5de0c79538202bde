#include "labs/grader/os/process.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace kraftlab
