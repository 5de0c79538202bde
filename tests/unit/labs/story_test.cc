// The words of a story's rows.
#include "labs/grader/story/story.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "labs/grader/story/story_builder.h"
#include "labs/grader/story/traffic_model.h"
#include "tests/unit/labs/traffic_fixture.h"

namespace kraftlab {
namespace {

class StoryWords : public testing::Test, public RecordedTraffic {
 protected:
  using Lines = std::vector<std::string>;

  Lines told() const {
    Lines lines;
    const Story story = story_of(model_of_traffic(model()), {}, entries);
    for (const StoryRow& row : story.rows) {
      if (const Mark* mark = row.mark()) {
        lines.push_back(fmt::format("{} ({})", mark->text, mark->more));
      } else if (const Call& call = std::get<Call>(row.moment); !call.is_routine) {
        lines.push_back(fmt::format("{} {} ({}) {}", call.verb, call.object,
                                    fmt::join(call.shown_facts(), ", "), call.shown_answer()));
      }
    }
    return lines;
  }
};

TEST_F(StoryWords, EachPartitionFoldsByItselfAndHasItsTopicsName) {
  for (int i = 0; i < 2; ++i) {
    produce({{0, 2}, {1, 1}});
    look_up("orders");
    fetch(1, i, 1);
  }
  EXPECT_EQ(told(), (Lines{"Produce orders[0] (4 records) stored at 0–3",
                           "Produce orders[1] (2 records) stored at 0–1",
                           "Fetch orders[1] () got offsets 0–1"}));
}

TEST_F(StoryWords, ALookupThatFailsIsShownOnce) {
  error = static_cast<int16_t>(kafka::ErrorCode::UnknownTopicOrPartition);
  look_up("odrers");
  look_up("odrers");
  EXPECT_EQ(told(), Lines{"Ask about odrers () UNKNOWN_TOPIC_OR_PARTITION"});
}

TEST_F(StoryWords, AnEqualBatchIsARetryOnlyAfterAFailure) {
  for (int i = 0; i < 3; ++i) {
    timestamp_ms = 0;
    produce({{0, 1}});
    if (i == 1) {
      add(Type::Fault, "lose Produce at request 2");
    }
  }
  EXPECT_EQ(told(), (Lines{"Produce orders[0] (1 record) stored at 0",
                           "Produce orders[0] (1 record) stored at 1, answer lost",
                           "Produce orders[0] (1 record) stored again at 2"}));
}

TEST_F(StoryWords, ARequestThatWasTooLongToRecordHasAllItsOffsets) {
  produce({{0, 5000}});
  ASSERT_TRUE(model().exchanges[0].cut);
  EXPECT_EQ(told(), Lines{"Produce orders[0] (5000 records) stored at 0–4999"});
}

TEST_F(StoryWords, ALoadTestIsToldWithoutHoldingItsRecords) {
  produce({{0, 1000}, {1, 3}});
  EXPECT_TRUE(model_of_traffic(model()).records.empty());
  EXPECT_EQ(told(), (Lines{"Produce orders[1] (3 records) stored at 0–2",
                           "Produce orders[0] (1000 records) stored at 0–999"}));
}

TEST_F(StoryWords, ACrashNamesItsBoundary) {
  event(ProgramState{1, 1, ProgramState::Is::Started});
  produce({{0, 1}});
  add(Type::Fault, "crash writing orders: after Produce orders");
  event(ProgramState{1, 1, ProgramState::Is::Killed});
  event(ProgramState{1, 2, ProgramState::Is::Started});
  EXPECT_EQ(told(), (Lines{"Produce orders[0] (1 record) stored at 0, then the crash",
                           "The program is killed (planned crash after Produce orders)",
                           "The program restarts ()"}));
}

TEST_F(StoryWords, ATableIsToldWithoutItsRows) {
  add(Type::Deed, R"(table {"name": "invoices", "columns": ["id"], "rows": [["a"], ["b"]]})");
  EXPECT_EQ(told(), Lines{"Table invoices has 2 rows (before: 0)"});
}

TEST_F(StoryWords, AnAttemptToConnectIsToldOnce) {
  for (int i = 0; i < 3; ++i) {
    add(Type::Deed, "outside looks up broker: there is no such name");
    add(Type::Deed, "inside dials localhost:9092");
  }
  EXPECT_EQ(told(),
            (Lines{"outside finds no host named broker ()", "inside dials localhost:9092 ()"}));
}

TEST_F(StoryWords, ProcessesWithOneClientIdShareANameOnlyOneAfterTheOther) {
  for (client = 1; client <= 3; ++client) {
    produce({{0, 1}});
    if (client == 2) {
      add(Type::Disconnection);
    }
  }
  EXPECT_EQ(story_of(model(), {}, entries).clients, (Lines{"shop", "shop (2)"}));
}

TEST_F(StoryWords, AFollowerIsNoClientOnAnyListener) {
  produce({{0, 1}});
  client = 2;
  client_id = "broker-3-fetcher-0";
  look_up("orders");
  EXPECT_EQ(story_of(model(), {}, entries).clients, Lines{"shop"});
}

TEST_F(StoryWords, AConnectionWhoseProcessIsNotKnownIsNoNewClient) {
  for (client = 1; client <= 3; ++client) {
    produce({{0, 1}});
  }
  for (Entry& entry : entries) {
    entry.process = {entry.connection == 2 ? 7 : 0, 0};
  }
  EXPECT_EQ(story_of(model(), {}, entries).clients, Lines{"shop"});
}

TEST_F(StoryWords, TheTerminalKeepsTheFramesOfTheFailedRuleInALongRun) {
  for (int i = 0; i < 100; ++i) {
    now_us += 400'000;
    produce({{0, 1}});
  }
  const Finding failed{.rule = "12.6", .outcome = Outcome::Fail, .witness = {90, 80}};
  const std::string text = tell_run(model(), {.outcome = Outcome::Fail, .findings = {failed}});
  const std::string below = "\n" + std::string(15, ' ');
  EXPECT_TRUE(text.contains("stored at 89" + below + "✕ rule 12.6 failed here")) << text;
  EXPECT_TRUE(text.contains("stored at 79" + below + "✕ rule 12.6 also")) << text;
}

}  // namespace
}  // namespace kraftlab
