#include "labs/grader/run/run_monitor.h"

#include <algorithm>
#include <tuple>

#include "broker/evidence/crashes.h"

namespace kraftlab {
namespace {

constexpr int64_t first_reminder_ms = 3'000;
constexpr int64_t reminder_interval_ms = 10'000;

// A number that grows with each step forward. A repeated fetch or commit is none.
size_t steps_of(const Model& model) {
  std::set<std::tuple<int, std::string_view, int32_t, int64_t>> deliveries;
  for (const Fetch& fetch : model.fetches) {
    if (fetch.by_program() && fetch.is_delivery()) {
      deliveries.emplace(fetch.incarnation, fetch.topic, fetch.partition, fetch.next);
    }
  }
  std::set<std::tuple<std::string_view, int32_t, int64_t>> commits;
  for (const Commit& commit : model.commits) {
    commits.emplace(commit.topic, commit.partition, commit.offset);
  }
  std::set<int> connected;
  for (const Fact& request : model.requests) {
    connected.insert(request.incarnation);
  }
  std::set<std::string_view> deeds;
  for (const Deed& deed : model.deeds) {
    deeds.insert(deed.text);
  }
  const auto appended =
      std::ranges::count_if(model.records, [](const Record& record) { return record.offset >= 0; });
  return deliveries.size() + commits.size() + connected.size() + static_cast<size_t>(appended) +
         model.changes.size() + deeds.size();
}

Message crash_line(const kafka::CrashNote& crash) {
  return crash.when == kafka::CrashNote::When::Before ? msg("planned crash before {}", crash.step)
                                                      : msg("planned crash after {}", crash.step);
}

}  // namespace

std::vector<Message> RunMonitor::look(const Model& model, const Message& awaited, int64_t now_ms) {
  if (const size_t steps = steps_of(model); steps != steps_) {
    steps_ = steps;
    progress_ms_ = now_ms;
    next_reminder_ms_ = now_ms + first_reminder_ms;
  }
  const bool is_starting =
      !model.incarnations.empty() && model.incarnations.back().ended_us == INT64_MAX &&
      std::ranges::none_of(model.requests, [&](const Fact& request) {
        return request.by_program() && request.arrived_us > model.incarnations.back().started_us;
      });
  idle_ms_ = is_starting ? 0 : now_ms - progress_ms_;

  std::vector<Message> lines;
  for (const Exchange& exchange : model.exchanges) {
    const auto crash = kafka::crash_in(exchange.fault);
    const bool is_silent = exchange.fault.empty() || exchange.fault.starts_with("mark ") ||
                           exchange.fault.starts_with("move-clock ") ||
                           (crash && crash->when == kafka::CrashNote::When::Dropped);
    if (is_silent || !announced_.insert(exchange.fault).second) {
      continue;
    }
    lines.push_back(crash ? crash_line(*crash)
                          : msg("planned fault: {}. Errors from your client are expected now",
                                model.fault_line(Frame{exchange.frame})));
  }
  if (now_ms >= std::max(next_reminder_ms_, first_reminder_ms)) {
    next_reminder_ms_ = now_ms + reminder_interval_ms;
    lines.push_back(msg("{} of {} s; waiting for: {}", now_ms / 1000, time_limit_s_,
                        is_starting       ? msg("the program's first request")
                        : awaited.empty() ? msg("the end of the program")
                                          : awaited));
  }
  return lines;
}

}  // namespace kraftlab
