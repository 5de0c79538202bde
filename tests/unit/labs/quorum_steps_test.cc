// What the story and the picture make of the quorum's events.
#include "labs/grader/story/quorum_steps.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "labs/grader/story/message_json.h"
#include "labs/grader/story/quorum_timeline.h"

namespace kraftlab {
namespace {

class QuorumTold : public testing::Test {
 protected:
  using Lines = std::vector<std::string>;

  // Node 1 leads epoch 1, and offsets 0 to 8 are committed.
  void SetUp() override {
    for (const int node : {1, 2, 3}) {
      role(node, node == 1 ? "is=leader epoch=1 leader=1" : "is=follower epoch=1 leader=1");
      record(node, "append to=9 epoch=1 record=NoOpRecord held=1");
      record(node, "commit high_watermark=9");
    }
  }

  void record(int node, const std::string& line) {
    timeline_.take({.type = kafka::evidence::Type::Event,
                    .time_us = ++now_us_,
                    .connection = kafka::evidence::node_connection(node, 1, 0),
                    .text = "__cluster_metadata: " + line});
  }
  void role(int node, const std::string& fields) { record(node, "role voters=1,2,3 " + fields); }
  void act(const std::string& deed) {
    timeline_.take({.type = kafka::evidence::Type::Deed, .time_us = ++now_us_, .text = deed});
  }

  // The steps since the last call.
  Lines told() {
    Lines lines;
    const Json timeline = Json::parse(timeline_.json(std::exchange(told_us_, now_us_ + 1)));
    for (const Json& step : timeline["steps"]) {
      lines.push_back(step["text"].get<std::string>() + ". " + step["why"].get<std::string>());
    }
    return lines;
  }

  Lines log_of(size_t node) const {
    Lines lines;
    const Json timeline = Json::parse(timeline_.json());
    for (const Json& span : timeline["now"]["nodes"][node - 1]["log"]) {
      lines.push_back(fmt::format("{}-{} {} {}", span["from"].dump(), span["to"].dump(),
                                  span["text"].get<std::string>(),
                                  span["state"].get<std::string>()));
    }
    return lines;
  }

  QuorumTimeline timeline_{100};
  int64_t now_us_ = 0;
  int64_t told_us_ = 0;
};

TEST_F(QuorumTold, ARecordBelowAnotherLeadersHighWatermarkIsNotCommitted) {
  record(1, "append from=9 to=11 epoch=1 record=TopicRecord subject=refunds");
  role(2, "is=leader epoch=2 leader=2 granted=2,3");
  for (const int node : {2, 3}) {
    record(node, "append from=9 to=10 epoch=2 record=LeaderChangeMessage subject=2");
    record(node, "append from=10 to=14 epoch=2 record=NoOpRecord");
  }
  record(2, "commit high_watermark=12");
  EXPECT_EQ(told().back(),
            "\"node 2 leads\" is committed. It is on nodes 2 and 3. A majority is 2 of 3.");
  EXPECT_EQ(log_of(1), (Lines{"0-9  committed", "9-11 create refunds uncommitted"}));
  EXPECT_EQ(log_of(3), (Lines{"0-9  committed", "9-10 node 2 leads committed", "10-12  committed",
                              "12-14  uncommitted"}));

  role(1, "is=follower epoch=2 leader=2");
  record(1, "truncate from=11 to=9");
  EXPECT_TRUE(told().back().starts_with("Node 1 removes \"create refunds\" from its log."));
  EXPECT_EQ(log_of(1), (Lines{"0-9  committed", "9-11 create refunds removed"}));
  act("pause 3");
  EXPECT_EQ(log_of(1), Lines{"0-9  committed"});
}

TEST_F(QuorumTold, RepeatedRequestsAreToldOnce) {
  for (int i = 0; i < 3; ++i) {
    role(3, "is=prospective epoch=1 leader=1 granted=3");
    record(2, "vote candidate=3 epoch=1 pre_vote=1 refusal=has-leader");
    role(3, "is=follower epoch=1 leader=1");
  }
  EXPECT_EQ(told(),
            (Lines{"Node 3 asks for pre-votes in epoch 1. Node 1 has not responded within "
                   "the fetch timeout. A pre-vote changes no epoch.",
                   "Node 2 refuses node 3 a pre-vote in epoch 1. It still follows node 1."}));
  role(2, "is=leader epoch=2 leader=2 granted=2,3");
  told();
  record(1, "vote candidate=3 epoch=1 pre_vote=1 refusal=old-epoch");
  record(1, "vote candidate=2 epoch=2 refusal=log-behind");
  EXPECT_EQ(told(), Lines{"Node 1 rejects outdated requests for its vote. They arrive after their "
                          "election or their epoch has ended."});
}

TEST_F(QuorumTold, EachNewEpochHasAReason) {
  role(1, "is=resigned epoch=1 leader=1");
  told();
  role(1, "is=unattached epoch=2");
  role(2, "is=unattached epoch=3 vote=3");
  role(1, "is=follower epoch=3 leader=3");
  EXPECT_EQ(
      told(),
      (Lines{"Node 1 moves to epoch 2. A leader that has resigned cannot lead its epoch "
             "again, so it leaves epoch 1.",
             "Node 2 moves to epoch 3. Another node's message had a higher epoch, so it "
             "leaves epoch 1.",
             "Node 1 follows node 3 in epoch 3. Another node's message had a higher epoch, "
             "so it leaves epoch 2. It has learned who leads, and fetches that node's log."}));
}

TEST_F(QuorumTold, ANodeThatStartsHasItsLogOrAnUnknownOne) {
  const auto started = [&] {
    return Json::parse(timeline_.json())["steps"].back()["picture"]["nodes"].back();
  };
  role(4, "is=unattached epoch=1 cause=start");
  record(4, "range end=9");
  EXPECT_TRUE(started()["recorded_us"].is_null());
  record(4, "append to=9 epoch=1 record=NoOpRecord held=1");
  record(4, "append from=9 to=10 epoch=1 record=NoOpRecord");
  EXPECT_EQ(started()["log_end"], 9);
  EXPECT_EQ(started()["log"].size(), 1U);
  EXPECT_FALSE(started()["recorded_us"].is_null());
}

TEST_F(QuorumTold, AStepHasItsPatternsForTheTranslation) {
  record(1, "append from=9 to=11 epoch=1 record=TopicRecord subject=refunds");
  EXPECT_EQ(Json::parse(timeline_.json())["steps"].back()["text_phrase"].dump(),
            R"(["Node {} appends \"{}\" at offset {}","1",["create {}","refunds"],"9"])");
}

TEST_F(QuorumTold, AnHourOfNoOpsIsOneSpanAndANewPartChangesNothing) {
  record(1, "append from=9 to=11 epoch=1 record=TopicRecord subject=orders");
  for (int offset = 11; offset < 7211; ++offset) {
    record(1, fmt::format("append from={} to={} epoch=1 record=NoOpRecord", offset, offset + 1));
  }
  record(1, "commit high_watermark=7211");
  const Lines log = {"0-9  committed", "9-11 create orders committed", "11-7211  committed"};
  EXPECT_EQ(log_of(1), log);
  EXPECT_EQ(told().size(), 2U);

  role(1, "is=leader epoch=1 leader=1");
  record(1, "range end=7211");
  record(1, "append from=9 to=11 epoch=1 record=TopicRecord subject=orders held=1");
  record(1, "append from=11 to=7211 epoch=1 record=NoOpRecord held=1");
  record(1, "commit high_watermark=7211");
  EXPECT_EQ(log_of(1), log);
  EXPECT_EQ(told(), Lines{});
}

}  // namespace
}  // namespace kraftlab
