// When an order of the console's customers counts as lost or repeated.
#include "labs/console/cluster/order_tally.h"

#include <gtest/gtest.h>

namespace kraftlab::console {
namespace {

using OrderNumbers = std::vector<size_t>;

OrderTally with_acknowledged_orders(int count) {
  OrderTally tally;
  for (int i = 0; i < count; ++i) {
    tally.answer(tally.send(), true);
  }
  return tally;
}

TEST(OrderTally, AnOrderIsLostOnlyOnceTheConsumerIsPastIt) {
  OrderTally tally = with_acknowledged_orders(5);
  tally.read(OrderNumbers{1}, true);
  EXPECT_EQ(tally.counts(false)["lost"], 0);
  tally.read(OrderNumbers{4}, false);
  EXPECT_EQ(tally.counts(false)["lost"], 2);
  EXPECT_EQ(tally.counts(false)["first_lost"], 2);
  EXPECT_EQ(tally.counts(false)["unread"], 1);
  EXPECT_EQ(tally.counts(true)["lost"], 3);
}

TEST(OrderTally, WhatWasNotAcknowledgedIsNotLost) {
  OrderTally tally;
  tally.answer(tally.send(), false);
  tally.send();
  const json counts = tally.counts(true);
  EXPECT_EQ((json{counts["lost"], counts["refused"], counts["waiting"]}), (json{0, 1, 1}));
}

TEST(OrderTally, ANewLeadersLogReplacesWhatWasRead) {
  OrderTally tally = with_acknowledged_orders(3);
  tally.read(OrderNumbers{1, 2, 2, 0, 99}, true);
  EXPECT_EQ(tally.counts(false)["repeated"], 1);
  tally.read(OrderNumbers{1, 3}, true);
  const json counts = tally.counts(false);
  EXPECT_EQ((json{counts["read"], counts["repeated"], counts["lost"]}), (json{2, 0, 1}));
}

}  // namespace
}  // namespace kraftlab::console
