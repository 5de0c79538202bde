// The picture `segments`: what retention and compaction did to each log.
//
//   days   [{time_us, day}]: the broker's clock; a run begins on day 1
//   logs   [{topic, partition, settings, layouts, bounds, records}]
//     settings  [{time_us, config}]: the topic's own
//     layouts   [{time_us, bases}]: the segments' base offsets; empty if the broker reported none
//     bounds    [{time_us, start, end}]
//     records   record_json with `day`, and `removed`: {time_us, by}. `by` is "retention",
//               "compaction", "DeleteRecords" or "DeleteTopics"
#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <variant>

#include "labs/grader/story/pictures/kinds.h"
#include "protocol/saturating.h"

namespace kraftlab::pictures {
namespace {

using kafka::evidence::LogState;
using kafka::evidence::PartitionLayout;

constexpr int64_t ms_per_day = 86'400'000;

class BrokerClock {
 public:
  explicit BrokerClock(const Model& model) {
    int64_t ahead_ms = 0;
    for (const Exchange& exchange : model.exchanges) {
      if (exchange.fault.is(FaultAction::MoveClock)) {
        ahead_ms = kafka::add_sat(ahead_ms, exchange.fault.plan().by_ms);
        ahead_ms_[exchange.time_us] = ahead_ms;
      }
    }
  }

  bool has_moved() const { return !ahead_ms_.empty(); }
  int64_t ms_at(int64_t time_us) const { return kafka::add_sat(time_us / 1000, ahead_at(time_us)); }
  int64_t day_at(int64_t time_us) const { return 1 + ahead_at(time_us) / ms_per_day; }

  Json days() const {
    Json days = Json::array({{{"time_us", 0}, {"day", 1}}});
    for (const auto& [time_us, ahead_ms] : ahead_ms_) {
      days.push_back({{"time_us", time_us}, {"day", day_at(time_us)}});
    }
    return days;
  }

 private:
  int64_t ahead_at(int64_t time_us) const {
    const auto next = ahead_ms_.upper_bound(time_us);
    return next == ahead_ms_.begin() ? 0 : std::prev(next)->second;
  }

  // Maps the time of each clock jump to how far the broker's clock is ahead after it.
  std::map<int64_t, int64_t> ahead_ms_;
};

// Finds the moment at which each record of a partition was removed.
class SegmentedLog {
 public:
  SegmentedLog(const Model& model, const BrokerClock& clock, const PartitionName& name)
      : model_(model), clock_(clock), name_{name.first, name.second} {
    for (const Record& record : model.records) {
      if (record.is_committed() && record.topic == name.first && record.partition == name.second) {
        records_.push_back(&record);
      }
    }
  }

  bool fits() const { return std::ssize(records_) <= cells_max; }

  Json read() {
    Json log = {{"topic", name_.topic},      {"partition", name_.partition},
                {"settings", Json::array()}, {"layouts", Json::array()},
                {"bounds", Json::array()},   {"records", Json::array()}};
    for (const AdminChange& change : model_.changes) {
      if (is_done(change, kafka::ApiKey::CreateTopics) ||
          is_done(change, kafka::ApiKey::AlterConfigs)) {
        log["settings"].push_back({{"time_us", change.arrived_us}, {"config", change.config}});
      } else if (is_done(change, kafka::ApiKey::DeleteTopics)) {
        delete_before(INT64_MAX, change.arrived_us, "DeleteTopics");
      }
    }
    for (const Event& event : model_.events) {
      const auto* layout = std::get_if<PartitionLayout>(&event.state);
      const auto* state = std::get_if<LogState>(&event.state);
      if (layout != nullptr && layout->partition == name_) {
        log["layouts"].push_back({{"time_us", event.time_us}, {"bases", layout->segments}});
      } else if (state != nullptr && state->partition == name_) {
        follow(event, *state);
        log["bounds"].push_back({{"time_us", event.time_us},
                                 {"start", state->log_start_offset},
                                 {"end", state->log_end_offset}});
      }
    }
    for (const Record* record : records_) {
      Json& cell = log["records"].emplace_back(record_json(*record));
      cell["day"] = clock_.day_at(record->arrived_us);
      if (const auto found = removed_.find(record); found != removed_.end()) {
        cell["removed"] = {{"time_us", found->second.first}, {"by", found->second.second}};
      }
    }
    return log;
  }

 private:
  bool is_done(const AdminChange& change, kafka::ApiKey api) const {
    return change.api == api && change.topic == name_.topic && change.took_effect();
  }

  void follow(const Event& event, const LogState& state) {
    if (state.log_start_offset > last_.log_start_offset) {
      const bool was_asked = std::ranges::any_of(model_.changes, [&](const AdminChange& change) {
        return is_done(change, kafka::ApiKey::DeleteRecords) && last_us_ <= change.arrived_us &&
               change.arrived_us <= event.time_us &&
               clock_.day_at(change.arrived_us) == clock_.day_at(event.time_us);
      });
      delete_before(state.log_start_offset, event.time_us,
                    was_asked ? "DeleteRecords" : "retention");
    }
    if (state.compacted_to > last_.compacted_to) {
      compact_before(state.compacted_to, event);
    }
    last_ = state;
    last_us_ = event.time_us;
  }

  void delete_before(int64_t offset, int64_t time_us, const char* by) {
    for (const Record* record : records_) {
      if (record->offset < offset && record->arrived_us <= time_us) {
        remove(record, time_us, by);
      }
    }
  }

  // Marks the records before `offset` that this compaction removes. A tombstone stays for
  // delete.retention.ms after the first compaction that passes it. The broker reports only a
  // compaction's end, and the grader waits for that end before the clock jumps (run/calendar.h).
  void compact_before(int64_t offset, const Event& event) {
    const std::string setting =
        model_.config_of(name_.topic, event.after_frame + 1)["delete.retention.ms"];
    int64_t kept_ms = ms_per_day;  // from_chars leaves the default if the topic has no setting
    std::from_chars(setting.data(), setting.data() + setting.size(), kept_ms);
    const int64_t now_ms = clock_.ms_at(event.time_us);
    std::map<std::string, const Record*> newest;
    for (const Record* record : records_) {
      if (!record->key || record->offset >= offset || record->arrived_us > event.time_us) {
        continue;
      }
      if (const Record* older = std::exchange(newest[*record->key], record)) {
        remove(older, event.time_us, "compaction");
      }
      if (!record->value) {
        const auto [horizon, is_new] =
            delete_horizons_ms_.try_emplace(record, kafka::add_sat(now_ms, kept_ms));
        if (!is_new && now_ms >= horizon->second) {
          remove(record, event.time_us, "compaction");
        }
      }
    }
  }

  void remove(const Record* record, int64_t time_us, const char* by) {
    if (!removed_.contains(record) || time_us < removed_[record].first) {
      removed_[record] = {time_us, by};
    }
  }

  const Model& model_;
  const BrokerClock& clock_;
  kafka::TopicPartition name_;
  std::vector<const Record*> records_;
  // When each record was removed, and the cause, such as "retention".
  std::map<const Record*, std::pair<int64_t, const char*>> removed_;
  std::map<const Record*, int64_t> delete_horizons_ms_;
  LogState last_;
  int64_t last_us_ = 0;
};

}  // namespace

void add_segments(Json& pictures, const Model& model) {
  if (model.run.nodes.size() > 1) {
    return;  // A cluster gets no such picture, because each replica has its own segments.
  }
  const BrokerClock clock(model);
  // The partitions to show. If the broker's clock has moved, a topic that the program created is
  // shown even if it has lost no record.
  std::set<PartitionName> shown;
  for (const Record& record : model.records) {
    const bool is_own = std::ranges::count(model.run.topics, record.topic, &TopicPlan::name) == 0;
    const bool is_removed = record.fate == Fate::Deleted || record.fate == Fate::Compacted;
    if (record.by_program() && record.is_committed() &&
        (is_removed || (is_own && clock.has_moved()))) {
      shown.emplace(record.topic, record.partition);
    }
  }
  Json logs = Json::array();
  for (const PartitionName& name : shown) {
    if (SegmentedLog log(model, clock, name); log.fits()) {
      logs.push_back(log.read());
    }
  }
  if (!logs.empty()) {
    pictures.push_back({{"kind", "segments"}, {"days", clock.days()}, {"logs", std::move(logs)}});
  }
}

}  // namespace kraftlab::pictures
