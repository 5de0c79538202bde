#include "labs/grader/classroom/roster.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <set>

#include "broker/base/printable.h"
#include "labs/grader/classroom/finder.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int download_depth_max = 2;
constexpr UnpackBudget class_budget{.files_max = 200'000, .mebibytes_max = 2048};

struct LmsName {
  std::string learner;
  std::string id;
  std::string file;  // as the learner named it
  bool is_of_moodle = false;
};

std::optional<LmsName> parse_lms_name(const std::string& text) {
  static const RE2 moodle(R"(([^.].*?)_(\d+)_assignsubmission_[a-z]+_?(.*))", RE2::Latin1);
  static const RE2 canvas(R"(([^.].*?)_(?:LATE_|late_)?(\d+)_\d+_(.+))", RE2::Latin1);
  static const RE2 upload_number(R"(-[1-9]\d?(\.\w+)?$)", RE2::Latin1);
  LmsName name;
  name.is_of_moodle = RE2::FullMatch(text, moodle, &name.learner, &name.id, &name.file);
  if (!name.is_of_moodle) {
    if (!RE2::FullMatch(text, canvas, &name.learner, &name.id, &name.file)) {
      return std::nullopt;
    }
    RE2::Replace(&name.file, upload_number, R"(\1)");
  }
  return name;
}

// The owners that the names of some files begin with.
struct LmsOwners {
  std::map<std::string, std::set<std::string>> ids;  // by name
  std::set<std::string> all_ids;
  bool has_moodle = false;

  void add(const std::string& file) {
    if (const auto name = parse_lms_name(file)) {
      ids[name->learner].insert(name->id);
      all_ids.insert(name->id);
      has_moodle = has_moodle || name->is_of_moodle;
    }
  }

  // cs_101_2026_anna.zip and cs_101_2026_ben.zip only look like the files of Canvas.
  bool are_several() const { return all_ids.size() > 1 && (has_moodle || ids.size() > 1); }
};

// Whether it is the download of several learners' work, or a folder around one.
bool holds_download(const fs::directory_entry& entry, int depth) {
  LmsOwners owners;
  if (depth > download_depth_max) {
    return false;
  }
  if (is_plain_folder(entry)) {
    for (const fs::directory_entry& inner : sorted_entries(entry)) {
      owners.add(inner.path().filename());
      if (owners.are_several() || holds_download(inner, depth + 1)) {
        return true;
      }
    }
  } else if (is_plain_file(entry) &&
             kafka::lower_case(entry.path().extension().string()) == ".zip") {
    for (const fs::path& path : paths_in_zip(entry)) {
      for (int level = depth; const fs::path& part : path) {
        owners.add(level++ <= download_depth_max ? part.string() : "");
      }
    }
  }
  return owners.are_several();
}

// Not the teacher's notes, and not what tools leave behind.
bool can_hold_work(const fs::directory_entry& entry) {
  const std::string name = entry.path().filename();
  const bool is_work_file = name.ends_with(".evidence") || !archive_stem(name).empty();
  return !name.starts_with('.') && name != "__pycache__" && name != "lost+found" &&
         (is_plain_folder(entry) || (is_plain_file(entry) && is_work_file));
}

std::string owner_of(const fs::directory_entry& entry) {
  const std::string stem = archive_stem(entry.path());
  return is_plain_folder(entry) ? entry.path().filename().string()
         : stem.empty()         ? entry.path().stem().string()
                                : stem;
}

class RosterReader {
 public:
  RosterReader(const std::vector<LabFiles>& catalog, WorkingCopies& copies)
      : catalog_(catalog), copies_(copies) {}

  // The folder itself, or the content of an archive without the one folder that may be around it.
  Result<fs::path> open(const fs::path& path) {
    if (fs::is_directory(path)) {
      return path;
    }
    auto folder = copies_.unpack(path, roster.ignored, budget_);
    if (!folder) {
      return kafka::fail(kafka::ErrorCode::InvalidRequest,
                         kafka::printable(fmt::format(
                             "{} cannot be unpacked: {}. Download it again, or unpack it yourself",
                             path.string(), folder.error().message)));
    }
    const auto entries = sorted_entries(*folder);
    const bool is_wrapped = entries.size() == 1 && is_plain_folder(entries[0]) &&
                            !is_lab(entries[0]) && !parse_lms_name(entries[0].path().filename());
    return is_wrapped ? entries[0].path() : *folder;
  }

  Result<> read(const fs::path& folder, int depth) {
    const auto entries = sorted_entries(folder);
    LmsOwners owners;
    for (const fs::directory_entry& entry : entries) {
      owners.add(entry.path().filename());
    }
    for (const fs::directory_entry& entry : entries) {
      const std::string name = entry.path().filename();
      if (const auto lms = parse_lms_name(name);
          lms && (lms->is_of_moodle || owners.are_several())) {
        const bool has_namesake = owners.ids.at(lms->learner).size() > 1;
        add_upload(entry, has_namesake ? fmt::format("{} {}", lms->learner, lms->id) : lms->learner,
                   lms->file);
      } else if (!can_hold_work(entry)) {
        roster.ignored.push_back(name);
      } else if (holds_download(entry, depth + 1)) {
        const fs::path download = TRY(open(entry));
        TRY(read(download, depth + 1));
      } else if (is_lab(entry)) {
        roster.unclaimed.push_back(name);
      } else {
        roster.learners[owner_of(entry)].push_back(entry);
      }
    }
    return {};
  }

  Roster roster;

 private:
  bool is_lab(const fs::directory_entry& entry) const {
    return std::ranges::find(catalog_, owner_of(entry), &LabFiles::work_name) != catalog_.end();
  }

  // A learner's files get their own names back, in one folder, because `run` refers to the others.
  void add_upload(const fs::directory_entry& entry, const std::string& learner,
                  const std::string& file) {
    if (!is_plain_file(entry)) {
      roster.learners[learner].push_back(entry);
      return;
    }
    fs::path& folder = uploads_[entry.path().parent_path() / learner];
    if (folder.empty()) {
      folder = copies_.new_folder(learner);
      roster.learners[learner].emplace_back(folder);
    }
    fs::copy_file(entry,
                  folder / (fs::exists(folder / file) ? entry.path().filename().string() : file));
  }

  const std::vector<LabFiles>& catalog_;
  WorkingCopies& copies_;
  UnpackBudget budget_ = class_budget;
  std::map<fs::path, fs::path> uploads_;  // by download and learner
};

}  // namespace

Result<Roster> roster_of(const std::vector<LabFiles>& catalog, const fs::path& path,
                         const std::string& lab, WorkingCopies& copies) {
  RosterReader reader(catalog, copies);
  const fs::path folder = TRY(reader.open(path));
  TRY(reader.read(folder, 0));
  size_t files = 0;
  for (const auto& [learner, entries] : reader.roster.learners) {
    for (const fs::directory_entry& entry : entries) {
      Finder found(catalog, lab, nullptr);
      found.look(entry, {});
      if ((is_plain_folder(entry) && found.count() > 0) || learner != owner_of(entry) ||
          !fs::equivalent(entry.path().parent_path(), folder)) {
        return reader.roster;  // this entry is a learner, so the folder is a class
      }
      files += is_plain_file(entry) ? 1 : 0;
    }
  }
  if (reader.roster.unclaimed.size() <= files) {
    return reader.roster;
  }
  Roster one;
  one.learners[owner_of(fs::directory_entry(fs::canonical(path)))].emplace_back(
      fs::canonical(folder));
  return one;
}

}  // namespace kraftlab
