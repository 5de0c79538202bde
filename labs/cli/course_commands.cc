#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/cli/lab_material.h"
#include "labs/cli/path_commands.h"
#include "labs/cli/python_client.h"
#include "labs/cli/quiz.h"
#include "labs/cli/work_texts.h"
#include "labs/grader/course/chapters.h"
#include "labs/grader/course/solution_client.h"
#include "labs/grader/course/starter_comments.h"
#include "labs/grader/course/starters.h"
#include "labs/grader/run/run.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/confirmation.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/process.h"
#include "labs/local/os/replace.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {

namespace fs = std::filesystem;

const char* state_of(const Places& places, const Progress& progress, const LabFiles& lab) {
  if (progress.passed(lab.id)) {
    return msgid("passed");
  }
  return fs::exists(places.work() / lab.work_name()) ? msgid("begun") : "";
}

namespace {

// The starter, what its language needs beside it, and the text.
Result<> write_starter(const Places& places, const LabFiles& lab, const fs::path& starter,
                       const fs::path& making) {
  std::error_code error;
  fs::copy(starter, making, fs::copy_options::recursive, error);
  if (!error) {
    fs::remove_all(making / "__pycache__", error);  // pip compiles each file that it installs
  }
  if (!error && fs::exists(making / "main.go") && !fs::exists(making / "go.mod")) {
    fs::copy(places.labs() / "runtime/go", making, error);  // go.mod and go.sum
  }
  if (!error && read_file(making / "main.cc").contains("#include \"setup.h\"")) {
    fs::copy(places.labs() / "runtime/cpp/setup.h", making, error);
  }
  if (error) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format("cannot create {}: {}", making.string(), error.message()));
  }
  const StarterComments comments = TRY(load_starter_comments(lab, places.language));
  TRY(translate_starter(comments, making));
  return write_work_texts(places, lab, client_in(starter), making);
}

fs::path backup_of(const Places& places, const LabFiles& lab) {
  return unused_backup_path(places.state / "before-reset" / lab.work_name());
}

// The starter that `start` or `reset` is about to copy.
struct StarterChoice {
  std::vector<std::string> preferred;
  std::string named;  // The value of --in, which may be empty.
  std::string id;
  fs::path folder;
};

Result<StarterChoice> choose_starter(const Places& places, const LabFiles& lab,
                                     const std::string& named) {
  const Progress progress = progress_of(places);
  StarterChoice choice{.preferred = preferred_starters(places, progress), .named = named};
  choice.id = named.empty() ? starter_for(places, progress, lab, choice.preferred) : named;
  choice.folder = TRY(starter_of(lab, choice.id));
  return choice;
}

void print_unwritten_progress(const Places& places) {
  print_error(fmt::format("your progress could not be written to {}", places.state.string()));
}

Result<> copy_starter(const Places& places, const LabFiles& lab, const StarterChoice& starter,
                      const fs::path& folder, const fs::path& backup) {
  TRY(replace_folder(
      {.target = folder, .sources = {starter.folder, backup}, .backup = backup},
      [&](const fs::path& fresh) { return write_starter(places, lab, starter.folder, fresh); }));
  Progress progress = progress_of(places);
  if (!store_choice(progress, starter.preferred, starter.named) ||
      !progress.note_starter(lab.id, starter.id)) {
    print_unwritten_progress(places);
  }
  return {};
}

void print_first_steps(const Places& places, const LabFiles& lab) {
  const Translation words = translation_of(places, &lab);
  constexpr size_t indent = 7;
  const auto line = [&](const char* label, const std::string& text) {
    fmt::print("{}{}\n", padded(words(label), indent), folded(text, columns_of_output(), indent));
  };
  fmt::print("{} · {}\n\n", lab.id, words(lab.title));
  line(msgid("Goal"), words(lab.goal));
  line(msgid("First"), words(lab.first_step));
  if (const Message quiz = quiz_invitation(checklist_of(places, lab), lab.id); !quiz.empty()) {
    line(msgid("Think"), words(quiz));
  }
  line(msgid("Then"),
       adapted("./lab grade {0}      {1} ./lab hint {0}", lab.id, words(msg("stuck?"))));
  if (const auto languages = starters_of(lab); !languages.empty()) {
    line(msgid("Or"), words(msg("./lab reset {} --in LANGUAGE starts over in one of these: {}",
                                lab.id, fmt::format("{}", fmt::join(languages, ", ")))));
  }
}

// A lab's row in what a teacher gets.
struct Row {
  std::string id;
  std::string name;
  std::string title;
  std::string state;
  std::string passed_at;
  std::string run;
  int hints = 0;
  std::string chapter;
  int minutes = 0;
};

// In the order of their numbers.
std::vector<Row> rows_of(const Places& places, const std::vector<Chapter>& chapters) {
  const Progress progress = progress_of(places);
  std::vector<Row> rows;
  for (const Chapter& chapter : chapters) {
    for (const auto& [lab, minutes] : chapter.labs) {
      const Passed passed = progress.first_pass(lab.id);
      rows.push_back({lab.id, lab.name, lab.title, state_of(places, progress, lab), passed.at,
                      passed.run, static_cast<int>(progress.hints_read(lab.id).size()), chapter.title, minutes});
    }
  }
  std::ranges::sort(rows, {}, &Row::id);
  return rows;
}

void print_new_start(const Places& places, const LabFiles& lab, const StarterChoice& starter,
                     const fs::path& folder) {
  print_first_steps(places, lab);
  const std::string language = course_language(starter.preferred);
  if (starter.named.empty() && !starter.id.empty() && !language.empty() &&
      !std::ranges::contains(starters_of(lab), language)) {
    fmt::print("\n{}\n", translation_of(places)(msg("This lab has no starter in {}, so yours is in {}.",
                                                    language, starter.id)));
  }
  if (lacks_python_client(places, folder)) {
    print_error(translation_of(places)(msg("Python's Kafka client is not installed. Run: ./lab install-python")));
  }
}

}  // namespace

int list_labs(const Places& places, bool json) {
  if (json) {
    return export_progress(places, "json");
  }
  const auto chapters = load_chapters(places.labs());
  if (!chapters) {
    return refuse(chapters.error().message);
  }
  const auto paths = load_paths(places.labs(), *chapters);
  if (!paths) {
    return refuse(paths.error().message);
  }
  const Progress progress = progress_of(places);
  const Translation words = translation_of(places);
  const CoursePosition position = position_in_course(*paths, *chapters, progress);
  if (!paths->all.empty()) {
    print_paths(places, *paths, position);
    fmt::print("\n{}\n", words(msg("Go deeper: these are all labs, by chapter.")));
  }
  constexpr size_t title_column = 31;
  for (const Chapter& chapter : *chapters) {
    fmt::print("{}\n", words(chapter.title));
    for (const auto& [lab, minutes] : chapter.labs) {
      const std::string title = translation_of(places, &lab)(lab.title);
      const std::string time = minutes > 0 ? fmt::format(" ({})", words(estimated_time(minutes))) : "";
      fmt::print("{}  {}{:<18}{}\n", lab.id, padded(words(state_of(places, progress, lab)), 9),
                 lab.name, folded(title + time, columns_of_output(), title_column));
    }
  }
  // The beginning of the list has scrolled out of most terminals by now.
  fmt::print("\n");
  print_ways_onward(places, *paths, position);
  return 0;
}

int start_lab(const Places& places, const std::string& wanted, const std::string& language) {
  auto lab = find(places, wanted);
  if (!lab) {
    return refuse(lab.error().message);
  }
  const fs::path folder = places.work() / lab->work_name();
  if (fs::exists(folder)) {
    const Translation words = translation_of(places);
    if (!refresh_work_texts(places, *lab)) {
      fmt::print("{}\n", words(msg("{} already exists; nothing in it was touched.",
                                   short_path(places, folder))));
    }
    fmt::print(
        "{}\n\n",
        words(msg("To start over: ./lab reset {}",
                  language.empty() ? lab->id : lab->id + " --in " + language)));
    print_first_steps(places, *lab);
    return 0;
  }
  const auto starter = choose_starter(places, *lab, language);
  if (!starter) {
    return refuse(starter.error().message);
  }
  if (auto copied = copy_starter(places, *lab, *starter, folder, backup_of(places, *lab)); !copied) {
    return refuse(copied.error().message);
  }
  print_new_start(places, *lab, *starter, folder);
  return 0;
}

int reset_lab(const Places& places, const std::string& wanted, const std::string& language,
              bool yes) {
  auto lab = find(places, wanted);
  if (!lab) {
    return refuse(lab.error().message);
  }
  const auto starter = choose_starter(places, *lab, language);
  if (!starter) {
    return refuse(starter.error().message);
  }
  const fs::path folder = places.work() / lab->work_name();
  if (!fs::exists(folder)) {
    return start_lab(places, wanted, language);
  }
  const fs::path kept = backup_of(places, *lab);
  const Translation words = translation_of(places);
  if (!yes && !confirm(words(msg("Start {} over? Your files move to {}", short_path(places, folder),
                                 short_path(places, kept))))) {
    return refuse(words(msg("nothing was changed")));
  }
  if (const auto copied = copy_starter(places, *lab, *starter, folder, kept); !copied) {
    return refuse(copied.error().message);
  }
  if (!forget_steps(places, *lab) || !progress_of(places).note_reset(lab->id)) {
    print_unwritten_progress(places);
  }
  fmt::print("{}\n", words(msg("Your old files are in {}.", short_path(places, kept))));
  print_new_start(places, *lab, *starter, folder);
  return 0;
}

int show_progress(const Places& places) {
  const auto chapters = load_chapters(places.labs());
  if (!chapters) {
    return refuse(chapters.error().message);
  }
  const std::vector<Row> rows = rows_of(places, *chapters);
  const Translation words = translation_of(places);
  size_t passed = 0;
  for (const Row& row : rows) {
    passed += row.state == "passed" ? 1 : 0;
    fmt::print("{}  {:<18}{}{:<22}{}\n", row.id, row.name, padded(words(row.state), 8),
               row.passed_at, row.hints == 0 ? "" : words(msg("hints read: {}", row.hints)));
  }
  fmt::print("\n{}\n", words(msg("{} of {} passed. The file: {}", passed, rows.size(),
                                 short_path(places, places.state / "progress.tsv"))));
  return 0;
}

int export_progress(const Places& places, const std::string& format) {
  const auto chapters = load_chapters(places.labs());
  if (!chapters) {
    return refuse(chapters.error().message, format == "json");
  }
  const std::vector<Row> rows = rows_of(places, *chapters);
  if (format == "csv") {
    fmt::print("lab,name,state,passed_at,hints_read,run\n");
    for (const Row& row : rows) {
      fmt::print("{},{},{},{},{},{}\n", row.id, row.name, row.state, row.passed_at, row.hints,
                 row.run);
    }
    return 0;
  }
  nlohmann::json labs = nlohmann::json::array();
  for (const Row& row : rows) {
    labs.push_back({{"lab", row.id},
                    {"name", row.name},
                    {"title", row.title},
                    {"state", row.state},
                    {"passed_at", row.passed_at},
                    {"hints_read", row.hints},
                    {"run", row.run},
 {"chapter", row.chapter},
 {"minutes", row.minutes}});
  }
  const auto paths = load_paths(places.labs(), *chapters);
  if (!paths) {
    return refuse(paths.error().message, true);
  }
  const CoursePosition position = position_in_course(*paths, *chapters, progress_of(places));
  const PathStep* next = position.next_lab();
  const nlohmann::json course = json_of(position, *paths);
  const nlohmann::json listed = {{"version", 1},
                                 {"labs", labs},
                                 {"path_id", position.path.id},
                                 {"path", course.at("steps")},
                                 {"paths", course.at("paths")},
                                 {"next", next != nullptr ? next->id : ""}};
  fmt::print("{}\n", listed.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
  return 0;
}

}  // namespace kraftlab
