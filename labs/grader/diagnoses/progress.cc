// A consumer's position and commits are expected to advance while it has records to read.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/reader.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

constexpr int64_t settled_us = 6 * second_us;  // Longer than the default interval of auto-commit.

// Returns whether the group's last commit failed or was aborted. The error or the abort then
// explains why the offset does not advance.
bool has_failed_commit(const Reader& reader) {
  for (const Commit& commit : reader.traffic.model.commits | std::views::reverse) {
    if (commit.group == reader.group() && commit.topic == reader.topic) {
      return commit.error != 0 || reader.traffic.is_aborted(commit);
    }
  }
  return false;
}

std::optional<Diagnosis> no_commits(const Reader& reader) {
  if (!reader.is_subscribed() || reader.has_commits() || reader.restores_state()) {
    return std::nullopt;
  }
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& again = readings.back();
    for (const Reading& before : readings) {
      if (before.delivery != nullptr && again.delivery != nullptr &&
          again.committed == before.committed && again.lowest == before.lowest &&
          reader.traffic.has_all_since(before.last()) &&
          reader.traffic.connection(before.last()).closed_us < again.first().arrived_us) {
        return Diagnosis("no-commits", problem, "delivery.md",
                         {*before.delivery, again.start.front(), *again.delivery})
            .titled("{} fetched the same records of {} again after a restart.", reader.name(),
                    in_backticks(reader.topic))
            .saying(
                "It committed no offset in between, so it started at offset {} of partition {} "
                "both times.",
                exactly(again.lowest), exactly(partition))
            .with(Remedy::Commit);
      }
    }
  }
  return std::nullopt;
}

// Returns the offset of the last record in the response, or -1 if that is not known.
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
            exactly(commit.offset), exactly(partition), exactly(commit.offset + 1))
        .with(Remedy::CommitNextOffset);
  }
  return std::nullopt;
}

// Returns the committed offset from the coordinator if it responded, or else from the recording.
// Returns -1 if the group has none.
int64_t committed_offset(const Reader& reader, int32_t partition) {
  const auto& current = all_at(reader.traffic.cluster.committed, reader.group());
  const auto& commits = reader.commits(partition);
  return current.contains({reader.topic, partition}) ? current.at({reader.topic, partition})
         : commits.empty() ? reader.partitions.at(partition).back().committed
                           : commits.back()->offset;
}

// The latest deliveries that went back to one offset.
struct Repeats {
  std::vector<const Fetch*> deliveries;
  int restarts = 0;
};

Repeats repeats_in(const Traffic& traffic, const std::deque<Reading>& readings) {
  Repeats repeats;
  const Fetch* previous = nullptr;
  for (const Reading& reading : readings) {
    for (const Fetch* fetch : reading.fetches) {
      if (fetch->is_delivery() && previous != nullptr && previous->delivered(fetch->first) &&
          fetch->first < traffic.delivered_until(*previous)) {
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
  for (const auto& [partition, readings] : reader.partitions) {
    const auto [again, restarts] = repeats_in(reader.traffic, readings);
    if (again.size() < (restarts >= 2 ? 2U : 3U) ||
        committed_offset(reader, partition) > again[0]->first ||
        (again.size() < 5 && reader.traffic.is_open(*again.back()) &&
         reader.traffic.age_us(*again[0]) < settled_us)) {
      continue;
    }
    const Fetch& last = *again.back();
    return Diagnosis("stuck-consumer", problem, "dead_letters.md", {*again[0], last})
        .titled("{} is stuck at offset {} of {}.", reader.name(), exactly(last.first),
                in_backticks(reader.topic))
        .saying("It fetched that record of partition {} {}, and has not committed past it.",
                exactly(partition), amount(counted(std::ssize(again) + 1, false), "time"));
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

// Returns the commits that changed the partition's offset.
std::vector<const Commit*> advances_in(const Reader& reader, int32_t partition) {
  std::vector<const Commit*> advances;
  int64_t offset = reader.partitions.at(partition).front().committed;
  std::ranges::copy_if(reader.commits(partition), std::back_inserter(advances), [&](auto* commit) {
    return std::exchange(offset, commit->offset) != commit->offset;
  });
  return advances;
}

// Returns whether the client that fetched `waiting` is still working through earlier fetches: since
// `since_us`, it has committed records that came no later than `waiting`.
bool works_off_backlog(const Reader& reader, const Fetch& waiting, int64_t since_us) {
  return std::ranges::any_of(reader.partitions, [&](const auto& partition) {
    const auto advances = advances_in(reader, partition.first);
    const Fetch* done =
        advances.empty() || advances.back()->arrived_us < since_us
            ? nullptr
            : delivery_from(reader.traffic, partition.second.back(), advances.back()->offset - 1);
    return done != nullptr && done->frame <= waiting.frame &&
           reader.traffic.connection(*done).client == reader.traffic.connection(waiting).client;
  });
}

std::optional<Diagnosis> stalled_commits(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& reading = readings.back();
    const int64_t committed = committed_offset(reader, partition);
    const Fetch* waiting = delivery_from(traffic, reading, std::max<int64_t>(committed, 0));
    // A program such as a live dashboard starts at the end, and has no need to commit.
    const bool wants_only_new = reading.is_from_end && committed < 0;
    if (waiting == nullptr || wants_only_new || committed >= reader.fetched_until(reading) ||
        !(traffic.has_all_since(*waiting) || traffic.cluster.committed.contains(reader.group()))) {
      continue;
    }
    // Some programs commit rarely, such as Kafka Streams every 30 s. Earlier commits show that.
    int64_t patience_us = (waiting->client_id.contains("StreamThread") ? 40 : 30) * second_us;
    int64_t advance_us = 0;
    const auto advances = advances_in(reader, partition);
    for (const Commit* commit :
         advances | std::views::drop(std::max<int64_t>(0, std::ssize(advances) - 10))) {
      const Fetch* done = delivery_from(traffic, reading, commit->offset - 1);
      const int64_t took_us =
          commit->arrived_us -
          std::max(advance_us, done != nullptr ? done->answered_us : commit->arrived_us);
      patience_us = std::max(patience_us, 2 * took_us);
      advance_us = commit->arrived_us;
    }
    const int64_t since_us = traffic.connected_until_us(reading.last()) - patience_us;
    if (std::max(waiting->answered_us, advance_us) > since_us ||
        works_off_backlog(reader, *waiting, since_us)) {
      continue;
    }
    return Diagnosis(committed < 0 && !reader.has_commits() ? "no-commits" : "stuck-consumer", info,
                     "delivery.md", {*waiting})
        .titled("{} has not committed past offset {} in partition {} of {}.", reader.name(),
                exactly(std::max(committed, waiting->first)), exactly(partition),
                in_backticks(reader.topic))
        .saying("Client {} fetched that record, and the commit has not moved for over {} s.",
                in_backticks(waiting->client_id), exactly(patience_us / second_us));
  }
  return std::nullopt;
}

// Returns whether the member that made the reading `before` disconnected without leaving, before
// the reading `again` began.
bool has_vanished(const Reader& reader, const Reading& before, const Reading& again) {
  const Traffic& traffic = reader.traffic;
  return std::ranges::any_of(traffic.groups.at(reader.group()), [&](const auto& one) {
    const Member& member = one.second;
    const Connection& own = traffic.connection(member.heard);
    return !member.left && !member.evicted && !member.is_static &&
           traffic.has_all_since(member.heard) && !traffic.was_interrupted(member.heard) &&
           member.join.frame < before.last().frame && own.closed_us > before.first().arrived_us &&
           own.closed_us < again.first().arrived_us &&
           own.client == traffic.connection(before.last()).client;
  });
}

std::optional<Diagnosis> redelivered(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  Bounds repeats{.has_high = traffic.is_whole()};
  std::vector<Fact> proof;
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& again = readings.back();
    const Reading& before = readings[readings.size() - std::min<size_t>(2, readings.size())];
    if (&before == &again || before.delivery == nullptr || again.delivery == nullptr) {
      continue;
    }
    const int64_t from = std::max(before.lowest, again.lowest);
    const int64_t to = std::min(reader.fetched_until(before), reader.fetched_until(again));
    const Fetch* first = from < to ? delivery_from(traffic, before, from) : nullptr;
    if (first != nullptr && has_vanished(reader, before, again)) {
      repeats.add(to - from);
      proof = {*again.delivery, *first};
    } else {
      // A rebalance discards fetched records, too, so this partition's repeats are not counted.
      repeats.has_high &= first == nullptr;
    }
    repeats.has_high &=
        readings.size() == 2 && to == std::min(before.delivery->next, again.delivery->next);
  }
  if (proof.empty()) {
    return std::nullopt;
  }
  return Diagnosis("redelivered", info, "delivery.md", proof)
      .titled("{} fetched {} of {} a second time.", reader.name(),
              amount(repeats, traffic.has_offset_gaps(reader.topic) ? "offset" : "record"),
              in_backticks(reader.topic))
      .saying(
          "A member disconnected without leaving, and the next one started at the committed "
          "offsets. A client fetches ahead, so it may not have processed them twice. A commit "
          "may also cover a record that was not finished.")
      .with(Remedy::CloseConsumer);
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
        reader.traffic.has_all_since(*reading.answered) &&
        reader.traffic.has_all_batches(reader.topic) &&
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
              exactly(last.offset), exactly(partition), exactly(reading.answered->high_watermark))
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
                exactly(earlier->offset), exactly(partition), exactly(last.offset));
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
    std::vector<const Commit*> steps;  // The newest commit is first.
    std::vector<int64_t> lags;
    for (const Commit* commit : reader.commits(partition) | std::views::reverse) {
      if (steps.empty() || (steps.size() < 4 && commit->offset < steps.back()->offset &&
                            commit->arrived_us + step_us < steps.back()->arrived_us)) {
        steps.push_back(commit);
        lags.push_back(lag_at(reader.traffic, *commit));
      }
    }
    if (steps.size() == 4 && reader.traffic.has_all_since(*steps[3]) &&
        reader.traffic.has_all_batches(reader.topic) &&
        std::ranges::adjacent_find(lags, std::less_equal<>()) == lags.end() &&
        lags[0] - lags[3] > std::max<int64_t>(20, (steps[0]->offset - steps[3]->offset) / 4)) {
      return Diagnosis("growing-lag", info, "consumer_group.md", {*steps[3], *steps[0]})
          .titled("{} reads {} more slowly than it is written.", reader.name(),
                  in_backticks(reader.topic))
          .saying(
              "Its lag in partition {} grew from {} to {} in {} s. Only one member can read it.",
              exactly(partition), exactly(lags[3]), exactly(lags[0]),
              exactly((steps[0]->arrived_us - steps[3]->arrived_us) / second_us));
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
  check_readers(traffic, {no_commits, commit_off_by_one, misplaced_commit, growing_lag}, found,
                has_failed_commit);
  // A reader that is not expected to commit may go back, or never commit, by design.
  check_readers(traffic, {no_progress, redelivered}, found, [](const Reader& reader) {
    return !reader.is_expected_to_commit() || has_failed_commit(reader);
  });
}

}  // namespace kraftlab::diagnoses
