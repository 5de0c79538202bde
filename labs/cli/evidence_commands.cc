#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <map>
#include <optional>
#include <set>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/cli/grade_progress.h"
#include "labs/cli/try_command.h"
#include "labs/grader/model/run_limit.h"
#include "labs/grader/model/seal.h"
#include "labs/grader/story/describe.h"
#include "labs/grader/story/quorum_steps.h"
#include "labs/grader/story/run_document.h"
#include "labs/grader/story/story.h"
#include "labs/grader/story/story_builder.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/recorded_run.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// The records of each Produce request, by frame: the bytes of a batch say nothing to a person.
std::map<uint64_t, std::vector<std::string>> records_by_frame(const Model& model) {
  std::map<uint64_t, std::vector<std::string>> lines;
  for (const Record& record : model.records) {
    lines[record.frame].push_back(fmt::format(
        "{}-{}  {}  key {}  value {}", record.topic, record.partition,
        record.offset < 0 ? "not stored" : fmt::format("offset {}", record.offset),
        record.key ? shown(*record.key) : "null", record.value ? shown(*record.value) : "null"));
    for (const auto& [name, value] : record.headers) {
      lines[record.frame].back() += fmt::format("  header {} {}", shown(name), shown(value));
    }
  }
  return lines;
}

// Calls show(one) for each exchange, deed and event, in the order in which they happened.
template <class Show>
void in_order(const History& history, Show show) {
  auto deed = history.deeds.begin();
  auto event = history.events.begin();
  const auto show_before = [&](uint64_t frame) {
    for (; deed != history.deeds.end() && deed->after_frame < frame; ++deed) {
      show(*deed);
    }
    for (; event != history.events.end() && event->after_frame < frame; ++event) {
      show(*event);
    }
  };
  for (const Exchange& exchange : history.exchanges) {
    show_before(exchange.frame);
    show(exchange);
  }
  show_before(UINT64_MAX);
}

// Prints a history for people. Routine is counted and not shown: "... 12 Fetch, 3 Metadata".
class EvidenceReader {
 public:
  EvidenceReader(const Model& model, const Verdict& verdict, bool all)
      : records_(records_by_frame(model)), all_(all) {
    const Story story = story_of(model, verdict.findings);
    for (const StoryRow& row : story.rows) {
      if (const Call* call = row.call(); call != nullptr && !call->is_routine) {
        telling_.insert(call->frames.begin(), call->frames.end());
      }
    }
  }

  void show(const Exchange& exchange) {
    if (!all_ && !telling_.contains(exchange.frame) && exchange.fault.empty()) {
      ++folded_[std::string(kafka::name(static_cast<kafka::ApiKey>(exchange.header.api_key)))];
      return;
    }
    show_folded();
    fmt::print("{}\n", in_lines(describe(exchange)));
    const auto found = records_.find(exchange.frame);
    for (size_t i = 0; found != records_.end() && i < found->second.size(); ++i) {
      fmt::print("      record  {}\n", found->second[i]);
    }
  }

  void show(const Deed& deed) {
    show_folded();
    fmt::print("{}\n", in_lines("meanwhile  " + deed.text));
  }

  void show(const Event& event) {
    const std::string line = describe(event);
    if (!all_ && line.contains("  __")) {  // the broker's own topics
      ++folded_["change of internal topics"];
      return;
    }
    show_folded();
    fmt::print("{}\n", in_lines(line));
  }

  void show_folded() {
    std::string text;
    for (const auto& [name, count] : folded_) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, name);
    }
    if (!text.empty()) {
      fmt::print("{}\n", in_lines("      ...     " + text));
    }
    folded_.clear();
  }

 private:
  // In the columns of the terminal; a long message is cut, unless all was asked for.
  std::string in_lines(const std::string& text) const {
    constexpr size_t indent = 14;
    constexpr size_t rows_max = 4;
    std::string out;
    for (const std::string& line : split_at('\n', text)) {
      const std::string rest = line.size() > indent ? line.substr(indent) : "";
      const auto rows = split_at('\n', folded(rest, columns_of_output(), indent));
      out += (out.empty() ? "" : "\n") + line.substr(0, indent);
      for (size_t i = 0; i < rows.size() && (all_ || i < rows_max); ++i) {
        out += (i == 0 ? "" : "\n") + rows[i];
      }
      out += all_ || rows.size() <= rows_max ? "" : " ...";
    }
    return out;
  }

  std::map<uint64_t, std::vector<std::string>> records_;
  std::set<uint64_t> telling_;
  std::map<std::string, size_t> folded_;
  bool all_;
};

// The verdict on what a file holds. A run of this machine is called by its folder, another by the
// name that was asked for.
Verdict judge_file(const Places& places, const History& history, const fs::path& file,
                   const std::string& run) {
  const std::string folder = fs::absolute(file).parent_path().filename().string();
  Verdict verdict = judge_recorded(history, file, file.filename() == "evidence" ? folder : run);
  if (auto lab = find(places, verdict.lab)) {
    verdict.title = lab->name;
    verdict.proved = verdict.is_stored ? verdict.proved : lab->proved;
  }
  return verdict;
}

// Also of a recording of `./lab run`, which has an end but is of no lab.
Result<History> load_recording(const fs::path& file) {
  const auto entries = TRY(read_bounded(read_file(file)));
  const auto has = [&](kafka::evidence::Type type) {
    return std::ranges::count(entries, type, &kafka::evidence::Entry::type) > 0;
  };
  if (has(kafka::evidence::Type::Run) || !has(kafka::evidence::Type::End)) {
    return read_history(entries);
  }
  auto seen = TRY(kafka::evidence::history_of(entries));
  return History{std::move(seen)};
}

}  // namespace

int print_document(const Places& places, const std::string& run, const DocumentOptions& options) {
  const auto trial = evidence_of_trial(places, run);
  const auto file = trial ? Result<fs::path>(*trial) : find_evidence(places, run);
  const std::string bytes = file ? read_file(*file) : "";
  const auto entries = file ? read_bounded(bytes) : std::unexpected(file.error());
  if (!entries) {
    return refuse(entries.error().message, true);
  }
  if (options.frame != 0) {
    const std::string exchange = exchange_document(*entries, options.frame);
    fmt::print("{}", exchange);
    return exchange.empty() ? refuse(fmt::format("the run has no frame {}", options.frame), true)
                            : 0;
  }
  const auto history = read_history(*entries);
  auto verdict =
      history && !trial ? std::optional(judge_file(places, *history, *file, run)) : std::nullopt;
  Translation words;
  if (verdict && options.translated) {
    const auto lab = find(places, verdict->lab);
    words = translation_of(places, lab ? &*lab : nullptr);
  }
  const std::string document = run_document(*entries, verdict ? &*verdict : nullptr,
                                            options.packed ? EntryForm::Packed : EntryForm::Whole, words);
  std::fwrite(document.data(), 1, document.size(), stdout);
  return 0;
}

int show_evidence(const Places& places, const std::string& run, const EvidenceOptions& options) {
  const auto file = find_evidence(places, run);
  if (!file) {
    return refuse(file.error().message, options.json);
  }
  auto history = load_recording(*file);
  if (!history) {
    return refuse(history.error().message, options.json);
  }
  if (options.json) {
    in_order(*history, [](const auto& one) { fmt::print("{}\n", describe_json(one)); });
    return 0;
  }
  EvidenceReader reader(model_of(*history), judge_recorded(*history, *file, ""), options.all);
  in_order(*history, [&](const auto& one) { reader.show(one); });
  reader.show_folded();
  fmt::print("{}",
             options.all ? "" : "(--all shows long messages in full, and every routine request)\n");
  for (size_t i = 0; history->end && i < history->end->starts.size(); ++i) {
    const Start& start = history->end->starts[i];
    fmt::print("the program ended with status {} after {} ms{}{}\n", start.exit_code,
               start.duration_ms, start.timed_out ? " (time limit)" : "",
               start.killed ? " (killed by the grader, as planned)" : "");
  }
  return 0;
}

int replay_run(const Places& places, const std::string& run, bool json, const std::string& rows) {
  auto file = find_evidence(places, run);
  if (!file) {
    return refuse(file.error().message, json);
  }
  const auto entries = read_bounded(read_file(*file));
  auto history = entries ? read_history(*entries) : std::unexpected(entries.error());
  if (!history) {
    return refuse(history.error().message, json);
  }
  const Verdict verdict = judge_file(places, *history, *file, run);
  if (!json) {
    fmt::print("{}\n", tell_run(*history, verdict, rows, quorum_entries(*entries)));
  }
  if (!rows.empty()) {
    return 0;
  }
  show_verdict(places, json ? verdict : with_lesson_hidden(places, verdict), json,
               {{msg("earlier"), correction_of(verdict)}});
  return exit_status(verdict.outcome);
}

int verify_run(const Places& places, const std::string& file, const GradeOptions& options) {
  const auto evidence = find_evidence(places, file);
  if (!evidence) {
    return refuse(evidence.error().message, options.json);
  }
  const std::string bytes = read_file(*evidence);
  const auto history = read_history(bytes);
  if (!history) {
    return refuse(history.error().message, options.json);
  }
  const Condition condition = condition_of(bytes);
  if (condition == Condition::Edited) {
    return refuse("the seal of the evidence file does not match: the file was edited after the run",
                  options.json);
  }
  const Origin origin = origin_of(*history);
  const auto verdict = [&] { return judge_recorded(*history, *evidence, ""); };
  if (origin == Origin::OtherData) {
    return refuse(verdict().trouble.english(), options.json);
  }
  if (condition == Condition::Unsealed) {
    print_error(unsealed_note);
  }
  int judged = replay_run(places, file, options.json);
  if (origin == Origin::UnknownVersion) {
    print_error(unknown_version_note);
    judged = exit_status(Outcome::Inconclusive);
  } else if (origin == Origin::EarlierVersion && judged == exit_status(Outcome::Pass)) {
    print_error(unchecked_pass_note(verdict()));
  }
  const bool is_same_task = origin == Origin::SameTask;
  if (!options.seed || (is_same_task && judged == exit_status(Outcome::Inconclusive))) {
    return judged;
  }
  if (options.solution.empty()) {
    return refuse("--secret-seed runs the program again: name its folder with --solution",
                  options.json);
  }
  GradeOptions same = options;
  same.sandbox = true;
  same.engine = history->run.engine.empty() ? options.engine : history->run.engine;
  const int again = grade_lab(places, history->run.lab, same);
  return is_same_task && judged != 0 ? judged : again;
}

}  // namespace kraftlab
