#include "labs/classroom/download_names.h"

#include <re2/re2.h>

#include <algorithm>
#include <climits>
#include <map>
#include <set>
#include <utility>

#include "labs/local/os/archive_name.h"

namespace kraftlab {
namespace {

// Removes the last copy mark, such as " (1)", from a file name. Returns false if there is none.
// Canvas puts its mark inside ".tar.gz".
bool remove_copy_mark(std::string& file) {
  static const RE2 mark(
      R"((.)(?: ?\(\d+\)|[- ][1-9]\d?|(?: -)? [Cc]opy| \(copy\))((?:\.tar)?\.\w+)?$)", RE2::Latin1);
  return file.size() <= NAME_MAX && RE2::Replace(&file, mark, R"(\1\2)");
}

std::string without_work_extension(const std::string& file) {
  constexpr std::string_view evidence = ".evidence";
  const std::string stem = archive_stem(file);
  return file.ends_with(evidence) ? file.substr(0, file.size() - evidence.size())
         : stem.empty()           ? file
                                  : stem;
}

bool is_or_holds_work(const EntryName& entry) {
  return can_hold_work(entry) || entry.text == "run";
}

}  // namespace

std::optional<UploadName> parse_upload_name(const std::string& text) {
  static const RE2 moodle(R"(([^.].*?)_(\d+)_assignsubmission_[a-z]+_?(.*))", RE2::Latin1);
  // A file's id has several digits, unlike the numbers in step_2_1_error.png.
  static const std::string upload = R"(_(?:([1-9]\d\d+)_(.+)|((?:text|link)\.html)))";
  static const RE2 anonymous(R"((?:LATE_|late_)?(anon_[[:alnum:]]{5}))" + upload, RE2::Latin1);
  static const RE2 canvas(R"((?:LATE_|([^.].*?)_(?:LATE_|late_)?|)([1-9]\d*))" + upload,
                          RE2::Latin1);
  UploadName name;
  std::string page;
  if (RE2::FullMatch(text, moodle, &name.learner, &name.id, &name.file)) {
    name.is_of_moodle = name.is_certain = true;
  } else if (RE2::FullMatch(text, anonymous, &name.id, &name.file_id, &name.file, &page)) {
    name.is_certain = true;
  } else if (!RE2::FullMatch(text, canvas, &name.learner, &name.id, &name.file_id, &name.file,
                             &page)) {
    return std::nullopt;
  }
  name.file += page;
  name.learner = name.learner.empty() ? name.id : name.learner;
  return name;
}

std::string without_copy_marks(const std::string& file) {
  std::string shorter = file;
  return remove_copy_mark(shorter) ? without_copy_marks(shorter) : file;
}

const LabFiles* lab_named_by(const std::vector<LabFiles>& catalog, const std::string& file) {
  const auto lab = std::ranges::find(catalog, without_work_extension(file), &LabFiles::work_name);
  if (lab != catalog.end()) {
    return &*lab;
  }
  // Remove one copy mark at a time, because a lab's own name may end like a mark.
  std::string shorter = file;
  return remove_copy_mark(shorter) ? lab_named_by(catalog, shorter) : nullptr;
}

bool can_hold_work(const EntryName& entry) {
  const std::string& name = entry.text;
  return !name.starts_with('.') && name != "__pycache__" && name != "lost+found" &&
         (entry.is_folder || without_work_extension(name) != name);
}

bool is_download(const std::vector<LabFiles>& catalog, const std::vector<EntryName>& entries,
                 bool is_alone) {
  std::set<std::string> certain_ids;
  std::set<std::string> owners_of_work;
  // Uploads that could also be named after a learner, such as cs_101_2026_anna.zip.
  std::set<std::string> whole_submissions;
  // The stem of each uploaded file, by the user's id and the file's id.
  std::map<std::pair<std::string, std::string>, std::string> files;
  bool has_other_work = false;
  bool repeats_file_id = false;
  for (const EntryName& entry : entries) {
    const auto upload = parse_upload_name(entry.text);
    if (!upload) {
      has_other_work = has_other_work || is_or_holds_work(entry);
      continue;
    }
    if (upload->is_certain) {
      certain_ids.insert(upload->id);
      continue;
    }
    const EntryName file{without_copy_marks(upload->file), entry.is_folder};
    // The extension is ignored, because the teacher may have unpacked the archive.
    const std::string stem = without_work_extension(file.text);
    repeats_file_id |= files.try_emplace({upload->id, upload->file_id}, stem).first->second != stem;
    // A file such as 20261121_201500_work.zip has no learner's name.
    const bool has_name = upload->learner != upload->id;
    if (is_or_holds_work(file) && (has_name || is_alone)) {
      owners_of_work.insert(upload->learner);
    }
    if (can_hold_work(file) && lab_named_by(catalog, upload->file) == nullptr) {
      whole_submissions.insert(upload->file_id + stem);
    }
  }
  if (!certain_ids.empty()) {
    return certain_ids.size() > 1 || is_alone;
  }
  const bool is_of_one_submitter = is_alone && !has_other_work && whole_submissions.size() <= 1;
  return !files.empty() && !repeats_file_id && (owners_of_work.size() > 1 || is_of_one_submitter);
}

}  // namespace kraftlab
