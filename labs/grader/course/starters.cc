#include "labs/grader/course/starters.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>

#include "labs/grader/course/current_lab.h"
#include "labs/grader/course/jdk.h"
#include "labs/grader/course/solution_client.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// Returns the language in which a starter is written, or an empty string for the shell, which only
// a few labs can be solved in.
std::string language_of_starter(const std::string& id) {
  return id == "spring" ? "java" : id == "notebook" ? "python" : id == "sh" ? "" : id;
}

// Recognizes the starter of a lab that was begun before the progress stored starters.
std::string starter_in_folder(const fs::path& work) {
  if (read_file(work / "run").contains("lab-notebook")) {
    return "notebook";
  }
  const Client client = client_in(work);
  return client == Client::Spring ? "spring" : std::string(language_of(client));
}

// Returns the starters of such labs. The lab that was saved last comes first.
std::vector<std::string> starters_in_work(const Places& places, const Progress& progress) {
  std::multimap<fs::file_time_type, std::string, std::greater<>> by_time;
  // The command that needs the catalog reports why it cannot be read.
  for (const LabFiles& lab : load_catalog(places.labs()).value_or(std::vector<LabFiles>())) {
    const fs::path work = places.work() / lab.work_name();
    if (fs::exists(work) && progress.starter(lab.id).empty()) {
      by_time.emplace(last_saved_in(work), starter_in_folder(work));
    }
  }
  std::vector<std::string> ids;
  for (const auto& [time, id] : by_time) {
    ids.push_back(id);
  }
  return ids;
}

}  // namespace

std::vector<std::string> starters_of(const LabFiles& lab) {
  std::vector<std::string> ids;
  std::error_code error;  // A lab without the folder has no starters.
  for (const auto& entry : fs::directory_iterator(lab.folder / "app", error)) {
    if (fs::exists(entry.path() / "run", error)) {
      ids.push_back(entry.path().filename().string());
    }
  }
  std::ranges::sort(ids);
  return ids;
}

Result<fs::path> starter_of(const LabFiles& lab, const std::string& id) {
  const auto refused = [](const std::string& why) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest, why);
  };
  const fs::path app = lab.folder / "app";
  if (fs::exists(app / "run")) {
    if (id.empty()) {
      return app;
    }
    return refused(fmt::format(
        "lab {} has only one starter, but its `run` may start a program in any language", lab.id));
  }
  if (!fs::exists(app / id / "run")) {
    return refused(fmt::format("lab {} has no starter in {}; it has: {}", lab.id, id,
                               fmt::join(starters_of(lab), ", ")));
  }
  if (id == "go" && !on_path("go")) {
    return refused(
        "the Go starter needs Go 1.27, which is not installed: apt-get install golang "
        "(if that is older, see https://go.dev/dl), or choose another language");
  }
  const bool needs_jdk = language_of_starter(id) == "java";
  if (const std::string why = needs_jdk ? why_no_jdk(lab.folder.parent_path()) : ""; !why.empty()) {
    return refused(why + ", or choose another language");
  }
  return app / id;
}

std::vector<std::string> preferred_starters(const Places& places, const Progress& progress) {
  std::vector<std::string> chosen = progress.languages();
  if (chosen.empty()) {
    chosen = starters_in_work(places, progress);
  }
  std::vector<std::string> preferred;
  for (const std::string& choice : chosen) {
    for (const std::string& id : {choice, language_of_starter(choice)}) {
      if (!id.empty() && !std::ranges::contains(preferred, id)) {
        preferred.push_back(id);
      }
    }
  }
  return preferred;
}

std::string course_language(const std::vector<std::string>& preferred) {
  const auto found = std::ranges::find_if(
      preferred, [](const std::string& id) { return language_of_starter(id) == id; });
  return found != preferred.end() ? *found : "";
}

std::string starter_for(const Places& places, const Progress& progress, const LabFiles& lab,
                        const std::vector<std::string>& preferred) {
  if (fs::exists(lab.folder / "app/run")) {
    return "";
  }
  std::vector<std::string> wanted;
  if (const fs::path work = places.work() / lab.work_name(); fs::exists(work)) {
    wanted = {progress.starter(lab.id), starter_in_folder(work)};
  }
  const std::vector<std::string> available = starters_of(lab);
  if (lab.prefers_starter) {
    wanted.push_back(lab.starter);
  }
  wanted.append_range(preferred);
  wanted.insert(wanted.end(), {lab.starter, "sh", "python"});
  wanted.append_range(available);
  const auto found = std::ranges::find_first_of(wanted, available);
  return found != wanted.end() ? *found : "python";  // starter_of() says that it is missing.
}

bool store_choice(Progress& progress, const std::vector<std::string>& preferred,
                  const std::string& id) {
  const auto note = [&](const std::string& choice) { return progress.note_language(choice); };
  if (progress.languages().empty() && !std::all_of(preferred.rbegin(), preferred.rend(), note)) {
    return false;
  }
  return id.empty() || note(id);
}

}  // namespace kraftlab
