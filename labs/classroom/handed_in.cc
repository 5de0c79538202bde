#include "labs/classroom/handed_in.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>

#include "broker/base/printable.h"
#include "broker/base/user_text.h"
#include "broker/evidence/format.h"
#include "labs/classroom/download_names.h"
#include "labs/classroom/finder.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/verdict/recorded_run.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr uintmax_t program_max = 1u << 20;  // nobody writes a longer program for a lab
constexpr std::array verdicts_by_rank = {"PASS",      "STORED PASS",  "FAIL",   "FORGED",
                                         "CUT SHORT", "INCONCLUSIVE", "NOT RUN"};

size_t rank_of(const HandedIn& row) {
  const std::string_view verdict =
      row.graded_by && row.verdict == "PASS" ? "STORED PASS" : row.verdict.c_str();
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
      const auto decoded = kafka::decode_user_text(bytes, kafka::Encodings::Utf8OrLatin1);  // A copy may have other line ends.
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
  for (const fs::directory_entry& entry : sorted_entries(lab.folder)) {
    if (entry.path().filename().string().starts_with("comments.")) {
      text += read_file(entry.path());  // The translations of the starters' comments.
    }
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
  const Origin origin = origin_of(*history);
  if (origin == Origin::OtherData) {
    return refused(std::move(row), "FORGED", verdict.trouble.english());
  }
  if (origin == Origin::UnknownVersion && verdict.is_stored) {
    return refused(
        std::move(row), "INCONCLUSIVE",
        fmt::format("{}; its stored verdict is {}", unknown_version_note, name(verdict.outcome)));
  }
  if (origin == Origin::EarlierVersion && !verdict.is_stored && verdict.outcome == Outcome::Pass) {
    row.verdict = name(Outcome::Pass);
    row.graded_by = verdict.lab_version;
    row.notes.emplace_back(unchecked_pass_note(verdict));
    return row;
  }
  if (verdict.is_stored) {
    row.graded_by = verdict.lab_version;
    row.notes.push_back(
        fmt::format("{}; {}", verdict.graded_by().english(), unchecked_pass_note(verdict)));
  }
  row.verdict = name(verdict.outcome);
  if (const Finding* finding = verdict.decisive(); finding != nullptr) {
    row.rule = finding->rule;
  }
  if (history->full && verdict.outcome == Outcome::Fail) {
    row.notes.push_back(verdict.headline().english());
  }
  if (!verdict.trouble.empty()) {
    row.notes.push_back(kafka::printable(verdict.trouble.english()));
  }
  if (condition == Condition::Unsealed && verdict.trouble_source != TroubleSource::OtherTask) {
    row.notes.emplace_back(unsealed_note);
  }
  if (const std::string note = correction_of(verdict).english(); !note.empty()) {
    row.notes.push_back(note);
  }
  return row;
}

namespace {

void note_ambiguity(HandedIn& row, std::string_view what, const FoundPath& one, const FoundPath& other) {
  row.notes.push_back(kafka::printable(
      fmt::format("AMBIGUOUS: {} and {} are {}. If they belong to different learners, give each "
                  "learner an entry in the class's folder", one.name, other.name, what)));
}

// One row for each lab, with the best run. A note mentions forged files beside it.
std::map<std::string, HandedIn> judge_all(const std::vector<FoundPath>& files) {
  std::map<std::string, HandedIn> rows;
  std::map<std::string, std::map<int64_t, FoundPath>> exported;  // by lab, and by the run's time
  for (const FoundPath& file : files) {
    HandedIn row = judge_evidence(file.path);
    if (file.path.extension() == ".evidence" && row.began_us != 0) {
      exported[row.lab].try_emplace(row.began_us, file);
    }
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
  for (const auto& [lab, runs] : exported) {
    if (runs.size() > 1) {  // one learner's export has one run of each lab
      note_ambiguity(rows.at(lab), "different runs, and the best one counts", runs.begin()->second,
                     runs.rbegin()->second);
    }
  }
  return rows;
}

std::vector<HandedIn> rows_of(const std::vector<LabFiles>& catalog, const std::string& learner,
                              const Finder& found) {
  std::map<std::string, HandedIn> rows = judge_all(found.evidence);
  for (const auto& [lab, folders] : found.solutions) {
    HandedIn& row = rows[lab];
    row.lab = lab;
    row.solution = folders.front().path;
    row.files = programs_in(row.solution);
    const auto other = std::find_if(folders.begin() + 1, folders.end(), [&](const FoundPath& one) {
      return programs_in(one.path) != row.files;
    });
    if (other != folders.end()) {
      note_ambiguity(row, "different programs, and the first one counts", folders.front(), *other);
    }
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

}  // namespace

std::vector<HandedIn> read_handed_in(const std::vector<LabFiles>& catalog, const Roster& roster,
                                     const std::string& lab, WorkingCopies& copies,
                                     const ClassProgress& progress) {
  std::vector<HandedIn> all;
  std::map<std::string, GivenText> given;  // by lab
  for (size_t done = 0; const auto& [learner, entries] : roster.learners) {
    Finder found(catalog, lab, &copies);
    for (const fs::directory_entry& entry : entries) {
      const std::string name = entry.path().filename();
      found.look(entry, name, lab_named_by(catalog, name) != nullptr ? 1 : 0);
    }
    for (HandedIn& row : rows_of(catalog, kafka::printable(learner), found)) {
      if (!row.solution.empty()) {
        if (!given.contains(row.lab)) {
          given.emplace(row.lab, text_given_in(*std::ranges::find(catalog, row.lab, &LabFiles::id)));
        }
        row.program = given.at(row.lab).own_part_of(row.files);
      }
      all.push_back(std::move(row));
    }
    progress(++done, roster.learners.size());
  }
  return all;
}

}  // namespace kraftlab
