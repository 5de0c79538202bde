// The checklist after the stored runs: a tick needs a run that shows the step's work.
#include "labs/grader/verdict/step_states.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "labs/grader/run/run_monitor.h"
#include "labs/grader/verdict/live_steps.h"
#include "labs/grader/verdict/step_checks.h"
#include "tests/labs/stored_runs.h"

namespace kraftlab::test {
namespace {

const Verdict& verdict_on(const std::string& lab, const std::string& run) {
  static std::map<std::string, Verdict> verdicts;
  const auto [found, is_new] = verdicts.try_emplace(lab + run);
  if (is_new) {
    found->second = judge(stored_run(lab, run), run);
  }
  return found->second;
}

std::vector<LabStep> steps_of_lab(const std::string& lab) {
  return load_steps(lab_files(lab)).value();
}

// One sign for each step after these runs: + done, x no longer works, . to do.
std::string ticks_after(const std::string& lab, const std::vector<std::string>& runs) {
  std::vector<StepState> states;
  for (const std::string& run : runs) {
    states = states_after(steps_of_lab(lab), verdict_on(lab, run), states);
  }
  std::string signs;
  for (const StepState state : states) {
    signs += std::string_view(".+x").at(std::to_underlying(state));
  }
  return signs;
}

// One sign for each check of a step: + met, x not met, . not reached.
std::string checks_in(const std::string& lab, const std::string& run, size_t step) {
  const std::vector<LabStep> steps = steps_of_lab(lab);
  auto results = check_results(steps, verdict_on(lab, run));
  std::string signs;
  for (const std::string& id : steps.at(step - 1).checks) {
    signs += std::string_view(".+x").at(std::to_underlying(results[id].state));
  }
  return signs;
}

// How many steps are ticked while that run goes on, with one look at its middle and two near its end.
size_t steps_done_during(const std::string& lab, const std::string& run) {
  const std::vector<LabStep> steps = steps_of_lab(lab);
  const std::string file = stored_evidence(lab, run);
  const auto entries = kafka::evidence::read_all(file).value();
  const RunEnd end = read_history(entries).value().end.value_or(RunEnd());
  RunMonitor monitor(0);
  size_t done = 0;
  const int64_t idle_from_ms = std::max<int64_t>(end.duration_ms - 7000, 0);
  for (const int64_t now_ms : {idle_from_ms / 2, idle_from_ms, end.duration_ms - 1000}) {
    std::vector<kafka::evidence::Entry> so_far = entries;
    std::erase_if(so_far, [&](const kafka::evidence::Entry& entry) {
      return entry.type == kafka::evidence::Type::End ||
             entry.time_us > end.began_us + (now_ms * 1000);
    });
    const Model model = model_of(read_history(so_far).value());
    const Standing standing = standing_of(model);
    monitor.look(model, {}, now_ms, true);
    while (is_step_final(steps, done, model, standing, monitor.idle_ms())) {
      ++done;
    }
  }
  return done;
}

class LabSteps : public testing::TestWithParam<std::string> {};

TEST_P(LabSteps, TheRunOfAStepCompletesExactlyTheStepsUpToIt) {
  const std::string& lab = GetParam();
  const std::vector<LabStep> steps = steps_of_lab(lab);
  ASSERT_FALSE(steps.empty());
  for (size_t done = 1; done <= steps.size(); ++done) {
    const LabStep& step = steps[done - 1];
    const std::string run = "step_" + std::to_string(done);
    if (!step.is_graded) {
      continue;
    }
    const std::string ticks = std::string(done, '+') + std::string(steps.size() - done, '.');
    EXPECT_EQ(ticks_after(lab, {run}), ticks) << run << " " << checks_in(lab, run, done);
    EXPECT_EQ(ticks_after(lab, {run, "crashes_at_once"}), ticks) << run;
    EXPECT_EQ(is_lesson(steps, verdict_on(lab, run)), !step.lesson.empty()) << run;
    for (const std::string& id : step.checks) {
      EXPECT_TRUE(sentence_of_check(lab, id)) << id;
    }
  }
}

TEST_P(LabSteps, AProgramThatDoesNoWorkGetsNoTick) {
  const std::string none(steps_of_lab(GetParam()).size(), '.');
  EXPECT_EQ(ticks_after(GetParam(), {"does_nothing"}), none);
  EXPECT_EQ(ticks_after(GetParam(), {"crashes_at_once"}), none);
}

TEST_P(LabSteps, EveryCorrectProgramMeetsTheSmallerChecks) {
  const std::string& lab = GetParam();
  for (const std::string& run : stored_run_names(lab)) {
    if (find_lab(lab)->step_checks.empty() || !declaration_of(lab_files(lab), run).passes) {
      continue;
    }
    for (const Finding& check : verdict_on(lab, run).step_checks) {
      EXPECT_TRUE(check.outcome == Outcome::Pass || check.rule == "predicted")
          << run << " " << check.rule;
    }
  }
}

TEST_P(LabSteps, ATickDuringARunIsAlsoInItsVerdict) {
  const std::string& lab = GetParam();
  for (const std::string& run : stored_run_names(lab)) {
    if (verdict_on(lab, run).ending == Ending::Stuck) {  // only these runs wait long
      const std::string ticks = ticks_after(lab, {run});
      EXPECT_LE(steps_done_during(lab, run), ticks.find_first_not_of('+')) << run << " " << ticks;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Labs, LabSteps, testing::ValuesIn(lab_ids()),
                         [](const auto& lab) { return lab.param; });

TEST(Steps, ATickDoesNotWaitForTheNextStepToTimeOut) {
  EXPECT_EQ(steps_done_during("16", "step_2"), 2);
  EXPECT_EQ(steps_done_during("26", "step_2"), 2);
  EXPECT_EQ(steps_done_during("28", "step_3"), 3);
}

TEST(Steps, AStepIsTickedOnlyAfterTheProbeThatTestsIt) {
  EXPECT_EQ(ticks_after("17", {"wrong_auto_commit_without_report"}), "+..");
  EXPECT_LT(steps_done_during("17", "wrong_auto_commit_without_report"), 2);

  const Model whole = model_of(stored_run("17", "step_2"));
  EXPECT_EQ(actions_of<action::BeginProbe>(whole).size(), 2);
  const Verdict unprobed = judge(before_error_probe(whole).value_or(whole), "run");
  EXPECT_EQ(check_results(steps_of_lab("17"), unprobed)["17.5"].state, CheckState::Met);
  EXPECT_EQ(check_results(steps_of_lab("17"), unprobed)["17.6"].state, CheckState::NotReached);
}

TEST(Steps, AStepStaysOpenIfItsTextIsNotMet) {
  EXPECT_EQ(checks_in("02", "mistake_endless_loop", 2), "+x");
  EXPECT_EQ(checks_in("02", "wrong_no_flush_of_shipments", 3), "+x");
  EXPECT_EQ(ticks_after("16", {"mistake_never_marks"}), "++..");
  EXPECT_EQ(checks_in("24", "wrong_sink_keeps_strings", 2), "+x");
  EXPECT_EQ(ticks_after("29", {"wrong_auto_commit"}), "+...");
}

TEST(Steps, OneAttemptTooManyFailsTheStepThatSetsTheLimit) {
  Model model = model_of(stored_run("21", "step_3"));
  const std::vector<StepCheck> checks = step_checks_of(*find_lab("21"));
  const auto routed = std::ranges::find(checks, std::string("routed"), &StepCheck::id);
  EXPECT_EQ(routed->check(model).outcome, Outcome::Pass);
  for (Record& record : model.records) {
    if (record.topic == "dead-letters" && record.headers.at("attempts") == "3") {
      record.topic = "retry";
    }
  }
  EXPECT_EQ(routed->check(model).outcome, Outcome::Fail);
}

TEST(Steps, AFetchOfAllRecordsDoesNotShowThatTheProgramReadThem) {
  EXPECT_EQ(checks_in("01", "mistake_polls_once", 3), "+x");
  EXPECT_EQ(checks_in("01", "mistake_polls_once_without_a_commit", 3), "+.");
  EXPECT_EQ(checks_in("02", "mistake_polls_once", 2), "+x");
}

TEST(Steps, ARestoreIsTickedOnlyAfterASlowFetch) {
  EXPECT_EQ(ticks_after("23", {"wrong_empty_poll_in_step_3"}), "++..");
  Model model = model_of(stored_run("23", "step_3"));
  const auto slow = std::ranges::find_if(
      model.exchanges, [](const Exchange& one) { return one.fault.is(FaultAction::Delay); });
  ASSERT_NE(slow, model.exchanges.end());
  std::erase_if(model.records, [&](const Record& one) {
    return one.topic == "totals" && one.frame > slow->frame;
  });
  EXPECT_TRUE(find_rule("23.4")->check(model).is_unreached);
}

TEST(Steps, TheVerdictOnAStarterIsAboutItsFirstTask) {
  EXPECT_EQ(step_of_check(steps_of_lab("16"), verdict_on("16", "step_1").decisive()->rule), 1);
}

TEST(Steps, AHalfCorrectFixDiffersFromNoFix) {
  EXPECT_EQ(checks_in("06", "step_2", 3), "xxx");
  EXPECT_EQ(checks_in("06", "mistake_compact_only", 3), "+x+");
  EXPECT_EQ(checks_in("09", "step_1", 2), "++xx+");
  EXPECT_EQ(checks_in("09", "mistake_default_linger", 2), "+++x+");
  EXPECT_EQ(checks_in("12", "mistake_not_next", 3), "+x");
  EXPECT_EQ(checks_in("22", "wrong_not_transitive", 1), "++xx");
  const auto without_default = [](const std::string& run) {
    return check_results(steps_of_lab("22"), verdict_on("22", run))["defaults"].facts.english();
  };
  EXPECT_EQ(without_default("step_1"), "the registry finds no value for currency, total");
  EXPECT_EQ(without_default("wrong_no_default"), "the registry finds no value for currency");
}

TEST(Steps, AStepThatOnlyAsksForARunStaysDone) {
  for (const char* lab : {"03", "11", "14"}) {
    for (const std::string& run : stored_run_names(lab)) {
      EXPECT_EQ(ticks_after(lab, {"step_1", run}).front(), '+') << lab << " " << run;
    }
  }
}

TEST(Steps, ACrashInAStepCompletesNeitherItNorALaterOne) {
  EXPECT_EQ(ticks_after("12", {"step_1", "wrong_no_begin"}), "+...");
  EXPECT_EQ(ticks_after("21", {"step_1", "wrong_number_as_header"}), "+...");
  EXPECT_EQ(checks_in("21", "wrong_number_as_header", 2), "+...");
  EXPECT_EQ(ticks_after("23", {"wrong_timestamp_pair"}), "....");
}

TEST(Steps, ALateSaleIsKnownToBeDroppedBeforeTheFirstRestart) {
  const History history = stored_run("23", "step_2");
  Model model = model_of(history);
  std::erase_if(model.records,
                [](const Record& one) { return one.topic == "totals" && one.incarnation > 0; });
  const auto check = find_rule("23.3")->check;
  EXPECT_EQ(check(model).outcome, Outcome::Pass);
  std::erase_if(model.records, [](const Record& one) { return one.topic == "totals"; });
  EXPECT_TRUE(check(model).is_unreached);
}

TEST(Steps, ARunUndoesOnlyTheStepThatItContradicts) {
  EXPECT_EQ(ticks_after("13", {"step_3", "step_1"}), "+x+.");
  EXPECT_EQ(ticks_after("13", {"step_3", "step_1", "step_3"}), "+++.");
}

TEST(Steps, ARepairKeepsOnlyTheLaterTicksThatItsRunShows) {
  using enum StepState;
  Verdict crash = verdict_on("04", "step_1");
  crash.ending = Ending::Crashed;
  for (Finding& finding : crash.findings) {
    finding.final = false;
  }
  EXPECT_EQ(states_after(steps_of_lab("04"), crash, {Done, Done, Todo}),
            (std::vector{Done, Done, Todo}));
  EXPECT_EQ(states_after(steps_of_lab("04"), crash, {Broken, Done, Todo}),
            (std::vector{Done, Todo, Todo}));
}

TEST(Steps, ARuleThatAStepNeedNotReachStillBelongsToIt) {
  EXPECT_EQ(ticks_after("12", {"mistake_one_id"}).at(1), '.');
  EXPECT_EQ(ticks_after("12", {"step_2", "mistake_one_id"}).at(1), 'x');
  EXPECT_EQ(ticks_after("12", {"step_2", "wrong_random_id"}).at(1), '+');  // it needs a later fault
}

TEST(Steps, ASharedTransactionalIdCompletesNoStep) {
  EXPECT_EQ(ticks_after("12", {"step_1", "mistake_one_id_at_step_2"}), "+...");
  EXPECT_EQ(ticks_after("12", {"step_1", "mistake_one_id"}), "+...");
}

TEST(Steps, AnOffsetAfterItsTransactionUndoesItsStepAlthoughTheProgramCrashes) {
  EXPECT_EQ(ticks_after("12", {"step_3", "mistake_offset_after_the_commit"}), "++x.");
}

TEST(Steps, AClientsRetriesAreNotBlamedOnItsProgram) {
  const Verdict verdict = verdict_on("08", "step_1");
  EXPECT_EQ(verdict.findings.at(2).outcome, Outcome::Fail);
  EXPECT_TRUE(verdict.findings.at(3).is_unreached);
}

TEST(Steps, AnErrorIsShownAlsoIfTheGraderStoppedTheProgramBeforeItCouldExit) {
  History history = stored_run("12", "step_1");
  RunEnd end = history.end.value_or(RunEnd());
  end.error = {.text = "KeyError: 'total'", .file = "main.py", .line = 7};
  history.end = end;
  const Verdict verdict = judge(history, "run");
  EXPECT_EQ(verdict.ending, Ending::Stopped);
  EXPECT_EQ(verdict.error.line, 7);
}

TEST(Steps, AnInconclusiveRunChangesNothing) {
  Verdict verdict = verdict_on("04", "step_1");
  verdict.outcome = Outcome::Inconclusive;
  const std::vector before = {StepState::Todo, StepState::Done, StepState::Todo};
  EXPECT_EQ(states_after(steps_of_lab("04"), verdict, before), before);
}

Verdict verdict_with_answer(const std::string& run, const std::string& answer) {
  History history = stored_run("13", run);
  for (Deed& deed : history.deeds) {
    if (action_in<action::Answer>(deed)) {
      deed.text.replace(deed.text.rfind("no"), 2, answer);
    }
  }
  return judge(history, run);
}

TEST(Predictions, AnAnswerMayBeQuoted) {
  EXPECT_EQ(verdict_with_answer("step_4", R"("No")").outcome, Outcome::Pass);
  EXPECT_EQ(verdict_with_answer("step_4", "'no'").outcome, Outcome::Pass);
  EXPECT_EQ(verdict_with_answer("step_4", "'maybe'").outcome, Outcome::Fail);
}

TEST(Predictions, AWrongOneIsExplainedAndPasses) {
  const Verdict wrong = verdict_with_answer("step_4", "yes");
  EXPECT_EQ(wrong.outcome, Outcome::Pass);
  EXPECT_TRUE(render(wrong, {}).contains("you predicted"));
  EXPECT_FALSE(render(verdict_with_answer("step_4", "no"), {}).contains("you predicted"));
}

TEST(Predictions, TheProgramWorksOnlyIfEveryOtherRulePasses) {
  const Verdict verdict = verdict_with_answer("step_4", "maybe");
  EXPECT_TRUE(verdict.headline().english().starts_with("the program works"));
  EXPECT_EQ(only_wrong_answers(verdict), std::vector<std::string>{"writes_with_one_broker"});
  EXPECT_TRUE(only_wrong_answers(verdict_with_answer("step_3", "maybe")).empty());
}

}  // namespace
}  // namespace kraftlab::test
