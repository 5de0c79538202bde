#include "labs/classroom/roster.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/base/printable.h"
#include "labs/classroom/download_names.h"
#include "labs/classroom/finder.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int download_depth_max = 2;
constexpr UnpackBudget class_budget{.files_max = 200'000, .mebibytes_max = 2048};

// The names below a folder or in a zip file, as deep as a download can be.
struct Listing {
  EntryName name;
  std::map<std::string, Listing> entries;

  std::vector<EntryName> names() const {
    std::vector<EntryName> all;
    for (const auto& [text, inner] : entries) {
      all.push_back(inner.name);
    }
    return all;
  }
};

Listing listing_of(const fs::directory_entry& entry, int levels) {
  Listing listing{{entry.path().filename(), is_plain_folder(entry)}};
  if (levels > 0 && is_plain_folder(entry)) {
    for (const fs::directory_entry& inner : sorted_entries(entry)) {
      listing.entries.emplace(inner.path().filename(), listing_of(inner, levels - 1));
    }
  } else if (levels > 0 && is_plain_file(entry) &&
             kafka::lower_case(entry.path().extension().string()) == ".zip") {
    for (const fs::path& path : paths_in_zip(entry)) {
      Listing* at = &listing;
      for (int level = 0; const fs::path& part : path.lexically_normal()) {
        at->name.is_folder = level > 0;
        if (part.empty() || part == "__MACOSX" || ++level > levels) {
          break;
        }
        at = &at->entries.try_emplace(part, Listing{{part}}).first->second;
      }
    }
  }
  return listing;
}

// Whether this entry is the only one that can be a learner, or has the name that Canvas gives to a
// download.
bool stands_alone(const EntryName& entry, const std::vector<EntryName>& all, bool is_folder_alone) {
  return kafka::lower_case(entry.text).starts_with("submissions") ||
         (is_folder_alone && std::ranges::count_if(all, can_hold_work) == 1);
}

// Whether the listing is a download from a learning management system, or a folder around one.
bool holds_download(const std::vector<LabFiles>& catalog, const Listing& listing, bool is_alone) {
  const std::vector<EntryName> names = listing.names();
  return is_download(catalog, names, is_alone) ||
         std::ranges::any_of(listing.entries, [&](const auto& entry) {
           const Listing& inner = entry.second;
           return !inner.entries.empty() && can_hold_work(inner.name) &&
                  holds_download(catalog, inner, stands_alone(inner.name, names, is_alone));
         });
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

  // Returns `path` if it is a folder. An archive is unpacked, and a single folder around its
  // content is skipped.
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
                            lab_of(entries[0]) == nullptr &&
                            !parse_upload_name(entries[0].path().filename());
    return is_wrapped ? entries[0].path() : *folder;
  }

  // Adds the folder's entries to the roster. Labs that are in no upload belong to `owner`, which is
  // empty for the class's folder.
  Result<> read(const fs::path& folder, const std::string& owner, int depth) {
    const auto entries = sorted_entries(folder);
    const std::vector<EntryName> names = listing_of(fs::directory_entry(folder / "."), 1).names();
    const bool has_uploads = is_download(catalog_, names, true);
    for (const fs::directory_entry& entry : entries) {
      const EntryName name{entry.path().filename(), is_plain_folder(entry)};
      if (const auto upload = parse_upload_name(name.text); upload && has_uploads) {
        uploads_.push_back({*upload, entry});
      } else if (!can_hold_work(name) || !(name.is_folder || is_plain_file(entry))) {
        roster.ignored.push_back(name.text);
      } else if (holds_download(catalog_, listing_of(entry, download_depth_max - depth),
                                stands_alone(name, names, true))) {
        roster.downloads.push_back(name.text);
        const fs::path download = TRY(open(entry));
        TRY(read(download, owner_of(entry), depth + 1));
      } else if (lab_of(entry) == nullptr || is_one_of_several_copies(entry, entries)) {
        roster.learners[owner_of(entry)].push_back(entry);
      } else if (owner.empty()) {
        roster.unclaimed.push_back(name.text);
      } else {
        roster.learners[owner].push_back(entry);
      }
    }
    return {};
  }

  // Assigns the uploads to learners. Call it after all downloads are read, because two learners
  // with the same name may be in different downloads.
  void add_uploads() {
    std::map<std::pair<fs::path, std::string>, std::set<std::string>> ids;
    const auto ids_of_name = [&](const Upload& one) -> std::set<std::string>& {
      // In Moodle, a learner has another id in each assignment.
      return ids[{one.name.is_of_moodle ? one.entry.path().parent_path() : "", one.name.learner}];
    };
    for (const Upload& one : uploads_) {
      ids_of_name(one).insert(one.name.id);
    }
    // Files without a copy mark go first, so that main.py keeps its name beside main-1.py.
    std::ranges::stable_partition(uploads_, [](const Upload& one) {
      return without_copy_marks(one.name.file) == one.name.file;
    });
    for (const Upload& one : uploads_) {
      const bool has_namesake = ids_of_name(one).size() > 1;
      add_upload(one, one.name.learner + (has_namesake ? " " + one.name.id : ""));
    }
  }

  Roster roster;

 private:
  struct Upload {
    UploadName name;
    fs::directory_entry entry;
  };

  const LabFiles* lab_of(const fs::directory_entry& entry) const {
    return lab_named_by(catalog_, entry.path().filename());
  }

  // A teacher who downloads the submissions one by one gets LAB.zip, LAB (1).zip, LAB (2).zip ...
  bool is_one_of_several_copies(const fs::directory_entry& entry,
                                const std::vector<fs::directory_entry>& entries) const {
    const auto is_copy = [&](const fs::directory_entry& other) {
      return other.path().extension() == entry.path().extension() && lab_of(other) == lab_of(entry);
    };
    return owner_of(entry) != lab_of(entry)->work_name() &&
           std::ranges::count_if(entries, is_copy) > 1;
  }

  // A learner's files get their own names back, in one folder, because `run` refers to the others.
  void add_upload(const Upload& upload, const std::string& learner) {
    const auto& [name, entry] = upload;
    if (!is_plain_file(entry)) {
      roster.learners[learner].push_back(entry);
      return;
    }
    fs::path& folder = upload_folders_[entry.path().parent_path() / learner];
    if (folder.empty()) {
      folder = copies_.new_folder(learner);
      roster.learners[learner].emplace_back(folder);
    }
    const bool keeps_marks = name.is_of_moodle || (!archive_stem(name.file).empty() &&
                                                   lab_named_by(catalog_, name.file) != nullptr);
    fs::path copy = folder / (keeps_marks ? name.file : without_copy_marks(name.file));
    copy = fs::exists(copy) ? folder / name.file : copy;
    fs::copy_file(entry, fs::exists(copy) ? folder / entry.path().filename() : copy);
  }

  const std::vector<LabFiles>& catalog_;
  WorkingCopies& copies_;
  UnpackBudget budget_ = class_budget;
  std::vector<Upload> uploads_;
  // The temporary folder of each learner's files, by download and learner.
  std::map<fs::path, fs::path> upload_folders_;
};

}  // namespace

Result<Roster> roster_of(const std::vector<LabFiles>& catalog, const fs::path& path,
                         const std::string& lab, WorkingCopies& copies) {
  RosterReader reader(catalog, copies);
  const fs::path folder = TRY(reader.open(path));
  TRY(reader.read(folder, "", 0));
  reader.add_uploads();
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
