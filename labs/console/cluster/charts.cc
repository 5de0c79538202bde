#include "labs/console/cluster/charts.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "labs/console/cluster/group_lag.h"
#include "labs/console/cluster/replication.h"

namespace kraftlab::console {
namespace {

using NamedValues = std::map<std::string, double>;
using ChartedTopic = kafka::MetadataResponse::MetadataResponseTopic;

constexpr double gap = std::numeric_limits<double>::quiet_NaN();
// A reading that comes this many intervals late means that the console itself was paused.
constexpr int64_t late_factor = 3;

NamedValues cluster_values(const Reading& now) {
  NamedValues values;
  if (now.metadata) {
    values = {{"under_replicated", 0}, {"offline", 0}};
    for (const auto& topic : now.metadata->topics) {
      if (topic.is_internal) {
        continue;
      }
      for (const auto& partition : topic.partitions) {
        values["under_replicated"] += is_under_replicated(partition) ? 1 : 0;
        values["offline"] += partition.leader_id < 0 ? 1 : 0;
      }
    }
  }
  return values;
}

// Returns how far the topic's log ends have grown. A partition that did not exist before began at
// 0. `earlier` is null for a new topic.
double growth_of(const ChartedTopic& topic, const ChartedTopic* earlier, const Offsets& ends,
                 const Offsets& earlier_ends) {
  const bool is_same = earlier != nullptr && earlier->topic_id == topic.topic_id;
  double growth = 0;
  for (const auto& partition : topic.partitions) {
    const std::pair key(*topic.name, partition.partition_index);
    const bool existed = is_same && partition.partition_index < std::ssize(earlier->partitions);
    if (!ends.contains(key) || (existed && !earlier_ends.contains(key))) {
      return gap;
    }
    // An unclean election can move the end back.
    growth += static_cast<double>(
        std::max<int64_t>(0, ends.at(key) - (existed ? earlier_ends.at(key) : 0)));
  }
  return growth;
}

NamedValues rates_in(const Reading& before, const Reading& now, double seconds) {
  std::map<std::string_view, const ChartedTopic*> earlier;
  for (const auto& topic : before.metadata->topics) {
    earlier[*topic.name] = &topic;
  }
  NamedValues rates;
  for (const auto& topic : now.metadata->topics) {
    rates[*topic.name] = growth_of(topic, earlier[*topic.name], now.ends, before.ends) / seconds;
  }
  return rates;
}

// A group's first commit does not tell where it began to read, so it counts nothing.
NamedValues rates_out(const Reading& before, const Reading& now, double seconds) {
  NamedValues rates;
  if (!before.has_all_groups || !now.has_all_groups) {
    return rates;
  }
  for (const auto& topic : now.metadata->topics) {
    rates[*topic.name] = 0;
  }
  for (const auto& [id, group] : now.groups) {
    const auto earlier = before.groups.find(id);
    if (earlier == before.groups.end()) {
      continue;
    }
    for (const auto& [partition, offset] : group.offsets) {
      const auto from = earlier->second.offsets.find(partition);
      if (from != earlier->second.offsets.end() && offset > from->second) {
        rates[partition.first] += static_cast<double>(offset - from->second) / seconds;
      }
    }
  }
  return rates;
}

// A lag that is only known to be within a range is a gap.
NamedValues group_lags(const Reading& now) {
  NamedValues lags;
  const PartitionCounts counts =
      now.metadata ? partition_counts_of(*now.metadata) : PartitionCounts();
  for (const auto& [id, group] : now.groups) {
    const LagRange lag = lag_of(with_whole_topics(group.offsets, counts), {}, now.ends);
    if (group.lag || (!group.offsets.empty() && lag.is_exact())) {
      lags[id] = static_cast<double>(group.lag.value_or(lag.min));
    }
  }
  return lags;
}

}  // namespace

void Charts::add(Reading reading) {
  if (last_ && reading.time_ms <= last_->time_ms) {  // the clock was set back
    *this = {};
  }
  if (last_ && reading.time_ms - last_->time_ms > late_factor * last_->next_in_ms) {
    append(last_->time_ms + last_->next_in_ms, {}, {}, {}, {});
    last_.reset();
  }
  Values in;
  Values out;
  if (last_ && last_->metadata && reading.metadata) {
    const double seconds = static_cast<double>(reading.time_ms - last_->time_ms) / 1000;
    in = rates_in(*last_, reading, seconds);
    out = rates_out(*last_, reading, seconds);
  }
  append(reading.time_ms, cluster_values(reading), in, out, group_lags(reading));
  last_ = std::move(reading);
}

void Charts::append(int64_t time_ms, const Values& cluster, const Values& in, const Values& out,
                    const Values& lag) {
  times_.push_back(time_ms);
  size_t dropped = 0;
  for (; times_.size() > points_max || times_.front() < time_ms - span_ms; ++dropped) {
    times_.pop_front();
  }
  append_to(cluster_, cluster, dropped);
  append_to(in_, in, dropped);
  append_to(out_, out, dropped);
  append_to(lag_, lag, dropped);
}

void Charts::append_to(Table& table, const Values& values, size_t dropped) const {
  for (auto& [name, series] : table) {
    const auto value = values.find(name);
    series.push_back(value == values.end() ? gap : value->second);
    series.erase(series.begin(), series.begin() + static_cast<std::ptrdiff_t>(dropped));
  }
  std::erase_if(table, [](const auto& each) {
    return std::ranges::all_of(each.second, [](double value) { return std::isnan(value); });
  });
  for (const auto& [name, value] : values) {
    if (table.size() < names_max && !table.contains(name)) {
      table.emplace(name, Series(times_.size(), gap)).first->second.back() = value;
    }
  }
}

json Charts::series_of(const Table& table, const std::string& name) const {
  const auto series = table.find(name);
  json values = json::array();
  for (size_t i = 0; i < times_.size(); ++i) {
    const double value = series == table.end() ? gap : series->second[i];
    values.push_back(std::isnan(value) ? json() : json(std::round(value * 100) / 100));
  }
  return values;
}

json Charts::chart_of(json series, bool is_omitted) const {
  return {{"times", times_},
          {"every_ms", last_ ? json(last_->next_in_ms) : json()},
          {"span_ms", span_ms},
          {"series", std::move(series)},
          {"omitted", is_omitted}};
}

json Charts::of_cluster() const {
  return chart_of({{"under_replicated", series_of(cluster_, "under_replicated")},
                   {"offline", series_of(cluster_, "offline")}},
                  false);
}

json Charts::of_topic(const std::string& name) const {
  return chart_of({{"in", series_of(in_, name)}, {"out", series_of(out_, name)}},
                  in_.size() == names_max && !in_.contains(name));
}

json Charts::of_group(const std::string& id) const {
  return chart_of({{"lag", series_of(lag_, id)}}, lag_.size() == names_max && !lag_.contains(id));
}

}  // namespace kraftlab::console
