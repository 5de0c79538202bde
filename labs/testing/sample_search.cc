#include "labs/testing/sample_search.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/cli/command_kit.h"
#include "labs/local/os/installation.h"

namespace kraftlab {

void note_sample_search(const Places& places, const std::vector<std::string>& command,
                        const SearchReport& report) {
  const std::string step = "fault-search";
  const bool is_sample = std::ranges::any_of(command, [](const std::string& word) {
    return word.ends_with("test_totals.py::test_totals");
  });
  const bool has_found_bug = std::ranges::any_of(
      report.runs, [](const FaultResult& run) { return run.is_reproduced.value_or(false); });
  if (!is_sample || !has_found_bug) {
    return;
  }
  Progress progress = progress_of(places);
  if (!progress.passed(step) && !progress.note_passed(step, "")) {
    print_error(fmt::format("your progress could not be written to {}", places.state.string()));
  }
}

}  // namespace kraftlab
