// Diagnoses of the offset at which a share group starts. The broker chooses that offset, and no
// response names it, so the evidence is the records that the group was never given.
#include <algorithm>
#include <variant>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/statuses.h"

namespace kraftlab::diagnoses {
namespace {

// The offsets of a partition that were written before a share group's first ShareFetch, in the
// period of which the recording has every request. The group cannot have read them earlier.
struct EarlierOffsets {
  int64_t first = INT64_MAX;
  int64_t end = 0;
  int64_t log_start = 0;

  void add(int64_t from, int64_t to) {
    first = std::min(first, from);
    end = std::max(end, to);
  }
  int64_t count() const { return std::max<int64_t>(0, end - std::max(first, log_start)); }
};

EarlierOffsets earlier_offsets(const Traffic& traffic, const Place& place, const Fact& fetch) {
  EarlierOffsets offsets;
  for (const Write& write : all_at(traffic.writes, place.first)) {
    if (write.partition == place.second && write.is_acknowledged() && !traffic.is_aborted(write) &&
        write.answered_us < fetch.arrived_us && traffic.has_all_since(write)) {
      offsets.add(write.offset, write.offset + write.count);
    }
  }
  // The log's states also show the records that the console sent.
  for (const Event& event : traffic.model.events) {
    const auto* log = std::get_if<kafka::evidence::LogState>(&event.state);
    if (log == nullptr || log->partition.topic != place.first ||
        log->partition.partition != place.second ||
        traffic.is_before_deletion(place.first, event.time_us)) {
      continue;
    }
    offsets.log_start = std::max(offsets.log_start, log->log_start_offset);
    if (event.time_us < fetch.arrived_us && traffic.is_whole()) {
      offsets.add(log->log_end_offset, log->high_watermark);
    }
  }
  return offsets;
}

bool were_share_offsets_changed(const Traffic& traffic, const std::string& group,
                                const Fact& since) {
  return std::ranges::any_of(traffic.model.changes, [&](const AdminChange& change) {
    const Exchange& exchange = traffic.exchange(change);
    return (change.api == kafka::ApiKey::AlterShareGroupOffsets ||
            change.api == kafka::ApiKey::DeleteShareGroupOffsets) &&
           change.frame > since.frame && traffic.errors[change.frame - 1] == 0 &&
           subject_of(exchange.header, exchange.request).group == group;
  });
}

std::optional<Diagnosis> share_group_started_at_end(
    const Traffic& traffic, const std::string& group, const std::string& topic,
    const std::map<int32_t, ShareReading>& partitions) {
  // Many programs want only new records.
  if (std::ranges::any_of(partitions, [](auto& one) { return one.second.may_have_acquired; })) {
    return std::nullopt;
  }
  int64_t skipped = 0;
  bool is_known = std::ssize(partitions) >= traffic.partition_count(topic);
  const ShareReading* shown = nullptr;
  for (const auto& [partition, reading] : partitions) {
    const EarlierOffsets offsets = earlier_offsets(traffic, {topic, partition}, reading.first);
    // The first response may be empty because the leader is still loading the group's state.
    const bool has_asked = reading.responses > 1;
    is_known = is_known && has_asked && traffic.is_whole() &&
               (offsets.end == 0 || offsets.first <= offsets.log_start);
    if (has_asked && offsets.count() > 0) {
      skipped += offsets.count();
      shown = &reading;
    }
  }
  if (shown == nullptr || were_share_offsets_changed(traffic, group, shown->first)) {
    return std::nullopt;
  }
  ToolCommand reset("kafka-share-groups.sh", ToolCommand::Login::IfKnown);
  reset.option("group", group).option("topic", topic);
  reset.flag("reset-offsets").flag("to-earliest").flag("execute");
  return Diagnosis("started-at-end", problem, "share_groups.md", {shown->first, shown->last}, topic,
                   group)
      .titled(
          "Share group {} skipped {} of {}.", in_backticks(group),
          amount(counted(skipped, is_known), traffic.has_offset_gaps(topic) ? "offset" : "record"),
          in_backticks(topic))
      .saying(
          "A new share group starts at the end by default. `share.auto.offset.reset` changes that, "
          "and is a setting of the group, not of the client. To read the earlier records now, stop "
          "the members and reset the group's offsets.")
      .with(reset);
}

}  // namespace

void diagnose_share_groups(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [key, partitions] : traffic.share_readings) {
    if (auto one = share_group_started_at_end(traffic, key.first, key.second, partitions)) {
      found.push_back(std::move(*one));
    }
  }
}

}  // namespace kraftlab::diagnoses
