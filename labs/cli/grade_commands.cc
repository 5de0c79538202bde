#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <random>
#include <stdexcept>

#include "broker/base/printable.h"
#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/cli/grade_events.h"
#include "labs/cli/grade_progress.h"
#include "labs/cli/path_commands.h"
#include "labs/cli/run_status.h"
#include "labs/cli/submission.h"
#include "labs/cli/try_command.h"
#include "labs/grader/course/first_answers.h"
#include "labs/grader/course/mistake.h"
#include "labs/grader/course/startable.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/run/calendar.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/run/run.h"
#include "labs/grader/sandbox/python_files.h"
#include "labs/grader/sandbox/sandbox.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/stored_verdict.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

struct Judged {
  Verdict verdict;
  std::optional<History> history;
};

// A program that puts an earlier run's evidence in the place of its own has shown nothing.
bool is_of(const History& history, const LabCode& code, const RunPlan& plan) {
  RunData data = code.make_data(plan.seed);
  data.engine = history.run.engine;
  return history.run == data;
}

// Stores the verdict in the evidence, which then shows it after the lab has changed.
void keep_in_evidence(const Places& places, const LabFiles& lab, const RunEnd& end,
                      Verdict& verdict) {
  verdict.title = lab.name;
  verdict.proved = lab.proved;
  const auto kept = seal_verdict(evidence_path(places.runs(), verdict.run_id), end, verdict);
  if (!kept) {
    print_error(fmt::format("the evidence will not have this verdict: {}", kept.error().message));
  }
  verdict.recorded_outcome = name(verdict.outcome);
}

// Beside the evidence: the console lists runs by these files.
void keep_verdict(const Places& places, const LabFiles& lab, const Verdict& verdict) {
  if (verdict.run_id.empty()) {
    return;  // nothing was run
  }
  nlohmann::json headlines = nlohmann::json::object();
  for (Places reader = places; const std::string& language : translated_languages()) {
    reader.language = language;
    headlines[language] = translation_of(reader, &lab)(verdict.headline());
  }
  const fs::path folder = places.runs() / verdict.run_id;
  auto kept = replace_file(folder / "headlines.json", json_line(headlines));
  kept = kept ? replace_file(folder / "verdict.json", to_json(verdict)) : kept;
  if (!kept) {
    print_error(fmt::format("the console will not show this verdict: {}", kept.error().message));
  }
}

Result<PythonFiles> python_for_sandbox(const fs::path& venv, const fs::path& helpers) {
  if (const std::string named = from_environment("LAB_PYTHON"); !named.empty()) {
    return files_of_python(fs::absolute(named));
  }
  if (fs::exists(venv / "bin/python")) {
    return files_of_python(venv / "bin/python");
  }
  // A machine needs no Python. If the program does, lab-missing says so.
  return files_of_python(helpers / "lab-python").value_or(PythonFiles{});
}

// Puts a copy of the program into a scratch home, so that it runs in the sandbox.
Result<std::optional<ScratchHome>> enclose(const Places& places, const LabCode& code,
                                           RunPlan& plan) {
  TRY(sandbox_works());
  const fs::path homes = fs::absolute(places.state) / "sandbox";
  TRY(prepare_go(plan.solution, homes / "go", fs::absolute(places.labs())));
  const fs::path common = plan.helpers.parent_path();
  std::vector<fs::path> readable = {plan.dist, plan.helpers, common / "go", common / "notebook.py"};
  readable.insert(readable.end(), {common / "java", common / "cpp"});
  const auto of_java = TRY(prepare_java(plan.solution, homes, plan.helpers));
  readable.insert(readable.end(), of_java.begin(), of_java.end());
  const fs::path venv = fs::absolute(places.state) / "venv";
  const PythonFiles python = TRY(python_for_sandbox(venv, plan.helpers));
  readable.insert(readable.end(), python.needed.begin(), python.needed.end());
  readable.push_back(venv);  // last: it covers the links that were made in it
  auto home = TRY(ScratchHome::make(plan.solution, homes / fmt::format("{}-{}", code.id, getpid()),
                                    python.interpreter, readable));
  plan.solution = home.solution();
  return home;
}

// One run, its evidence judged. Trouble of ours becomes an Inconclusive verdict.
Judged run_and_judge(const Places& places, const LabFiles& lab, const LabCode& code,
                     const RunPlan& plan) {
  const auto run = run_solution(code, plan);
  Judged judged;
  Verdict& verdict = judged.verdict;
  if (!run) {
    verdict.trouble = message_in_text(run.error().message);
    verdict.trouble_source = source_of(run.error());
  } else if (auto history = load_run(places, run->id()); !history) {
    verdict.trouble = verbatim(history.error().message);
    verdict.run_id = run->id();
  } else if (!is_of(*history, code, plan)) {
    verdict.trouble =
        msg("the evidence is from another run: something overwrote it during this run");
    verdict.run_id = run->id();
  } else {
    verdict = judge(*history, run->id());
    if (history->end) {
      keep_in_evidence(places, lab, *history->end, verdict);
    }
    judged.history = std::move(*history);
  }
  verdict.lab = code.id;
  verdict.seed = plan.seed;
  return judged;
}

struct Graded {
  LabFiles lab;
  const LabCode* code;
  RunPlan plan;
  bool is_sandboxed = false;
  std::string sandbox_notice = {};  // Why the program runs there, if the user has not asked for it.
};

// Says why a submission runs in the sandbox. The result is empty for any other program.
Result<std::string> sandbox_notice_for(const Places& places, const GradeOptions& options) {
  if (options.sandbox || options.solution.empty()) {
    return "";
  }
  const auto sign = TRY(sign_of_submission(places, options.solution));
  return sign ? kafka::printable(fmt::format(
                    "{} counts as a submission, because {}. A submission runs only in the sandbox; "
                    "if you trust this program, add --no-sandbox",
                    options.solution, *sign))
              : "";
}

// A file that cannot be read as it was saved is refused before a run is made for it.
Result<> check_saved_files(const fs::path& solution, const RunData& data) {
  if (!data.nodes.empty()) {
    TRY(learner_text(solution / "cluster.properties"));
    TRY(learner_text(solution / "answers.txt"));
  }
  if (!data.compose.empty()) {
    TRY(learner_text(solution / "compose.yml"));
    TRY(learner_text(solution / ".env"));
    TRY(learner_text(solution / "inside.properties"));
    TRY(learner_text(solution / "outside.properties"));
  }
  return {};
}

// lab-java makes an archive of 30 MB for each path by which it finds its jars.
fs::path real_path_of(const fs::path& folder) {
  std::error_code error;  // the first write tells
  const fs::path real = fs::weakly_canonical(fs::absolute(folder), error);
  return error ? fs::absolute(folder) : real;
}

Result<Graded> plan_of(const Places& places, const std::string& wanted,
                       const GradeOptions& options) {
  auto lab = TRY(find(places, wanted));
  const LabCode* code = find_lab(lab.id);
  if (code == nullptr) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("lab {} cannot be graded by this version", lab.id));
  }
  const std::string notice = TRY(sandbox_notice_for(places, options));
  const bool is_sandboxed = options.sandbox.value_or(!notice.empty());
  const std::string instead =
      "judge the evidence instead" + (notice.empty() ? "" : ". " + notice);
  RunPlan plan{.dist = fs::absolute(places.dist),
               .runs = places.runs(),
               .solution = options.solution.empty() ? places.work() / lab.work_name()
                                                    : fs::path(options.solution),
               .helpers = fs::absolute(places.labs() / "runtime/bin"),
               .cache = real_path_of(places.state / "compiled"),
               .hidden_tools = lab.hides,
               .time_limit_s = lab.time_limit_s,
               .seed = 0,
               .quiet = options.json || options.runs > 1 || is_sandboxed,
               .separates_output = options.for_page,
               .starters = lab.folder / "app"};
  if (!options.json) {
    plan.announce_build = [words = translation_of(places)](const Message& line) {
      print_error(folded(words(line), columns_of_output(), 5));
    };
  }
  if (is_sandboxed && !code->make_data(0).compose.empty()) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("lab {} starts a broker from the learner's own file, and that "
                                   "does not run in the sandbox; {}",
                                   lab.id, instead));
  }
  if (code->run != nullptr && (is_sandboxed || options.engine == "kafka")) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("in lab {} the learner's program is the broker, {}", lab.id,
                                   is_sandboxed
                                       ? "and no client can reach it in the sandbox; " + instead
                                       : "so leave out --engine kafka"));
  }
  if (options.engine == "kafka") {
    if (code->make_data(0).nodes.size() > 1) {
      return kafka::fail(
          kafka::ErrorCode::InvalidRequest,
          fmt::format("lab {} runs on a cluster, which --engine kafka does not start", lab.id));
    }
    if (is_secured(code->make_data(0))) {
      return kafka::fail(kafka::ErrorCode::InvalidRequest,
                         fmt::format("lab {} is graded by logins, which only kraftlab's broker "
                                     "records; leave out --engine kafka",
                                     lab.id));
    }
    if (has_calendar(code->make_data(0))) {
      return kafka::fail(kafka::ErrorCode::InvalidRequest,
                         fmt::format("lab {} moves the broker's clock, which only kraftlab's "
                                     "broker allows; leave out --engine kafka",
                                     lab.id));
    }
    auto kafka = TRY(find_kafka(fs::absolute(places.state)));
    plan.kafka = std::move(kafka);
  }
  if (is_mistake(plan.solution)) {
    auto made = TRY(make_mistake(plan.solution, places.state / "mistakes" / lab.id));
    plan.solution = std::move(made);
  }
  TRY(check_saved_files(plan.solution, code->make_data(0)));
  if (!fs::exists(plan.solution / "run")) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       adapted("{}/run does not exist; begin with ./lab start {}",
                               short_path(places, plan.solution), lab.id));
  }
  TRY(is_startable(plan.solution / "run"));
  return Graded{std::move(lab), code, std::move(plan), is_sandboxed, notice};
}

// The program's scratch home, which must outlive its runs. A trusted program has none.
Result<std::optional<ScratchHome>> home_of(const Places& places, Graded& graded) {
  if (!graded.sandbox_notice.empty()) {
    print_error(graded.sandbox_notice);
  }
  return graded.is_sandboxed ? enclose(places, *graded.code, graded.plan)
                             : Result<std::optional<ScratchHome>>(std::nullopt);
}

void show_sandbox_output(const Places& places, const Verdict& verdict) {
  const fs::path log = places.runs() / verdict.run_id / "program.log";
  if (std::error_code is_missing; fs::exists(log, is_missing) && !fs::is_empty(log, is_missing)) {
    print_sandbox_output(log);
    fmt::print(stderr, "The program's whole output is in {}.\n\n", short_path(places, log));
  }
}

uint64_t seed_of_run(const GradeOptions& options, int run) {
  static std::random_device device;
  const std::string fixed = from_environment("KRAFTLAB_GRADE_SEED");
  const auto seed = options.seed ? options.seed : kafka::parse_number<uint64_t>(fixed);
  if (!seed && !fixed.empty()) {
    throw std::invalid_argument(
        fmt::format("KRAFTLAB_GRADE_SEED is '{}': set it to a number, or unset it", fixed));
  }
  return seed ? *seed + static_cast<uint64_t>(run) : device() % 1'000'000;
}

int report_no_sandbox(const Places& places, const Graded& graded, const GradeOptions& options,
                      const kafka::Error& error) {
  if (error.code == kafka::ErrorCode::MessageTooLarge) {  // the solution's fault
    return refuse(error.message, options.json);
  }
  const Verdict verdict{.lab = graded.lab.id,
                        .title = graded.lab.name,
                        .seed = seed_of_run(options, 0),
                        .trouble = verbatim(error.message),
                        .trouble_source = TroubleSource::Machine};
  show_verdict(places, verdict, options.json, {});
  return exit_status(verdict.outcome);
}

Result<Message> ways_after(const Places& places, const std::string& lab) {
  const auto chapters = TRY(load_chapters(places.labs()));
  const Paths paths = TRY(load_paths(places.labs(), chapters));
  const std::vector<Message> ways =
      ways_onward(places, paths, position_in_course(paths, chapters, progress_of(places), lab));
  return ways.empty() ? verbatim(adapted("./lab list")) : joined(ways, "   ·   ");
}

VerdictLine next_after(const Places& places, const Graded& graded) {
  const Message solutions = progress_of(places).passed(graded.lab.id)  // not after --solution
                                ? msg("./lab solution {}: reference solutions", graded.lab.id)
                                : Message();
  // If chapters.toml cannot be read, ./lab list says why.
  const Message ways = ways_after(places, graded.lab.id).value_or(verbatim(adapted("./lab list")));
  return {msg("next"), joined({ways, solutions}, "   ·   ")};
}

// Files that have failed may pass by luck. Then they must also pass on that seed and on new ones.
Judged run_and_confirm(const Places& places, const Graded& graded, const Translation& words) {
  const Progress progress = progress_of(places);
  RunPlan plan = graded.plan;
  const auto failing = progress.failing_seed(graded.lab.id, checksum_of_solution(plan.solution));
  Judged judged = run_and_judge(places, graded.lab, *graded.code, plan);
  if (!failing || progress.passed(graded.lab.id)) {
    return judged;
  }
  for (const uint64_t seed : {*failing, plan.seed + 1, plan.seed + 2}) {
    if (judged.verdict.outcome != Outcome::Pass) {
      break;
    }
    print_error(words(msg("this run passed, but the same files have failed before. Confirming the pass with seed {}", seed)));
    keep_verdict(places, graded.lab, judged.verdict);
    plan.seed = seed;
    judged = run_and_judge(places, graded.lab, *graded.code, plan);
  }
  return judged;
}

}  // namespace

int grade_lab(const Places& places, const std::string& wanted, const GradeOptions& options) {
  GradeEvents events(options.for_page);
  auto graded = plan_of(places, wanted, options);
  if (!graded) {
    return refuse(graded.error().message, options.json);
  }
  auto home = home_of(places, *graded);
  if (!home) {
    return report_no_sandbox(places, *graded, options, home.error());
  }
  const Translation words = translation_of(places, &graded->lab);
  if (!graded->plan.quiet) {
    graded->plan.announce = [&](const Message& line) {
      print_error(folded(words(line), columns_of_output(), 5));
    };
    graded->plan.observe = RunStatus(
        words, events,
        options.solution.empty() ? std::optional(StepTicker(places, graded->lab)) : std::nullopt);
  }
  Outcome worst = Outcome::Pass;
  for (int run = 0; run < options.runs; ++run) {
    graded->plan.seed = seed_of_run(options, run);
    if (!graded->plan.quiet && !graded->lab.notice.empty()) {
      fmt::print("{}\n\n", folded(words(graded->lab.notice), columns_of_output(), 0));
      std::fflush(stdout);
    }
    const Checklist before =
        options.solution.empty() ? checklist_of(places, graded->lab) : Checklist();
    auto [verdict, history] = options.solution.empty()
                                  ? run_and_confirm(places, *graded, words)
                                  : run_and_judge(places, graded->lab, *graded->code, graded->plan);
    if (!graded->plan.quiet) {
      fmt::print("\n");  // above it is what the program printed
    } else if (graded->is_sandboxed && !options.json && options.runs == 1) {
      show_sandbox_output(places, verdict);
    }
    verdict.title = graded->lab.name;
    verdict.proved = graded->lab.proved;
    // First the progress: the console reads it as soon as it sees the kept verdict.
    if (options.solution.empty()) {
      note_progress(places, graded->lab, before, verdict, graded->plan.solution);
    }
    keep_verdict(places, graded->lab, verdict);
    std::vector<VerdictLine> more;
    if (history) {
      more.push_back(link_to(places, verdict));
      if (options.solution.empty()) {
        more.push_back({msg("at first"),
                        verbatim(remember_answers(places.state / "first-answers" / graded->lab.id,
                                                  answers_of(*history)))});
      }
    }
    if (verdict.outcome == Outcome::Pass && options.runs == 1) {
      more.push_back(next_after(places, *graded));
    }
    if (options.solution.empty() && !graded->plan.quiet && !options.for_page &&
        verdict.outcome != Outcome::Inconclusive && !verdict.ended_early()) {
      show_verdict_with_steps(places, graded->lab, before, verdict, more);
    } else if (!events.take(places, verdict)) {
      show_verdict(places, verdict, options.json, more);
    }
    worst = verdict.outcome == Outcome::Pass || worst == Outcome::Fail ? worst : verdict.outcome;
  }
  return exit_status(worst);
}

int try_lab(const Places& places, const std::string& wanted, const GradeOptions& options) {
  GradeEvents events(options.for_page);
  auto graded = plan_of(places, wanted, options);
  if (!graded) {
    return refuse(graded.error().message);
  }
  const auto home = home_of(places, *graded);
  if (!home) {
    return refuse(home.error().message);
  }
  graded->plan.seed = seed_of_run(options, 0);
  const auto status = try_solution(places, *graded->code, graded->plan, options.holds, events);
  return status ? *status : refuse(status.error().message);
}

Result<fs::path> folder_to_grade(const Places& places, const std::string& wanted,
                                 const GradeOptions& options) {
  const Graded graded = TRY(plan_of(places, wanted, options));
  return graded.plan.solution;
}

int explain_rule(const Places& places, const std::string& wanted) {
  const Rule* rule = find_rule(wanted);
  const auto lab = find(places, wanted.substr(0, wanted.find('.')));
  const Translation words = translation_of(places, lab ? &*lab : nullptr);
  auto print = [&](const Rule& each) {
    fmt::print("{}: {}\n\n{}\n", each.id, words(each.sentence), words(each.explanation));
    if (lab && lab->rules.contains(each.id)) {
      const auto& paths = lab->rules.find(each.id)->second.reading;
      fmt::print("{}\n", words(msg("Read on: {}", adapted_text(fmt::format("{}", fmt::join(paths, ", "))))));
    }
  };
  if (rule != nullptr) {
    print(*rule);
    return 0;
  }
  const LabCode* code = lab ? find_lab(lab->id) : nullptr;
  if (code != nullptr && wanted.contains('.')) {
    return refuse(fmt::format("there is no rule '{}'; lab {} has {} to {}", wanted, lab->id,
                              code->rules.front().id, code->rules.back().id));
  }
  if (code == nullptr) {
    return refuse(
        fmt::format("there is no rule '{}'; use the number from a verdict, like 01.2", wanted));
  }
  for (const Rule& each : code->rules) {
    print(each);
    fmt::print("\n");
  }
  return 0;
}

}  // namespace kraftlab
