#include "labs/grader/course/progress.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <ctime>
#include <fstream>

#include "broker/base/text.h"
#include "labs/grader/course/questions.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

bool is_row_of_pass(const std::vector<std::string>& row) {
  return row.size() >= 3 && row[0] == "passed" && !row[2].empty();
}

}  // namespace

Progress::Progress(std::filesystem::path file) : file_(std::move(file)) {
  std::ifstream in(file_);
  for (std::string line; std::getline(in, line);) {
    if (!line.empty() && line[0] != '#') {
      rows_.push_back(split_at('\t', kafka::trim(line)));
    }
  }
}

Passed Progress::first_pass(const std::string& lab) const {
  for (const auto& row : rows_) {
    if (row.size() >= 3 && row[0] == "passed" && row[1] == lab) {
      return {row[2], row.size() > 3 ? row[3] : ""};
    }
  }
  return {};
}

std::vector<std::string> Progress::passes() const {
  std::vector<std::string> ids;
  for (const auto& row : rows_) {
    if (is_row_of_pass(row)) {
      ids.push_back(row[1]);
    }
  }
  return ids;
}

bool Progress::passed_with(const std::string& lab, const std::string& run_id) const {
  return std::ranges::any_of(rows_, [&](const auto& row) {
    return row.size() > 3 && row[0] == "passed" && row[1] == lab && row[3] == run_id;
  });
}

std::set<int> Progress::hints_read(const std::string& lab) const {
  std::set<int> numbers;
  for (const auto& row : rows_) {
    if (row.size() >= 3 && row[0] == "hint" && row[1] == lab) {
      numbers.insert(std::atoi(row[2].c_str()));
    } else if (row.size() >= 3 && row[0] == "stage" && row[1] == lab) {
      numbers.clear();
    }
  }
  return numbers;
}

std::string Progress::latest(const char* kind, const std::string& lab) const {
  std::string last;
  for (const auto& row : rows_) {
    if (row.size() >= 2 && row[0] == kind && row[1] == lab) {
      last = row.size() > 2 ? row[2] : "";
    }
  }
  return last;
}

std::map<std::string, std::string> Progress::latest_by_key(const char* kind,
                                                           const std::string& lab,
                                                           size_t column) const {
  std::map<std::string, std::string> values;
  for (const auto& row : rows_) {
    if (row.size() > column && row[0] == kind && row[1] == lab) {
      values[row[2]] = row[column];
    }
  }
  return values;
}

std::map<std::string, std::string> Progress::step_runs(const std::string& lab) const {
  return latest_by_key("step-run", lab);
}

bool Progress::note_step_run(const std::string& lab, const std::string& rule,
                             const std::string& run_id) {
  return append(fmt::format("step-run\t{}\t{}\t{}", lab, rule, run_id));
}

std::vector<std::string> Progress::step_states(const std::string& lab) const {
  const std::string states = latest("steps", lab);
  return states.empty() ? std::vector<std::string>() : split_at(' ', states);
}

bool Progress::note_step_states(const std::string& lab, const std::vector<std::string>& states) {
  return states == step_states(lab) ||
         append(fmt::format("steps\t{}\t{}", lab, fmt::join(states, " ")));
}

std::map<std::string, std::string> Progress::completed_steps(const std::string& lab) const {
  return latest_by_key("completed", lab);
}

bool Progress::note_completed_step(const std::string& lab, const std::string& run_id, int step) {
  return append(fmt::format("completed\t{}\t{}\t{}", lab, run_id, step));
}

std::map<std::string, std::string> Progress::answers(const std::string& lab) const {
  return latest_by_key("answer", lab);
}

std::map<std::string, std::string> Progress::answered_questions(const std::string& lab) const {
  return latest_by_key("answer", lab, 4);
}

bool Progress::note_answer(const std::string& lab, const LabQuestion& question, size_t choice) {
  return append(fmt::format("answer\t{}\t{}\t{}\t{}", lab, question.id,
                            question.choices.at(choice).id, stored_form_of(question)));
}

std::vector<std::string> Progress::languages() const {
  std::vector<std::string> ids;
  for (const auto& row : rows_) {
    if (row.size() >= 3 && row[0] == "choice" && row[1] == "language") {
      ids.insert(ids.begin(), row[2]);
    }
  }
  return ids;
}

bool Progress::note_language(const std::string& id) {
  return id == latest("choice", "language") || append("choice\tlanguage\t" + id);
}

PathChoice Progress::path_choice() const {
  PathChoice choice;
  size_t count = 0;
  for (const auto& row : rows_) {
    count += is_row_of_pass(row) ? 1 : 0;
    if (row.size() >= 3 && row[0] == "choice" && row[1] == "path") {
      choice = {.id = row[2], .passes_before = count};
    }
  }
  return choice;
}

bool Progress::note_path(const std::string& id) {
  return append("choice\tpath\t" + id);
}

std::string Progress::starter(const std::string& lab) const {
  return latest("starter", lab);
}

bool Progress::note_starter(const std::string& lab, const std::string& id) {
  return id == starter(lab) || append(fmt::format("starter\t{}\t{}", lab, id));
}

int64_t Progress::reset_ms(const std::string& lab) const {
  return kafka::parse_number<int64_t>(latest("reset", lab)).value_or(0);
}

bool Progress::note_reset(const std::string& lab) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return append(fmt::format("reset\t{}\t{}", lab, now / std::chrono::milliseconds(1)));
}

std::string Progress::lesson_run(const std::string& lab) const {
  return latest("lesson-run", lab);
}

bool Progress::note_lesson_run(const std::string& lab, const std::string& run_id) {
  return run_id == lesson_run(lab) || append(fmt::format("lesson-run\t{}\t{}", lab, run_id));
}

std::string Progress::failed_rule(const std::string& lab) const {
  return latest("failed", lab);
}

bool Progress::note_failed_rule(const std::string& lab, const std::string& rule) {
  return rule == failed_rule(lab) || append(fmt::format("failed\t{}\t{}", lab, rule));
}

std::string checksum_of_solution(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  constexpr uintmax_t source_bytes_max = 1U << 20U;
  size_t sum = 0;
  std::error_code error;  // what cannot be read is not part of the program
  for (const std::string& source : source_files_in(folder)) {
    const fs::path file = folder / source;
    const std::string name = file.filename();
    if (!name.starts_with('.') && fs::is_regular_file(file, error) &&
        fs::file_size(file, error) <= source_bytes_max) {
      sum += std::hash<std::string>()(name + '/' + read_file(file));
    }
  }
  return fmt::format("{:x}", sum);
}

std::optional<uint64_t> Progress::failing_seed(const std::string& lab, const std::string& checksum) const {
  for (const auto& row : rows_) {
    if (row.size() > 3 && row[0] == "failed-files" && row[1] == lab && row[2] == checksum) {
      return kafka::parse_number<uint64_t>(row[3]);
    }
  }
  return std::nullopt;
}

bool Progress::note_failing_seed(const std::string& lab, const std::string& checksum, uint64_t seed) {
  return failing_seed(lab, checksum) ||
         append(fmt::format("failed-files\t{}\t{}\t{}", lab, checksum, seed));
}

int Progress::stage(const std::string& lab) const {
  int last = 1;
  for (const auto& row : rows_) {
    if (row.size() >= 3 && row[0] == "stage" && row[1] == lab) {
      last = number_in(row[2], 1, INT_MAX).value_or(last);
    }
  }
  return last;
}

bool Progress::note_stage(const std::string& lab, int number) {
  return number == stage(lab) || append(fmt::format("stage\t{}\t{}", lab, number));
}

bool Progress::note_passed(const std::string& lab, const std::string& run_id) {
  return append(fmt::format("passed\t{}\t{:%Y-%m-%dT%H:%M:%SZ}\t{}", lab,
                            fmt::gmtime(std::time(nullptr)), run_id));
}

bool Progress::note_hint(const std::string& lab, int number) {
  return append(fmt::format("hint\t{}\t{}", lab, number));
}

bool Progress::append(const std::string& line) {
  std::error_code ignored;  // the open below tells
  std::filesystem::create_directories(file_.parent_path(), ignored);
  const std::string before = read_file(file_);
  std::ofstream out(file_, std::ios::app);
  if (before.empty()) {
    out << "# kraftlab progress 1\n";
  } else if (!before.ends_with('\n')) {  // cut short, or edited by hand
    out << '\n';
  }
  out << line << "\n" << std::flush;
  rows_.push_back(split_at('\t', kafka::trim(line)));
  return static_cast<bool>(out);
}

}  // namespace kraftlab
