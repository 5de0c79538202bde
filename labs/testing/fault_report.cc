#include "labs/testing/fault_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "labs/cli/command_kit.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/places.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/words.h"
#include "labs/testing/fault_runner.h"

namespace kraftlab {
namespace {

constexpr size_t label_columns = 9;
constexpr size_t failure_lines_max = 6;
constexpr size_t failure_columns_max = 200;

std::string labeled_line(std::string_view label, const std::string& text) {
  return fmt::format("{:<{}}{}\n", label, label_columns, text);
}

std::string labeled_paragraph(std::string_view label, const std::string& text) {
  return labeled_line(label, folded(text, columns_of_output(), label_columns));
}

std::string ending_of(const FaultResult& run) {
  if (!run.is_broken()) {
    return "The command passed.";
  }
  return fmt::format(
      "The command {}{}, {} when the run was repeated.",
      run.has_timed_out ? "timed out" : fmt::format("failed with status {}", run.status),
      run.has_fired ? "" : " although the fault did not fire",
      run.is_reproduced.value_or(false) ? "and failed again" : "but passed");
}

// Returns the report's text for one run, which is empty if the run has no finding.
std::string finding_text(const FaultResult& run) {
  if (!run.is_broken() && run.risks.empty()) {
    return "";
  }
  const char* label = !run.is_broken()                    ? "RISK"
                      : run.is_reproduced.value_or(false) ? "BROKEN"
                                                          : "FLAKY";
  std::string text = labeled_paragraph(label, run.story + " " + ending_of(run));
  for (const std::string& line : run.failure) {
    text += labeled_line(&line == run.failure.data() ? "  said" : "", line);
  }
  for (const std::string& difference : run.differences) {
    text += labeled_paragraph("  diff", difference);
  }
  if (run.differences.empty() && run.is_broken() && !run.recording.empty()) {
    text += labeled_paragraph("  diff", "No topic has more or fewer records than without faults.");
  }
  for (const std::string& risk : run.risks) {
    text += labeled_paragraph("  saw", risk);
  }
  text += labeled_line("  again", run.repeat) + labeled_line("  output", run.output);
  if (!run.recording.empty()) {
    // A search runs in the folder of the user's test, which has no ./lab.
    const std::string lab =
        installation() ? installation()->command : shell_line({Places().root / "lab"});
    text += labeled_line("  see it", lab + " console " + shell_line({run.recording}));
  }
  return text;
}

}  // namespace

std::vector<std::string> failure_lines(const std::string& output) {
  std::vector<std::string> last;
  std::vector<std::string> assertion;  // pytest begins the lines of a failed assertion with an E.
  for (const std::string& line : split_at('\n', output)) {
    const bool is_marked = line.starts_with("E   ");
    if (const auto text = kafka::trim(std::string_view(line).substr(is_marked ? 1 : 0));
        !text.empty()) {
      (is_marked ? assertion : last).emplace_back(clipped(text, failure_columns_max));
    }
    if (last.size() > failure_lines_max) {
      last.erase(last.begin());
    }
  }
  assertion.resize(std::min(assertion.size(), failure_lines_max));
  return assertion.empty() ? last : assertion;
}

std::string search_text(const SearchReport& report) {
  std::string text;
  for (const FaultResult& run : report.runs) {
    const std::string finding = finding_text(run);
    text += finding.empty() ? "" : "\n" + finding;
  }
  text += report.notes.empty() ? "" : "\n";
  for (const std::string& note : report.notes) {
    text += labeled_paragraph("NOTE", note);
  }
  text += fmt::format("\n{} of {} faults broke the command.\n",
                      std::ranges::count_if(report.runs, &FaultResult::is_broken),
                      report.runs.size() - 1);
  for (const FaultResult& run : report.runs) {
    if (!run.is_broken() && !run.has_fired) {
      text += fmt::format("This fault did not fire: {}\n", run.fault);
    }
  }
  for (const std::string& sentence : report.untested_handovers) {
    text += folded(sentence, columns_of_output(), 0) + "\n";
  }
  if (report.untried > 0) {
    text += fmt::format("{} more were not tried. Raise --runs.\n", report.untried);
  }
  return text;
}

std::string search_json(const SearchReport& report) {
  using nlohmann::ordered_json;
  ordered_json rows = ordered_json::array();
  for (const FaultResult& run : report.runs) {
    rows.push_back(
        {{"fault", run.fault},
         {"story", run.story},
         {"outcome", run.outcome()},
         {"status", run.status},
         {"reproduced", run.is_reproduced ? ordered_json(*run.is_reproduced) : ordered_json()},
         {"failure", run.failure},
         {"differences", run.differences},
         {"risks", run.risks},
         {"repeat", run.repeat},
         {"output", run.output},
         {"recording", run.recording},
         {"text", finding_text(run)}});
  }
  return json_line(ordered_json{{"version", 1},
                                {"runs", rows},
                                {"untried", report.untried},
                                {"untested_handovers", report.untested_handovers},
                                {"notes", report.notes}}) +
         "\n";
}

}  // namespace kraftlab
