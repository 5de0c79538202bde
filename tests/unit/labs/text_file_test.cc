// A recording is private, or it is not written.
#include "labs/local/os/text_file.h"

#include <gtest/gtest.h>

namespace kraftlab {
namespace {

// A process may write this file, but not even root may change its mode.
TEST(PrivateFile, IsNotWrittenIfItsModeCannotBeSet) {
  const std::string before = read_file("/proc/self/comm");
  const auto written = write_private_file("/proc/self/comm", "secret");
  ASSERT_FALSE(written.has_value());
  EXPECT_TRUE(written.error().message.starts_with("cannot make /proc/self/comm private"));
  EXPECT_EQ(read_file("/proc/self/comm"), before);
}

}  // namespace
}  // namespace kraftlab
