#include "labs/cli/grade_events.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "labs/cli/command_kit.h"
#include "labs/cli/grade_event_mark.h"
#include "labs/grader/model/json_text.h"

namespace kraftlab {
namespace {

// Writes to the descriptor directly, because an installed kraftlab rewrites stdout's text without
// regard for JSON's quotes.
void print_grade_event(const nlohmann::json& event) {
  std::fflush(stdout);
  const std::string line = std::string(grade_event_mark) + json_line(event) + "\n";
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t written = write(STDOUT_FILENO, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) {
      return;  // the console has ended
    }
    rest.remove_prefix(written < 0 ? 0 : static_cast<size_t>(written));
  }
}

}  // namespace

GradeEvents::GradeEvents(bool is_wanted) : is_wanted_(is_wanted) {
  if (is_wanted_) {
    print_grade_event({{"event", "begin"}});
  }
}

GradeEvents::~GradeEvents() {
  if (is_wanted_) {
    print_grade_event({{"event", "end"}, {"verdict", verdict_}, {"trial", trial_}});
  }
}

bool GradeEvents::take(const Places& places, const Verdict& verdict) {
  if (is_wanted_) {
    verdict_ = {{"run", verdict.run_id},
                {"outcome", name(verdict.outcome)},
                {"trouble", translation_of(places)(verdict.trouble)}};
  }
  return is_wanted_;
}

bool GradeEvents::take_trial(const Translation& words, const Verdict& result) {
  const nlohmann::json all = parse_json(to_page_json(result, words));
  for (const char* field : {"run", "ending", "ending_text", "program", "first_error"}) {
    trial_[field] = all.at(field);
  }
  return is_wanted_;
}

void GradeEvents::report(const nlohmann::json& progress) {
  if (is_wanted_ && std::exchange(progress_, progress) != progress) {
    print_grade_event({{"event", "progress"}, {"progress", progress}});
  }
}

}  // namespace kraftlab
