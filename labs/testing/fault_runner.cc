#include "labs/testing/fault_runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <ranges>

#include "broker/base/shell_quote.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/story/traffic_model.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/recorded_json.h"

namespace kraftlab {
namespace {

// Returns the arguments that follow `kraftlab run` for a run with this fault.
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

}  // namespace

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    line += line.empty() ? "" : " ";
    line += kafka::shell_quoted(word);
  }
  return line;
}

Result<Model> CommandRun::model() const {
  if (recording.empty()) {
    return Model{};
  }
  auto history = TRY(whole_history(recording));
  return model_of({std::move(history)});
}

Result<CommandRun> FaultRunner::run(const std::string& fault) {
  using std::chrono::steady_clock;
  const auto folder = TRY(TemporaryFolder::make());
  std::vector<std::string> arguments = words_of_run(options_, "");
  arguments.insert(arguments.begin(), {program_beside("kraftlab"), "run"});
  const auto began = steady_clock::now();
  auto process = TRY(Process::start(
      {.arguments = arguments,
       .environment = {{"KRAFTLAB_FAULT", fault}, {"KRAFTLAB_SEARCH", folder->path()}},
       .output = folder->path() / "output"}));
  CommandRun run;
  run.has_timed_out = !process.wait_until(began + time_limit_.value_or(std::chrono::hours(24)));
  if (run.has_timed_out) {
    process.signal_group(SIGTERM);
    process.wait_until(steady_clock::now() + std::chrono::seconds(10));
  }
  if (!time_limit_) {
    time_limit_ = std::chrono::minutes(3) + std::chrono::seconds(options_.outage_s) +
                  10 * (steady_clock::now() - began);
  }
  run.status = process.exit_code();
  run.output = read_file(folder->path() / "output");
  TRY(read_report(folder->path(), process.pid(), run));
  const std::string variable = fault.empty() ? "" : "KRAFTLAB_FAULT=" + shell_line({fault}) + " ";
  run.repeat = is_in_fixture_ ? variable + shell_line(options_.command)
                              : adapted("./lab run ") + shell_line(words_of_run(options_, fault));
  return run;
}

Result<> FaultRunner::read_report(const std::filesystem::path& folder, pid_t own_run,
                                  CommandRun& run) {
  std::filesystem::path file;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".json" && !std::exchange(file, entry.path()).empty()) {
      return refusal(
          "the command uses several clusters, and the search needs one",
          "run one test with one cluster; `pytest --every-fault` searches each test separately");
    }
  }
  if (const auto report = parse_json(read_file(file)); report.is_object()) {
    report.at("has_fired").get_to(run.has_fired);
    report.at("has_excused_commit").get_to(run.has_excused_commit);
    report.at("nodes").get_to(run.nodes);
    report.at("supervised").get_to(run.supervised);
    report.at("finished").get_to(run.finished);
    report.at("jobs").get_to(run.jobs);
    run.first_copy = report.value("first_copy", 0);
    run.second_copy = report.value("second_copy", 0);
    run.handover_obstacle = report.value("handover_obstacle", "");
    is_in_fixture_ = file.stem() != std::to_string(own_run);
    run.recording = read_file(file.replace_extension(".recording"));
  }
  return {};
}

Result<> report_to_search(const std::filesystem::path& folder, TestCluster& cluster,
                          const std::string& fault) {
  const std::string recording = TRY(cluster.answer("recording"));
  auto history = TRY(whole_history(recording));
  if (std::ranges::none_of(model_of_traffic(std::move(history)).requests, &Fact::by_program)) {
    return {};
  }
  const std::string unfired = TRY(cluster.answer("unfired"));
  const auto groups = std::views::keys(cluster.supervised());
  nlohmann::json report = {
      {"has_fired", fault.empty() || std::ranges::count(split_at('\n', unfired), fault) == 0},
      {"has_excused_commit", cluster.has_excused_commit()},
      {"nodes", cluster.size()},
      {"finished", cluster.finished_services()},
      {"jobs", cluster.finished_programs()},
      {"supervised", std::vector<int>(groups.begin(), groups.end())}};
  if (const auto& handover = cluster.handover(); handover && handover->plan().text() == fault) {
    report["first_copy"] = handover->first_copy();
    report["second_copy"] = handover->second_copy();
    report["handover_obstacle"] = handover->is_complete() ? "" : handover->obstacle();
  }
  TRY(write_private_file(folder / fmt::format("{}.recording", getpid()), recording));
  return write_private_file(folder / fmt::format("{}.json", getpid()), json_line(report));
}

}  // namespace kraftlab
