#include "labs/local/os/port_claim.h"

#include <gtest/gtest.h>

#include "labs/local/os/process.h"

namespace kraftlab {
namespace {

TEST(PortClaim, HasOneOwnerAtATime) {
  const uint16_t port = free_port();
  auto first = PortClaim::of(port);
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(PortClaim::of(port), nullptr);
  EXPECT_NE(PortClaim::of(free_port(port)), nullptr);
  first.reset();
  EXPECT_NE(PortClaim::of(port), nullptr);
}

}  // namespace
}  // namespace kraftlab
