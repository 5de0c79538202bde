// The summary of a group. Its offsets come from the brokers. The recording stands in for the
// brokers that did not respond.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/summaries.h"
#include "protocol/api/47_offset_delete.h"

namespace kraftlab::diagnoses {
namespace {

// For each partition, the offset that was noted with the latest time.
struct LatestOffsets {
  std::map<Place, std::pair<int64_t, int64_t>> noted;

  void note(const Place& place, int64_t time_us, int64_t offset) {
    noted[place] = std::max(noted[place], {time_us, offset});
  }
  // A request that was not examined may have replaced an older offset.
  std::map<Place, int64_t> current(const Traffic& traffic) const {
    std::map<Place, int64_t> offsets;
    for (const auto& [place, latest] : noted) {
      if (latest.first >= traffic.recording.from_us && !traffic.model.full &&
          !traffic.is_before_deletion(place.first, latest.first)) {
        offsets[place] = latest.second;
      }
    }
    return offsets;
  }
};

// Returns the group's committed offsets as the recording shows them. The offset is -1 in a
// partition in which the group has none.
std::map<Place, int64_t> recorded_commits(const Traffic& traffic, const std::string& group) {
  LatestOffsets offsets;
  for (const auto& [topic, readers] : traffic.readings) {
    for (const Reading& reading : std::views::values(all_at(readers, group)) | std::views::join) {
      offsets.note({topic, reading.first().partition}, reading.start[0].arrived_us,
                   reading.committed);
    }
  }
  for (const Commit& commit : traffic.model.commits) {
    if (commit.group == group && commit.error == 0 && commit.effective != 0) {
      offsets.note({commit.topic, commit.partition}, commit.handled_us, commit.offset);
    }
  }
  for (const AdminChange& change : traffic.model.changes) {
    const auto request = request_in<kafka::OffsetDeleteRequest>(traffic.exchange(change));
    const auto response = request && request->group_id == group
                              ? response_in<kafka::OffsetDeleteResponse>(traffic.exchange(change))
                              : std::nullopt;
    for (const auto& topic : response.value_or(kafka::OffsetDeleteResponse{}).topics) {
      for (const auto& partition : topic.partitions) {
        offsets.note({topic.name, partition.partition_index},
                     partition.error_code == 0 ? change.handled_us : 0, -1);
      }
    }
  }
  for (const Place& place : std::views::keys(offsets.noted)) {
    offsets.note(place, all_at(traffic.deleted_groups_us, group), -1);
  }
  return offsets.current(traffic);
}

// Returns the number of transaction markers between `from` and `to`. The result is 0 unless the
// transactions that ended in that range explain all offsets without a write.
int64_t markers_in(const Traffic& traffic, const Place& place, int64_t from, int64_t to) {
  if (traffic.model.transactions.empty() || !traffic.has_all_batches(place.first)) {
    return 0;
  }
  int64_t unexplained = to - from;
  std::set<int> ended;
  for (const Write& write : all_at(traffic.writes, place.first)) {
    const int64_t end = write.offset + write.count;
    if (write.partition == place.second && write.offset >= 0 && end >= from) {
      unexplained -= std::max<int64_t>(0, std::min(end, to) - std::max(write.offset, from));
      if (end < to && traffic.end_of(write) != Transaction::End::Open) {
        ended.insert(write.transaction);
      }
    }
  }
  return unexplained == std::ssize(ended) ? unexplained : 0;
}

struct GroupWriter {
  const Traffic& traffic;
  const std::map<Place, int64_t>& ends;
  bool is_from_broker;
  std::map<Place, int64_t> offsets;

  Summary lag_in(const std::string& topic) const {
    Summary out{{{"topic", topic}, {"partitions", nlohmann::json::array()}}};
    Bounds lag{.has_high = traffic.partition_count(topic) > 0};
    int64_t markers = 0;
    std::vector<std::string> behind;
    for (int32_t partition = 0; partition < traffic.partition_count(topic); ++partition) {
      const Place place(topic, partition);
      const int64_t committed = offsets.contains(place) ? offsets.at(place) : -1;
      const int64_t end = ends.contains(place) ? ends.at(place) : -1;
      const int64_t start = all_at(traffic.cluster.starts, place);
      const bool is_known = committed >= 0 && end >= 0;
      out.facts["partitions"].push_back({{"partition", partition},
                                         {"committed", or_null(committed >= 0, committed)},
                                         {"end", or_null(end >= 0, end)},
                                         {"lag", or_null(is_known, end - committed)}});
      lag.add(is_known ? std::max<int64_t>(end - committed, 0) : 0);
      lag.has_high &= is_known || end == start;  // An empty partition adds no lag.
      markers += is_known && committed < end ? markers_in(traffic, place, committed, end) : 0;
      if (end != (committed >= 0 ? committed : start)) {
        behind.push_back(sentence(
            "{} {} ({}end {})", exactly(partition),
            committed >= 0   ? sentence("is committed at {}", exactly(committed))
            : is_from_broker ? "has no commit"
                             : "has no known commit",
            start > std::max<int64_t>(committed, 0) ? sentence("start {}, ", exactly(start)) : "",
            counted(std::max<int64_t>(end, 0), end >= 0)));
      }
    }
    put_bounds(out.facts, "lag", lag);
    if (const auto& all = all_at(traffic.incarnations, topic); !all.empty() && !all[0].exists()) {
      out.add("{} was deleted{}.", in_backticks(topic),
              all.back().exists() ? " and created again" : "");
    }
    out.add("Its lag in {} is {}{}.", in_backticks(topic), lag,
            markers > 0 && lag.has_high && markers == lag.low
                ? ", which is only " + amount(lag, "transaction marker")
                : "");
    if (!behind.empty()) {
      out.add("Partition {}.", series(behind));
    }
    return out;
  }
};

}  // namespace

std::map<Place, int64_t> partition_ends(const Traffic& traffic) {
  LatestOffsets recorded;
  for (const auto& [place, state] : traffic.partition_states) {
    if (const auto log = state.logs.find(state.leader); log != state.logs.end()) {
      recorded.note(place, log->second.first, log->second.second.high_watermark);
    }
  }
  for (const Write& write : std::views::values(traffic.writes) | std::views::join) {
    if (write.offset >= 0 && write.acks == -1) {
      recorded.note({write.topic, write.partition}, write.arrived_us, write.offset + write.count);
    }
  }
  for (const Fetch& fetch : traffic.model.fetches) {
    if (fetch.error == 0 && fetch.high_watermark >= 0) {
      recorded.note({fetch.topic, fetch.partition}, fetch.handled_us, fetch.high_watermark);
    }
  }
  std::map<Place, int64_t> ends = traffic.cluster.ends;
  ends.merge(recorded.current(traffic));
  return ends;
}

Summary group_summary(const Traffic& traffic, const std::string& group,
                      std::set<std::string> topics, const std::map<Place, int64_t>& ends) {
  const bool is_from_broker = traffic.cluster.committed.contains(group);
  const GroupWriter writer{
      traffic, ends, is_from_broker,
      is_from_broker ? traffic.cluster.committed.at(group) : recorded_commits(traffic, group)};
  std::ranges::copy(std::views::keys(std::views::keys(writer.offsets)),
                    std::inserter(topics, topics.end()));
  Summary out{{{"title", "group " + in_backticks(group)},
               {"client", ""},
               {"group", group},
               {"count", 1},
               {"topics", nlohmann::json::array()}}};
  bool is_inferred = !is_from_broker;
  for (const std::string& topic : topics) {
    Summary lag = writer.lag_in(topic);
    for (int32_t partition = 0; partition < traffic.partition_count(topic); ++partition) {
      is_inferred |=
          ends.contains({topic, partition}) && !traffic.cluster.ends.contains({topic, partition});
    }
    out.facts["topics"].push_back(std::move(lag.facts));
    if (out.facts["topics"].size() <= detailed_max) {
      out.add("{}", lag.text);
    }
  }
  if (topics.empty() && traffic.share_groups.contains(group)) {
    out.add("It is a share group, which acknowledges records instead of committing offsets.");
  } else if (topics.empty()) {
    out.add("It has no {}commit.", is_from_broker ? "" : "known ");
  } else if (topics.size() > detailed_max) {
    out.add("The JSON has {}.",
            amount(exactly(std::ssize(topics) - int64_t{detailed_max}), "more topic"));
  }
  out.facts["source"] = is_inferred ? "recording" : "broker";
  if (is_inferred) {
    out.add("This is inferred from the recording.");
  }
  return out;
}

}  // namespace kraftlab::diagnoses
