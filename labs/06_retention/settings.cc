#include "labs/06_retention/settings.h"

#include "labs/06_retention/days.h"
#include "labs/grader/run/calendar.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::topic_settings {
namespace {

constexpr int64_t week_ms = 7 * calendar_day_ms;  // The default of retention.ms and segment.ms.

int64_t visits_setting_ms(const Model& model, const std::string& name) {
  const std::string value = model.config_of("visits")[name];
  return value.empty() ? week_ms : std::stoll(value);
}

}  // namespace

std::optional<Finding> wrong_setup(const Model& model, const std::string& topic) {
  const Message expected = msg("{} has one partition, and forgets by its settings of day 1", topic);
  if (const Topic* made = model.topic(topic); made != nullptr && made->partitions > 1) {
    return fail_with({expected, counting("{} has {} partitions", topic, Count(made->partitions)),
                      msg("create it with one partition: each partition has its own offsets")},
                     true);
  }
  for (const AdminChange& change : model.changes) {
    if (change.topic != topic || !change.took_effect()) {
      continue;
    }
    if (change.api == kafka::ApiKey::DeleteRecords || change.api == kafka::ApiKey::DeleteTopics) {
      return fail_with(
          {expected, msg("frame {}: the program sent {}", change.frame, kafka::name(change.api)),
           msg("delete nothing yourself: with the right settings, the broker does it")},
          true);
    }
    const int day = days::day_of(model, change.frame);
    if (day > 1 && change.config != model.config_of(topic, change.frame)) {
      return fail_with(
          {expected, msg("frame {}: the program changed the settings on day {}", change.frame, day),
           msg("give the topic all its settings on day 1, and leave them")},
          change.error == 0);
    }
  }
  return std::nullopt;
}

Message settings_advice(const Model& model, const std::string& topic, Message otherwise) {
  const Topic* made = model.topic(topic);
  if (made == nullptr || made->created || !model.config_of(topic).empty()) {
    return otherwise;
  }
  for (const auto& [name, other] : model.topics) {
    if (other.created && other.created->by_program() && name != "visits" && name != "addresses") {
      return msg("the program created {}, so {} has the default settings. Correct the name",
                 shown(name), topic);
    }
  }
  return msg(
      "the broker created {} automatically, with the default settings. Create it under this name, "
      "and wait for the result before you send records",
      topic);
}

bool keeps_a_week(const Model& model) {
  return visits_setting_ms(model, "retention.ms") == week_ms;
}

Message retention_advice(const Model& model, bool is_early) {
  auto config = model.config_of("visits");
  if (!keeps_a_week(model)) {
    return msg("retention.ms is {}. Set it to seven days, in milliseconds", config["retention.ms"]);
  }
  if (config.contains("cleanup.policy") && !config["cleanup.policy"].contains("delete")) {
    return msg("only cleanup.policy=delete removes records by their age: use it for visits");
  }
  if (!is_early && config["cleanup.policy"].contains("compact")) {
    return msg(
        "compaction merges segments, so old and new visits end up in one. Use "
        "cleanup.policy=delete for visits, without compact");
  }
  if (config["message.timestamp.type"] == "CreateTime") {
    return msg("remove message.timestamp.type: the days pass only on the broker's clock");
  }
  if (is_early && config.contains("retention.bytes")) {
    return msg("retention.bytes deletes by size, however new the records are: remove it");
  }
  if (visits_setting_ms(model, "segment.ms") > calendar_day_ms) {
    return msg("Kafka deletes whole segments, never single records. The segment with day 1 also "
               "has newer "
               "records. Set segment.ms, so that a new segment begins each day")
        .as_lesson("whole-segments");
  }
  return msg(
      "keep records for seven days (retention.ms), and begin a new segment each day (segment.ms)");
}

bool has_size_limit(const Model& model, const std::string& topic) {
  auto config = model.config_of(topic);
  return config.contains("retention.bytes") && config["retention.bytes"] != "-1";
}

bool may_delete(const Model& model, const std::string& topic) {
  auto config = model.config_of(topic);
  return config["cleanup.policy"].contains("delete") &&
         (config["retention.ms"] != "-1" || has_size_limit(model, topic));
}

Message compaction_advice(const Model& model) {
  auto config = model.config_of("addresses");
  if (!config["cleanup.policy"].contains("compact")) {
    return msg("set cleanup.policy=compact. The active segment is never compacted: set segment.ms, "
               "too")
        .as_lesson("active-segment");
  }
  if (config.contains("min.compaction.lag.ms") && config["min.compaction.lag.ms"] != "0") {
    return msg("min.compaction.lag.ms keeps newer records from being compacted: remove it");
  }
  return msg("the active segment is never compacted. Begin a new one each day (segment.ms), and "
             "keep the "
             "other defaults")
      .as_lesson("active-segment");
}

}  // namespace kraftlab::topic_settings
