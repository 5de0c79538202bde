// A consumer's position and commits are expected to advance while it has records to read.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/reader.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

constexpr int64_t settled_us = 6 * second_us;  // longer than auto-commit's interval

// The group has tried to commit, so the error or the abort is the cause.
bool has_failed_commit(const Reader& reader) {
  for (const Commit& commit : reader.traffic.model.commits | std::views::reverse) {
    if (commit.group == reader.group() && commit.topic == reader.topic) {
      return commit.error != 0 || reader.traffic.is_aborted(commit);
    }
  }
  return false;
}

std::optional<Diagnosis> no_commits(const Reader& reader) {
  if (reader.group().empty() || reader.has_commits() || reader.restores_state()) {
    return std::nullopt;
  }
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& again = readings.back();
    for (const Reading& before : readings) {
      if (before.delivery != nullptr && again.delivery != nullptr &&
          again.committed == before.committed && again.lowest == before.lowest &&
          reader.traffic.connection(before.last()).closed_us < again.first().arrived_us) {
        return Diagnosis("no-commits", reader.is_subscribed(), "delivery.md",
                         {*before.delivery, again.start.front(), *again.delivery})
            .titled("{} fetched the same records of {} again after a restart.", reader.name(),
                    in_backticks(reader.topic))
            .saying(
                "It committed no offset in between, so it started at offset {} of partition {} "
                "both times.",
                again.lowest, partition)
            .with(Remedy::Commit);
      }
    }
  }
  return std::nullopt;
}

// The offset of the last record in this response, or -1 if that is not known.
int64_t last_record_in(const Traffic& traffic, const Fetch& delivery) {
  const auto response = traffic.response_to(delivery);
  if (response.aborted_transactions && !response.aborted_transactions->empty()) {
    return -1;
  }
  int64_t last = -1;
  bool has_transactions = false;
  const auto walked = kafka::for_each_batch(response.records.bytes, [&](const auto& batch) {
    last = batch.is_control() ? last : batch.last_offset();
    has_transactions = has_transactions || batch.is_transactional();
  });
  return walked ? last : has_transactions ? -1 : delivery.next - 1;
}

std::optional<Diagnosis> commit_off_by_one(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  for (const auto& [partition, readings] : reader.partitions) {
    const auto& commits = reader.commits(partition);
    const auto reading = std::find_if(readings.rbegin(), readings.rend(), [&](const Reading& one) {
      return !commits.empty() && one.delivery != nullptr &&
             one.delivery->handled_us < commits.back()->arrived_us;
    });
    if (reading == readings.rend()) {
      continue;
    }
    const Commit& commit = *commits.back();
    if (traffic.connection(commit).client != traffic.connection(reading->last()).client ||
        (traffic.is_open(commit) && traffic.age_us(commit) < settled_us) || commit.offset < 0 ||
        reading->delivery->next != reading->delivery->high_watermark ||
        commit.offset != last_record_in(traffic, *reading->delivery)) {
      continue;
    }
    // A program that only stopped early does not commit the offset at which it began.
    if (std::ranges::none_of(commits, [&](const Commit* one) {
          return one->offset == reading->lowest && one->arrived_us > reading->delivery->handled_us;
        })) {
      continue;
    }
    return Diagnosis("commit-off-by-one", problem, "offset.md", {*reading->delivery, commit})
        .titled("{} gets the last record of {} again after a restart.", reader.name(),
                in_backticks(reader.topic))
        .saying(
            "It received offset {0} of partition {1}, and its commit stays at {0}. A commit names "
            "the next offset to read, which is the record's offset plus one: {2}.",
            commit.offset, partition, commit.offset + 1)
        .with(Remedy::CommitNextOffset);
  }
  return std::nullopt;
}

int64_t committed_offset(const Reader& reader, int32_t partition) {
  const auto& commits = reader.commits(partition);
  return commits.empty() ? reader.partitions.at(partition).back().committed
                         : commits.back()->offset;
}

// The latest deliveries that went back to one offset.
struct Repeats {
  std::vector<const Fetch*> deliveries;
  int restarts = 0;
};

Repeats repeats_in(const std::deque<Reading>& readings, bool spans_restarts) {
  Repeats repeats;
  const Fetch* previous = nullptr;
  for (const Reading& reading :
       readings | std::views::drop(spans_restarts ? 0 : readings.size() - 1)) {
    for (const Fetch* fetch : reading.fetches) {
      if (fetch->is_delivery() && previous != nullptr && fetch->first < previous->next) {
        if (!repeats.deliveries.empty() && repeats.deliveries[0]->first != fetch->first) {
          repeats = {};
        }
        repeats.deliveries.push_back(fetch);
        repeats.restarts += previous->frame < reading.first().frame ? 1 : 0;
      }
      previous = fetch->is_delivery() ? fetch : previous;
    }
  }
  return repeats;
}

// Rebalances and pauses discard fetched records, too, so a few repeats count only once they last.
std::optional<Diagnosis> repeated_record(const Reader& reader) {
  const bool has_commits = reader.is_expected_to_commit();
  for (const auto& [partition, readings] : reader.partitions) {
    const auto [again, restarts] = repeats_in(readings, has_commits);
    if (again.size() < (restarts >= 2 ? 2U : 3U) ||
        committed_offset(reader, partition) > again[0]->first ||
        (again.size() < 5 && reader.traffic.is_open(*again.back()) &&
         reader.traffic.age_us(*again[0]) < settled_us)) {
      continue;
    }
    const Fetch& last = *again.back();
    return Diagnosis("stuck-consumer", has_commits, "dead_letters.md", {*again[0], last})
        .titled("{} is stuck at offset {} of {}.", reader.name(), last.first,
                in_backticks(reader.topic))
        .saying(
            "It fetched that record of partition {} at least {} times, and has not committed past "
            "it{}.",
            partition, again.size() + 1, restarts > 0 ? " in " + amount(restarts, "restart") : "")
        .past_if(!has_commits &&
                 readings.back().last().arrived_us > last.arrived_us + 60 * second_us);
  }
  return std::nullopt;
}

// Returns the first delivery of a record at or after that offset.
const Fetch* delivery_from(const Traffic& traffic, const Reading& reading, int64_t offset) {
  const auto found = std::ranges::find_if(reading.fetches, [&](const Fetch* fetch) {
    return fetch->is_delivery() && fetch->next > offset &&
           last_record_in(traffic, *fetch) >= offset;
  });
  return found != reading.fetches.end() ? *found : nullptr;
}

// Returns when the group's commit of any partition last changed.
int64_t last_advance_us(const Reader& reader) {
  int64_t time_us = 0;
  for (const auto& [partition, readings] : reader.partitions) {
    int64_t offset = readings.front().committed;
    for (const Commit* commit : reader.commits(partition)) {
      time_us = std::exchange(offset, commit->offset) != commit->offset
                    ? std::max(time_us, commit->arrived_us)
                    : time_us;
    }
  }
  return time_us;
}

std::optional<Diagnosis> stalled_commits(const Reader& reader) {
  if (!reader.is_expected_to_commit()) {
    return std::nullopt;
  }
  const int64_t advance_us = last_advance_us(reader);
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& reading = readings.back();
    const int64_t committed = committed_offset(reader, partition);
    const Fetch* waiting = delivery_from(reader.traffic, reading, std::max<int64_t>(committed, 0));
    if (waiting == nullptr) {
      continue;
    }
    // Auto-commit has an interval of 5 s, and Kafka Streams one of 30 s.
    const int64_t patience_s = waiting->client_id.contains("StreamThread") ? 40 : 10;
    const int64_t until_us = reader.traffic.connected_until_us(reading.last());
    if (until_us - std::max(waiting->answered_us, advance_us) < patience_s * second_us) {
      continue;
    }
    return Diagnosis(committed < 0 && !reader.has_commits() ? "no-commits" : "stuck-consumer", info,
                     "delivery.md", {*waiting})
        .titled("{} has not committed past offset {} of {}.", reader.name(),
                std::max(committed, waiting->first), in_backticks(reader.topic))
        .saying("It received that record of partition {} over {} s ago.", partition, patience_s);
  }
  return std::nullopt;
}

std::optional<Diagnosis> redelivered(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& again = readings.back();
    const Reading& before = readings[readings.size() - std::min<size_t>(2, readings.size())];
    const auto has_vanished = [&](const auto& one) {
      const Member& member = one.second;
      return !member.left && !member.evicted && !member.is_static &&
             member.join.frame < before.last().frame &&
             traffic.connection(member.heard).closed_us > before.first().arrived_us &&
             traffic.connection(member.heard).closed_us < again.first().arrived_us &&
             traffic.connection(member.heard).client == traffic.connection(before.last()).client;
    };
    const Fetch* first = &before != &again && again.delivery != nullptr
                             ? delivery_from(traffic, before, again.lowest)
                             : nullptr;
    if (first != nullptr && reader.is_expected_to_commit() &&
        std::ranges::any_of(traffic.groups.at(reader.group()), has_vanished)) {
      return Diagnosis("redelivered", info, "delivery.md", {*again.delivery, *first})
          .titled("{} received up to {} of {} a second time.", reader.name(),
                  amount(before.delivery->next - again.lowest, "record"),
                  in_backticks(reader.topic))
          .saying(
              "A member disconnected without a last commit, so the next one started at offset {} "
              "of partition {}. After a crash, such repeats are unavoidable.",
              again.lowest, partition)
          .with(Remedy::CloseConsumer);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> misplaced_commit(const Reader& reader) {
  for (const auto& [partition, readings] : reader.partitions) {
    const auto& commits = reader.commits(partition);
    const Reading& reading = readings.back();
    if (commits.empty() || reading.answered == nullptr) {
      continue;
    }
    const Commit& last = *commits.back();
    if (last.offset > reading.answered->high_watermark &&
        last.arrived_us > reading.first().arrived_us &&
        last.arrived_us < reader.traffic.connection(reading.last()).closed_us &&
        !last.member.empty() &&
        std::ranges::none_of(
            all_at(reader.traffic.writes, reader.topic),
            [&](const Write& write) {
              return write.partition == last.partition &&
                     (write.offset < 0 || write.offset + write.count >= last.offset ||
                      !write.transactional_id.empty());
            }) &&
        (!reader.traffic.recording.is_live || reader.traffic.age_us(last) > second_us)) {
      return Diagnosis("commit-ahead", problem, "offset.md", {*reading.answered, last})
          .titled("{} committed an offset beyond the end of {}.", reader.name(),
                  in_backticks(reader.topic))
          .saying(
              "It committed {} for partition {}, which ended at {}. After a restart, it skips "
              "records or loses its position.",
              last.offset, partition, reading.answered->high_watermark)
          .with(Remedy::CommitNextOffset);
    }
    for (const Commit* earlier : commits | std::views::reverse) {
      if (earlier->offset > last.offset && earlier->connection == last.connection &&
          !last.member.empty() && last.transactional_id.empty()) {
        return Diagnosis("commit-went-back", info, "offset.md", {*earlier, last})
            .titled("{} moved its commit of {} backward.", reader.name(),
                    in_backticks(reader.topic))
            .saying(
                "It committed offset {} of partition {}, and later {}. The latest commit counts, "
                "so a restart repeats the records in between.",
                earlier->offset, partition, last.offset);
      }
    }
  }
  return std::nullopt;
}

int64_t lag_at(const Traffic& traffic, const Commit& commit) {
  for (const Write& write : all_at(traffic.writes, commit.topic) | std::views::reverse) {
    if (write.frame < commit.frame && write.partition == commit.partition && write.offset >= 0) {
      return write.offset + write.count - commit.offset;
    }
  }
  return 0;
}

std::optional<Diagnosis> growing_lag(const Reader& reader) {
  constexpr int64_t step_us = 4 * second_us;
  for (const auto& [partition, readings] : reader.partitions) {
    std::vector<const Commit*> steps;  // the newest first
    std::vector<int64_t> lags;
    for (const Commit* commit : reader.commits(partition) | std::views::reverse) {
      if (steps.empty() || (steps.size() < 4 && commit->offset < steps.back()->offset &&
                            commit->arrived_us + step_us < steps.back()->arrived_us)) {
        steps.push_back(commit);
        lags.push_back(lag_at(reader.traffic, *commit));
      }
    }
    if (steps.size() == 4 && std::ranges::adjacent_find(lags, std::less_equal<>()) == lags.end() &&
        lags[0] - lags[3] > std::max<int64_t>(20, (steps[0]->offset - steps[3]->offset) / 4)) {
      return Diagnosis("growing-lag", info, "consumer_group.md", {*steps[3], *steps[0]})
          .titled("{} reads {} more slowly than it is written.", reader.name(),
                  in_backticks(reader.topic))
          .saying(
              "Its lag in partition {} grew from {} to {} in {} s. Only one member can read it.",
              partition, lags[3], lags[0],
              (steps[0]->arrived_us - steps[3]->arrived_us) / second_us);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> no_progress(const Reader& reader) {
  const auto repeated = repeated_record(reader);
  return repeated || no_commits(reader) ? repeated : stalled_commits(reader);
}

}  // namespace

void diagnose_progress(const Traffic& traffic, Diagnoses& found) {
  check_readers(
      traffic,
      {no_commits, commit_off_by_one, no_progress, redelivered, misplaced_commit, growing_lag},
      found, has_failed_commit);
}

}  // namespace kraftlab::diagnoses
