#include "labs/grader/run/calendar.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "labs/grader/model/model.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds evening_max{2};  // a topic's settings may keep the cleaner away
constexpr std::chrono::milliseconds night_look_interval{10};

std::string morning_list_prefix(const std::string& day) {
  return fmt::format(".day-{}-", day);
}

// A later move counts, too: a program that writes to the calendar moves the clock ahead of the
// grader, and the broker reports only the last of several moves.
bool await_cleanup(const CalendarBroker& broker, size_t move, size_t last_move) {
  const Deadline deadline = steady_clock::now() + own_step_max;
  while (steady_clock::now() < deadline &&
         !broker.process.wait_until(steady_clock::now() + night_look_interval)) {
    const std::string log = read_file(broker.log);
    for (size_t later = move; later <= last_move; ++later) {
      if (log.contains(fmt::format("caught up with move {} of the clock", later))) {
        return true;
      }
    }
  }
  return false;
}

// Whether a compacted topic has a closed segment that the cleaner has not passed.
bool has_dirty_segment(const Model& model) {
  std::map<kafka::TopicPartition, int64_t> active_bases;
  std::map<kafka::TopicPartition, int64_t> clean_ends;
  for (const Event& event : model.events) {
    if (const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state)) {
      active_bases[layout->partition] = layout->segments.empty() ? 0 : layout->segments.back();
    } else if (const auto* log = std::get_if<kafka::evidence::LogState>(&event.state)) {
      clean_ends[log->partition] = std::max(log->compacted_to, log->log_start_offset);
    }
  }
  return std::ranges::any_of(active_bases, [&](const auto& one) {
    return clean_ends[one.first] < one.second &&
           model.config_of(one.first.topic)["cleanup.policy"].contains("compact");
  });
}

// A tombstone's delete.retention.ms counts from the start of a cleaning, and the broker reports only
// the end. If the clock jumped in between, nobody could tell on which day the tombstone expires.
Result<> await_cleaner(const CalendarBroker& broker) {
  EvidenceWatch watch(broker.evidence);
  const Deadline deadline = steady_clock::now() + evening_max;
  do {
    const auto file = TRY(watch.read());
    auto history = TRY(read_history(file));
    if (!has_dirty_segment(model_of(std::move(history)))) {
      break;
    }
  } while (steady_clock::now() < deadline &&
           !broker.process.wait_until(steady_clock::now() + night_look_interval));
  return {};
}

}  // namespace

void add_calendar(RunData& data, std::span<const int> days) {
  data.topics.push_back({.name = std::string(calendar_topic)});
  for (size_t i = 1; i < days.size(); ++i) {
    data.faults.push_back(fmt::format("move-clock Produce of {} at record {} by {} ms",
                                      calendar_topic, i,
                                      (days[i] - days[i - 1]) * calendar_day_ms));
  }
  data.broker["log.message.timestamp.type"] = "LogAppendTime";
  data.broker["log.initial.task.delay.ms"] = "100";
  data.broker["log.retention.check.interval.ms"] = "100";
  data.broker["log.cleaner.backoff.ms"] = "100";
  data.broker["log.cleaner.min.cleanable.ratio"] = "0.01";
}

bool has_calendar(const RunData& data) {
  return std::ranges::find(data.topics, calendar_topic, &TopicPlan::name) != data.topics.end();
}

void add_morning_records(RunData& data, int day, const std::string& topic,
                         std::vector<std::string> lines) {
  data.lists[morning_list_prefix(std::to_string(day)) + topic] = std::move(lines);
}

Result<> pass_night(const RunData& data, size_t act, CalendarBroker broker) {
  const std::string& day = data.acts.at(act).at("DAY");
  TRY(await_cleaner(broker));
  TRY(produce_lines(broker.bootstrap, {.name = std::string(calendar_topic)}, {"day " + day}));
  if (!await_cleanup(broker, act, data.acts.size() - 1)) {
    return kafka::fail(kafka::ErrorCode::RequestTimedOut,
                       fmt::format("the broker did not finish retention and compaction before day "
                                   "{}: {}",
                                   day, last_lines(broker.log)));
  }
  const std::string prefix = morning_list_prefix(day);
  for (const auto& [list, lines] : data.lists) {
    if (list.starts_with(prefix)) {
      TRY(produce_lines(broker.bootstrap, {.name = list.substr(prefix.size()), .keyed = true},
                        lines));
    }
  }
  return {};
}

}  // namespace kraftlab
