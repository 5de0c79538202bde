#include "broker/core/security/host_pattern.h"

#include <gtest/gtest.h>

namespace kafka {
namespace {

TEST(HostPattern, ARangeHoldsItsFirstAndLastAddress) {
  EXPECT_TRUE(host_matches("10.1.16.0/20", "10.1.16.0"));
  EXPECT_TRUE(host_matches("10.1.16.0/20", "10.1.31.255"));
  EXPECT_FALSE(host_matches("10.1.16.0/20", "10.1.15.255"));
  EXPECT_FALSE(host_matches("10.1.16.0/20", "10.1.32.0"));
  EXPECT_TRUE(host_matches("10.1.2.3/8", "10.9.9.9"));
  EXPECT_TRUE(host_matches("2001:db8::/32", "2001:db8:ffff::1"));
  EXPECT_FALSE(host_matches("2001:db8::/32", "2001:db9::1"));
}

TEST(HostPattern, ARangeHoldsOnlyAddressesOfItsFamily) {
  EXPECT_TRUE(host_matches("0.0.0.0/0", "192.0.2.1"));
  EXPECT_FALSE(host_matches("0.0.0.0/0", "::1"));
  EXPECT_FALSE(host_matches("::/0", "192.0.2.1"));
}

TEST(HostPattern, AnAddressMatchesInEverySpelling) {
  EXPECT_TRUE(host_matches("0:0:0:0:0:0:0:1", "::1"));
  EXPECT_TRUE(host_matches("::ffff:10.0.0.1", "10.0.0.1"));
  EXPECT_TRUE(host_matches("FE80::1%eth0", "fe80::1"));
  EXPECT_FALSE(host_matches("10.0.0.1", "10.0.0.10"));
  EXPECT_FALSE(host_matches("localhost", "127.0.0.1"));
}

TEST(HostPattern, AMalformedRangeHoldsNothing) {
  for (const char* text : {"10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "10.0.0/8", "10.0.0.256/8",
                           "/8", "10.0.0.0/8/8", "::/129", "example.com/8", " 10.0.0.0/8"}) {
    EXPECT_FALSE(is_cidr_range(text)) << text;
    EXPECT_FALSE(host_matches(text, "10.0.0.1")) << text;
  }
}

}  // namespace
}  // namespace kafka
