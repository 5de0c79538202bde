#include "labs/grader/run/calendar.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "labs/grader/run/topic_setup.h"

namespace kraftlab {
namespace {

using std::chrono::steady_clock;

constexpr std::string_view calendar_topic = "calendar";
constexpr int64_t day_ms = 24 * 60 * 60 * 1000;
constexpr std::chrono::seconds night_max{60};

}  // namespace

void add_calendar(RunData& data, std::span<const int> days) {
  data.topics.push_back({.name = std::string(calendar_topic)});
  for (size_t i = 1; i < days.size(); ++i) {
    data.faults.push_back(fmt::format("move-clock Produce of {} at record {} by {} ms",
                                      calendar_topic, i, (days[i] - days[i - 1]) * day_ms));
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

Result<> pass_night(const RunData& data, size_t act, CalendarBroker broker) {
  const std::string& day = data.acts.at(act).at("DAY");
  TRY(produce_lines(broker.bootstrap, {.name = std::string(calendar_topic)}, {"day " + day}));
  const std::string done = fmt::format("caught up with move {} of the clock", act);
  if (!wait_for_text(broker.log, done, broker.process, steady_clock::now() + night_max)) {
    return kafka::fail(kafka::ErrorCode::RequestTimedOut,
                       fmt::format("the broker did not finish retention and compaction before day "
                                   "{}: {}",
                                   day, last_lines(broker.log)));
  }
  return {};
}

}  // namespace kraftlab
