// Lab 15 on histories made by hand: a topic counts in the step whose topic it is, and a wait has a
// limit.
#include "protocol/api/19_create_topics.h"
#include "protocol/api/55_describe_quorum.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class Quorum : public HandMadeHistory {
 protected:
  Quorum() : HandMadeHistory("15") { node_ = 4; }

  void create(size_t step, bool done) {
    kafka::CreateTopicsRequest request;
    request.topics.emplace_back().name = history_.run.acts.at(step).at("TOPIC");
    kafka::CreateTopicsResponse response;
    auto& answered = response.topics.emplace_back();
    answered.name = request.topics[0].name;
    answered.error_code =
        done ? int16_t{0} : static_cast<int16_t>(kafka::ErrorCode::RequestTimedOut);
    add("runbook", request, response, 5);
  }

  void begin(size_t step) {
    deed("heal");
    program(static_cast<int>(step) + 1, ProgramState::Is::Started);
  }

  // Brings the run to two_dead, in which the runbook asks for the quorum, and gets no response.
  void ask_without_majority() {
    for (size_t step = 0; step < 3; ++step) {
      begin(step);
      report(step);
    }
    begin(3);
    add("runbook", kafka::DescribeQuorumRequest{}, kafka::DescribeQuorumResponse{}, 2);
    history_.exchanges.back().response.reset();
  }

  void report(size_t step) {
    produce("runbook", "events", {history_.run.acts.at(step).at("STEP") + " leader=1"});
  }

  // The first step, in which no answer came in time, while a controller lost the leader.
  void unanswered_step(bool pre_vote) {
    program(1, ProgramState::Is::Started);
    create(0, false);
    kafka::DescribeQuorumResponse response;
    response.error_code = static_cast<int16_t>(kafka::ErrorCode::RequestTimedOut);
    add("runbook", kafka::DescribeQuorumRequest{}, response, 2);
    history_.events.push_back({now_us_++, 1, kafka::evidence::QuorumState{-1, pre_vote ? 0 : 1}});
    produce("runbook", "events", {"healthy leader=none"});
  }
};

TEST_F(Quorum, ATopicIsCreatedInItsStep) {
  deed("answer topics_created_without_quorum=no");
  for (size_t step = 0; step < 5; ++step) {
    begin(step);
    create(step, step != 3);
    report(step);
  }
  EXPECT_EQ(found_by("15.5").outcome, Outcome::Pass);
}

TEST_F(Quorum, ATopicThatWasCreatedAheadDoesNotCount) {
  deed("answer topics_created_without_quorum=no");
  begin(0);
  for (size_t step = 0; step < 5; ++step) {
    create(step, true);
  }
  report(0);
  for (size_t step = 1; step < 5; ++step) {
    begin(step);
    report(step);
  }
  const Finding finding = found_by("15.5");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("situation leader_isolated"), std::string::npos)
      << finding.saw.english();
}

TEST_F(Quorum, AnElectionThatNobodyCausedIsNotTheFaultOfTheRunbook) {
  deed("answer topics_created_without_quorum=no");
  unanswered_step(false);
  EXPECT_TRUE(found_by("15.2").is_unreached);
  for (size_t step = 1; step < 5; ++step) {
    program(static_cast<int>(step) + 1, ProgramState::Is::Started);
    create(step, step != 3);
    report(step);
  }
  EXPECT_EQ(found_by("15.5").outcome, Outcome::Pass);
}

TEST_F(Quorum, WithoutAnElectionTheRunbookGaveUpTooEarly) {
  unanswered_step(true);
  EXPECT_EQ(found_by("15.2").outcome, Outcome::Fail);
  EXPECT_NE(found_by("15.5").saw.english().find("situation healthy: the request"),
            std::string::npos);
}

TEST_F(Quorum, OnlyAStepThatHasBegunNeedsAReport) {
  unanswered_step(false);
  deed("cut 1");
  EXPECT_TRUE(found_by("15.1").is_unreached);
  program(2, ProgramState::Is::Started);
  EXPECT_EQ(found_by("15.1").outcome, Outcome::Fail);
}

TEST_F(Quorum, EachRequestHasTenSecondsOfItsOwn) {
  ask_without_majority();
  now_us_ += 9'000'000;
  create(3, false);
  now_us_ += 9'000'000;
  produce("runbook", "events", {"two_dead leader=none"});
  EXPECT_TRUE(found_by("15.3").is_unreached);
}

TEST_F(Quorum, ALongerWaitIsFinalAndNamesItsRequest) {
  ask_without_majority();
  EXPECT_FALSE(found_by("15.3").final);
  now_us_ += 11'000'000;
  create(3, false);
  EXPECT_TRUE(found_by("15.3").final);
  EXPECT_EQ(found_by("15.3").headline.english(), "the runbook waits too long for DescribeQuorum");
}

TEST_F(Quorum, AReportThatWasSentAheadDoesNotCount) {
  unanswered_step(false);
  add("runbook", kafka::DescribeQuorumRequest{}, kafka::DescribeQuorumResponse{}, 2);
  report(1);
  deed("cut 1");
  program(2, ProgramState::Is::Started);
  EXPECT_TRUE(found_by("15.1").saw.english().ends_with("was sent before its situation"));
}

}  // namespace
}  // namespace kraftlab
