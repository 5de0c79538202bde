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

}  // namespace
}  // namespace kraftlab
