#include "labs/grader/verdict/slow_restore.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/grader/model/group_view.h"

namespace kraftlab {
namespace {

// Returns the time from a delivery until its receiver next wrote a record, or 0 if it wrote none.
// Every restore is over by then, however many topics it reads at once, and whatever else the client
// does in the background.
int64_t ms_until_write(const Model& model, const Fetch& delivery, uint64_t before_frame) {
  const auto write = std::ranges::find_if(model.records, [&](const Record& one) {
    return one.incarnation == delivery.incarnation && one.frame < before_frame &&
           one.arrived_us > delivery.answered_us;
  });
  return write != model.records.end() ? ((write->arrived_us - delivery.answered_us) / 1000) + 1 : 0;
}

}  // namespace

std::vector<RestoredTopic> restored_topics(const Model& model, const std::set<std::string>& inputs,
                                           uint64_t before_frame) {
  std::vector<RestoredTopic> topics;
  std::set<std::pair<std::string, int>> seen;  // only a start's first delivery of a topic counts
  for (const Fetch& fetch : model.fetches) {
    if (fetch.incarnation <= 0 || fetch.frame >= before_frame || !fetch.is_delivery() ||
        inputs.contains(fetch.topic) || !seen.emplace(fetch.topic, fetch.incarnation).second) {
      continue;
    }
    auto topic = std::ranges::find(topics, fetch.topic, &RestoredTopic::name);
    if (topic == topics.end()) {
      topic = topics.insert(topic, {.name = fetch.topic});
    }
    // The shortest pause is the best bound, because every pause includes the poll's timeout.
    if (const int64_t pause_ms = ms_until_write(model, fetch, before_frame);
        pause_ms > 0 && (topic->timeout_ms == 0 || pause_ms < topic->timeout_ms)) {
      topic->timeout_ms = pause_ms;
    }
  }
  return topics;
}

Action slow_restore(const RestoredTopic& topic, int64_t timeout_ms) {
  constexpr int64_t excess_ms = 200;  // A margin, because a poll begins before its fetch is sent.
  constexpr int64_t measured_excess_ms = 500;
  constexpr int64_t delay_ms_max = 10'500;  // The delay must stay below the labs' idle limits.
  const int64_t delay_ms = std::max(timeout_ms + excess_ms, topic.timeout_ms + measured_excess_ms);
  return action::AddFaultAtRestart{fmt::format("delay Fetch of {} at offset 0 after {} ms",
                                               topic.name, std::min(delay_ms, delay_ms_max))};
}

std::vector<Action> slow_restores(const Model& model, const std::set<std::string>& inputs,
                                  uint64_t before_frame) {
  std::vector<Action> due;
  for (const RestoredTopic& topic : restored_topics(model, inputs, before_frame)) {
    due.push_back(slow_restore(topic, 0));
  }
  return due;
}

bool diagnose_slow_restore(const Model& model, const Record& wrong, Finding& finding) {
  const std::vector<Join> joins = joins_of(model);
  const auto slow = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
    if (fetch.incarnation != wrong.incarnation || fetch.frame > wrong.frame ||
        !model.exchanges.at(fetch.frame - 1).fault.is(FaultAction::Delay)) {
      return false;
    }
    const bool has_left = std::ranges::any_of(joins, [&](const Join& join) {
      return join.incarnation == fetch.incarnation && join.frame > fetch.frame &&
             join.arrived_us < fetch.answered_us;
    });
    return has_left || fetch.answered_us == 0 || fetch.answered_us > wrong.arrived_us;
  });
  if (slow == model.fetches.end()) {
    return false;
  }
  finding.fault = model.fault_line(slow->frame);
  finding.advice =
      msg("the program went on before that fetch of {} was answered. An empty poll is not the end "
          "of a topic: read until you reach its end offset",
          slow->topic);
  return true;
}

}  // namespace kraftlab
