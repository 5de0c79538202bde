// Diagnoses of the offset at which a consumer starts to read.
#include <algorithm>
#include <cstdlib>
#include <ranges>

#include "labs/grader/diagnoses/activity.h"
#include "labs/grader/diagnoses/reader.h"

namespace kraftlab::diagnoses {
namespace {

bool has_gone_back(const Reader& reader, const Reading& start) {
  const auto goes_back = [&](const Reading& later) {
    return later.first().frame >= start.first().frame && later.lowest < start.first().offset;
  };
  for (const auto& [group, partitions] : reader.traffic.readings.at(reader.topic)) {
    const bool is_same = &partitions == &reader.partitions ||
                         (is_console_group(group) && is_console_group(start.group));
    if (is_same && std::ranges::any_of(all_at(partitions, start.first().partition), goes_back)) {
      return true;
    }
  }
  return reader.was_reset(start);
}

int64_t records_before(const Traffic& traffic, const Reading& reading) {
  if (reading.answered == nullptr || reading.first().offset == 0) {
    return 0;
  }
  const int64_t log_start = traffic.response_to(*reading.answered).log_start_offset;
  return std::max<int64_t>(0, reading.first().offset - std::max<int64_t>(log_start, 0));
}

// Returns whether the program chose its first offset itself, so that no setting moved it there.
// Only some libraries apply `auto.offset.reset` without asking for a committed offset, and only if
// they have no group.
bool has_chosen_its_offset(const Traffic& traffic, const Reading& start) {
  using enum Library;
  const Connection& own = traffic.connection(start.first());
  const auto shows_choice = [&](const Exchange& exchange) {
    return exchange.frame < start.first().frame &&
           traffic.connections.at(exchange.connection).client == own.client &&
           traffic.connections.at(exchange.connection).closed_us > own.opened_us &&
           (time_looked_up(exchange) ||
            (start.group.empty() && !group_looked_up(exchange).empty() &&
             !is_console_group(group_looked_up(exchange))));
  };
  return (start.group.empty() && own.library != ConsoleTool && own.library != Java &&
          own.library != KafkaPython && own.library != Aiokafka) ||
         std::ranges::any_of(traffic.model.exchanges, shows_choice);
}

// Many libraries commit their position even if they have received no record.
std::string_view further_step(const Reader& reader, const Reading& start) {
  if (reader.group().empty()) {
    return " If the program chooses its own offset, choose the first one.";
  }
  if (is_console_group(reader.group())) {
    return "";
  }
  if (reader.has_commits()) {
    return " The group has committed since then, so you must also stop it and reset its offsets.";
  }
  return reader.traffic.is_open(start.last())
             ? " If the group commits before it stops, also reset its offsets, or use a new group."
             : "";
}

std::optional<Diagnosis> started_at_end(const Reader& reader) {
  int64_t skipped = 0;
  bool is_known = true;
  const Reading* shown = nullptr;
  for (const auto& [partition, readings] : reader.partitions) {
    const auto start = std::find_if(readings.rbegin(), readings.rend(), [](const Reading& one) {
      return one.is_from_end && one.committed < 0;
    });
    if (start != readings.rend() && !has_gone_back(reader, *start)) {
      const int64_t before = records_before(reader.traffic, *start);
      skipped += before;
      is_known &= start->answered != nullptr || start->first().offset == 0;
      shown = before > 0 ? &*start : shown;
    }
  }
  if (shown == nullptr || has_chosen_its_offset(reader.traffic, *shown)) {
    return std::nullopt;
  }
  // A sample may lack a large delivery, but not the Fetch after it.
  const bool has_read = std::ranges::any_of(reader.partitions, [&](const auto& partition) {
    return std::ranges::any_of(partition.second, [&](const Reading& one) {
      return (&one == shown && one.last().offset > one.first().offset) ||
             (one.delivery != nullptr && one.delivery->frame >= shown->first().frame);
    });
  });
  if (has_read) {
    return std::nullopt;  // Many programs want only new records.
  }
  const bool has_committed = reader.has_commits() && !is_console_group(reader.group());
  ToolCommand reset("kafka-consumer-groups.sh", ToolCommand::Login::IfKnown);
  reset.option("group", reader.group()).option("topic", reader.topic);
  reset.flag("reset-offsets").flag("to-earliest").flag("execute");
  const bool is_group = !reader.group().empty();
  const bool has_others = reader.traffic.partition_count(reader.topic) > 1;
  return Diagnosis("started-at-end", is_group, "consumer.md", shown->start)
      .titled("{} skipped {} of {}.", reader.name(),
              amount(counted(skipped, is_known),
                     reader.traffic.has_offset_gaps(reader.topic) ? "offset" : "record"),
              in_backticks(reader.topic))
      .saying("It {}started at the end of partition {} (offset {}){}. {}{}",
              is_group && !has_others ? "had no committed offset, and " : "",
              exactly(shown->first().partition), exactly(shown->first().offset),
              is_group && has_others ? ", in which it had no committed offset" : "",
              remedy_text(Remedy::ReadFromStart, reader.traffic.connection(shown->first()).library),
              further_step(reader, *shown))
      .with(has_committed ? reset : ToolCommand());
}

std::optional<Diagnosis> already_committed(const Reader& reader) {
  const auto is_behind = [](const auto& partition) {
    const Reading& last = partition.second.back();
    return last.answered != nullptr && last.lowest < last.answered->high_watermark;
  };
  if (reader.gets_records() || !reader.reads_all_partitions() ||
      std::ranges::any_of(reader.partitions, is_behind)) {
    return std::nullopt;
  }
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    if (last.answered != nullptr && last.committed == last.answered->high_watermark &&
        last.committed == last.lowest && !reader.was_reset(last) &&
        records_before(reader.traffic, last) > 0) {
      return Diagnosis("already-committed", info, "offset.md", last.start)
          .titled("{} resumed at the end of {}, and has received no record.", reader.name(),
                  in_backticks(reader.topic))
          .saying(
              "It had committed offset {} of partition {}, so it has caught up. A setting to read "
              "from the beginning applies only to a group without a committed offset, such as a "
              "new one.",
              exactly(last.committed), exactly(partition))
          .with(ToolCommand("kafka-consumer-groups.sh", ToolCommand::Login::IfKnown)
                    .option("group", reader.group())
                    .flag("describe"));
    }
  }
  return std::nullopt;
}

std::string out_of_range_text(const Fetch& failed, const Fetch* resumed) {
  if (resumed == nullptr) {
    return "The consumer has not continued. Seek to an offset that exists, or reset the group.";
  }
  if (resumed->offset < failed.offset) {
    return sentence("It was beyond the log end, so the consumer went back to offset {}.",
                    exactly(resumed->offset));
  }
  return sentence("It had been deleted, so the consumer skipped {} to offset {}.",
                  amount(exactly(resumed->offset - failed.offset), "offset"),
                  exactly(resumed->offset));
}

std::optional<Diagnosis> offset_out_of_range(const Reader& reader) {
  for (const auto& [partition, readings] : reader.partitions) {
    const Fetch* resumed = nullptr;
    for (const Fetch* fetch : readings.back().fetches | std::views::reverse) {
      if (has_error(*fetch, kafka::ErrorCode::OffsetOutOfRange)) {
        return Diagnosis(
                   "offset-out-of-range",
                   !reader.restores_state() && (!reader.group().empty() || resumed == nullptr),
                   "retention.md", {*fetch})
            .titled("{} asked for offset {} of {}, which partition {} did not have.", reader.name(),
                    exactly(fetch->offset), in_backticks(reader.topic), exactly(partition))
            .saying("{}", out_of_range_text(*fetch, resumed));
      }
      resumed = fetch;
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> log_emptied(const Reader& reader) {
  const Fetch* shown = nullptr;
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    if (last.delivery != nullptr || last.committed >= 0 || last.answered == nullptr ||
        last.answered->high_watermark > last.lowest || records_before(reader.traffic, last) > 0) {
      return std::nullopt;
    }
    shown = last.first().offset > 0 ? last.answered : shown;
  }
  if (shown == nullptr || reader.restores_state() || !reader.reads_all_partitions()) {
    return std::nullopt;
  }
  return Diagnosis("log-emptied", info, "retention.md", {*shown})
      .titled("{} finds no record in {}, because all have been deleted.", reader.name(),
              in_backticks(reader.topic))
      .saying(
          "Partition {} begins and ends at offset {}. A broker deletes records whether or not they "
          "have been read.",
          exactly(shown->partition), exactly(shown->offset));
}

std::optional<Diagnosis> commit_ignored(const Reader& reader) {
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    const int64_t start = last.first().offset;
    if (last.committed >= 0 && start != last.committed && last.lowest == start &&
        (start < last.committed || last.is_from_end) && reader.is_expected_to_commit()) {
      return Diagnosis("commit-ignored", info, "offset.md", last.start)
          .titled("{} did not resume {} at its committed offset.", reader.name(),
                  in_backticks(reader.topic))
          .saying("It had committed offset {} of partition {}, but started at {}, so it {} {}.",
                  exactly(last.committed), exactly(partition), exactly(start),
                  start < last.committed ? "repeats" : "skips",
                  amount(exactly(std::abs(start - last.committed)), "offset"));
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> offsets_expired(const Reader& reader) {
  const auto is_deletion = [](const AdminChange& change) {
    return change.api == kafka::ApiKey::DeleteGroups || change.api == kafka::ApiKey::OffsetDelete;
  };
  constexpr int64_t retention_us_min = 60 * second_us;
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    const auto& commits = reader.commits(partition);
    if (last.committed < 0 && !commits.empty() && commits[0]->offset >= 0 &&
        commits[0]->transactional_id.empty() && reader.traffic.has_all_since(*commits[0]) &&
        commits[0]->handled_us + retention_us_min < last.start[0].arrived_us &&
        std::ranges::none_of(reader.traffic.model.changes, is_deletion)) {
      return Diagnosis("offsets-expired", info, "offset.md",
                       {*commits[0], last.start[0], last.first()})
          .titled("{} no longer has its committed offset of {}.", reader.name(),
                  in_backticks(reader.topic))
          .saying(
              "It started like a new group, at offset {} of partition {}. No examined request "
              "deleted the group. Offsets expire after the broker's `offsets.retention.minutes`.",
              exactly(last.first().offset), exactly(partition));
    }
  }
  return std::nullopt;
}

}  // namespace

void diagnose_offsets(const Traffic& traffic, Diagnoses& found) {
  check_readers(traffic,
                {started_at_end, already_committed, offset_out_of_range, log_emptied,
                 commit_ignored, offsets_expired},
                found);
}

}  // namespace kraftlab::diagnoses
