#include "labs/cli/page_commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/prctl.h>

#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "labs/cli/checklist.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/lab_material.h"
#include "labs/cli/markdown.h"
#include "labs/cli/page_texts.h"
#include "labs/cli/python_client.h"
#include "labs/cli/quiz.h"
#include "labs/cli/work_texts.h"
#include "labs/grader/course/client_text.h"
#include "labs/grader/course/position.h"
#include "labs/grader/course/solution_client.h"
#include "labs/grader/course/starter_comments.h"
#include "labs/grader/course/starters.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// What a page offers to a learner without a language. Unlike a terminal, it installs the client.
constexpr const char* suggested_starter = "python";

// Thrown to refuse a page's request with an HTTP status other than 200.
struct PageRefusal {
  int status;
  std::string error;
  std::string next;
};

template <class Value>
Value or_page_refusal(Result<Value> result, int status) {
  if (!result) {
    throw PageRefusal{.status = status, .error = result.error().message};
  }
  return std::move(*result);
}

std::vector<std::string> sorted_names_in(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;  // A missing folder counts as empty.
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    names.push_back(entry.path().filename().string());
  }
  std::erase_if(names, [](const std::string& name) {
    return name.starts_with('.') || name.starts_with("__");
  });
  std::ranges::sort(names);
  return names;
}

class CoursePage {
 public:
  CoursePage(Places places, nlohmann::json asked)
      : places_(std::move(places)),
        asked_(std::move(asked)),
        catalog_(or_page_refusal(load_catalog(places_.labs()), 500)),
        chapters_(or_page_refusal(load_chapters(places_.labs()), 500)),
        paths_(or_page_refusal(load_paths(places_.labs(), chapters_), 500)),
        progress_(progress_of(places_)),
        position_(position_in_course(paths_, chapters_, progress_)) {
    places_.language = language_of(word("lang"));
  }

  nlohmann::json answer() const {
    const std::string what = word("what");
    if (what == "answer") {
      return store_answer();
    }
    if (what == "path") {
      Progress progress = progress_;
      if (!word("starter").empty()) {
        store_language(progress, word("starter"));
      }
      if (!word("done").empty()) {
        store_experiment(progress, word("done"));
      }
      if (!word("path").empty()) {
        store_path(progress, word("path"));
      }
      return path(progress);
    }
    nlohmann::json answer = what == "chapters"    ? chapters()
                            : what == "state"     ? state()
                            : what == "lab"       ? whole_lab()
                            : what == "solutions" ? solutions()
                                                  : text("/notes/" + word("text"), Client::Unknown);
    std::vector<std::string> languages = translated_languages();
    languages.insert(languages.begin(), "en");
    const MoFile catalog(fs::path(program_beside("locale")) / places_.language /
                         "LC_MESSAGES/console.mo");
    nlohmann::json labels = nlohmann::json::object();
    for (const auto& [id, label] : catalog.entries()) {
      // Labels are adapted to the installation, as the page's files are.
      labels[adapted_text(id)] = adapted_text(label);
    }
    answer.update({{"language", places_.language}, {"languages", languages}, {"labels", labels}});
    return answer;
  }

 private:
  std::string word(const char* name) const { return asked_.value(name, ""); }
  fs::path work_of(const LabFiles& lab) const { return places_.work() / lab.work_name(); }

  const LabFiles& lab() const {
    const LabFiles* found = find_by_name(catalog_, word("lab"));
    if (found == nullptr) {
      throw PageRefusal{.status = 404,
                        .error = fmt::format("there is no lab '{}'", word("lab")),
                        .next = "the labs are at /labs"};
    }
    return *found;
  }

  nlohmann::json summary(const LabFiles& lab) const {
    const Translation words = translation_of(places_, &lab);
    const std::string state = state_of(places_, progress_, lab);
    nlohmann::json summary = {{"id", lab.id},
                              {"title", words(lab.title)},
                              {"goal", words(lab.goal)},
                              {"state", state.empty() ? "new" : state},
                              {"hints_read", progress_.hints_read(lab.id).size()}};
    for (const Chapter& chapter : chapters_) {
      for (const auto& [files, minutes] : chapter.labs) {
        if (files.id == lab.id) {
          summary.update({{"chapter", words(chapter.title)},
                          {"minutes", minutes},
                          {"short", position_.path.has(lab.id)}});
        }
      }
    }
    return summary;
  }

  nlohmann::json state() const {
    return {{"id", lab().id},
            {"hints_open", hints_of(places_, lab()).open},
            {"folder", fs::absolute(work_of(lab())).lexically_normal()}};
  }

  nlohmann::json store_answer() const {
    const size_t choice = asked_.at("choice");
    const Checklist list = checklist_of(places_, lab());
    for (const AskedQuestion& question : list.questions) {
      if (question.id != word("question") || choice >= question.choices.size()) {
        continue;
      }
      if (!progress_of(places_).note_answer(lab().id, question, choice)) {
        throw PageRefusal{.status = 500, .error = "cannot write to " + places_.state.string()};
      }
      return {{"questions", questions_json(checklist_of(places_, lab()))}};
    }
    throw PageRefusal{.status = 404,
                      .error = fmt::format("the steps so far have no question '{}' with choice {}",
                                           word("question"), choice),
                      .next = "reload the page"};
  }

  nlohmann::json steps(const LabFiles& lab) const {
    const Checklist list = checklist_of(places_, lab);
    nlohmann::json steps = checklist_json(places_, lab, list);
    steps["questions"] = questions_json(list);
    return steps;
  }

  std::string html(const std::string& markdown, const fs::path& folder) const {
    return html_of_markdown(with_embedded_diagrams(markdown, places_, folder));
  }

  void store_language(Progress& progress, const std::string& id) const {
    if (const auto known = starters_on_path(); !std::ranges::contains(known, id)) {
      throw PageRefusal{.status = 404,
                        .error = fmt::format("the path has no starters in '{}'", id),
                        .next = fmt::format("use one of {}", fmt::join(known, ", "))};
    }
    if (!store_choice(progress, preferred_starters(places_, progress), id)) {
      throw PageRefusal{.status = 500, .error = "cannot write to " + places_.state.string()};
    }
  }

  void store_experiment(Progress& progress, const std::string& id) const {
    if (std::ranges::count(paths_.experiments, id) == 0) {
      throw PageRefusal{.status = 404,
                        .error = fmt::format("there is no experiment '{}'", id),
                        .next = fmt::format("use one of {}", fmt::join(paths_.experiments, ", "))};
    }
    if (!progress.passed(id) && !progress.note_passed(id, "")) {
      throw PageRefusal{.status = 500, .error = "cannot write to " + places_.state.string()};
    }
  }

  void store_path(Progress& progress, const std::string& id) const {
    if (paths_.named(id) == nullptr) {
      throw PageRefusal{.status = 404,
                        .error = fmt::format("there is no path '{}'", id),
                        .next = fmt::format("use one of {}", fmt::join(paths_.ids(), ", "))};
    }
    if (!progress.note_path(id)) {
      throw PageRefusal{.status = 500, .error = "cannot write to " + places_.state.string()};
    }
  }

  // Returns the languages in which every lab of the first path has a starter.
  std::vector<std::string> starters_on_path() const {
    if (paths_.all.empty()) {
      return {};
    }
    std::optional<std::vector<std::string>> common;
    for (const PathStep& step : paths_.all.front().steps) {
      if (step.lab != nullptr) {
        std::vector<std::string> own = starters_of(*step.lab);
        std::erase_if(own,
                      [&](const auto& id) { return common && !std::ranges::count(*common, id); });
        common = std::move(own);
      }
    }
    return common.value_or(std::vector<std::string>());
  }

  nlohmann::json with_translated_labs(nlohmann::json listed) const {
    for (nlohmann::json& step : listed) {
      if (step["kind"] == "lab") {
        const LabFiles* files = find_by_name(catalog_, step["id"].get<std::string>());
        step["title"] = translation_of(places_, files)(files->title);
      }
    }
    return listed;
  }

  nlohmann::json next_lab(const CoursePosition& position) const {
    const PathStep* next = position.next_lab();
    return next != nullptr ? summary(*next->lab) : nlohmann::json();
  }

  nlohmann::json path(const Progress& progress) const {
    const CoursePosition position = position_in_course(paths_, chapters_, progress);
    nlohmann::json answer = json_of(position, paths_);
    for (const char* list : {"steps", "ahead"}) {
      answer[list] = with_translated_labs(answer[list]);
    }
    for (nlohmann::json& one : answer["paths"]) {
      one["steps"] = with_translated_labs(one["steps"]);
    }
    answer["next"] = next_lab(position);
    const std::string language = course_language(preferred_starters(places_, progress));
    answer["starter"] = language.empty() ? suggested_starter : language;
    answer["starters"] = nlohmann::json::array();
    for (const std::string& id : starters_on_path()) {
      answer["starters"].push_back({{"id", id}, {"name", name_of_starter(id)}});
    }
    return answer;
  }

  nlohmann::json chapters() const {
    nlohmann::json chapters = nlohmann::json::array();
    for (const Chapter& chapter : chapters_) {
      nlohmann::json labs = nlohmann::json::array();
      for (const ChapterLab& lab : chapter.labs) {
        labs.push_back(summary(lab.files));
      }
      chapters.push_back({{"title", translation_of(places_)(chapter.title)}, {"labs", labs}});
    }
    return {{"chapters", chapters}, {"next", next_lab(position_)}};
  }

  nlohmann::json rendered(const PageText& text, Client client) const {
    const fs::path file = in_language(text.file, places_.language);
    return {
        {"path", text.path},
        {"language", file == text.file ? "en" : places_.language},
        {"html", html(adapted_text(text_for(client, read_markdown(file))), file.parent_path())}};
  }

  // Returns the rendered `text` at this address, and in `texts` every text that it may link to.
  nlohmann::json text(const std::string& address, Client client) const {
    const std::vector<PageText> texts = page_texts(places_, catalog_);
    const auto found = std::ranges::find(texts, address, &PageText::address);
    if (found == texts.end()) {
      throw PageRefusal{.status = 404,
                        .error = fmt::format("there is no text at {}", address),
                        .next = "the labs are at /labs"};
    }
    nlohmann::json others = nlohmann::json::array();
    for (const PageText& other : texts) {
      others.push_back(
          {{"path", other.path}, {"shown", adapted_text(other.path)}, {"address", other.address}});
    }
    return {{"text", rendered(*found, client)}, {"texts", others}};
  }

  // stages/03_NAME.md is the text of step 3.
  nlohmann::json stages(const LabFiles& lab, Client client) const {
    nlohmann::json stages = nlohmann::json::object();
    for (const std::string& name : sorted_names_in(lab.folder / "stages")) {
      const fs::path english = lab.folder / "stages" / name;
      const auto step = number_in(name.substr(0, name.find('_')), 1, INT_MAX);
      if (step && english.extension() == ".md" && !english.stem().has_extension() &&
          fs::is_regular_file(fs::symlink_status(english))) {
        const fs::path path = fs::path("labs") / lab.folder.filename() / "stages" / name;
        stages[std::to_string(*step)] = rendered({.path = path, .file = english}, client);
      }
    }
    return stages;
  }

  std::string name_of_starter(const std::string& id) const {
    const std::string names = command_text(command_table(places_), "--in", "names");
    for (const std::string& pair : split_at(' ', names)) {
      if (pair.starts_with(id + "=")) {
        return pair.substr(id.size() + 1);
      }
    }
    return static_cast<char>(std::toupper(id.front())) + id.substr(1);
  }

  nlohmann::json starters(const LabFiles& lab) const {
    nlohmann::json starters = nlohmann::json::array();
    for (const std::string& id : starters_of(lab)) {
      const auto usable = starter_of(lab, id);
      starters.push_back({{"id", id},
                          {"name", name_of_starter(id)},
                          {"trouble", usable ? "" : usable.error().message}});
    }
    return starters;
  }

  // The first language in `in` for which the lab has a starter, or else the learner's starter.
  std::string offered_starter(const LabFiles& lab, std::vector<std::string> preferred) const {
    const std::vector<std::string> wanted = split_at(',', word("in"));
    const auto found = std::ranges::find_first_of(wanted, starters_of(lab));
    if (preferred.empty()) {
      preferred.emplace_back(suggested_starter);
    }
    return found != wanted.end() ? *found : starter_for(places_, progress_, lab, preferred);
  }

  // Returns the packages that ./lab would install before it starts or grades this lab. Only a
  // terminal can allow that.
  std::vector<std::string> missing_packages(const LabFiles& lab) const {
    constexpr std::chrono::seconds time_max{30};
    if (!read_file(places_.labs() / "packaging/packages.txt").contains("lab-" + lab.id)) {
      return {};
    }
    const ProgramOutput said =
        or_page_refusal(output_of({.arguments = {places_.root / "lab", "_lacking", "lab-" + lab.id},
                                   .shares_stderr = true},
                                  std::chrono::steady_clock::now() + time_max),
                        500);
    std::vector<std::string> lines = split_at('\n', said.text);
    std::erase(lines, "");
    return lines;
  }

  // What ./lab explain prints, by the rule's id.
  nlohmann::json explanations(const LabFiles& lab) const {
    const Translation words = translation_of(places_, &lab);
    nlohmann::json explanations = nlohmann::json::object();
    if (const LabCode* code = find_lab(lab.id)) {
      for (const Rule& rule : code->rules) {
        explanations[std::string(rule.id)] = words(rule.explanation);
      }
    }
    return explanations;
  }

  nlohmann::json whole_lab() const {
    const LabFiles& files = lab();
    const fs::path work = work_of(files);
    const bool is_begun = fs::exists(work);
    const nlohmann::json choices = starters(files);
    const std::vector<std::string> preferred = preferred_starters(places_, progress_);
    const std::string starter_id = offered_starter(files, preferred);
    const fs::path starter = files.folder / "app" / starter_id;
    const OfferedHints offered = hints_of(places_, files);
    std::vector<std::string> hints;
    for (const std::string& hint : std::span(offered.texts).first(offered.open)) {
      hints.push_back(html(hint, files.folder / "hints"));
    }
    nlohmann::json reading = nlohmann::json::object();
    for (const auto& [rule, help] : files.rules) {
      reading[rule] = help.reading;
    }
    nlohmann::json answer = summary(files);
    answer.update(steps(files));
    const Client client = client_in(is_begun ? work : starter);
    // With "equipped", the checks for missing packages are skipped, because each starts a program.
    const bool is_equipped = word("equipped") == "1";
    answer.update(
        text("/lab/" + files.id + (word("text").empty() ? "" : "/" + word("text")), client));
    answer.update(
        {{"folder", is_begun ? nlohmann::json(fs::absolute(work).lexically_normal()) : nullptr},
         {"files", sorted_names_in(work)},
         {"starters", choices},
         {"starter", starter_id},
         {"starter_comments", or_page_refusal(load_starter_comments(files, places_.language), 500)},
         {"preferred_starters", preferred},
         {"reset_ms", progress_.reset_ms(files.id)},
         {"stages", stages(files, client)},
         {"missing", is_equipped ? std::vector<std::string>() : missing_packages(files)},
         {"lacks_python", !is_equipped && lacks_python_client(places_, is_begun ? work : starter)},
         {"can_try", find_lab(files.id) != nullptr && find_lab(files.id)->run == nullptr},
         {"explanations", explanations(files)},
         {"hints", hints},
         {"hint_count", offered.texts.size()},
         {"hint_rule", offered.rule},
         {"hint_step", offered.step},
         {"reading", reading},
         {"ahead", with_translated_labs(json_of(position_, paths_).at("ahead"))},
         {"next", next_lab(position_)}});
    return answer;
  }

  nlohmann::json solutions() const {
    nlohmann::json solutions = nlohmann::json::array();
    for (const auto& reference : or_page_refusal(references_of(places_, lab()), 403)) {
      nlohmann::json files = nlohmann::json::array();
      for (const auto& [name, content] : reference.files) {
        files.push_back({{"name", name}, {"text", content}});
      }
      solutions.push_back({{"name", reference.folder.filename().string()},
                           {"folder", short_path(places_, reference.folder)},
                           {"files", files}});
    }
    return {{"solutions", solutions}};
  }

  Places places_;
  nlohmann::json asked_;
  std::vector<LabFiles> catalog_;
  std::vector<Chapter> chapters_;
  Paths paths_;
  Progress progress_;
  CoursePosition position_;
};

Result<nlohmann::json> page_question_in(const Arguments& arguments) {
  nlohmann::json asked = parse_json(arguments.empty() ? "" : arguments.front());
  if (!asked.is_object()) {
    return refusal("this command is the console's",
                   adapted("open its page of the labs: ./lab console"));
  }
  return asked;
}

Result<int> answer_page(const Places& places, const Arguments& arguments) {
  const nlohmann::json asked = TRY(page_question_in(arguments));
  try {
    fmt::print("{}\n", json_line(CoursePage(places, asked).answer()));
    return 0;
  } catch (const PageRefusal& refused) {
    fmt::print(
        "{}\n",
        json_line({{"status", refused.status}, {"error", refused.error}, {"next", refused.next}}));
    return 1;
    // The files of a teacher's lab contain a mistake.
  } catch (const std::invalid_argument& mistake) {
    fmt::print("{}\n", json_line({{"status", 500},
                                  {"error", mistake.what()},
                                  {"next", "correct that file, and reload this page"}}));
    return 1;
  }
}

Result<int> grade_for_page(const Places& usual, const Arguments& arguments) {
  // If the console is killed, the run must end too. SIGTERM, unlike SIGKILL, lets it clean up.
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  const nlohmann::json asked = TRY(page_question_in(arguments));
  Places places = usual;
  places.language = language_of(asked.value("lang", ""));
  // The installed command looks for the virtual environment at each call, and the learner may have
  // made it since the console's start.
  if (const fs::path python = places.state / "venv/bin/python";
      installation() && from_environment("LAB_PYTHON").empty() && fs::exists(python)) {
    setenv("LAB_PYTHON", python.c_str(), 1);
  }
  const std::string lab = TRY(select_lab(places, asked.value("lab", "")));
  const LabFiles files = TRY(find(places, lab));
  refresh_work_texts(places, files);
  try {
    return (asked.value("try", false)     ? try_lab
            : asked.value("watch", false) ? watch_lab
                                          : grade_lab)(places, lab, {.for_page = true});
  } catch (const std::exception& trouble) {
    return refusal(trouble.what());
  }
}

}  // namespace

std::span<const ServiceCommand> page_commands() {
  static constexpr std::array<ServiceCommand, 2> commands = {
      {{"_page", answer_page}, {"_grade", grade_for_page}}};
  return commands;
}

}  // namespace kraftlab
