// Charts: the last ten minutes of a cluster, made from readings of its offsets. Kafka's protocol has no
// counters, so the charts count what the offsets show:
//
//   in                how fast the high watermarks of a topic grow, in offsets a second
//   out               how fast the committed offsets of all groups grow in that topic
//   lag               of a group: high watermarks minus committed offsets
//   under_replicated  partitions with a replica out of sync, or without a leader; no internal ones
//   offline           partitions without a leader
//
// A value that a reading cannot give in full is a gap (null), never a smaller number.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/topics.h"

namespace kraftlab::console {

struct Reading {
  int64_t time_ms = 0;
  int64_t next_in_ms = 0;  // The time until the next reading is due.
  // The metadata is null if no broker responded.
  std::shared_ptr<const kafka::MetadataResponse> metadata;
  Offsets ends;
  std::map<std::string, GroupProgress> groups;
  bool has_all_groups = false;
};

class Charts {
 public:
  static constexpr int64_t span_ms = 600'000;
  static constexpr size_t points_max = 128;
  // The limit for charted topics, and likewise for groups.
  static constexpr size_t names_max = 1000;

  void add(Reading reading);

  // Each chart is {"times", "every_ms", "span_ms", "series", "omitted"}. A rate covers the interval
  // since the previous reading.
  json of_cluster() const;
  json of_topic(const std::string& name) const;
  json of_group(const std::string& id) const;

 private:
  using Values = std::map<std::string, double>;  // One reading's values, by the name of the series.
  using Series = std::deque<double>;  // One value for each entry of times_. NaN is a gap.
  using Table = std::map<std::string, Series>;

  void append(int64_t time_ms, const Values& cluster, const Values& in, const Values& out,
              const Values& lag);
  void append_to(Table& table, const Values& values, size_t dropped) const;
  json series_of(const Table& table, const std::string& name) const;
  json chart_of(json series, bool is_omitted) const;

  std::optional<Reading> last_;
  std::deque<int64_t> times_;
  Table cluster_;
  Table in_;
  Table out_;
  Table lag_;
};

}  // namespace kraftlab::console
