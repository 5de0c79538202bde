// When a crash ends a run whose other programs are still alive, on the stored runs.
#include "labs/grader/run/orphaned_input.h"

#include <gtest/gtest.h>

#include "labs/grader/run/phases.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/live_steps.h"
#include "tests/labs/stored_runs.h"

namespace kraftlab::test {
namespace {

Model stored_model_until(const std::string& lab, const std::string& run, int64_t time_us) {
  const std::string file = stored_evidence(lab, run);
  auto entries = kafka::evidence::read_all(file).value();
  std::erase_if(entries, [&](const kafka::evidence::Entry& entry) {
    return entry.type == kafka::evidence::Type::End || entry.time_us > time_us;
  });
  return model_of(read_history(entries).value());
}

TEST(OrphanedInput, EndsTheRunOnceTheOtherProgramsAreQuiet) {
  const Model whole = model_of(stored_run("21", "wrong_number_as_header"));
  const auto crashed =
      std::ranges::find_if(whole.incarnations.rbegin(), whole.incarnations.rend(),
                           [&](const Incarnation& one) { return has_crashed(whole, one); });
  ASSERT_NE(crashed, whole.incarnations.rend());
  const auto next = [&](int64_t time_us, int64_t idle_ms) {
    const Model model = stored_model_until("21", "wrong_number_as_header", time_us);
    return Phases(false, 15'000, 120'000)
        .decide(model, standing_of(model), {.wall_us = time_us, .idle_ms = idle_ms}, false);
  };
  EXPECT_EQ(next(crashed->ended_us - 1, 1000), Phases::Next::GoOn);
  EXPECT_EQ(next(crashed->ended_us, 0), Phases::Next::GoOn);
  EXPECT_EQ(next(crashed->ended_us, 1000), Phases::Next::StopIdle);
}

// In these labs, a correct program may exit with an error while another one runs.
TEST(OrphanedInput, IsNotFoundAtTheExitOfACorrectProgram) {
  size_t exits = 0;
  for (const std::string lab : {"10", "12", "21", "22", "27"}) {
    for (const std::string& run : stored_run_names(lab)) {
      if (std::filesystem::is_symlink(stored_run_file(lab, run)) ||
          !declaration_of(lab_files(lab), run).passes) {
        continue;
      }
      const Model whole = model_of(stored_run(lab, run));
      for (size_t at = 0; at < whole.incarnations.size(); ++at) {
        const Incarnation& one = whole.incarnations[at];
        if (one.is == ProgramState::Is::Ended && one.status != 0 &&
            !whole.end->starts.at(at).restarted) {
          ++exits;
          EXPECT_FALSE(has_orphaned_input(stored_model_until(lab, run, one.ended_us)))
              << lab << " " << run;
        }
      }
    }
  }
  EXPECT_GT(exits, 0U);
}

TEST(ReachedPart, IsTheLatestStepThatHasStarted) {
  const Model whole = model_of(stored_run("15", "step_3"));
  const int64_t fourth_us = whole.incarnations.at(3).started_us;
  EXPECT_EQ(reached_part(stored_model_until("15", "step_3", fourth_us)).english(),
            "the run has reached STEP=two_dead (4 of 5)");
  EXPECT_TRUE(reached_part(model_of(stored_run("21", "crashes_at_once"))).empty());
}

}  // namespace
}  // namespace kraftlab::test
