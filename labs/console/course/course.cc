#include "labs/console/course/course.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "broker/base/text.h"
#include "labs/console/course/work_files.h"
#include "labs/console/server/labs_program.h"
#include "labs/console/server/page_files.h"
#include "labs/grader/course/position.h"
#include "labs/grader/model/json_text.h"

namespace kraftlab::console {
namespace {

std::string word_field(const json& body, const char* name) {
  constexpr size_t letters_max = 64;
  const json field = body.value(name, json(""));
  if (!field.is_string() || field.get_ref<const std::string&>().size() > letters_max) {
    throw Refusal(400,
                  fmt::format("'{}' has to be a word of at most {} letters", name, letters_max));
  }
  return field;
}

json path_in_page_files() {
  const auto files = embedded_files();
  const auto file =
      std::ranges::find(files, std::string_view("../../chapters.toml"), &EmbeddedFile::name);
  const Paths paths = paths_without_labs({file->begin, file->end});
  return json_of(position_in_course(paths, {}, Progress({})), paths);
}

}  // namespace

json Course::ask(const json& question) const {
  if (plan_.program.empty()) {
    throw Refusal(
        404, "this console has no labs",
        lab_advice("run ./lab up on your own machine, and open the address that it prints"));
  }
  const std::vector<std::string> words = {plan_.program.string(), "_page", json_line(question),
                                          "--json"};
  const ProgramOutput end = run_labs_program({.arguments = words, .shares_stderr = true});
  json answer = parse_json(end.text);
  if (!answer.is_object()) {
    throw Refusal(500, "the labs cannot be read", lab_advice("see: ./lab list"));
  }
  if (end.exit_code != 0) {
    throw Refusal(answer.value("status", 500), answer.value("error", ""), answer.value("next", ""));
  }
  return answer;
}

json Course::read(std::string_view what, const Request& request) const {
  return ask({{"what", what},
              {"lab", request.path.size() > 2 ? request.path[2] : ""},
              {"lang", request.parameter("lang")},
              {"in", request.parameter("in")},
              {"equipped", request.parameter("equipped")},
              {"text", request.parameter("text")}});
}

json Course::path(const Request& request) {
  if (request.method == "GET") {
    return plan_.program.empty() ? path_in_page_files()
                                 : ask({{"what", "path"}, {"lang", request.parameter("lang")}});
  }
  require_orders();
  const json body = object_in(request);
  const std::string done = word_field(body, "done");
  const std::string starter = word_field(body, "starter");
  const std::string chosen = word_field(body, "path");
  if (done.empty() && starter.empty() && chosen.empty()) {
    throw Refusal(400,
                  "'done' has to be the id of an experiment, 'starter' that of a language, or "
                  "'path' that of a path",
                  "GET /api/path lists them");
  }
  const std::scoped_lock one_order(orders_mutex_);
  return ask({{"what", "path"},
              {"lang", word_field(body, "lang")},
              {"done", done},
              {"starter", starter},
              {"path", chosen}});
}

bool Course::is_asked_for(const Request& request) {
  return request.path.size() > 1 && (request.path[0] == "lab" || request.path[0] == "notes");
}

bool Course::has_place(const Request& request) const {
  const bool is_lab = request.path.at(0) == "lab";
  std::string text =
      fmt::format("{}", fmt::join(std::span(request.path).subspan(is_lab ? 2 : 1), "/"));
  if (is_lab && (text == "result" || text == "solutions")) {
    text.clear();
  }
  try {
    ask({{"what", is_lab ? "lab" : "note"},
         {"lab", request.path.at(1)},
         {"text", text},
         {"equipped", "1"}});
  } catch (const Refusal& refusal) {
    return refusal.status() != 404;  // the page asks again, and shows the reason
  }
  return true;
}

std::string Course::why_no_orders() const {
  if (plan_.is_read_only) {
    return "this console was started with --read-only";
  }
  return plan_.is_unguarded ? "other machines can reach this console without a token" : "";
}

// Runs a kraftlab command as a learner would type it.
json Course::run(std::vector<std::string> words, const std::string& lab, const json& body) const {
  words.insert(words.begin(), plan_.program.string());
  if (const std::string language = word_field(body, "lang"); !language.empty()) {
    words.push_back("--lang=" + language);
  }
  if (const std::string starter = word_field(body, "in"); !starter.empty()) {
    words.push_back("--in=" + starter);
  }
  words.push_back(lab);
  const ProgramOutput end = run_labs_program({.arguments = words});
  const std::string_view said = kafka::trim(end.text);
  if (end.exit_code != 0) {
    throw Refusal(400, error_in(said));
  }
  return {{"output", said}};
}

void Course::require_orders() const {
  if (const std::string why = why_no_orders(); !why.empty()) {
    throw Refusal(403, "labs are not started or graded here: " + why,
                  lab_advice("use a terminal: ./lab list"));
  }
}

json Course::files(const Request& request) {
  require_orders();
  if (!request.is_of_learner) {
    throw Refusal(401, "a learner's files need the console's token",
                  lab_advice("run ./lab console, and open the address of the labs that it prints"));
  }
  const std::string folder = ask({{"what", "state"}, {"lab", request.path.at(2)}}).at("folder");
  if (request.method == "GET") {
    return read_work_files(folder);
  }
  const std::scoped_lock one_order(orders_mutex_);
  if (request.method == "DELETE") {
    return delete_work_file(
        folder, {{"name", request.parameter("name")}, {"version", request.parameter("version")}});
  }
  const json body = object_in(request);
  return body.contains("new_name") ? rename_work_file(folder, body) : save_work_file(folder, body);
}

json Course::order(const Request& request) {
  require_orders();
  const json body = object_in(request);
  const std::string& what = request.path.at(3);
  if (what == "install-python") {
    ask({{"what", "state"}, {"lab", request.path.at(2)}});  // It refuses an unknown lab.
    return python_.run();
  }
  if (what == "grade" || what == "try") {
    python_.wait();  // A program that starts without its client would be blamed for that.
  }
  const std::lock_guard one_order(orders_mutex_);
  const json lab = ask({{"what", "state"}, {"lab", request.path.at(2)}});
  const std::string id = lab.at("id");
  if (what == "start") {
    return run({"start"}, id, body);
  }
  if (what == "reset") {
    if (grading_.is_running(id)) {
      throw Refusal(409, fmt::format("lab {} is being graded", id), "stop the run first");
    }
    return run({"reset", "--yes"}, id, body);
  }
  if (what == "hint") {
    // A second click, or a hint that a terminal has shown meanwhile, opens no further one.
    const bool is_read = number_field(body, "number", 1, INT32_MAX) <= lab.at("hints_open");
    return is_read ? json{{"output", ""}} : run({"hint"}, id, body);
  }
  if (what == "answer") {
    const std::string question = word_field(body, "question");
    const std::string language = word_field(body, "lang");
    const auto choice = number_field(body, "choice", 0, INT32_MAX);
    return ask({{"what", what},
                {"lab", id},
                {"lang", language},
                {"question", question},
                {"choice", choice}});
  }
  if (what == "grade") {
    return grading_.begin(id, word_field(body, "lang"), flag_field(body, "watch"));
  }
  if (what == "try") {
    return grading_.begin(id, word_field(body, "lang"), false, true);
  }
  if (what == "unwatch") {
    return grading_.stop_watching(id);
  }
  if (what == "stop") {
    return grading_.stop(id);
  }
  throw Refusal(
      404, fmt::format("a lab has no order '{}'", what),
      "it takes start, reset, hint, answer, try, grade, unwatch, stop and install-python");
}

}  // namespace kraftlab::console
