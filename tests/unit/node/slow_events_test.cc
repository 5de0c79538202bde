#include "broker/node/scheduling/slow_events.h"

#include <gtest/gtest.h>

#include "protocol/api_keys.h"

namespace kafka {
namespace {

ReplyTo request_of(ApiKey api, uint64_t connection_id) {
  return {.connection_id = connection_id, .api_key = static_cast<int16_t>(api)};
}

struct SlowEventsTest : testing::Test {
  SlowEvents events{[](uint64_t id) { return id == 7 ? "client big at 10.0.0.7:1234" : ""; }};
};

TEST_F(SlowEventsTest, ASlowOneIsNamedWithItsApiAndClient) {
  events.begin();
  events.note(request_of(ApiKey::DescribeConfigs, 7));
  EXPECT_EQ(events.describe(312, 0),
            "All clients waited 312 ms for DescribeConfigs from client big at 10.0.0.7:1234");
}

TEST_F(SlowEventsTest, BackgroundWorkIsNamedAndAClientThatLeftHasNoName) {
  events.begin();
  events.note("retention");
  EXPECT_EQ(events.describe(100, 0), "All clients waited 100 ms for retention");
  events.begin();
  events.note(request_of(ApiKey::Fetch, 8));
  events.note("changes of partitions");
  EXPECT_EQ(events.describe(200, 2200),
            "All clients waited 200 ms for Fetch from a client that has left and changes of "
            "partitions");
}

TEST_F(SlowEventsTest, ATimerIsNamedAfterTheFunctionThatSetIt) {
  events.begin();
  events.note("void kafka::NodeParts::start_upkeep(int)::<lambda()>");
  EXPECT_EQ(events.describe(100, 0),
            "All clients waited 100 ms for a timer of kafka::NodeParts::start_upkeep");
}

TEST_F(SlowEventsTest, OnceASecondAtMostWithTheNumberOfTheOthers) {
  for (int64_t at = 0; at < 900; at += 300) {
    events.begin();
    EXPECT_EQ(events.describe(200, at + 200).has_value(), at == 0);
  }
  events.begin();
  EXPECT_EQ(events.describe(200, 1300),
            "All clients waited 200 ms for work without a name; 2 more such waits since the last "
            "message");
}

}  // namespace
}  // namespace kafka
