// The grader's loop under the transcripts in this folder. Their output is what the loop commands, with
// the time of the run. P is a process, and `with FAULT` names the fault that a request sets off.
//
//   run in-turn|together [programs=N] [named] [services] [cue] [trial] [limit=S] [idle=S]
//   lab NN                       begins a run with that lab's data, cue, error probe and idle limit
//   rules open|pass|fail         what the lab's rules say from now on; the error probe has its own say
//   cue ACTION                   the cue of a `run` asks for this from now on
//   deed TEXT                    a fixture records this
//   write P TOPIC VALUE [transaction=ID] [with FAULT]
//   commit P TOPIC OFFSET [with FAULT]
//   init P ID TIMEOUT_MS         InitProducerId
//   join P SESSION_MS [held]     JoinGroup; `release` answers the one that is held
//   settle P [with FAULT]        lab 26: ships each paid order that is open; `retry P` repeats the last
//   exit P STATUS
//   repeat N COMMAND; COMMAND    does these commands N times
//   wait MS                      only now does the loop notice what has happened
#include <algorithm>
#include <iterator>

#include "labs/26_shop/waves.h"
#include "labs/local/os/words.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/22_init_producer_id.h"
#include "tests/support/transcript.h"
#include "tests/unit/labs/loop/simulated_run.h"

namespace kraftlab {
namespace {

using kafka::test::TranscriptCommand;

class LoopTranscript : public SimulatedRun, public testing::WithParamInterface<std::string> {
 protected:
  LoopTranscript() {
    standing_ = [this](const Model& model) { return standing(model); };
  }

  std::vector<std::string> play(const std::string& line) {
    const size_t with = line.find(" with ");
    const TranscriptCommand command(line.substr(0, with));
    const std::string rest = line.substr(line.find(' ') + 1);
    if (command.verb == "repeat") {
      return repeat(std::stoi(command.word(0)), split_at(';', rest.substr(rest.find(' '))));
    }
    if (command.verb == "run") {
      begin_run(command);
    } else if (command.verb == "lab") {
      begin_lab(command);
    } else if (command.verb == "rules") {
      const std::map<std::string, Outcome> outcomes = {
          {"open", Outcome::Inconclusive}, {"pass", Outcome::Pass}, {"fail", Outcome::Fail}};
      rules_ = outcomes.at(rest);
    } else if (command.verb == "cue") {
      asked_.push_back(parse_action(rest));
    } else if (command.verb == "deed") {
      deed(rest);
    } else if (command.verb == "release") {
      history_.exchanges.at(held_).sent_time_us = now_us_++;
    } else if (command.verb == "wait") {
      wait(std::stoll(rest));
    } else {
      play_program(command, with == line.npos ? "" : line.substr(with + 6));
    }
    return take_log();
  }

 private:
  std::vector<std::string> repeat(int times, const std::vector<std::string>& lines) {
    std::vector<std::string> output;
    for (; times > 0; --times) {
      for (const std::string& line : lines) {
        std::ranges::move(play(line.substr(1)), std::back_inserter(output));
      }
    }
    return output;
  }

  void play_program(const TranscriptCommand& command, const std::string& fault) {
    const int process = std::stoi(command.word(0));
    if (command.verb == "exit") {
      exit(process, std::stoi(command.word(1)));
    } else if (command.verb == "write") {
      const std::string id = command.option("transaction", "");
      write(process, command.word(1), command.word(2), fault,
            id.empty() ? std::nullopt : std::optional(id));
    } else if (command.verb == "commit") {
      commit("program", command.word(1), 0, std::stoll(command.word(2)));
      sent_by(process, fault);
    } else if (command.verb == "settle") {
      settle(process, fault);
    } else if (command.verb == "retry") {
      write(process, "shipments", last_shipment_, fault);
    } else if (command.verb == "init") {
      add("program",
          kafka::InitProducerIdRequest{.transactional_id = command.word(1),
                                       .transaction_timeout_ms = std::stoi(command.word(2))},
          kafka::InitProducerIdResponse{}, 4);
      sent_by(process, fault);
    } else if (command.verb == "join") {
      Exchange& join =
          add("program",
              kafka::JoinGroupRequest{.group_id = "g",
                                      .session_timeout_ms = std::stoi(command.word(1))},
              kafka::JoinGroupResponse{.protocol_name = "range", .member_id = "member"}, 5);
      if (command.words.back() == "held") {
        join.sent_time_us = 0;
        held_ = join.frame - 1;
      }
      sent_by(process, fault);
    } else {
      ADD_FAILURE() << "unknown command: " << command.verb;
    }
  }

  void settle(int process, const std::string& fault) {
    const shop::Books books = shop::books_of(model_of(history_));
    for (const auto& [id, order] : books.orders) {
      if (order.paid && order.outcomes.empty()) {
        last_shipment_ = id + ":" + order.placed.value.value_or("");
        write(process, "shipments", last_shipment_, fault);
      }
    }
  }

  void begin_run(const TranscriptCommand& command) {
    const auto has = [&](const char* word) { return std::ranges::count(command.words, word) > 0; };
    RunData data;
    for (int program = 1; program <= command.number("programs", 1); ++program) {
      data.acts.push_back({{has("named") ? "CLIENT_ID" : "INSTANCE", std::to_string(program)}});
      if (has("services")) {
        data.services.push_back(program);
      }
    }
    reset(nullptr);
    begin(data, [&](const RunData& run) {
      LoopPlan plan{.data = run,
                    .in_turn = has("in-turn"),
                    .is_trial = has("trial"),
                    .time_limit_s = static_cast<int>(command.number("limit", 60)),
                    .idle_limit_s = static_cast<int>(command.number("idle", 0))};
      if (has("cue")) {
        plan.cue = [this](const Model&) { return asked_; };
      }
      return plan;
    });
  }

  void begin_lab(const TranscriptCommand& command) {
    const LabCode& lab = *find_lab(command.word(0));
    reset(lab.error_probe);
    begin(lab.make_data(42), [&](const RunData& run) {
      return LoopPlan{.data = run,
                      .in_turn = !run.together && run.nodes.empty(),
                      .cue = lab.cue,
                      .time_limit_s = static_cast<int>(command.number("limit", 120)),
                      .idle_limit_s = lab.idle_limit_s};
    });
  }

  void reset(const ErrorProbe* probe) {
    probe_ = probe;
    rules_ = Outcome::Inconclusive;
    asked_.clear();
  }

  // The loop looks less often during a long wait, which keeps the test quick.
  void wait(int64_t ms) {
    const int64_t step_ms = ms <= 2000 ? look_interval_ms : 1000;
    for (; ms > 0; ms -= step_ms) {
      turn(std::min(ms, step_ms));
    }
    EXPECT_FALSE(has_started_twice_);
  }

  Standing standing(const Model& model) const {
    Standing now{.outcome = rules_};
    if (probe_ != nullptr && rules_ == Outcome::Pass) {
      now.probe = probe_actions(*probe_, model);
      now.outcome = check_error_probe(*probe_, model).value_or(Finding()).outcome;
    }
    return now;
  }

  const ErrorProbe* probe_ = nullptr;
  Outcome rules_ = Outcome::Inconclusive;
  std::vector<Action> asked_;
  size_t held_ = 0;
  std::string last_shipment_;
};

TEST_P(LoopTranscript, PlaysAsWritten) {
  kafka::test::play_transcript("tests/unit/labs/loop", GetParam(),
                               [this](const std::string& line) { return play(line); });
}

INSTANTIATE_TEST_SUITE_P(All, LoopTranscript,
                         testing::ValuesIn(kafka::test::transcripts_in("tests/unit/labs/loop")),
                         [](const auto& tested) { return tested.param; });

}  // namespace
}  // namespace kraftlab
