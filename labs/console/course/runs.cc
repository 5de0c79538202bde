#include "labs/console/course/runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <fstream>
#include <iterator>
#include <vector>

#include "labs/console/server/labs_program.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/text_file.h"

namespace kraftlab::console {
namespace {

namespace fs = std::filesystem;

constexpr auto latest_pause = std::chrono::milliseconds(250);
constexpr size_t lab_letters = 2;  // an id is "08-TIME-SEED"

std::string time_and_seed(const std::string& id) {
  return id.substr(std::min(id.size(), lab_letters + 1));
}

// The newest first.
std::vector<std::string> ids_in(const fs::path& runs) {
  std::vector<std::string> ids;
  std::error_code error;  // no folder: no run yet
  for (const auto& run : fs::directory_iterator(runs, error)) {
    ids.push_back(run.path().filename().string());
  }
  std::ranges::sort(ids, std::greater{}, time_and_seed);
  return ids;
}

json describe_lab(const json& lab) {
  const std::string state = lab.value("state", "");
  return {{"id", lab.value("lab", "")},
          {"title", lab.value("title", "")},
          {"state", state == "begun" ? "tried"
                    : state.empty()  ? "new"
                                     : state}};
}

// A run of an earlier release has none.
json headline_of(const fs::path& run, const json& verdict, const std::string& language) {
  const json translated = parse_json(read_file(run / "headlines.json"));
  return translated.contains(language) ? translated[language] : verdict.value("headline", json(""));
}

json describe_run(const fs::path& run, const json& verdict, const std::string& language = "en") {
  std::error_code error;  // deleted a moment ago: 1970
  const auto written = fs::last_write_time(run / "evidence", error);
  const auto time = std::chrono::file_clock::to_sys(written).time_since_epoch();
  const std::string id = run.filename().string();
  return {{"id", id},
          {"lab", verdict.value("lab", id.substr(0, lab_letters))},
          {"outcome", verdict.value("outcome", "INCONCLUSIVE")},
          {"headline", headline_of(run, verdict, language)},
          {"seed", verdict.value("seed", json())},
          {"time_ms", std::chrono::duration_cast<std::chrono::milliseconds>(time).count()}};
}

// Looks for a newer run than the last one while a browser listens.
class LatestRun : public web::Feed {
 public:
  LatestRun(asio::io_context& context, fs::path runs)
      : pause_(context), runs_(std::move(runs)), last_(newest()) {}

  asio::awaitable<std::string> next() override {
    while (newest() == last_) {
      pause_.expires_after(latest_pause);
      co_await pause_.async_wait(asio::use_awaitable);
    }
    last_ = newest();
    const json latest = {{"id", last_}};
    co_return json_line(latest);
  }

 private:
  // Of those that have their verdict.
  std::string newest() const {
    const auto ids = ids_in(runs_);
    const auto found = std::ranges::find_if(
        ids, [&](const std::string& id) { return fs::exists(runs_ / id / "verdict.json"); });
    return found == ids.end() ? "" : *found;
  }

  asio::steady_timer pause_;
  fs::path runs_;
  std::string last_;
};

// An uploaded file while it is read.
class KeptFile {
 public:
  KeptFile(fs::path path, const std::string& bytes) : path_(std::move(path)) {
    std::error_code error;  // the write tells
    fs::create_directories(path_.parent_path(), error);
    if (!write_private_file(path_, bytes)) {
      throw Refusal(507, fmt::format("{} cannot be written", path_.string()), "is the disk full?");
    }
  }
  ~KeptFile() {
    std::error_code error;  // somebody else deleted it
    fs::remove(path_, error);
  }
  KeptFile(const KeptFile&) = delete;
  KeptFile& operator=(const KeptFile&) = delete;

 private:
  fs::path path_;
};

}  // namespace

void Runs::require_program() const {
  if (program_.empty()) {
    throw Refusal(404, "this console has no labs",
                  lab_advice("start it in the checkout: ./lab console"));
  }
}

// The grader writes verdict.json last. A run that was cut short has none, nor has one of an early
// version. An object without fields if there is no verdict.
json Runs::verdict_of(fs::path run) {
  if (json kept = parse_json(read_file(run / "verdict.json")); kept.is_object()) {
    return kept;
  }
  std::error_code error;  // without evidence, the replay gives no verdict
  const auto written = fs::last_write_time(run / "evidence", error);
  const std::string id = run.filename().string();
  std::unique_lock lock(replayed_mutex_);
  if (!replayed_.contains(id) || replayed_[id].written != written) {
    lock.unlock();
    const std::vector<std::string> words = {program_.string(), "replay", "--json", "--",
                                            (run / "evidence").string()};
    const ProgramOutput end = run_labs_program({.arguments = words, .shares_stderr = true});
    const json verdict = parse_json(end.text);
    lock.lock();
    replayed_[id] = {written, verdict.is_object() ? verdict : json::object()};
  }
  return replayed_[id].verdict;
}

json Runs::list() {
  require_program();
  const std::vector<std::string> words = {program_.string(), "list", "--json"};
  const ProgramOutput end = run_labs_program({.arguments = words, .shares_stderr = true});
  const json listed = parse_json(end.text);
  if (end.exit_code != 0 || !listed.is_object()) {
    throw Refusal(500, "the labs cannot be listed", lab_advice("see: ./lab list"));
  }
  json answer = {{"labs", json::array()}, {"runs", json::array()}};
  for (const json& lab : listed.value("labs", json::array())) {
    answer["labs"].push_back(describe_lab(lab));
  }
  auto ids = ids_in(state_ / "runs");
  ids.resize(std::min(ids.size(), listed_max));
  std::unique_lock lock(replayed_mutex_);
  std::erase_if(replayed_,
                [&](const auto& run) { return std::ranges::find(ids, run.first) == ids.end(); });
  lock.unlock();
  for (const std::string& id : ids) {
    const fs::path run = state_ / "runs" / id;
    const json verdict = verdict_of(run);
    answer["runs"].push_back(describe_run(run, verdict));
  }
  return answer;
}

json Runs::judged_of(const std::string& lab, const std::string& language) const {
  json runs = json::array();
  for (const std::string& id : ids_in(state_ / "runs")) {
    if (!id.starts_with(lab + "-") || runs.size() == listed_max) {
      continue;
    }
    const fs::path run = state_ / "runs" / id;
    if (const json verdict = parse_json(read_file(run / "verdict.json")); verdict.is_object()) {
      runs.push_back(describe_run(run, verdict, language));
    }
  }
  // Within one second, the ids are in the order of their seeds.
  std::stable_sort(runs.begin(), runs.end(),
                   [](const json& a, const json& b) { return a.at("time_ms") > b.at("time_ms"); });
  return runs;
}

Answer Runs::print(const std::string& run, int64_t frame, std::string_view language) const {
  std::vector<std::string> words = {
      program_.string(),     "evidence", "--document", "--packed", "--frame",
      std::to_string(frame), "--",       run};
  if (!language.empty()) {
    words.insert(words.begin() + 2, {"--translated", fmt::format("--lang={}", language)});
  }
  ProgramOutput end = run_labs_program({.arguments = words, .shares_stderr = true});
  if (end.exit_code != 0) {
    const json said = parse_json(end.text);
    throw Refusal(404, said.is_object() ? said.value("error", "") : "the run cannot be read",
                  "the runs are at /runs");
  }
  return Answer{.body = std::move(end.text)};
}

Answer Runs::document(const std::string& id, int64_t frame, std::string_view language) const {
  require_program();
  if (id.contains('/')) {
    throw Refusal(404, fmt::format("'{}' is not the id of a run", id), "the runs are at /runs");
  }
  return print(id, frame, language);
}

Answer Runs::beginning(const std::string& id) {
  constexpr size_t beginning_bytes = 256 << 10;
  constexpr size_t long_bytes = 2 << 20;
  for (const fs::path& file : {state_ / "runs" / id / "evidence", state_ / "recordings" / id}) {
    std::error_code is_missing;
    if (!id.contains('/') && fs::file_size(file, is_missing) > long_bytes && !is_missing) {
      std::string bytes(beginning_bytes, '\0');
      std::ifstream(file, std::ios::binary).read(bytes.data(), beginning_bytes);
      return document_of(std::move(bytes), 0);
    }
  }
  return answer_of(json::object());
}

json Runs::file_versions(const std::string& id) const {
  const fs::path file = id.starts_with("try-") ? state_ / "tries" / (id + ".files.json")
                                               : state_ / "runs" / id / "files.json";
  const json versions = id.contains('/') ? json() : parse_json(read_file(file));
  return versions.is_object() ? versions : json::object();
}

Answer Runs::document_of(std::string evidence, int64_t frame) {
  require_program();
  const fs::path path = upload_path(++uploads_);
  const KeptFile file(path, evidence);
  evidence = std::string();  // it may be long
  return print(path.string(), frame);
}

fs::path Runs::upload_path(int number) const {
  return state_ / "console" / fmt::format("read-{}", number);
}

void Runs::remove_uploads() const {
  for (int number = 1; number <= uploads_; ++number) {
    std::error_code error;  // most are gone already
    fs::remove(upload_path(number), error);
  }
}

std::unique_ptr<web::Feed> Runs::follow_latest() const {
  return std::make_unique<LatestRun>(context_, state_ / "runs");
}

}  // namespace kraftlab::console
