#include "labs/testing/every_fault.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <mutex>
#include <thread>

#include "labs/cli/command_kit.h"
#include "labs/grader/diagnoses/risks.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/fault_report.h"
#include "labs/testing/fault_runner.h"
#include "labs/testing/fault_search.h"
#include "labs/testing/handover_plan.h"
#include "labs/testing/late_writes.h"
#include "labs/testing/sample_search.h"
#include "labs/testing/search_notes.h"

namespace kraftlab {
namespace {

// Calls `work` with 0 to count - 1, in at most `jobs` threads. No more calls begin after a failure.
Result<> in_parallel(size_t count, size_t jobs, const std::function<Result<>(size_t)>& work) {
  std::vector<Result<>> results(count);
  std::atomic<size_t> next = 0;
  const auto take_turns = [&] {
    for (size_t at = next++; at < count; at = next++) {
      if (results[at] = work(at); !results[at]) {
        next = count;
      }
    }
  };
  std::vector<std::jthread> others;
  while (others.size() + 1 < std::min(jobs, count)) {
    others.emplace_back(take_turns);
  }
  take_turns();
  others.clear();
  const auto failure = std::ranges::find(results, false, &Result<>::has_value);
  return failure != results.end() ? *failure : Result<>{};
}

std::string untested_handover(const std::string& obstacle) {
  return fmt::format("A handover was not tested, because {}.", obstacle);
}

// Says what to look for after a command has failed only in parallel runs.
const char* advice_for_parallel_runs(const CommandRun& run) {
  constexpr std::array<std::string_view, 5> conflicts = {
      "ddress already in use", "EADDRINUSE", "File exists", "is locked", "LockException"};
  return std::ranges::any_of(conflicts, [&](auto words) { return run.output.contains(words); })
             ? "give each run its own files and ports, or use one job"
             : "look for a race or a tight timeout, which a busy machine exposes";
}

class FaultSearch {
 public:
  FaultSearch(const Places& places, const RunOptions& options)
      : options_(options),
        runner_(options),
        kept_(std::filesystem::absolute(recordings_folder(places)) /
              fmt::format("faults-{:%Y%m%d-%H%M%S}-{}", local_time(std::time(nullptr)), getpid())) {
  }

  Result<SearchReport> run() {
    const auto faults = TRY(run_baselines());
    const size_t count = std::min(faults.size(), static_cast<size_t>(options_.runs_max));
    report_.untried = faults.size() - count;
    report_.runs.resize(count + 1);
    TRY(in_parallel(count, jobs(), [&](size_t at) { return try_fault(faults[at], at + 1); }));
    // A run whose handover was not completed has no result.
    report_.runs.erase(std::remove_if(report_.runs.begin() + 1, report_.runs.end(),
                                      [](const FaultResult& one) { return one.fault.empty(); }),
                       report_.runs.end());
    accepted_.note(report_.notes);
    return report_;
  }

  bool has_nothing_to_try() const { return has_nothing_to_try_; }

 private:
  size_t jobs() const { return static_cast<size_t>(options_.jobs); }

  using Advisor = std::function<Result<const char*>(const CommandRun& failed)>;

  Result<CommandRun> run_without_fault(const std::string& problem, const Advisor& advise) {
    auto run = TRY(runner_.run(""));
    if (run.has_failed()) {
      const char* advice = TRY(advise(run));
      const std::scoped_lock lock(mutex_);
      FaultResult kept;
      TRY(keep_files(run, 0, kept));
      return refusal(
          fmt::format("{}, with status {}:\n{}\nIts output is in {}", problem, run.status,
                      fmt::join(failure_lines(run.output), "\n"), kept.output),
          fmt::format("{}: {}", advice, run.repeat));
    }
    return run;
  }

  Result<std::vector<FaultToTry>> run_baselines() {
    if (jobs() > 1 && options_.cluster.port != 0) {
      return refusal("several jobs cannot share the ports of --port",
                     "leave out one of the options");
    }
    fmt::print(stderr, "First twice without a fault.\n");
    const auto first =
        TRY(run_without_fault("the command fails without any fault",
                              [](const CommandRun&) { return "make it pass first"; }));
    const Model model = TRY(first.model());
    auto faults = TRY(choose_faults(first, model));
    const auto second =
        TRY(run_without_fault("the command passed once, but its second run fails without any fault",
                              [this](const CommandRun&) { return advice_for_second_run(); }));
    TRY(check_parallel_runs());
    const Model again = TRY(second.model());
    baseline_ = baseline_of(run_output_of(model), run_output_of(again));
    usually_finished_ = second.finished;
    note_doubled_topics(baseline_, report_.notes);
    report_.runs.resize(1);
    TRY(set_result({"", "There was no fault."}, 0, second, again));
    return faults;
  }

  // State that the first run has left would also break a third run.
  Result<const char*> advice_for_second_run() {
    const auto third = TRY(runner_.run(""));
    return third.has_failed()
               ? "a third run failed, too. Look for files or other state that the first run leaves"
               : "a third run passed, so look for a race or a tight timeout";
  }

  // Checks that the command passes in parallel runs without a fault. Otherwise a fault would be
  // blamed for what one run does to another.
  Result<> check_parallel_runs() {
    if (jobs() == 1) {
      return {};
    }
    fmt::print(stderr, "Then {} times at once without a fault.\n", jobs());
    return in_parallel(jobs(), jobs(), [&](size_t) -> Result<> {
      TRY(run_without_fault(
          fmt::format("the command passes alone, but fails if it runs {} times at once", jobs()),
          advice_for_parallel_runs));
      return {};
    });
  }

  Result<std::vector<FaultToTry>> choose_faults(const CommandRun& run, const Model& model) {
    if (std::ranges::any_of(model.exchanges, [](const Exchange& one) {
          return one.cut && one.header.api_key == std::to_underlying(kafka::ApiKey::Produce);
        })) {
      return refusal("the command sends a request above 4 MB, whose records the search cannot see",
                     "test with smaller batches");
    }
    SearchPlan plan = plan_search(
        model, {run.supervised, options_.clients, run.nodes, options_.outage_s, run.jobs});
    report_.notes = std::move(plan.notes);
    for (const std::string& obstacle : plan.handover_obstacles) {
      report_.untested_handovers.insert(untested_handover(obstacle));
    }
    clients_ = writers_and_readers(model);
    const size_t excluded = std::erase_if(plan.faults, [&](const FaultToTry& one) {
      return !options_.only.empty() &&
             std::ranges::none_of(
                 options_.only, [&](const std::string& text) { return one.fault.contains(text); });
    });
    has_nothing_to_try_ = plan.faults.empty();
    if (excluded > 0) {
      const std::string texts = fmt::format("'{}'", fmt::join(options_.only, "' or '"));
      if (has_nothing_to_try_) {
        return refusal(fmt::format("none of the {} faults contains {}{}{}", excluded, texts,
                                   report_.untested_handovers.empty() ? "" : "\n",
                                   fmt::join(report_.untested_handovers, "\n")),
                       "search without that option to see all of them");
      }
      report_.notes.insert(fmt::format(
          "Left out: {} of the faults, because you selected those with {}.", excluded, texts));
    } else if (has_nothing_to_try_) {
      return refusal(
          fmt::format(
              "no client{} wrote, read or committed anything, so there is no fault to try{}{}",
              !options_.clients.empty() ? " with that id"
              : run.supervised.empty()  ? ""
                                        : " of a supervised program",
              report_.notes.empty() ? "" : "\n", fmt::join(report_.notes, "\n")),
          "connect the program to $BOOTSTRAP, or to the fixture's bootstrap");
    }
    return std::move(plan.faults);
  }

  Result<> try_fault(const FaultToTry& fault, size_t number) {
    const std::string line =
        fmt::format("{:>2} of {}  {}: ", number, report_.runs.size() - 1, fault.fault);
    fmt::print(stderr, "{}", jobs() == 1 ? line : "");
    const auto run = TRY(runner_.run(fault.fault));
    if (fault.is_handover && !run.has_fired) {
      fmt::print(stderr, "{}not tested\n", jobs() == 1 ? "" : line);
      return note_untested_handover(run, number);
    }
    const Model model = TRY(run.model());
    TRY(set_result(fault, number, run, model));
    FaultResult& result = report_.runs[number];
    if (result.is_broken()) {
      const auto repeated = TRY(runner_.run(fault.fault));
      result.is_reproduced = repeated.has_failed() && (!fault.is_handover || repeated.has_fired);
    }
    fmt::print(stderr, "{}{}\n", jobs() == 1 ? "" : line, result.outcome());
    return {};
  }

  // The test may have failed, but only because the handover held its input back.
  Result<> note_untested_handover(const CommandRun& run, size_t number) {
    const std::scoped_lock lock(mutex_);
    FaultResult kept;
    TRY(keep_files(run, number, kept));
    const std::string obstacle =
        run.handover_obstacle.empty() ? "the test ended without a report" : run.handover_obstacle;
    report_.untested_handovers.insert(
        fmt::format("{} The run's output is in {}", untested_handover(obstacle), kept.output));
    return {};
  }

  Result<> set_result(const FaultToTry& fault, size_t number, const CommandRun& run,
                      const Model& model) {
    const std::scoped_lock lock(mutex_);
    Risks risks = risks_in(model, baseline_);
    if (std::string late = fault.fault.empty() ? write_after_its_commit(model) : "";
        !late.empty()) {
      risks.unsafe.push_back(std::move(late));
    }
    FaultResult& result = report_.runs[number] = {.fault = fault.fault,
                                                  .story = fault.story,
                                                  .status = run.status,
                                                  .has_timed_out = run.has_timed_out,
                                                  .has_fired = run.has_fired,
                                                  .risks = std::move(risks.unsafe),
                                                  .repeat = run.repeat};
    RunOutput records = run_output_of(model);
    if (!run.recording.empty() && (run.has_failed() || !result.risks.empty())) {
      result.differences = output_differences(baseline_, records);
    }
    if (run.has_excused_commit) {
      report_.notes.insert(fmt::format(
          "With `{}`, wait_for_commit returned although the failed commit is missing, or "
          "`committed` counted it. The service kept running, and its next commit would cover it.",
          fault.fault));
    }
    if (run.has_failed()) {
      result.failure = failure_lines(run.output);
      if (options_.clients.empty()) {
        note_hit_client(model, clients_, run.supervised, report_.notes);
      }
      if (std::string stale =
              fault.is_handover ? missing_restore(model, run.first_copy, run.second_copy) : "";
          !stale.empty()) {
        result.risks.push_back(std::move(stale));
      }
      std::ranges::copy(risks.retry_duplicates, std::back_inserter(result.risks));
      if (run.finished > usually_finished_) {
        result.risks.emplace_back(
            "A service exited with status 0, so it was not restarted. Without faults, it keeps "
            "running. Make it exit with another status after an error.");
      }
    } else if (!risks.retry_duplicates.empty()) {
      report_.notes.insert(fmt::format(
          "With `{}`, a producer without idempotence stored a record twice. The test accepts that.",
          fault.fault));
    }
    if (!run.has_failed()) {
      accepted_.add(fault.fault, baseline_, std::move(records));
    }
    return run.has_failed() || !result.risks.empty() ? keep_files(run, number, result) : Result<>{};
  }

  Result<> keep_files(const CommandRun& run, size_t number, FaultResult& result) const {
    std::filesystem::create_directories(kept_.parent_path());
    const std::string name = fmt::format("{}-{}", kept_.string(), number + 1);
    if (!run.recording.empty()) {
      result.recording = name;
      TRY(write_private_file(name, run.recording));
    }
    result.output = name + ".log";
    return write_private_file(result.output, run.output);
  }

  const RunOptions& options_;
  FaultRunner runner_;
  // The common prefix of the paths of the kept outputs and recordings.
  const std::filesystem::path kept_;
  RunOutput baseline_;
  size_t usually_finished_ = 0;
  std::set<std::string> clients_;  // The client ids in the run without faults.
  std::mutex mutex_;  // Guards the notes and `accepted_`. Each job has its own entry of `runs`.
  SearchReport report_;
  AcceptedDifferences accepted_;
  bool has_nothing_to_try_ = false;
};

}  // namespace

Result<int> try_every_fault(const Places& places, const RunOptions& options) {
  FaultSearch search(places, options);
  const auto report = search.run();
  if (!report) {
    if (options.is_json) {
      fmt::print("{}\n", json_line(nlohmann::ordered_json{
                             {"version", 1},
                             {"error", report.error().message},
                             {"nothing_to_try", search.has_nothing_to_try()}}));
    }
    return std::unexpected(report.error());
  }
  note_sample_search(places, options.command, *report);
  fmt::print("{}", options.is_json ? search_json(*report) : search_text(*report));
  if (std::ranges::any_of(report->runs, &FaultResult::is_broken)) {
    return 1;
  }
  return report->untried > 0 || !std::ranges::all_of(report->runs, &FaultResult::has_fired) ? 2 : 0;
}

}  // namespace kraftlab
