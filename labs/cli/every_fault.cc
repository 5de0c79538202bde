#include "labs/cli/every_fault.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <nlohmann/json.hpp>
#include <ranges>
#include <vector>

#include "labs/cli/command_kit.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/temporary_folder.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    const bool is_plain = !word.empty() && std::ranges::all_of(word, [](unsigned char letter) {
      return std::isalnum(letter) != 0 ||
             std::string_view("._-:/=,").contains(static_cast<char>(letter));
    });
    line += line.empty() ? "" : " ";
    line += is_plain ? word : fmt::format("'{}'", fmt::join(split_at('\'', word), R"('\'')"));
  }
  return line;
}

// What follows `run`.
std::vector<std::string> words_of_run(const RunOptions& options, const std::string& fault) {
  const TestClusterPlan& plan = options.cluster;
  std::vector<std::string> words;
  const auto add = [&](const char* option, const std::vector<std::string>& values) {
    for (const std::string& value : values) {
      words.insert(words.end(), {option, value});
    }
  };
  const auto add_if = [&](bool is_given, const char* option, const std::string& value) {
    add(option, std::vector<std::string>(is_given ? 1 : 0, value));
  };
  add_if(plan.nodes > 1, "--nodes", std::to_string(plan.nodes));
  add_if(plan.port != 0, "--port", std::to_string(plan.port));
  words.insert(words.end(), plan.is_secure ? 1 : 0, "--secure");
  words.insert(words.end(), plan.has_registry ? 1 : 0, "--registry");
  add("--topic", plan.topics);
  add("--set", plan.settings);
  add("--fault", plan.faults);
  add_if(!fault.empty(), "--fault", fault);
  words.emplace_back("--");
  words.insert(words.end(), options.command.begin(), options.command.end());
  return words;
}

struct FaultRun {
  std::string fault;
  std::string story;
  int status = 0;
  bool has_ended = true;  // by itself
  bool has_fired = false;
  bool is_cut = false;
  std::vector<std::string> risks = {};
  nlohmann::json faults = nlohmann::json::array();  // that its recording shows
  std::string repeat = {};
  std::string recording = {};  // kept files
  std::string output = {};

  bool is_broken() const { return status != 0 || !has_ended; }
  const char* outcome() const { return is_broken() ? "broken" : has_fired ? "passed" : "unfired"; }
};

class FaultSearch {
 public:
  FaultSearch(const Places& places, const RunOptions& options, fs::path folder)
      : options_(options),
        folder_(std::move(folder)),
        kept_(fs::absolute(recordings_folder(places)) /
              fmt::format("faults-{:%Y%m%d-%H%M%S}-{}", local_time(std::time(nullptr)), getpid())) {
  }

  Result<FaultRun> run(const std::string& fault, const std::string& story) {
    const fs::path folder = folder_ / std::to_string(++runs_);
    fs::create_directory(folder);
    std::vector<std::string> arguments = words_of_run(options_, "");
    arguments.insert(arguments.begin(), {program_beside("kraftlab"), "run"});
    const auto began = steady_clock::now();
    auto process =
        TRY(Process::start({.arguments = arguments,
                            .environment = {{"KRAFTLAB_FAULT", fault}, {"KRAFTLAB_SEARCH", folder}},
                            .output = folder / "output"}));
    FaultRun run{
        .fault = fault, .story = story, .has_ended = process.wait_until(began + patience_)};
    if (!run.has_ended) {
      process.signal_group(SIGTERM);
      process.wait_until(steady_clock::now() + std::chrono::seconds(10));
    }
    run.status = process.exit_code();
    if (runs_ == 1) {  // a killed consumer's group may wait 45 s, three times
      patience_ = std::chrono::minutes(3) + 10 * (steady_clock::now() - began);
    }
    TRY(read_report(folder, process.pid(), run));
    return run;
  }

 private:
  Result<> read_report(const fs::path& folder, pid_t own_run, FaultRun& run) {
    fs::path file;
    for (const auto& entry : fs::directory_iterator(folder)) {
      if (entry.path().extension() == ".json" && !std::exchange(file, entry.path()).empty()) {
        return refusal("the command uses several clusters, and the search needs one",
                       "name one test");
      }
    }
    if (const auto report = parse_json(read_file(file)); report.is_object()) {
      run.faults = report.at("faults");
      run.has_fired = report.at("has_fired");
      run.is_cut = report.at("is_cut");
      run.risks = report.at("risks");
      is_in_fixture_ = file.stem() != std::to_string(own_run);
    }
    run.repeat =
        is_in_fixture_
            ? (run.fault.empty() ? "" : "KRAFTLAB_FAULT=" + shell_line({run.fault}) + " ") +
                  shell_line(options_.command)
            : adapted("./lab run ") + shell_line(words_of_run(options_, run.fault));
    if (!run.is_broken() && run.risks.empty()) {
      return {};
    }
    fs::create_directories(kept_.parent_path());
    run.output = fmt::format("{}-{}.log", kept_.string(), runs_);
    TRY(write_private_file(run.output, read_file(folder / "output")));
    if (file.empty()) {
      return {};
    }
    run.recording = fmt::format("{}-{}", kept_.string(), runs_);
    return write_private_file(run.recording, read_file(file.replace_extension(".recording")));
  }

  const RunOptions& options_;
  const fs::path folder_;
  const fs::path kept_;  // the beginning of their names
  int runs_ = 0;
  bool is_in_fixture_ = false;
  steady_clock::duration patience_ = std::chrono::hours(24);
};

void print_fault_row(const FaultRun& run) {
  static constexpr size_t indent = 9;
  const auto line = [](std::string_view label, const std::string& text) {
    fmt::print("{:<{}}{}\n", label, indent, text);
  };
  const std::string end = !run.has_ended ? " The command did not end."
                          : run.status != 0
                              ? fmt::format(" The command failed with status {}.", run.status)
                              : " The command passed.";
  fmt::print("\n");
  line(run.is_broken() ? "BROKEN" : "RISK", folded(run.story + end, columns_of_output(), indent));
  for (const std::string& risk : run.risks) {
    line("  saw", folded(risk, columns_of_output(), indent));
  }
  line("  again", run.repeat);
  line("  output", run.output);
  if (!run.recording.empty()) {
    line("  see it", adapted("./lab console {}", shell_line({run.recording})));
  }
}

// `runs` begins with the one without a fault.
void print_fault_table(const std::vector<FaultRun>& runs, size_t untried) {
  for (const FaultRun& run : runs) {
    if (!run.output.empty()) {
      print_fault_row(run);
    }
  }
  fmt::print("\n{} of {} faults broke the command.\n",
             std::ranges::count_if(runs, &FaultRun::is_broken), runs.size() - 1);
  for (const FaultRun& run : runs) {
    if (!run.is_broken() && !run.has_fired) {
      fmt::print("This fault did not fire: {}\n", run.fault);
    }
  }
  if (untried > 0) {
    fmt::print("{} more were not tried. Raise --runs.\n", untried);
  }
}

void print_fault_json(const std::vector<FaultRun>& runs, size_t untried) {
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const FaultRun& run : runs) {
    rows.push_back({{"fault", run.fault},
                    {"story", run.story},
                    {"outcome", run.outcome()},
                    {"status", run.status},
                    {"risks", run.risks},
                    {"repeat", run.repeat},
                    {"output", run.output},
                    {"recording", run.recording}});
  }
  fmt::print("{}\n", json_line(nlohmann::ordered_json{
                         {"version", 1}, {"runs", rows}, {"untried", untried}}));
}

Result<std::vector<nlohmann::json>> faults_after(const FaultRun& first,
                                                 const std::vector<std::string>& clients) {
  if (first.is_broken()) {
    return refusal(fmt::format("the command fails without any fault, with status {}:\n{}",
                               first.status, last_lines(first.output)),
                   fmt::format("make it pass first: {}", first.repeat));
  }
  if (first.is_cut) {
    return refusal("the command sends a request above 64 KB, whose records the search cannot see",
                   "test with fewer records, or with smaller batches");
  }
  std::vector<nlohmann::json> faults;
  std::ranges::copy_if(first.faults, std::back_inserter(faults), [&](const nlohmann::json& fault) {
    const std::vector<std::string> ids = fault.at("clients");
    return clients.empty() || std::ranges::find_first_of(ids, clients) != ids.end();
  });
  if (faults.empty()) {
    return refusal(
        fmt::format(
            "no client{} wrote a record or committed an offset, so there is no fault to try",
            clients.empty() ? "" : " with that id"),
        "connect the program to $BOOTSTRAP, or to the fixture's bootstrap");
  }
  return faults;
}

}  // namespace

Result<int> try_every_fault(const Places& places, const RunOptions& options) {
  const auto folder = TRY(TemporaryFolder::make());
  FaultSearch search(places, options, folder->path());
  fmt::print(stderr, "First without a fault.\n");
  auto first = TRY(search.run("", "There was no fault."));
  const auto faults = TRY(faults_after(first, options.clients));
  std::vector<FaultRun> runs = {std::move(first)};
  const size_t count = std::min(faults.size(), static_cast<size_t>(options.runs_max));
  for (const nlohmann::json& fault : faults | std::views::take(count)) {
    fmt::print(stderr, "{:>2} of {}  {}: ", runs.size(), count,
               fault.at("fault").get<std::string>());
    auto run = TRY(search.run(fault.at("fault"), fault.at("story")));
    fmt::print(stderr, "{}\n", run.outcome());
    runs.push_back(std::move(run));
  }
  (options.is_json ? print_fault_json : print_fault_table)(runs, faults.size() - count);
  if (std::ranges::any_of(runs, &FaultRun::is_broken)) {
    return 1;
  }
  return count < faults.size() || !std::ranges::all_of(runs, &FaultRun::has_fired) ? 2 : 0;
}

Result<> report_to_search(const fs::path& folder, TestCluster& cluster, const std::string& fault) {
  const std::string found = TRY(cluster.answer("search"));
  if (found.empty()) {
    return {};
  }
  const std::string unfired = TRY(cluster.answer("unfired"));
  const std::string recording = TRY(cluster.answer("recording"));
  nlohmann::json report = parse_json(found);
  report["has_fired"] = fault.empty() || std::ranges::count(split_at('\n', unfired), fault) == 0;
  TRY(write_private_file(folder / fmt::format("{}.recording", getpid()), recording));
  return write_private_file(folder / fmt::format("{}.json", getpid()), json_line(report));
}

}  // namespace kraftlab
