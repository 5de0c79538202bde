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
  Finder(const std::vector<LabFiles>& catalog, const std::string& lab)
      : catalog_(catalog), lab_(lab) {}

  void look(const fs::path& folder, int depth = 0) {
    if (const LabFiles* lab = lab_of(folder, depth); lab != nullptr && has_program(folder)) {
      solutions.try_emplace(lab->id, folder);
    }
    for (const fs::directory_entry& entry : sorted_entries(folder)) {
      if (++seen_ > entries_max) {
        return;
      }
      const fs::path& path = entry.path();
      if (is_plain_file(entry) &&
          (path.filename() == "evidence" || path.extension() == ".evidence")) {
        evidence.push_back(path);
      } else if (is_plain_folder(entry) && depth < depth_max && path.filename() != ".git") {
        look(path, depth + 1);
      }
    }
  }

  std::vector<fs::path> evidence;
  std::map<std::string, fs::path> solutions;  // by lab

 private:
  const LabFiles* lab_of(const fs::path& folder, int depth) const {
    return find_by_name(catalog_, depth == 0 ? lab_ : folder.filename().string());
  }

  const std::vector<LabFiles>& catalog_;
  const std::string& lab_;
  size_t seen_ = 0;
};

size_t rank_of(const HandedIn& row) {
  const std::string_view verdict = row.passed_earlier ? "PASSED EARLIER" : row.verdict.c_str();
  return static_cast<size_t>(std::ranges::find(verdicts_by_rank, verdict) -
                             verdicts_by_rank.begin());
}

// The programs in a folder, without the files that every learner gets.
std::string programs_in(const fs::path& folder) {
  constexpr std::array given = {"README.md", "go.mod", "go.sum"};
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

// The starter programs of a lab, in every language.
Fingerprint starters_of(const LabFiles& lab) {
  Fingerprint common = fingerprint_of(programs_in(lab.folder / "app"));
  for (const fs::directory_entry& entry : sorted_entries(lab.folder / "app")) {
    if (entry.is_directory()) {
      common.merge(fingerprint_of(programs_in(entry.path())));
    }
  }
  return common;
}

void read_program(HandedIn& row, const Fingerprint& starters) {
  row.files = programs_in(row.solution);
  row.program = fingerprint_of(row.files);
  std::erase_if(row.program, [&](uint64_t gram) { return starters.contains(gram); });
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
  return list;
}

// The entries that can hold work: not the teacher's notes, and not what tools leave behind.
std::vector<fs::directory_entry> candidates_in(const fs::path& folder) {
  std::vector<fs::directory_entry> entries = sorted_entries(folder);
  std::erase_if(entries, [](const fs::directory_entry& entry) {
    const std::string name = entry.path().filename();
    return name.starts_with('.') || name == "__pycache__" || name == "lost+found" ||
           !(is_plain_folder(entry) || (is_plain_file(entry) && name.ends_with(".evidence")));
  });
  return entries;
}

}  // namespace

Roster roster_of(const std::vector<LabFiles>& catalog, const fs::path& folder,
                 const std::string& lab) {
  Roster roster;
  for (const fs::directory_entry& entry : candidates_in(folder)) {
    const bool is_lab = std::ranges::find(catalog, entry.path().stem().string(),
                                          &LabFiles::work_name) != catalog.end();
    (is_lab ? roster.unclaimed : roster.learners).push_back(entry);
  }
  const auto is_folder_with_work = [&](const fs::directory_entry& entry) {
    Finder found(catalog, lab);
    found.look(entry.path());
    return !found.evidence.empty() || !found.solutions.empty();
  };
  const bool is_one =
      std::ssize(roster.unclaimed) > std::ranges::count_if(roster.learners, is_plain_file) &&
      std::ranges::none_of(roster.learners, is_folder_with_work);
  return is_one ? Roster{.learners = {fs::directory_entry(fs::canonical(folder))}} : roster;
}

std::vector<HandedIn> read_handed_in(const std::vector<LabFiles>& catalog, const fs::path& folder,
                                     const std::string& lab) {
  std::vector<HandedIn> all;
  for (const fs::directory_entry& entry : roster_of(catalog, folder, lab).learners) {
    Finder found(catalog, lab);
    if (is_plain_folder(entry)) {
      found.look(entry.path());
    } else {
      found.evidence.push_back(entry.path());
    }
    const std::string learner = kafka::printable(
        (is_plain_folder(entry) ? entry.path().filename() : entry.path().stem()).string());
    std::ranges::move(rows_of(catalog, learner, found), std::back_inserter(all));
  }
  std::map<std::string, Fingerprint> starters;
  for (HandedIn& row : all) {
    const LabFiles* files = find_by_name(catalog, row.lab);
    if (!row.solution.empty() && files != nullptr) {
      const auto [known, is_new] = starters.try_emplace(row.lab);
      if (is_new) {
        known->second = starters_of(*files);
      }
      read_program(row, known->second);
    }
  }
  return all;
}

}  // namespace kraftlab
