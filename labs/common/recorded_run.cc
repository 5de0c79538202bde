#include "labs/common/recorded_run.h"

#include <fmt/format.h>

#include "labs/common/progress.h"
#include "labs/common/rule.h"
#include "labs/common/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// A learner may have handed it in: no link, no pipe, and no file that fills the memory.
bool is_small_plain_file(const fs::path& path) {
  constexpr uintmax_t bytes_max = 16U << 20;
  std::error_code error;
  return fs::is_regular_file(fs::symlink_status(path, error)) &&
         fs::file_size(path, error) <= bytes_max;
}

// Earlier versions kept only one trace of a verdict: STATE/progress.tsv names the runs that passed.
bool has_passed(const fs::path& file, const std::string& lab) {
  if (file.filename() != "evidence") {
    return false;  // not in STATE/runs/ID
  }
  const fs::path run = fs::absolute(file).parent_path();
  const fs::path progress = run.parent_path().parent_path() / "progress.tsv";
  return is_small_plain_file(progress) && Progress(progress).passed_with(lab, run.filename());
}

std::string why_not_judged(Origin origin, const RunData& run, bool passed) {
  if (origin == Origin::OtherData) {
    return fmt::format(
        "the file's data does not match lab {} with seed {}: it was edited, or another version of "
        "the lab created it",
        run.lab, run.seed);
  }
  return fmt::format(
      "an earlier version of the lab recorded this run, and the task has changed since{}",
      passed ? "; its verdict was PASS" : "");
}

}  // namespace

Origin origin_of(const History& history) {
  const LabCode* lab = find_lab(history.run.lab);
  if (lab == nullptr || !history.end) {
    return Origin::SameTask;
  }
  RunData made = lab->make_data(history.run.seed);
  made.engine = history.run.engine;
  if (made == history.run) {
    return Origin::SameTask;
  }
  return history.is_sealed ? Origin::OtherData : Origin::EarlierVersion;
}

Verdict judge_recorded(const History& history, const fs::path& file, std::string run_id) {
  const Origin origin = origin_of(history);
  if (origin == Origin::SameTask) {
    return judge(history, std::move(run_id));
  }
  const bool passed = origin == Origin::EarlierVersion && has_passed(file, history.run.lab);
  return {.lab = history.run.lab,
          .seed = history.run.seed,
          .run_id = std::move(run_id),
          .outcome = Outcome::Inconclusive,
          .trouble = why_not_judged(origin, history.run, passed),
          .has_other_data = true,
          .recorded_outcome = passed ? "PASS" : ""};
}

}  // namespace kraftlab
