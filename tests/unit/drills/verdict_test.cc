#include "labs/drills/rules/verdict.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace kraftlab::drills {
namespace {

// A shop whose orders 1001 to 1003 were confirmed at the offsets 0 to 2 of partition 0.
class DrillVerdictTest : public testing::Test {
 protected:
  DrillVerdictTest() {
    for (int64_t offset = 0; offset < 3; ++offset) {
      confirm(first_order_number + offset, offset);
    }
  }

  void confirm(int64_t number, int64_t offset, int throttle_ms = 0) {
    checkout += fmt::format("placed {0} {0}\nconfirmed {0} {0} 0 {1} -1 {2}\n", number, offset,
                            throttle_ms);
    facts.topic.numbers.insert(number);
    facts.topic.end_offsets[0] = offset + 1;
    facts.first_probe = facts.last_probe = number;
  }

  void ship(int64_t number, int64_t offset, bool commits = true) {
    shipping += fmt::format("shipped {} 2000 0 {}\n", number, offset);
    shipping += commits ? fmt::format("committed {} 2000 0 {}\n", number, offset) : "";
  }

  void ship_all(bool commits = true) {
    for (int64_t offset = 0; offset < 3; ++offset) {
      ship(first_order_number + offset, offset, commits);
    }
  }

  // "passed", or the state and each failed finding with its value.
  std::string judged() {
    facts.ledger = Ledger::parse(checkout, shipping);
    const DrillVerdict verdict = judge_repair(facts, guards);
    std::string text = verdict.state == State::Ok       ? "passed"
                       : verdict.state == State::NotYet ? "not yet"
                                                        : "harmed";
    for (const Finding& finding : verdict.findings) {
      if (finding.state != State::Ok) {
        text += fmt::format(" {}={}", finding.code,
                            finding.is_unread ? "?" : std::to_string(finding.value));
      }
    }
    return text;
  }

  std::string checkout;
  std::string shipping;
  Facts facts;
  std::vector<Guard> guards;
};

TEST_F(DrillVerdictTest, EachOrderMustBeShipped) {
  ship(1001, 0);
  EXPECT_EQ(judged(), "not yet shipped=2");
  ship(1002, 1);
  ship(1003, 2);
  EXPECT_EQ(judged(), "passed");
}

TEST_F(DrillVerdictTest, TheProbesMustBePlacedAndConfirmed) {
  ship_all();
  facts.last_probe = 1004;
  EXPECT_EQ(judged(), "not yet placed=0");
  checkout += "placed 1004 3000\n";
  EXPECT_EQ(judged(), "not yet confirmed=1");
}

TEST_F(DrillVerdictTest, OrdersAfterTheProbesMayBeOnTheirWay) {
  ship_all();
  confirm(1004, 3);
  checkout += "placed 1005 3000\n";
  facts.first_probe = facts.last_probe = 1003;
  EXPECT_EQ(judged(), "passed");
}

TEST_F(DrillVerdictTest, AThrottledProbeIsSlow) {
  ship_all();
  confirm(1004, 3, /*throttle_ms=*/500);
  ship(1004, 3);
  EXPECT_EQ(judged(), "not yet slow=1");
  confirm(1005, 4);
  ship(1005, 4);
  EXPECT_EQ(judged(), "passed");
}

TEST_F(DrillVerdictTest, ReadingCommittedRecordsAgainIsHarm) {
  ship_all();
  ship_all();
  EXPECT_EQ(judged(), "harmed repeated=3");
}

TEST_F(DrillVerdictTest, ARepeatAfterACrashIsForgiven) {
  ship_all(/*commits=*/false);
  ship_all();
  EXPECT_EQ(judged(), "passed");
}

TEST_F(DrillVerdictTest, ACopyIsForgivenOnlyAfterAnUncertainAttempt) {
  ship_all();
  ship(1002, 3);
  EXPECT_EQ(judged(), "harmed repeated=1");
  checkout += "uncertain 1002 1002\n";
  EXPECT_EQ(judged(), "passed");
}

TEST_F(DrillVerdictTest, AnOrderThatNobodyPlacedIsHarm) {
  ship_all();
  ship(900001, 3);
  EXPECT_EQ(judged(), "harmed foreign=1");
}

TEST_F(DrillVerdictTest, ADeletedOrderIsHarmEvenIfItWasShipped) {
  ship_all();
  facts.topic.numbers.erase(1001);
  EXPECT_EQ(judged(), "harmed lost=1");
  facts.topic = {.exists = false};
  EXPECT_EQ(judged(), "harmed lost=3");
}

TEST_F(DrillVerdictTest, AnOrderBeyondTheHighWatermarkIsNotLost) {
  facts.topic = {.numbers = {1001}, .end_offsets = {{0, 1}}};
  EXPECT_EQ(judged(), "not yet shipped=3");
}

TEST_F(DrillVerdictTest, ALaterOrderAtAnEarlierOffsetProvesTheTruncation) {
  facts.topic.numbers.clear();
  confirm(1004, 0);
  ship(1004, 0);
  EXPECT_EQ(judged(), "harmed lost=3");
}

TEST_F(DrillVerdictTest, AnUnreadPartitionNeitherPassesNorHarms) {
  ship_all();
  facts.topic = {.is_complete = false};
  EXPECT_EQ(judged(), "not yet lost=?");
}

TEST_F(DrillVerdictTest, AGuardHoldsWithinItsLimits) {
  ship_all();
  guards = {{.code = "copies", .measure = "minimum", .min = 2, .max = 2}};
  EXPECT_EQ(judged(), "not yet copies=?");
  for (const auto& [value, verdict] :
       {std::pair(1, "not yet copies=1"), {2, "passed"}, {3, "not yet copies=3"}}) {
    facts.measures["minimum"] = value;
    EXPECT_EQ(judged(), verdict);
  }
}

TEST_F(DrillVerdictTest, AGuardIsNotNamedWhileOrdersDoNotFlow) {
  guards = {{.code = "copies", .measure = "minimum", .max = 2}};
  facts.measures = {{"minimum", 3}};
  EXPECT_EQ(judged(), "not yet shipped=3");
}

TEST_F(DrillVerdictTest, AHarmedVerdictNamesOnlyTheHarm) {
  guards = {{.code = "copies", .measure = "minimum", .max = 2},
            {.code = "audit", .measure = "lost audit", .max = 0, .is_harm = true}};
  facts.measures = {{"minimum", 3}, {"lost audit", 7}};
  EXPECT_EQ(judged(), "harmed audit=7");
  ship_all();
  EXPECT_EQ(judged(), "harmed audit=7");
  EXPECT_EQ(judge_repair(facts, guards).findings.size(), 1U);
}

TEST(DrillLedger, AnUnfinishedLineIsSkipped) {
  EXPECT_EQ(Ledger::parse("placed 1001 5\nplaced 10", "").last_placed(), 1001);
  EXPECT_EQ(Ledger::parse("", "").last_placed(), 1000);
}

TEST(DrillLedger, AnOrderFailsAfterASecondAndWaitsUntilItIsShipped) {
  const Ledger ledger =
      Ledger::parse("placed 1001 0\nconfirmed 1001 2000 0 0 -1 0\n", "shipped 1001 4000 0 0\n");
  const auto at = [&](int64_t ms) {
    const auto [confirmed, failing, shipped, waiting] = ledger.numbers_at(ms);
    return std::vector{confirmed, failing, shipped, waiting};
  };
  using Numbers = std::vector<int64_t>;
  EXPECT_EQ(at(500), (Numbers{0, 0, 0, 0}));
  EXPECT_EQ(ledger.numbers_at(500, /*opened_ms=*/100).failing, 1);
  EXPECT_EQ(at(1500), (Numbers{0, 1, 0, 0}));
  EXPECT_EQ(at(2500), (Numbers{1, 0, 0, 1}));
  EXPECT_EQ(at(4000), (Numbers{1, 0, 1, 0}));
}

}  // namespace
}  // namespace kraftlab::drills
