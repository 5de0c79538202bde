#include "labs/grader/classroom/handed_in.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>

#include "broker/base/printable.h"
#include "broker/evidence/format.h"
#include "broker/io/user_file.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/verdict/recorded_run.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int depth_max = 8;
constexpr size_t entries_max = 20'000;       // of one learner's folder
constexpr uintmax_t program_max = 1u << 20;  // nobody writes a longer program for a lab
constexpr std::array verdicts_by_rank = {"PASS",      "PASSED EARLIER", "FAIL",   "FORGED",
                                         "CUT SHORT", "INCONCLUSIVE",   "NOT RUN"};

bool is_plain_file(const fs::directory_entry& entry) {
  std::error_code error;
  return entry.symlink_status(error).type() == fs::file_type::regular;
}
bool is_plain_folder(const fs::directory_entry& entry) {
  std::error_code error;
  return entry.symlink_status(error).type() == fs::file_type::directory;
}

std::vector<fs::directory_entry> sorted_entries(const fs::path& folder) {
  std::vector<fs::directory_entry> entries;
  std::error_code error;  // an unreadable folder counts as empty
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    // macOS adds these to an archive, with the names of the real files.
    if (const std::string name = at->path().filename(); !name.starts_with("._") && name != "__MACOSX") {
      entries.push_back(*at);
    }
  }
  std::ranges::sort(entries, {}, [](const auto& entry) { return entry.path(); });
  return entries;
}

// RUN and run.txt count, too: grading them names what is wrong with the name.
bool has_program(const fs::path& folder) {
  const auto run = kafka::find_user_file(folder / "run");
  std::error_code ignored;  // without a `run`, there is no program
  return !run || (*run && is_plain_file(fs::directory_entry(**run, ignored)));
}

// What one learner handed in, found below a folder.
class Finder {
 public:
  // Without `copies`, archives are ignored.
  Finder(const std::vector<LabFiles>& catalog, const std::string& lab, WorkingCopies* copies)
      : catalog_(catalog), lab_(lab), copies_(copies) {}

  // `name` is its path for the teacher. A folder without any work is ignored as a whole.
  void look(const fs::directory_entry& entry, const fs::path& name, int depth = 0) {
    const fs::path& path = entry.path();
    const size_t found_before = count();
    const size_t ignored_before = ignored.size();
    if (is_plain_file(entry) && (path.filename() == "evidence" || path.extension() == ".evidence")) {
      evidence.push_back(path);
    } else if (is_plain_file(entry) && copies_ != nullptr && !archive_stem(path).empty() &&
               path.filename() != "grader.tar.gz") {
      look_in_archive(path, name, depth);
    } else if (is_plain_folder(entry) && depth <= depth_max && path.filename() != ".git") {
      look_in_folder(path, name, depth);
    }
    const bool is_hidden = name.filename().string().starts_with('.');
    if (count() == found_before || is_hidden) {
      ignored.resize(ignored_before);
    }
    if (count() == found_before) {
      ignored.push_back(name);
    }
  }

  size_t count() const { return evidence.size() + solutions.size(); }

  std::vector<fs::path> evidence;
  std::map<std::string, fs::path> solutions;  // by lab
  std::vector<std::string> ignored;
  std::vector<std::string> problems;

 private:
  void look_in_folder(const fs::path& folder, const fs::path& name, int depth) {
    const LabFiles* named = depth > 0 ? find_by_name(catalog_, folder.filename()) : nullptr;
    const LabFiles* lab = named != nullptr || depth > 2 ? named : find_by_name(catalog_, lab_);
    const bool is_program =
        lab != nullptr && has_program(folder) && solutions.try_emplace(lab->id, folder).second;
    const size_t ignored_before = ignored.size();
    for (const fs::directory_entry& entry : sorted_entries(folder)) {
      if (++seen_ == entries_max) {
        problems.emplace_back("only the first 20,000 files were searched");
      }
      if (seen_ < entries_max) {
        look(entry, name / entry.path().filename(), depth + 1);
      }
    }
    if (is_program) {
      ignored.resize(ignored_before);
    }
  }

  void look_in_archive(const fs::path& file, const fs::path& name, int depth) {
    std::vector<std::string> skipped;
    const auto folder = copies_->unpack(file, skipped, unpacked_bytes_left_);
    if (!folder) {
      problems.push_back(kafka::printable(fmt::format("{} cannot be unpacked: {}. Ask for it again",
                                                      name.string(), folder.error().message)));
      return;
    }
    look(fs::directory_entry(*folder), name, depth);
    for (const std::string& entry : skipped) {
      ignored.push_back(name.string() + "/" + entry);
    }
  }

  const std::vector<LabFiles>& catalog_;
  const std::string& lab_;
  WorkingCopies* copies_;
  size_t seen_ = 0;
  int64_t unpacked_bytes_left_ = 256 << 20;
};

size_t rank_of(const HandedIn& row) {
  const std::string_view verdict = row.passed_earlier ? "PASSED EARLIER" : row.verdict.c_str();
  return static_cast<size_t>(std::ranges::find(verdicts_by_rank, verdict) -
                             verdicts_by_rank.begin());
}

// The programs in a folder, without the files that every learner gets.
std::string programs_in(const fs::path& folder) {
  constexpr std::array given = {"README.md", "go.mod", "go.sum", "setup.h"};
  std::string text;
  for (const fs::directory_entry& entry : sorted_entries(folder)) {
    std::error_code error;
    if (is_plain_file(entry) && entry.file_size(error) + text.size() <= program_max &&
        std::ranges::find(given, entry.path().filename().string()) == given.end()) {
      const std::string bytes = read_file(entry.path());
      const auto decoded = kafka::decode_user_text(bytes);  // a copy in UTF-16 is still a copy
      text += (decoded ? decoded->text : bytes) + "\n";
    }
  }
  return text;
}

// What every learner gets: the starters, the text and the hints.
GivenText text_given_in(const LabFiles& lab) {
  std::string text = programs_in(lab.folder / "app") + programs_in(lab.folder / "hints") +
                     programs_in(lab.folder / "stages") + read_file(lab.folder / "README.md");
  for (const fs::directory_entry& entry : sorted_entries(lab.folder / "app")) {
    text += programs_in(entry.path());
  }
  return GivenText(text);
}

HandedIn refused(HandedIn row, std::string verdict, std::string note) {
  row.verdict = std::move(verdict);
  row.notes.push_back(std::move(note));
  return row;
}

void describe_run(HandedIn& row, const History& history) {
  row.lab = kafka::printable(history.run.lab);
  row.seed = history.run.seed;
  row.duration_ms = history.end ? history.end->duration_ms : 0;
  row.began_us = history.exchanges.empty() ? 0 : history.exchanges.front().time_us;
}

}  // namespace

HandedIn judge_evidence(const fs::path& file) {
  HandedIn row;
  std::error_code error;
  if (fs::file_size(file, error) > kafka::evidence::file_bytes_max * 2 || error) {
    return refused(std::move(row), "INCONCLUSIVE", "the evidence cannot be read: it is too large");
  }
  if (access(file.c_str(), R_OK) != 0) {
    return refused(
        std::move(row), "INCONCLUSIVE",
        adapted("only its owner may read the evidence; ./lab export --to makes a copy to hand in"));
  }
  const std::string bytes = read_file(file);
  if (!bytes.starts_with(kafka::evidence::magic)) {
    return kafka::evidence::magic.starts_with(bytes)
               ? refused(std::move(row), "CUT SHORT", "the evidence file is empty")
               : refused(std::move(row), "FORGED", "this is not an evidence file");
  }
  const Condition condition = condition_of(bytes);
  const auto history = read_history(bytes);
  if (history) {
    describe_run(row, *history);
  }
  if (condition == Condition::CutShort) {
    return refused(std::move(row), "CUT SHORT",
                   "the evidence file has no end: the copy or the run was interrupted");
  }
  if (condition == Condition::Unsealed && !history) {
    return refused(std::move(row), "INCONCLUSIVE", kafka::printable(history.error().message));
  }
  if (condition == Condition::Edited || !history) {
    return refused(std::move(row), "FORGED",
                   "the evidence file was edited after its run: its seal does not match");
  }
  const Verdict verdict = judge_recorded(*history, file, "");
  if (origin_of(*history) == Origin::OtherData) {
    return refused(std::move(row), "FORGED", verdict.trouble.english());
  }
  row.verdict = name(verdict.outcome);
  if (const Finding* finding = verdict.decisive(); finding != nullptr) {
    row.rule = finding->rule;
  }
  if (!verdict.trouble.empty()) {
    row.notes.push_back(kafka::printable(verdict.trouble.english()));
  }
  if (condition == Condition::Unsealed && !verdict.is_of_other_task) {
    row.notes.emplace_back(unsealed_note);
  }
  if (const std::string note = correction_of(verdict).english(); !note.empty()) {
    row.notes.push_back(note);
  }
  row.passed_earlier = verdict.is_of_other_task && verdict.recorded_outcome == name(Outcome::Pass);
  return row;
}

namespace {

// One row for each lab, with the best run. A note mentions forged files beside it.
std::map<std::string, HandedIn> judge_all(const std::vector<fs::path>& files) {
  std::map<std::string, HandedIn> rows;
  for (const fs::path& file : files) {
    HandedIn row = judge_evidence(file);
    const auto [found, is_new] = rows.try_emplace(row.lab, row);
    if (is_new) {
      continue;
    }
    HandedIn& best = found->second;
    if (rank_of(row) < rank_of(best) ||
        (rank_of(row) == rank_of(best) && row.began_us > best.began_us)) {
      std::swap(row, best);
    }
    if (row.verdict == "FORGED") {
      best.notes.push_back("another file: " + row.notes.front());
    }
  }
  return rows;
}

std::vector<HandedIn> rows_of(const std::vector<LabFiles>& catalog, const std::string& learner,
                              const Finder& found) {
  std::map<std::string, HandedIn> rows = judge_all(found.evidence);
  for (const auto& [lab, folder] : found.solutions) {
    HandedIn& row = rows[lab];
    row.lab = lab;
    row.solution = folder;
    if (row.verdict.empty()) {
      row.verdict = "NOT RUN";
    }
  }
  std::vector<HandedIn> list;
  for (auto& [lab, row] : rows) {
    row.learner = learner;
    const LabFiles* files = find_by_name(catalog, lab);
    row.title = files != nullptr ? files->name : "";
    list.push_back(std::move(row));
  }
  if (list.empty()) {
    list.push_back(
        refused({.learner = learner}, "NOTHING", "no evidence and no program was found"));
  }
  std::ranges::copy(found.problems, std::back_inserter(list.front().notes));
  list.front().ignored = found.ignored;
  return list;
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

}  // namespace

Roster roster_of(const std::vector<LabFiles>& catalog, const fs::path& folder,
                 const std::string& lab) {
  Roster roster;
  for (const fs::directory_entry& entry : sorted_entries(folder)) {
    if (!can_hold_work(entry)) {
      roster.ignored.push_back(entry.path().filename());
      continue;
    }
    const bool is_lab = std::ranges::find(catalog, owner_of(entry),
                                          &LabFiles::work_name) != catalog.end();
    (is_lab ? roster.unclaimed : roster.learners).push_back(entry);
  }
  const auto is_folder_with_work = [&](const fs::directory_entry& entry) {
    Finder found(catalog, lab, nullptr);
    found.look(entry, {});
    return is_plain_folder(entry) && found.count() > 0;
  };
  const bool is_one =
      std::ssize(roster.unclaimed) > std::ranges::count_if(roster.learners, is_plain_file) &&
      std::ranges::none_of(roster.learners, is_folder_with_work);
  return is_one ? Roster{.learners = {fs::directory_entry(fs::canonical(folder))}} : roster;
}

std::vector<HandedIn> read_handed_in(const std::vector<LabFiles>& catalog, const fs::path& folder,
                                     const std::string& lab, WorkingCopies* copies) {
  std::map<std::string, Finder> learners;
  for (const fs::directory_entry& entry : roster_of(catalog, folder, lab).learners) {
    learners.try_emplace(owner_of(entry), catalog, lab, copies)
        .first->second.look(entry, entry.path().filename());
  }
  std::vector<HandedIn> all;
  for (const auto& [learner, found] : learners) {
    std::ranges::move(rows_of(catalog, kafka::printable(learner), found), std::back_inserter(all));
  }
  for (const LabFiles& files : catalog) {
    std::optional<GivenText> given;
    for (HandedIn& row : all) {
      if (row.lab == files.id && !row.solution.empty()) {
        row.files = programs_in(row.solution);
        row.program = (given ? *given : given.emplace(text_given_in(files))).own_part_of(row.files);
      }
    }
  }
  return all;
}

}  // namespace kraftlab
