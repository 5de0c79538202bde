// kraftlab: the program behind ./lab. Its command line; commands.h says what the commands do.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <exception>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "broker/base/versions.h"
#include "labs/cli/author_commands.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/cli/drill_command.h"
#include "labs/cli/layouts.h"
#include "labs/cli/page_commands.h"
#include "labs/cli/path_commands.h"
#include "labs/cli/python_client.h"
#include "labs/cli/quiz.h"
#include "labs/cli/run_command.h"
#include "labs/cli/work_texts.h"
#include "labs/grader/language/language.h"
#include "labs/grader/sandbox/sandbox.h"
#include "labs/grader/verdict/verdict.h"
#include "labs/local/os/archive_name.h"
#include "labs/local/os/installation.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

// A word for a seed: CLI11 would take "-5" for 2^64 - 5.
std::string refuse_seed(const std::string& word) {
  constexpr size_t digits_max = 18;
  const bool is_number = !word.empty() && word.size() <= digits_max &&
                         word.find_first_not_of("0123456789") == std::string::npos;
  return is_number ? ""
                   : fmt::format("a seed is a non-negative number of at most {} digits, not '{}'",
                                 digits_max, word);
}

// A word for a language: "russian" would silently mean English.
std::string refuse_language(const std::string& word) {
  return word.empty() || language_of(word) == word.substr(0, word.find_first_of("_.@-"))
             ? ""
             : fmt::format("a language is a two-letter code, like en or ru, not '{}'", word);
}

// Every account can read a process's arguments, so this overwrites the value of --secret-seed there.
void hide_secret_seed(std::span<char*> words) {
  constexpr std::string_view option = "--secret-seed";
  bool follows_option = false;
  for (char* word : words) {
    const std::string_view text = word;
    if (follows_option || text.starts_with(option)) {
      std::ranges::replace_if(std::span(word, text.size()), [](unsigned char c) { return std::isdigit(c) != 0; }, 'x');
    }
    follows_option = text == option;
  }
}

// What the command line said.
class CommandLine {
 public:
  // `command`: what follows `--` in ./lab run.
  explicit CommandLine(std::vector<std::string> command) : run_{.command = std::move(command)} {
    app.require_subcommand(1);
    app.set_version_flag("--version", fmt::format("kraftlab {}", kafka::kraftlab_version));
    app.fallthrough();  // --lang may stand behind the command
    app.add_option("--lang", places_.language, "language: en, ru (default: from LC_ALL, LANG)")
        ->check(refuse_language);
    add_course_commands();
    add_teacher_commands();
    add_run_commands();
    add_evidence_commands();
    add_run();
  }

  CLI::App app{"Labs: learn Kafka by doing, judged from what the broker saw", adapted("./lab")};

  // Runs the command that was named.
  int run() {
    places_.language = language_of(places_.language);
    return chosen_();
  }

 private:
  CLI::App* add(const char* name, std::function<int()> run) {
    CLI::App* command = app.add_subcommand(name, command_text(table_, name, "about"));
    command->callback([this, run = std::move(run)] { chosen_ = run; });
    return command;
  }
  CLI::App* add_for_lab(const char* name, std::function<int()> run) {
    CLI::App* command = add_with_lab_argument(name, std::move(run));
    command->get_option("lab")->description("the lab's number or name")->required();
    return command;
  }
  CLI::App* add_for_current_lab(const char* name, std::function<int()> run) {
    return add_with_lab_argument(name, [this, run = std::move(run)] {
      if (const auto lab = find(places_, what_); lab && options_.solution.empty()) {
        refresh_work_texts(places_, *lab);
      }
      return run();
    });
  }
  CLI::App* add_with_lab_argument(const char* name, std::function<int()> run) {
    CLI::App* command = add(name, [this, run = std::move(run)] {
      const auto lab = select_lab(places_, what_);
      if (!lab) {
        return refuse(lab.error().message, options_.json);
      }
      what_ = *lab;
      return run();
    });
    command->add_option("lab", what_, "the lab's number or name (default: your current lab)");
    return command;
  }
  void take_language(CLI::App* command) {
    command->add_option("--in", language_, "the starter's language, which your next labs keep")
        ->check(CLI::IsMember({"cpp", "python", "go", "java", "spring", "sh", "notebook"}));
  }

  void add_course_commands() {
    add("list", [this] { return list_labs(places_, json_); })->add_flag("--json", json_, "print JSON");
    add("path", [this] { return choose_path(places_, what_); })
        ->add_option("name", what_, "the path to take (default: show your path)");
    take_language(add_for_lab("start", [this] { return start_lab(places_, what_, language_); }));
    CLI::App* reset =
        add_for_lab("reset", [this] { return reset_lab(places_, what_, language_, yes_); });
    take_language(reset);
    reset->add_flag("--yes,-y", yes_, "do not ask for confirmation");
    add_for_current_lab("hint", [this] { return show_hint(places_, what_); });
    add_for_current_lab("quiz", [this] { return run_quiz(places_, what_, options_.json); })
        ->add_flag("--json", options_.json, "ask nothing: the questions and your answers as JSON");
    add_for_current_lab("solution", [this] { return show_solution(places_, what_); });
    add("progress", [this] { return show_progress(places_); });
    CLI::App* cluster = add("cluster", [this] { return run_cluster(places_, words_, cluster_); });
    cluster->add_option("words", words_, "what to do")->required();
    cluster->add_option("--port", cluster_.port, "the port of node 1")->expected(0, 1);
    cluster->add_flag("-f,--follow", cluster_.follow, "logs: follow the log");
    cluster->add_flag("--json", cluster_.json, "status: as JSON, without the quorum");
    cluster->add_flag("--yes,-y", cluster_.is_confirmed, "do not ask before installing or deleting");
    CLI::App* layout = add("switch", [this] { return switch_layout(places_, what_); });
    layout->add_option("layout", what_, "the layout to start")->required()->check(CLI::IsMember(layout_names));
    add("install-python", [this] { return install_python_client(places_); });
    add_modernize();
    add("doctor", [this] { return examine_machine(places_); });
  }

  void add_modernize() {
    CLI::App* modernize = add("modernize", {});
    modernize->fallthrough(false);  // a command line's own options are not for us
    modernize->prefix_command();
    modernize->callback([this, modernize] {
      words_ = modernize->remaining();
      chosen_ = [this] { return modernize_text(words_); };
    });
  }

  void add_run() {
    CLI::App* run = add("run", [this] { return run_with_nodes(places_, run_); });
    run->add_option("COMMAND", words_, "the command, after --; BOOTSTRAP has the brokers' addresses")
        ->check([](const std::string&) { return "it must follow --"; });
    const auto add_list = [&](const char* name, auto& values, const char* type, const char* text) {
      run->add_option(name, values, text)->allow_extra_args(false)->type_name(type);
    };
    run->add_option("--nodes", run_.cluster.nodes, "the number of nodes (default: 1)")
        ->check(CLI::Range(1, 9));
    add_list("--topic", run_.cluster.topics, "TOPIC",
             "create a topic first: NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]...");
    add_list("--set", run_.cluster.settings, "NAME=VALUE", "set a broker setting on every node");
    add_list("--fault", run_.cluster.faults, "FAULT", "inject a fault, like 'lose Produce at request 3'");
    run->add_option("--record", run_.record, "save the recording to this file, even if COMMAND succeeds")
        ->type_name("FILE");
    run->add_option("--port", run_.cluster.port, "the port of node 1; other nodes use the next ports (default: free ports)")
        ->check(CLI::Range(1024, 65000));
    run->add_flag("--secure", run_.cluster.is_secure, "turn on TLS, users and ACLs; the clients' files are in LOGINS");
    run->add_flag("--registry", run_.cluster.has_registry, "start a schema registry at SCHEMA_REGISTRY_URL");
    CLI::Option* search = run->add_flag("--every-fault", run_.tries_every_fault, "run COMMAND once for each fault that can affect its requests")
        ->excludes("--record");
    run->add_option("--client", run_.clients, "inject faults only for this client ID")
        ->allow_extra_args(false)->type_name("ID")->needs(search);
    run->add_option("--only", run_.only, "inject only the faults that contain this text")
        ->allow_extra_args(false)->type_name("TEXT")->needs(search);
    run->add_option("--outage", run_.outage_s, "how long the broker is unavailable (default: 12)")
        ->type_name("SECONDS")->check(CLI::Range(1, 3600))->needs(search);
    run->add_option("--runs", run_.runs_max, "try at most this many faults (default: 50)")
        ->check(CLI::Range(1, 10'000))->needs(search);
    run->add_option("--jobs", run_.jobs, "try this many faults at a time, if COMMAND shares no files or ports (default: 1)")
        ->check(CLI::Range(1, 16))->needs(search);
    run->add_flag("--json", run_.is_json, "print the results as JSON")->needs(search);
    add("supervise", [this] { return supervise(run_.command); })
        ->add_option("COMMAND", words_, "the service's command, after --")
        ->check([](const std::string&) { return "it must follow --"; });
    run->footer(adapted(
        "COMMAND can call `kraftlab cluster` with kill, pause, cut, heal, restart or requests.\n"
        "notes/manual/your_tests.md describes these commands and the syntax of faults."));
  }

  void add_teacher_commands() {
    CLI::App* progress = add("export", [this] {
      return folder_.empty() ? export_progress(places_, format_) : collect_work(places_, folder_);
    });
    progress->add_option("--format", format_, "json or csv")->check(CLI::IsMember({"json", "csv"}));
    progress->add_option("--to", folder_,
                         "copy your programs and their evidence to this folder for submission");
    add_verify();
  }

  void add_verify() {
    CLI::App* verify =
        add("verify", [this] {
          class_.seed = options_.seed;
          const bool is_class = std::filesystem::is_directory(what_) || !archive_stem(what_).empty();
          return is_class ? verify_class(places_, what_, class_) : verify_run(places_, what_, options_);
        });
    verify
        ->add_option("file", what_,
                     "an evidence file, a run's id, or a folder or archive with an entry for each learner")
        ->required();
    verify
        ->add_option("--secret-seed", options_.seed, "also run the submitted program with this seed")
        ->check(refuse_seed);
    verify->add_option("--solution", options_.solution, "for one file: the folder with `run`");
    verify->add_flag("--json", options_.json, "for one file: print the verdicts as JSON");
    verify->add_option("--html", class_.html, "for a folder: write the table as HTML");
    verify->add_option("--csv", class_.csv, "for a folder: write the table as CSV");
    verify->add_option("--lab", class_.lab,
                       "for a folder: the lab to assume if a program's folder names none");
  }

  void add_run_commands() {
    CLI::App* grade = add_for_current_lab("grade", [this] { return grade_lab(places_, what_, options_); });
    CLI::App* watch = add_for_current_lab("watch", [this] { return watch_lab(places_, what_, options_); });
    for (CLI::App* command : {grade, watch}) {
      command->add_option("--seed", options_.seed, "repeat a run's data and faults")
          ->check(refuse_seed);
      command->add_option("--solution", options_.solution,
                          "a folder with a different `run`, or a patch in author/");
      command->add_option("--engine", options_.engine, "kafka: grade on Apache Kafka, through a proxy")
          ->check(CLI::IsMember({"kraftlab", "kafka"}));
    }
    CLI::App* trial = add_for_current_lab("try", [this] { return try_lab(places_, what_, options_); });
    trial->add_option("--seed", options_.seed, "repeat a run's data")->check(refuse_seed);
    trial->add_option("--solution", options_.solution, "a folder with a different `run`");
    trial->add_flag("--hold", options_.holds, "start no program: keep the broker running, and print its variables");
    grade->add_option("--runs", options_.runs, "the number of runs")->check(CLI::Range(1, 1000));
    grade->add_flag("--json", options_.json, "print the verdict as JSON");
    for (CLI::App* command : {grade, watch, trial}) {
      CLI::Option* sandbox = command->add_flag_callback(
          "--sandbox", [this] { options_.sandbox = true; },
          "run the program in a sandbox, where it reaches only the run's broker (default: for a submission)");
      command
          ->add_flag_callback("--no-sandbox", [this] { options_.sandbox = false; },
                              "run a submission with your own permissions")
          ->excludes(sandbox);
    }
  }

  void add_evidence_commands() {
    add("explain", [this] { return explain_rule(places_, what_); })
        ->add_option("rule", what_, "a rule like 01.2, or a lab")
        ->required();
    CLI::App* evidence = add("evidence", [this] {
      return document_ ? print_document(places_, what_, printed_)
                       : show_evidence(places_, what_, {.json = json_, .all = all_});
    });
    evidence->add_flag("--all", all_, "also show routine requests");
    evidence->add_flag("--document", document_, "print the whole run as the JSON that the console draws");
    evidence->add_flag("--packed", printed_.packed, "with --document: use the console's packed format");
    evidence->add_flag("--translated", printed_.translated, "with --document: translate the verdict to --lang");
    evidence->add_option("--frame", printed_.frame, "with --document: print only this request");
    CLI::App* replay = add("replay", [this] { return replay_run(places_, what_, json_, rows_); });
    for (CLI::App* command : {evidence, replay}) {
      command->add_option("run", what_, "a lab (its latest run), a run's id or seed, or a file")
          ->required();
      command->add_flag("--json", json_, "print JSON");
    }
    replay->add_option("--rows", rows_, "only the rows that contain one of these texts, like Join,Leave")
        ->excludes("--json");
  }

  Places places_;
  std::string table_ = command_table(places_);
  std::function<int()> chosen_;
  std::string what_;
  std::string language_;
  std::string rows_;
  std::string format_ = "json";
  bool json_ = false;
  bool all_ = false;
  bool document_ = false;
  bool yes_ = false;
  DocumentOptions printed_;
  GradeOptions options_;
  ClassOptions class_;
  std::string folder_;
  std::vector<std::string> words_;
  ClusterOptions cluster_;
  RunOptions run_;
};

}  // namespace
}  // namespace kraftlab

int main(int argc, char** argv) {
  const std::string_view first = argc > 1 ? argv[1] : "";
  if (first == "_guard" ||
      first == "_inside") {  // the sandbox's own steps (labs/grader/sandbox/sandbox.h)
    const std::vector<std::string> words(argv + 2, argv + argc);
    return first == "_guard" ? kraftlab::guard(words) : kraftlab::become_enclosed(words);
  }
  if (first == "drill") {
    return kraftlab::run_drill_command({argv + 2, argv + argc});
  }
  for (const auto commands : {kraftlab::broker_commands(), kraftlab::console_commands(), kraftlab::page_commands(),
                              kraftlab::author_commands()}) {
    if (const auto status = kraftlab::run_service_command(commands, {argv + 1, argv + argc})) {
      return *status;
    }
  }
  // CLI11 never sees the command of `run`: it would take some of its words apart.
  char** const end = argv + argc;
  char** const dashes = first == "run" || first == "supervise" ? std::find(argv, end, std::string_view("--")) : end;
  kraftlab::CommandLine line({dashes == end ? end : dashes + 1, end});
  try {
    line.app.parse(static_cast<int>(dashes - argv), argv);
  } catch (const CLI::ParseError& problem) {
    return line.app.exit(problem) == 0 ? 0 : 1;  // --help, or an argument that is refused
  }
  kraftlab::hide_secret_seed({argv, dashes});
  try {
    return line.run();
  } catch (const std::exception& trouble) {
    kraftlab::print_error(trouble.what());
    return kraftlab::exit_status(kraftlab::Outcome::Inconclusive);
  }
}
