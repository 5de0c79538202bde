#include "labs/testing/every_fault.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <ranges>

#include "labs/cli/command_kit.h"
#include "labs/grader/diagnoses/risks.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/fault_report.h"
#include "labs/testing/fault_runner.h"
#include "labs/testing/fault_search.h"

namespace kraftlab {
namespace {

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
    for (const FaultToTry& fault : faults | std::views::take(count)) {
      fmt::print(stderr, "{:>2} of {}  {}: ", report_.runs.size(), count, fault.fault);
      TRY(try_fault(fault));
      fmt::print(stderr, "{}\n", report_.runs.back().outcome());
    }
    return report_;
  }

  bool has_nothing_to_try() const { return has_nothing_to_try_; }

 private:
  Result<CommandRun> run_without_fault(const char* problem, const char* advice) {
    auto run = TRY(runner_.run(""));
    if (run.has_failed()) {
      FaultResult kept;
      TRY(keep_files(run, kept));
      return refusal(
          fmt::format("{}, with status {}:\n{}\nIts output is in {}", problem, run.status,
                      fmt::join(failure_lines(run.output), "\n"), kept.output),
          fmt::format("{}: {}", advice, run.repeat));
    }
    return run;
  }

  Result<std::vector<FaultToTry>> run_baselines() {
    fmt::print(stderr, "First twice without a fault.\n");
    const auto first =
        TRY(run_without_fault("the command fails without any fault", "make it pass first"));
    const Model model = TRY(first.model());
    auto faults = TRY(choose_faults(first, model));
    const auto second = TRY(run_without_fault(
        "the command passed once, but its second run fails without any fault",
        "make it remove the files or other state that it leaves, so that it passes twice"));
    const Model again = TRY(second.model());
    baseline_ = baseline_of(run_output_of(model), run_output_of(again));
    TRY(add_result({"", "There was no fault."}, second, again));
    return faults;
  }

  Result<std::vector<FaultToTry>> choose_faults(const CommandRun& run, const Model& model) {
    if (std::ranges::any_of(model.exchanges, [](const Exchange& one) {
          return one.cut && one.header.api_key == std::to_underlying(kafka::ApiKey::Produce);
        })) {
      return refusal("the command sends a request above 4 MB, whose records the search cannot see",
                     "test with smaller batches");
    }
    SearchPlan plan =
        plan_search(model, {run.supervised, options_.clients, run.nodes, options_.outage_s});
    report_.notes = std::move(plan.notes);
    const size_t excluded = std::erase_if(plan.faults, [&](const FaultToTry& one) {
      return !options_.only.empty() &&
             std::ranges::none_of(
                 options_.only, [&](const std::string& text) { return one.fault.contains(text); });
    });
    has_nothing_to_try_ = plan.faults.empty();
    if (excluded > 0) {
      const std::string texts = fmt::format("'{}'", fmt::join(options_.only, "' or '"));
      if (has_nothing_to_try_) {
        return refusal(fmt::format("none of the {} faults contains {}", excluded, texts),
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

  Result<> try_fault(const FaultToTry& fault) {
    const auto run = TRY(runner_.run(fault.fault));
    const Model model = TRY(run.model());
    TRY(add_result(fault, run, model));
    if (run.has_failed()) {
      const auto repeated = TRY(runner_.run(fault.fault));
      report_.runs.back().is_reproduced = repeated.has_failed();
    }
    return {};
  }

  Result<> add_result(const FaultToTry& fault, const CommandRun& run, const Model& model) {
    Risks risks = risks_in(model, baseline_);
    FaultResult result{.fault = fault.fault,
                       .story = fault.story,
                       .status = run.status,
                       .has_timed_out = run.has_timed_out,
                       .has_fired = run.has_fired,
                       .risks = std::move(risks.unsafe),
                       .repeat = run.repeat};
    if (run.has_failed()) {
      result.failure = failure_lines(run.output);
      std::ranges::copy(risks.retry_duplicates, std::back_inserter(result.risks));
    } else if (!risks.retry_duplicates.empty()) {
      report_.notes.insert(fmt::format(
          "With `{}`, a producer without idempotence stored a record twice. The test accepts that.",
          fault.fault));
    }
    if (run.has_failed() || !result.risks.empty()) {
      if (!run.recording.empty()) {
        result.differences = output_differences(baseline_, run_output_of(model));
      }
      TRY(keep_files(run, result));
    }
    report_.runs.push_back(std::move(result));
    return {};
  }

  Result<> keep_files(const CommandRun& run, FaultResult& result) const {
    std::filesystem::create_directories(kept_.parent_path());
    const std::string name = fmt::format("{}-{}", kept_.string(), report_.runs.size() + 1);
    if (!run.recording.empty()) {
      result.recording = name;
      TRY(write_private_file(name, run.recording));
    }
    result.output = name + ".log";
    return write_private_file(result.output, run.output);
  }

  const RunOptions& options_;
  FaultRunner runner_;
  const std::filesystem::path kept_;  // the beginning of the kept files' names
  RunOutput baseline_;
  SearchReport report_;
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
  fmt::print("{}", options.is_json ? search_json(*report) : search_text(*report));
  if (std::ranges::any_of(report->runs, &FaultResult::is_broken)) {
    return 1;
  }
  return report->untried > 0 || !std::ranges::all_of(report->runs, &FaultResult::has_fired) ? 2 : 0;
}

}  // namespace kraftlab
