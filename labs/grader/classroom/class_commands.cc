// ./lab verify FOLDER, and ./lab export --to FOLDER, which creates what a learner hands in.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "broker/base/printable.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/grader/classroom/class_runs.h"
#include "labs/grader/classroom/class_table.h"
#include "labs/grader/classroom/handed_in.h"
#include "labs/grader/run/run.h"
#include "labs/grader/verdict/check.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// The first run that passed the lab, else the newest run; empty: there is none.
fs::path evidence_to_hand_in(const Places& places, const std::string& lab) {
  std::error_code error;
  const fs::path passed = evidence_path(places.runs(), progress_of(places).first_pass(lab).run);
  if (fs::is_regular_file(passed, error)) {
    return passed;
  }
  std::string newest;  // an id is the lab and the time
  for (fs::directory_iterator at(places.runs(), error), end; !error && at != end;
       at.increment(error)) {
    const std::string id = at->path().filename().string();
    if (id.starts_with(lab + "-") && id > newest && fs::is_regular_file(at->path() / "evidence")) {
      newest = id;
    }
  }
  return newest.empty() ? fs::path{} : evidence_path(places.runs(), newest);
}

// True if the learner has a program or evidence for this lab.
Result<bool> collect_lab(const Places& places, const LabFiles& lab, const fs::path& folder) {
  const fs::path work = places.work() / lab.work_name();
  const fs::path evidence = evidence_to_hand_in(places, lab.id);
  std::error_code error;
  if (evidence.empty() && !fs::exists(work, error)) {
    return false;
  }
  const fs::path to = folder / lab.work_name();
  fs::remove_all(to, error);
  fs::create_directories(to, error);
  if (!error && fs::exists(work)) {
    fs::copy(work, to, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  }
  if (!error && !evidence.empty()) {
    // Unlike the original, the copy is for another user to read.
    const fs::path copy = folder / (lab.work_name() + ".evidence");
    if (fs::copy_file(evidence, copy, fs::copy_options::overwrite_existing, error)) {
      const fs::perms readers = fs::perms::group_read | fs::perms::others_read;
      fs::permissions(copy, fs::status(to).permissions() & readers, fs::perm_options::add, error);
    }
  }
  if (error) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format("cannot write {}: {}", to.string(), error.message()));
  }
  return true;
}

void print_ignored(std::vector<std::string> names) {
  constexpr std::string_view label = "Ignored: ";
  for (std::string& name : names) {
    name = kafka::printable(name);
  }
  if (!names.empty()) {
    const std::string list = fmt::format("{}", fmt::join(names, ", "));
    fmt::print("{}{}\n", label, folded(list, columns_of_output(), label.size()));
  }
}

Result<> write_tables(const std::vector<HandedIn>& rows, const ClassOptions& options) {
  if (!options.html.empty()) {
    TRY(write_run_file(options.html, table_as_html(rows)));
  }
  return options.csv.empty() ? Result<>{} : write_run_file(options.csv, table_as_csv(rows));
}

}  // namespace

int collect_work(const Places& places, const fs::path& folder) {
  const auto catalog = load_catalog(places.labs());
  if (!catalog) {
    return refuse(catalog.error().message);
  }
  size_t count = 0;
  for (const LabFiles& lab : *catalog) {
    const auto collected = collect_lab(places, lab, folder);
    if (!collected) {
      return refuse(collected.error().message);
    }
    count += *collected ? 1 : 0;
  }
  if (count == 0) {
    return refuse(adapted("you have nothing to hand in yet; begin with ./lab start 01"));
  }
  fmt::print("Your work on {} is now in {}. Hand in this folder.\n", counted(count, "lab"),
             folder.string());
  return 0;
}

int verify_class(const Places& places, const fs::path& folder, const ClassOptions& options) {
  const auto catalog = load_catalog(places.labs());
  if (!catalog) {
    return refuse(catalog.error().message);
  }
  if (const fs::path own = places.own_labs();
      fs::exists(own) && *fs::relative(own, folder).begin() != "..") {
    return refuse(fmt::format("your own labs ({}) are among the submissions, and their generators "
                              "would run; run this command from outside that folder", own.string()));
  }
  WorkingCopies copies;
  std::vector<HandedIn> rows = read_handed_in(*catalog, folder, options.lab, &copies);
  if (rows.empty()) {
    return refuse(
        fmt::format("{} has no work to judge; it needs one folder, archive or NAME.evidence file "
                    "for each learner",
                    folder.string()));
  }
  flag_copies(rows);
  if (options.seed) {
    const bool is_watched = isatty(STDERR_FILENO) == 1;
    const auto ran = run_class(places, rows, *options.seed, [&](size_t done, size_t all) {
      if (is_watched) {
        fmt::print(stderr, "\rran {} of {}{}", done, all, done == all ? "\n" : "");
      }
    });
    if (!ran) {
      return refuse(ran.error().message);
    }
  }
  fmt::print("{}\n{}{}\n", table_as_text(rows, columns_of_output()),
             grid_as_text(rows, columns_of_output()), summary_of(rows));
  const Roster roster = roster_of(*catalog, folder, options.lab);
  print_ignored(roster.ignored);
  for (const HandedIn& row : rows) {
    print_ignored(row.ignored);
  }
  for (const auto& entry : roster.unclaimed) {
    fmt::print("Not judged, because it is in no learner's folder: {}\n",
               kafka::printable(entry.path().filename().string()));
  }
  if (std::ranges::any_of(rows, [](const HandedIn& row) {
        return row.verdict == "NOT RUN" && row.again.empty();
      })) {
    fmt::print("NOT RUN: the program has no evidence. --secret-seed N runs it in a sandbox.\n");
  }
  if (const auto written = write_tables(rows, options); !written) {
    return refuse(written.error().message);
  }
  return 0;
}

}  // namespace kraftlab
