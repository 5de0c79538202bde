#include "broker/core/quota/quotas.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

namespace kafka {
namespace {

using Name = std::optional<std::string>;  // nullopt: <default>

const std::pair<std::string, Name> any_user{"user", std::nullopt}, alice{"user", "alice"};
const std::pair<std::string, Name> any_client{"client-id", std::nullopt}, etl{"client-id", "etl"};

TEST(QuotaTable, TheMostSpecificQuotaHolds) {
  struct Row {
    QuotaEntity entity;
    QuotaSharers shared_by;  // of alice's client etl
  };
  const std::vector<Row> precedence = {
      {{etl, alice}, {"alice", "etl"}},
      {{any_client, alice}, {"alice", "etl"}},
      {{alice}, {"alice", ""}},
      {{etl, any_user}, {"alice", "etl"}},
      {{any_client, any_user}, {"alice", "etl"}},
      {{any_user}, {"alice", ""}},
      {{etl}, {"", "etl"}},
      {{any_client}, {"", "etl"}},
  };
  MetadataImage::QuotaMap quotas;
  QuotaTable table;
  for (size_t i = precedence.size(); i-- > 0;) {  // each new one goes before those that exist
    const double limit = static_cast<double>(i) + 1;
    quotas[precedence[i].entity]["producer_byte_rate"] = limit;
    table.set(quotas, "producer_byte_rate");
    const auto found = table.find({"alice", "etl"});
    ASSERT_TRUE(found) << i;
    EXPECT_EQ(found->limit, limit);
    EXPECT_EQ(found->sharers, precedence[i].shared_by) << i;
  }
}

TEST(QuotaTable, OthersAndOtherQuotasAreNotMeant) {
  QuotaTable table;
  table.set({{{etl, alice}, {{"producer_byte_rate", 1}}}}, "producer_byte_rate");
  EXPECT_FALSE(table.find({"bob", "etl"}));
  EXPECT_FALSE(table.find({"alice", "web"}));
  table.set({{{alice}, {{"producer_byte_rate", 1}}}}, "consumer_byte_rate");
  EXPECT_TRUE(table.empty());
}

TEST(QuotaTable, WithoutClientIdOnlyQuotasOfTheUserHold) {
  QuotaTable table;
  table.set({{{any_client}, {{"q", 1}}}, {{any_client, any_user}, {{"q", 2}}}}, "q");
  EXPECT_FALSE(table.find({"alice", ""}));
  table.set({{{any_client}, {{"q", 1}}}, {{any_user}, {{"q", 3}}}}, "q");
  EXPECT_EQ(table.find({"alice", ""})->limit, 3);
}

// Eleven samples of a second; the numbers are those of Apache Kafka's formula.
TEST(SampledRate, AClientWaitsUntilItsUseIsWithinTheLimit) {
  struct Use {
    int64_t at_ms;
    double amount;
    int32_t wait_ms;  // at a limit of 1000 per second
  };
  const std::vector<std::vector<Use>> cases = {
      {{0, 10'000, 0}},                                     // ten seconds' worth at once
      {{0, 22'000, 12'000}},                                // and 12 more
      {{0, 10'000, 0}, {0, 1, 1}},                          //
      {{0, 10'000, 0}, {500, 1'500, 1'000}},                // half a second has passed
      {{0, 22'000, 12'000}, {12'000, 0, 0}},                // it waited
      {{0, 5'000, 0}, {10'999, 5'000, 0}, {11'000, 0, 0}},  // the first sample is forgotten
      {{0, 22'000, 12'000}, {11'000, 10'000, 0}},
      {{0, 22'000, 12'000}, {0, -22'000, 0}},  // taken back
  };
  for (size_t i = 0; i < cases.size(); ++i) {
    SampledRate rate;
    for (const Use& use : cases[i]) {
      rate.record(use.amount, 1'000'000 + use.at_ms, {});
      EXPECT_EQ(rate.wait_ms(1000, 1'000'000 + use.at_ms, {}), use.wait_ms)
          << "case " << i << " at " << use.at_ms;
    }
  }
}

TEST(TokenBucket, TheNextOneWaitsForTheDebt) {
  TokenBucket bucket;
  bucket.take(560, 5, 7, {.samples = 100});  // of 500
  EXPECT_EQ(bucket.wait_ms(5, 7, {.samples = 100}), 12'000);
  EXPECT_EQ(bucket.wait_ms(5, 7 + 11'999, {.samples = 100}), 1);
  EXPECT_EQ(bucket.wait_ms(5, 7 + 12'000, {.samples = 100}), 0);
}

TEST(MeasuredClients, ClientsThatShareALimitAreAddedUp) {
  Quotas quotas{{}, {}};
  quotas.set({{{alice}, {{"producer_byte_rate", 1000}}}});
  EXPECT_EQ(quotas.charge(QuotaType::Produce, {"alice", "a"}, 10'000, 0), 0);
  EXPECT_EQ(quotas.charge(QuotaType::Produce, {"alice", "b"}, 1'000, 0), 1'000);
  EXPECT_EQ(quotas.charge(QuotaType::Produce, {"bob", "b"}, 1e9, 0), 0);
  EXPECT_EQ(quotas.charge(QuotaType::Fetch, {"alice", "b"}, 1e9, 0), 0);
}

TEST(MeasuredClients, ANewLimitHoldsForWhatWasUsedBefore) {
  Quotas quotas{{}, {}};
  quotas.set({{{any_client}, {{"consumer_byte_rate", 1000}}}});
  EXPECT_EQ(quotas.charge(QuotaType::Fetch, {"u", "c"}, 10'000, 0), 0);
  quotas.set({{{any_client}, {{"consumer_byte_rate", 500}}}});
  EXPECT_EQ(quotas.charge(QuotaType::Fetch, {"u", "c"}, 0, 0), 10'000);
  EXPECT_EQ(quotas.most_at_once(QuotaType::Fetch, {"u", "c"}), 5'000);
  quotas.set({});
  EXPECT_FALSE(quotas.has(QuotaType::Fetch));
  EXPECT_EQ(quotas.most_at_once(QuotaType::Fetch, {"u", "c"}), std::nullopt);
}

TEST(MeasuredClients, OneExpensiveRequestWaitsASecondAtMost) {
  Quotas quotas{{}, {}};
  quotas.set({{{any_user}, {{"request_percentage", 1}}}});
  EXPECT_EQ(quotas.charge(QuotaType::Request, {"u", "c"}, 10'000, 0), 1'000);
}

TEST(MeasuredClients, AnAddressHasItsOwnRateOfConnections) {
  Quotas quotas{{}, {}};
  quotas.set({{{{"ip", std::nullopt}}, {{"connection_creation_rate", 1}}},
              {{{"ip", "10.0.0.2"}}, {{"connection_creation_rate", 2}}}});
  const auto accepted = [&](const std::string& address) {
    int count = 0;
    while (quotas.connect(address, 0) == 0) {
      ++count;
    }
    return count;
  };
  EXPECT_EQ(accepted("10.0.0.1"), 10);
  EXPECT_EQ(accepted("10.0.0.2"), 20);
  EXPECT_EQ(quotas.connect("10.0.0.1", 0), 1'000);  // a refused one does not count
  EXPECT_EQ(quotas.connect("10.0.0.1", 11'000), 0);
}

TEST(MeasuredClients, AClientThatConnectsInALoopStaysNearTheRateWithItsRefusals) {
  Quotas quotas{QuotaWindow::of(2, 1), {}};
  quotas.set({{{{"ip", std::nullopt}}, {{"connection_creation_rate", 10}}}});
  int attempts = 0;
  for (int64_t now_ms = 0; now_ms < 20'000; ++attempts) {
    now_ms += 1 + quotas.connect("10.0.0.1", now_ms);
  }
  EXPECT_GE(attempts, 160);
  EXPECT_LE(attempts, 240);
}

}  // namespace
}  // namespace kafka
