// The closed outcome, witnesses, and the diagnoses that all labs share.
#include "labs/grader/verdict/outcome.h"

#include <random>

#include "labs/grader/course/client_text.h"
#include "labs/grader/run/run_monitor.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/terms.h"
#include "protocol/api/21_delete_records.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class ClosedOutcome : public HandMadeHistory {
 protected:
  ClosedOutcome() : HandMadeHistory("12") {}

  Finding checked(const ExpectedTopic& wanted) const {
    return check_topic(model_of(history_), wanted, {});
  }
  Finding scoped(const Scope& scope) const { return check_scope(model_of(history_), scope); }
};

TEST_F(ClosedOutcome, RandomOutputsPassExactlyIfTheyAreRight) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const auto words = [&] {
      std::vector<std::string> list(1 + random() % 3);
      std::ranges::generate(list, [&] { return std::to_string(random() % 3); });
      return list;
    };
    auto wanted = words();
    auto written = words();
    history_.exchanges.clear();
    produce("p", "out", written);
    const auto passes = [&, records = with_values(wanted)](Times times, Ordering ordering) {
      return checked({"out", records, times, ordering}).outcome == Outcome::Pass;
    };
    SCOPED_TRACE(seed);
    EXPECT_EQ(passes(Times::ExactlyOnce, Ordering::AsListed), written == wanted);
    std::ranges::sort(wanted);
    std::ranges::sort(written);
    EXPECT_EQ(passes(Times::ExactlyOnce, Ordering::Any), written == wanted);
    EXPECT_EQ(passes(Times::AtMostOnce, Ordering::Any), std::ranges::includes(wanted, written));
    EXPECT_EQ(passes(Times::AtLeastOnce, Ordering::Any),
              std::ranges::includes(written, wanted) &&
                  std::ranges::includes(wanted, std::set(written.begin(), written.end())));
  }
}

TEST_F(ClosedOutcome, NothingPassesWithoutAWitness) {
  EXPECT_TRUE(checked({"out", with_values({"a"}), Times::AtMostOnce}).is_unreached);
  for (const LabCode& lab : all_labs()) {
    history_.run = lab.make_data(1);
    for (const Finding& finding : judge(history_, "").findings) {
      EXPECT_NE(finding.outcome, Outcome::Pass) << finding.rule;
    }
  }
}

TEST_F(ClosedOutcome, EveryLabRefusesAChangeThatItsTaskDoesNotName) {
  add("p", kafka::DeleteRecordsRequest{.topics = {{"orders"}}}, kafka::DeleteRecordsResponse{}, 1);
  for (const LabCode& lab : all_labs()) {
    if (lab.run != nullptr) {
      continue;  // its program is the broker, and sends no requests
    }
    history_.run = lab.make_data(1);
    EXPECT_EQ(judge(history_, "").findings.back().saw.english(),
              "frame 1: the program sent DeleteRecords orders")
        << lab.id;
  }
}

TEST_F(ClosedOutcome, NoProgramMayTakeTheClientIdThatFaultsSpare) {
  program(1, ProgramState::Is::Started);
  std::get<ProgramState>(history_.events.back().state).process = 700;
  produce("p", "out", {"a"});  // the witness
  produce("kraftlab-registry", "out", {"b"});
  EXPECT_EQ(scoped({.writes = {"out"}}).outcome, Outcome::Pass);
  history_.exchanges.back().process = {701, 700};
  EXPECT_EQ(scoped({.writes = {"out"}}).advice.english(), "choose another client.id");
}

TEST_F(ClosedOutcome, ANewLeaderHasWhatItReportsTogetherWithItsRole) {
  const auto fate_with_log_end = [&](int64_t end) {
    const kafka::TopicPartition partition{"out", 0};
    history_.events = {{now_us_, 2, kafka::evidence::LeaderState{partition, 2, 1}, 1},
                       {now_us_, 2, kafka::evidence::LogState{partition, end}, 1}};
    return model_of(history_).records.at(0).fate;
  };
  node_ = 1;
  produce("p", "out", {"a"});
  EXPECT_EQ(fate_with_log_end(1), Fate::Stored);
  EXPECT_EQ(fate_with_log_end(0), Fate::Truncated);
}

TEST_F(ClosedOutcome, ANewLeadersReportsCountUntilItsOwnNextRequest) {
  const auto fate_with_request_to = [&](int node) {
    const kafka::TopicPartition partition{"out", 0};
    history_.exchanges.clear();
    node_ = 1;
    produce("p", "out", {"a"});
    node_ = node;
    produce("p", "other", {"b"});
    history_.events = {{now_us_, 2, kafka::evidence::LeaderState{partition, 2, 1}, 1},
                       {now_us_, 2, kafka::evidence::LogState{partition, 1}, 2}};
    return model_of(history_).records.at(0).fate;
  };
  EXPECT_EQ(fate_with_request_to(3), Fate::Stored);
  EXPECT_EQ(fate_with_request_to(2), Fate::Truncated);
}

TEST_F(ClosedOutcome, OnlyCommitsThatTookEffectAreOutOfScope) {
  commit("p", "in", 0, 5, kafka::ErrorCode::UnknownMemberId);
  EXPECT_EQ(scoped({}).outcome, Outcome::Pass);
  commit("p", "in", 0, 5);
  EXPECT_EQ(scoped({.commits = {"in"}, .groups = {"g"}}).outcome, Outcome::Pass);
  EXPECT_EQ(scoped({.commits = {"in"}, .groups = {"billing"}}).advice.english(),
            "set group.id to billing");
}

TEST_F(ClosedOutcome, ACauseIsNamedOnlyWithItsEvidence) {
  const ExpectedTopic wanted{"cities", with_values({"Oslo"})};
  EXPECT_TRUE(checked(wanted).advice.empty());
  produce("p", "towns", {"Oslo"});
  EXPECT_EQ(checked(wanted).saw.english(),
            "frame 1: the records went to the topic \"towns\", not to cities");
}

TEST_F(ClosedOutcome, ARecordThatSaysFrameMarksNoFrame) {
  produce("p", "out", {"frame 7"});
  EXPECT_EQ(frames_of(checked({"out", with_values({"a"})})), std::vector<uint64_t>{1});
}

TEST_F(ClosedOutcome, TheMonitorAnnouncesFaultsAndWhatItWaitsFor) {
  RunMonitor monitor(60);
  const auto look = [&](int64_t now_ms) {
    return joined(monitor.look(model_of(history_), verbatim("a record"), now_ms, true), "\n")
        .english();
  };
  program(1, ProgramState::Is::Started);
  EXPECT_EQ(look(4000), "4 of 60 s; waiting for: the program's first request");
  EXPECT_EQ(monitor.idle_ms(), 0);
  commit("p", "in", 0, 5).fault = FiredFault("lose OffsetCommit at request 1");
  EXPECT_TRUE(look(5000).ends_with("Errors from your client are expected now"));
  history_.connections[history_.exchanges.back().connection].is_closed = true;  // by the fault
  commit("p", "in", 0, 5);
  EXPECT_EQ(look(6000), "");
  EXPECT_EQ(look(8000), "8 of 64 s; waiting for: a record");
  EXPECT_EQ(monitor.idle_ms(), 3000);
}

TEST_F(ClosedOutcome, OneProgramsRequestDoesNotEndTheStartOfAnother) {
  RunMonitor monitor(60);
  history_.run.acts = {{{"CLIENT_ID", "slow"}}, {{"CLIENT_ID", "quick"}}};
  program(1, ProgramState::Is::Started);
  program(2, ProgramState::Is::Started);
  commit("quick", "in", 0, 5).sequence = 0;
  for (const int64_t now_ms : {0, 20'000, 50'000}) {
    monitor.look(model_of(history_), {}, now_ms, true);
    EXPECT_EQ(monitor.idle_ms(), 0);
    EXPECT_EQ(monitor.excused_ms(), std::min<int64_t>(now_ms, 30'000));
    EXPECT_EQ(monitor.advances(), now_ms == 0);
  }
  history_.run.expected_errors = {1};
  monitor.look(model_of(history_), {}, 60'000, true);
  EXPECT_EQ(monitor.idle_ms(), 60'000);
}

TEST_F(ClosedOutcome, AProgramThatNeitherAsksNorComputesIsIdleAfterItsGrace) {
  RunMonitor monitor(300);
  program(1, ProgramState::Is::Started);
  for (const int64_t now_ms : {0, 29'000, 31'000}) {
    monitor.look(model_of(history_), {}, now_ms, false);
    EXPECT_EQ(monitor.idle_ms(), now_ms > 30'000 ? now_ms : 0);
  }
}

TEST(HelpForAClient, OnlyTermsAreSpelledAnew) {
  Message advice = msg("set {} to {}", terms::group_id, "group.id");
  advice.spell_for(Client::Aiokafka);
  EXPECT_EQ(advice.english(), "set group_id to group.id");
}

TEST(HelpForAClient, ATextKeepsTheBestAlternative) {
  const std::string text =
      "a\n<!-- for cpp go -->\nb\n<!-- for python -->\r\nc\n<!-- for aiokafka -->\nd\n<!-- for all "
      "-->\ne\n";
  EXPECT_EQ(text_for(Client::FranzGo, text), "a\nb\ne\n");
  EXPECT_EQ(text_for(Client::KafkaPython, text), "a\nc\ne\n");
  EXPECT_EQ(text_for(Client::Aiokafka, text), "a\nd\ne\n");
  EXPECT_EQ(text_for(Client::Unknown, text), "a\nb\ne\n");
}

TEST(ShownValue, KeepsEveryScriptAndEscapesWhatIsInvisible) {
  EXPECT_EQ(shown("Köln Москва ঢাকা 5 €"), "\"Köln Москва ঢাকা 5 €\"");
  EXPECT_EQ(shown("\uFEFF\u00A0\u009B\x1b\xff\n"), R"("\xef\xbb\xbf\xc2\xa0\xc2\x9b\x1b\xff\n")");
  EXPECT_EQ(shown(std::string(59, 'a') + "яя"), '"' + std::string(59, 'a') + "я...\"");
}

}  // namespace
}  // namespace kraftlab
