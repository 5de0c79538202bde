// When the grader ends a run: the transcripts tests/scripts/phases_*.txt.
#include "labs/grader/run/phases.h"

#include "labs/grader/run/run_monitor.h"
#include "labs/grader/verdict/disturbances.h"
#include "tests/support/transcript.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class PhasesTranscript : public HandMadeHistory, public testing::WithParamInterface<std::string> {
 protected:
  PhasesTranscript() : HandMadeHistory("26") {
    node_ = 1;
    history_.end = RunEnd{.duration_ms = limit_ms};
  }

  std::vector<std::string> play(const std::string& line) {
    const kafka::test::TranscriptCommand command(line);
    if (command.verb == "start") {
      phases_ = Phases(command.word(0) == "job", idle_limit_ms, limit_ms);
      program(1, ProgramState::Is::Started);
    } else if (command.verb == "probe") {
      probe_.next_round.resize(command.word(0) == "planned" ? 1 : 0, action::BeginProbe{});
    } else if (command.verb == "write") {
      Exchange& write = produce("shop", "shipments", {"a"});
      write.sent_time_us = command.word(0) == "held" ? 0 : write.sent_time_us;
    } else if (command.verb == "grader") {
      deed(line.substr(line.find(' ') + 1));
    } else if (command.verb == "leader") {
      const int leader = std::stoi(command.word(0));
      history_.events.push_back(
          {now_us_++, leader,
           kafka::evidence::LeaderState{{"shipments", 0}, leader, ++epoch_, {leader}}});
    } else if (command.verb == "remarks") {
      const Model model = model_of(history_);
      return {"[" + joined({unplanned_failover(model), restart_after_hang(model)}, "; ").english() +
              "]"};
    } else {
      return {look(std::stoll(command.word(0)), command.word(1))};
    }
    return {};
  }

 private:
  static constexpr int64_t limit_ms = 240'000;
  static constexpr int64_t idle_limit_ms = 20'000;

  std::string look(int64_t ms, const std::string& standing) {
    const std::map<std::string, Outcome> outcomes = {
        {"open", Outcome::Inconclusive}, {"pass", Outcome::Pass}, {"fail", Outcome::Fail}};
    constexpr std::array names = {"go on", "heal", "probe", "stop: decided", "stop: idle"};
    const Model model = model_of(history_);
    monitor_.look(model, {}, ms, false);
    return names.at(std::to_underlying(
        phases_.decide(model, {.outcome = outcomes.at(standing), .probe = probe_},
                       {ms * 1000, ms, monitor_.idle_ms()}, true)));
  }

  RunMonitor monitor_{limit_ms / 1000};
  Phases phases_{false, idle_limit_ms, limit_ms};
  ProbeActions probe_;
  int32_t epoch_ = 0;
};

TEST_P(PhasesTranscript, PlaysAsWritten) {
  kafka::test::play_transcript("tests/scripts", GetParam(),
                               [this](const std::string& line) { return play(line); });
}

INSTANTIATE_TEST_SUITE_P(All, PhasesTranscript,
                         testing::ValuesIn(kafka::test::transcripts_in("tests/scripts", "phases_")),
                         [](const auto& tested) { return tested.param; });

}  // namespace
}  // namespace kraftlab
