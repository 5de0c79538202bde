// The fixture that lets the nights of a calendar pass (labs/grader/run/calendar.h).
#include <fmt/format.h>

#include <cstdlib>
#include <string>
#include <string_view>

#include "labs/06_retention/rules.h"
#include "labs/grader/run/calendar.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::milliseconds night_look_interval{10};

// The night before an act begins when the day's compaction is over, and ends when the broker has
// done what is due.
struct Nights : RunFixture {
  using RunFixture::RunFixture;
  Result<> before_act(size_t act) override;
};

// Once its clock has moved, the broker logs a line after each round that leaves nothing due. A later
// move counts, too: a program that writes to the calendar moves the clock ahead of the grader.
size_t rounds_since(const FixtureRun& run, size_t move) {
  constexpr std::string_view words = "caught up with move ";
  const std::string log = read_file(run.folder / "broker.log");
  size_t rounds = 0;
  for (size_t at = log.find(words); at != std::string::npos; at = log.find(words, at + 1)) {
    rounds += std::strtoul(log.c_str() + at + words.size(), nullptr, 10) >= move ? 1 : 0;
  }
  return rounds;
}

Result<> await_rounds(const FixtureRun& run, size_t move, size_t rounds, const std::string& day) {
  const Deadline deadline = steady_clock::now() + own_step_max;
  while (steady_clock::now() < deadline &&
         !run.broker->wait_until(steady_clock::now() + night_look_interval)) {
    if (rounds_since(run, move) >= rounds) {
      return {};
    }
  }
  return kafka::fail(
      kafka::ErrorCode::RequestTimedOut,
      fmt::format("the broker did not finish retention and compaction before day {}: {}", day,
                  last_lines(run.folder / "broker.log")));
}

Result<> Nights::before_act(size_t act) {
  const RunData& data = run_.data;
  const std::string& day = data.acts.at(act).at("DAY");
  // A tombstone's delete.retention.ms counts from the start of a cleaning, and the evidence has only
  // its end. If the clock jumped in between, nobody could tell on which day the tombstone expires.
  // The next round may have begun before the day's last write, so this waits for two.
  if (act > 1) {  // the first day has no tombstone
    TRY(await_rounds(run_, act - 1, rounds_since(run_, act - 1) + 2, day));
  }
  TRY(produce_lines(run_.bootstrap, {.name = std::string(calendar_topic)}, {"day " + day}));
  TRY(await_rounds(run_, act, 1, day));
  const std::string prefix = morning_list_prefix(day);
  for (const auto& [list, lines] : data.lists) {
    if (list.starts_with(prefix)) {
      TRY(produce_lines(run_.bootstrap, {.name = list.substr(prefix.size()), .keyed = true},
                        lines));
    }
  }
  return {};
}

}  // namespace

std::unique_ptr<RunFixture> nights_fixture(const FixtureRun& run) {
  return has_calendar(run.data) ? std::make_unique<Nights>(run) : nullptr;
}

}  // namespace kraftlab
