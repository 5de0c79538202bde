#include "broker/core/quota/connection_quotas.h"

#include <gtest/gtest.h>

namespace kafka {
namespace {

ConnectionQuotas connection_quotas(const ConnectionLimits& limits) {
  ConnectionQuotas quotas;
  quotas.set_limits(limits);
  return quotas;
}

TEST(ConnectionQuotas, ListenersShareTheLimitAndHaveTheirOwn) {
  auto quotas = connection_quotas({.of_all = {.open_max = 2}, .by_listener = {{"A", {1}}}});
  quotas.opened("A", "host");
  EXPECT_FALSE(quotas.has_room("A"));
  EXPECT_TRUE(quotas.has_room("B"));
  quotas.opened("B", "host");
  EXPECT_FALSE(quotas.has_room("B"));
  quotas.closed("A", "host");
  EXPECT_TRUE(quotas.has_room("A"));
}

TEST(ConnectionQuotas, ClientsCannotKeepReplicasOut) {
  auto quotas = connection_quotas({.of_all = {1, 1}, .protected_listener = "REPLICAS"});
  quotas.opened("CLIENTS", "host");
  EXPECT_TRUE(quotas.has_room("REPLICAS"));
  EXPECT_EQ(quotas.excess(), 0);
  quotas.opened("REPLICAS", "host");
  EXPECT_EQ(quotas.excess(), 1);
  for (int i = 0; i < 100; ++i) {
    EXPECT_EQ(quotas.record_creation("REPLICAS", 0), 0);
  }
}

TEST(ConnectionQuotas, AConnectionAboveTheRateWaitsForOneSampleAtMost) {
  auto quotas = connection_quotas({.of_all = {.per_second_max = 2}});
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(quotas.record_creation("A", 0), 0) << "ten seconds without connections came before";
  }
  EXPECT_EQ(quotas.record_creation("A", 0), 500);
  EXPECT_EQ(quotas.record_creation("B", 0), 1000);
  EXPECT_EQ(quotas.record_creation("B", 0), 1000);
}

TEST(ConnectionQuotas, AnAddressMayHaveALimitOfItsOwn) {
  auto quotas = connection_quotas({.per_address_max = 0, .by_address_max = {{"10.0.0.1", 1}}});
  EXPECT_FALSE(quotas.admits("10.0.0.2"));
  EXPECT_TRUE(quotas.admits("10.0.0.1"));
  quotas.opened("A", "10.0.0.1");
  EXPECT_FALSE(quotas.admits("10.0.0.1"));
}

}  // namespace
}  // namespace kafka
