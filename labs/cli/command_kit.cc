#include "labs/cli/command_kit.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "broker/base/text.h"
#include "labs/grader/course/position.h"
#include "labs/grader/course/current_lab.h"
#include "labs/grader/run/run.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {

namespace fs = std::filesystem;

namespace {

// Of "http://127.0.0.1:8088"; 0: none.
uint16_t port_in(const std::string& url) {
  const size_t colon = url.rfind(':');
  return colon == url.npos ? uint16_t{0} : static_cast<uint16_t>(std::atoi(&url[colon + 1]));
}

// An id begins with the lab and the second in which the run began. Within one second, the time of
// the evidence file decides.
Result<fs::path> latest_evidence_of(const Places& places, const LabFiles& lab) {
  constexpr size_t dated_size = std::string_view("01-20261121-201500").size();
  fs::path latest;
  std::pair<std::string, fs::file_time_type> latest_time;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(places.runs(), error)) {
    const std::string id = entry.path().filename().string();
    const fs::path file = evidence_path(places.runs(), id);
    if (!id.starts_with(lab.id + "-") || !fs::is_regular_file(file, error)) {
      continue;
    }
    const std::pair when(id.substr(0, dated_size), fs::last_write_time(file, error));
    if (when > latest_time) {
      latest = file;
      latest_time = when;
    }
  }
  if (latest.empty()) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       translation_of(places)(msg(
                           "lab {} has no runs yet; run ./lab grade {} first", lab.id, lab.id)));
  }
  return latest;
}

}  // namespace

int refuse(const std::string& message, bool json) {
  print_error(message);
  if (json) {
    fmt::print("{}\n", nlohmann::json{{"version", 1}, {"error", message}}.dump(
                           2, ' ', false, nlohmann::json::error_handler_t::replace));
  }
  return 1;
}

Style style_of_output() {
  return {.colour = output_has_color(), .words = {}};
}

void show_verdict(const Places& places, const Verdict& verdict, bool json,
                  const std::vector<VerdictLine>& more) {
  if (json) {
    fmt::print("{}\n", to_json(verdict));
  } else {
    const auto lab = find(places, verdict.lab);
    Style style = style_of_output();
    style.words = translation_of(places, lab ? &*lab : nullptr);
    style.columns = columns_of_output();
    fmt::print("{}", render(verdict, style, more));
  }
  std::fflush(stdout);
}

std::string console_url(const Places& places, const std::string& path) {
  std::string url(kafka::trim(read_file(places.state / "console/url")));
  if (const uint16_t port = port_in(url); port == 0 || is_free(port)) {
    return "";  // a console that was killed left its address
  }
  return url.replace(std::min(url.find("/?"), url.size()), 1, path);
}

VerdictLine link_to(const Places& places, const Verdict& verdict) {
  const std::string url = console_url(places, "/run/" + verdict.run_id);
  const Finding* finding = verdict.decisive();
  const auto frames = finding != nullptr ? frames_of(*finding) : std::vector<uint64_t>{};
  const std::string frame = frames.empty() ? "" : fmt::format("#f{}", frames.front());
  const std::string link = url.empty() ? adapted("./lab replay {}", verdict.run_id) : url + frame;
  return {msg("see it"), verbatim(link)};
}

size_t columns_of_output() {
  constexpr size_t usual_columns = 80;
  const char* said = std::getenv("COLUMNS");
  if (const size_t columns = said != nullptr ? std::strtoul(said, nullptr, 10) : 0; columns > 0) {
    return columns;
  }
  winsize size{};
  return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col
                                                                         : usual_columns;
}

Translation translation_of(const Places& places, const LabFiles* lab) {
  return {program_beside("locale"), places.language,
          lab != nullptr ? lab->folder.filename().string() : ""};
}

std::vector<std::string> translated_languages() {
  std::vector<std::string> languages;
  std::error_code error;  // no folder, no translations
  for (const auto& entry : fs::directory_iterator(program_beside("locale"), error)) {
    languages.push_back(entry.path().filename().string());
  }
  std::ranges::sort(languages);
  return languages;
}

Result<LabFiles> find(const Places& places, const std::string& wanted) {
  auto catalog = TRY(load_catalog(places.labs()));
  const LabFiles* lab = find_by_name(catalog, wanted);
  if (lab == nullptr) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       adapted("there is no lab '{}'; ./lab list shows them", wanted));
  }
  return *lab;
}

Result<std::string> select_lab(const Places& places, const std::string& wanted) {
  if (!wanted.empty()) {
    const LabFiles lab = TRY(find(places, wanted));
    if (const auto noted = note_current_lab(places, lab); !noted) {
      print_error(
          fmt::format("the next command will need the lab's number: {}", noted.error().message));
    }
    return lab.id;
  }
  const auto catalog = TRY(load_catalog(places.labs()));
  if (const auto lab = current_lab(places, catalog)) {
    return lab->id;
  }
  const auto chapters = TRY(load_chapters(places.labs()));
  const Paths paths = TRY(load_paths(places.labs(), chapters));
  const CoursePosition position = position_in_course(paths, chapters, progress_of(places));
  const PathStep* next = position.next_lab();
  const std::string command =
      next != nullptr ? adapted("./lab start {}", next->id) : adapted("./lab list");
  return kafka::fail(kafka::ErrorCode::InvalidRequest,
                     translation_of(places)(msg("no lab is begun; try {}", command)));
}

Progress progress_of(const Places& places) {
  return Progress(places.state / "progress.tsv");
}

fs::path recordings_folder(const Places& places) {
  return places.state / "recordings";
}

Result<fs::path> find_evidence(const Places& places, const std::string& run) {
  std::error_code error;  // what cannot be looked at, as a name that is too long, is not there
  if (fs::is_regular_file(run, error)) {
    return fs::path(run);
  }
  const fs::path exact = evidence_path(places.runs(), run);
  if (!run.empty() && fs::is_regular_file(exact, error)) {
    return exact;
  }
  if (fs::is_regular_file(recordings_folder(places) / run, error)) {
    return recordings_folder(places) / run;
  }
  const auto lab = find(places, run);
  if (lab && run == lab->id) {  // "11" is lab 11, even if a run has the seed 11
    return latest_evidence_of(places, *lab);
  }
  fs::path newest;  // ids hold the time, so that the greatest of a seed is the last
  for (const auto& entry : fs::directory_iterator(places.runs(), error)) {
    const std::string id = entry.path().filename().string();
    if (id.size() > 3 && id.ends_with("-" + run) &&
        fs::is_regular_file(entry.path() / "evidence") &&
        id.substr(3) > newest.parent_path().filename().string().substr(newest.empty() ? 0 : 3)) {
      newest = entry.path() / "evidence";
    }
  }
  if (newest.empty() && lab) {
    return latest_evidence_of(places, *lab);
  }
  if (newest.empty()) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       fmt::format("there is no run '{}'; each run is a folder in {}", run,
                                   places.runs().string()));
  }
  return newest;
}

Result<History> load_run(const Places& places, const std::string& run) {
  auto file = TRY(find_evidence(places, run));
  return read_history(read_file(file));
}

}  // namespace kraftlab
