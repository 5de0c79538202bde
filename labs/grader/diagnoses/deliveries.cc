// A consumer is expected to get each current record promptly, and no others.
#include <algorithm>
#include <ranges>
#include <variant>

#include "labs/grader/diagnoses/reader.h"

namespace kraftlab::diagnoses {
namespace {

// Returns whether the write's transaction was ended by its producer, by a successor, or by its
// timeout.
bool has_transaction_ended(const Traffic& traffic, const Write& first) {
  if (traffic.end_of(first) != Transaction::End::Open) {
    return true;
  }
  for (const ProducerInit& init : traffic.model.producer_inits | std::views::reverse) {
    if (init.error == 0 && init.transactional_id == first.transactional_id) {
      return traffic.age_us(first) / 1000 > init.timeout_ms;
    }
  }
  return false;
}

std::optional<Diagnosis> open_transaction(const Reader& reader) {
  constexpr int64_t stuck_us = 5 * second_us;
  const Traffic& traffic = reader.traffic;
  const std::vector<Write>& writes = all_at(traffic.writes, reader.topic);
  for (const auto& [partition, readings] : reader.partitions) {
    const Fetch* fetch = readings.back().answered;
    const int64_t position = readings.back().last().offset;
    if (fetch == nullptr || !fetch->is_read_committed || position >= fetch->high_watermark ||
        position != traffic.response_to(*fetch).last_stable_offset) {
      continue;
    }
    const auto first = std::ranges::find_if(writes, [&](const Write& write) {
      return write.partition == fetch->partition && write.offset == position;
    });
    const bool is_known = first != writes.end();
    // The recording may no longer have the transaction's first write. The reader's oldest Fetch at
    // this offset then shows the transaction's age.
    const Fetch& oldest = **std::ranges::find_if(readings.back().fetches, [&](const Fetch* one) {
      return one == fetch || (one->offset == position && one->high_watermark > position);
    });
    if ((is_known ? has_transaction_ended(traffic, *first) : !traffic.is_open(*fetch)) ||
        traffic.age_us(is_known ? Fact(*first) : Fact(oldest)) < stuck_us) {
      continue;
    }
    return Diagnosis("open-transaction", problem, "transactions.md",
                     is_known ? std::vector<Fact>{*first, *fetch} : std::vector<Fact>{*fetch})
        .titled("{} waits for an open transaction in {}.", reader.name(),
                in_backticks(reader.topic))
        .saying(
            "The transaction{} began at offset {} of partition {}, and a `read_committed` consumer "
            "gets nothing from there on. Commit or abort the transaction. If "
            "its producer has exited, start it again with the same `transactional.id`, or wait for "
            "`transaction.timeout.ms`. `kafka-transactions.sh` can `list` it, and end it with "
            "`forceTerminateTransaction`.",
            is_known ? " of " + in_backticks(first->transactional_id) : "", exactly(position),
            exactly(partition));
  }
  return std::nullopt;
}

// Returns the Fetch of the reader's latest start that returned the write's first record, or null.
const Fetch* delivery_of(const Reader& reader, const Write& write) {
  const auto& readings = all_at(reader.partitions, write.partition);
  if (readings.empty() || write.offset < readings.back().lowest ||
      write.offset >= reader.fetched_until(readings.back())) {
    return nullptr;
  }
  const auto& fetches = readings.back().fetches;
  const auto found =
      std::ranges::find_if(fetches, [&](const Fetch* one) { return one->delivered(write.offset); });
  return found != fetches.end() ? *found : nullptr;
}

std::optional<Diagnosis> aborted_records(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  const Write* aborted = nullptr;
  const Fetch* fetch = nullptr;
  bool has_others = !traffic.is_whole() || !traffic.has_all_batches(reader.topic);
  for (const Write& write : all_at(traffic.writes, reader.topic)) {
    if (write.transactional_id.empty() || write.arrived_us < traffic.recording.from_us ||
        traffic.end_of(write) == Transaction::End::Committed ||
        !has_transaction_ended(traffic, write)) {
      has_others = has_others || write.took_effect();
    } else if (fetch == nullptr) {
      aborted = &write;
      fetch = delivery_of(reader, write);
    }
  }
  if (fetch == nullptr) {
    return std::nullopt;
  }
  const bool skips =
      fetch->is_read_committed && traffic.connection(*fetch).library != Library::KafkaGo;
  if (skips && has_others) {
    return std::nullopt;
  }
  return Diagnosis("aborted-records", info, "transactions.md", {*aborted, *fetch})
      .titled("{} {} records of an aborted transaction in {}.", reader.name(),
              skips ? "finds only" : "received", in_backticks(reader.topic))
      .saying(
          "The producer {} wrote offset {} of partition {}, and did not commit. Aborted records "
          "stay in the log, and only a `read_committed` consumer skips them.",
          in_backticks(aborted->transactional_id), exactly(aborted->offset),
          exactly(aborted->partition))
      .with(skips ? Remedy::None : Remedy::ReadCommitted);
}

// Returns how long the broker held this Fetch although it had a record for it.
int64_t held_us(const Traffic& traffic, const Fetch& fetch) {
  const int64_t until_us =
      fetch.handled_us != 0 ? fetch.handled_us : traffic.connected_until_us(fetch);
  for (const Write& write : all_at(traffic.writes, fetch.topic)) {
    if (write.partition == fetch.partition && write.offset >= 0 &&
        write.offset + write.count > fetch.offset) {
      return write.transactional_id.empty() &&
                     (write.acks == -1 ||
                      all_at(traffic.model.topics, write.topic).replicas.size() < 2)
                 ? until_us - std::max(write.handled_us, fetch.arrived_us)
                 : 0;
    }
  }
  return fetch.is_delivery() ? until_us - fetch.arrived_us : 0;
}

std::optional<Diagnosis> slow_fetch(const Reader& reader) {
  constexpr int64_t noticeable_us = 400'000;
  for (const auto& [partition, readings] : reader.partitions) {
    const auto request =
        request_in<kafka::FetchRequest>(reader.traffic.exchange(readings.back().last()));
    if (!request || request->min_bytes <= 1) {
      continue;
    }
    for (const Fetch* fetch :
         readings.back().fetches | std::views::reverse | std::views::take(100)) {
      const bool is_short =
          fetch->bytes < request->min_bytes && (fetch->is_delivery() || fetch->answered_us == 0);
      if (const int64_t delay_us = is_short ? held_us(reader.traffic, *fetch) : 0;
          delay_us > noticeable_us) {
        return Diagnosis("slow-fetch", info, "consumer.md", {*fetch})
            .titled("{} waited {} ms for a record that was already in {}.", reader.name(),
                    exactly(delay_us / 1000), in_backticks(reader.topic))
            .saying("Its Fetch requests tell the broker to wait for {} bytes, for up to {} ms.",
                    exactly(request->min_bytes), exactly(request->max_wait_ms))
            .with(Remedy::FetchSooner);
      }
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> unread_partitions(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  const Reading& reading = reader.any();
  if (reader.is_subscribed() || reader.restores_state() ||
      !traffic.has_all_since(reading.first())) {
    return std::nullopt;
  }
  const int64_t until_us = traffic.connected_until_us(reading.last()) - 2 * second_us;
  for (const Write& write : all_at(traffic.writes, reader.topic)) {
    const auto reads_it = [&](const auto& other) { return other.second.contains(write.partition); };
    if (write.took_effect() && std::max(write.arrived_us, reading.first().arrived_us) < until_us &&
        std::ranges::none_of(traffic.readings.at(reader.topic), reads_it)) {
      return Diagnosis("unread-partitions", info, "partition.md", {write, reading.first()})
          .titled("{} reads only {} of {}.", reader.name(),
                  amount(exactly(std::ssize(reader.partitions)), "partition"),
                  in_backticks(reader.topic))
          .saying("Partition {} has records, too.", exactly(write.partition))
          .with(Remedy::Subscribe);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> shared_partition(const Reader& reader) {
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    const Reading& other = readings[readings.size() - std::min<size_t>(2, readings.size())];
    if (!reader.group().empty() && &other != &last && last.delivery != nullptr &&
        other.delivery != nullptr &&
        other.last().arrived_us > last.first().arrived_us + second_us && !reader.is_subscribed() &&
        !reader.restores_state()) {
      return Diagnosis("shared-partition", info, "consumer_group.md",
                       {*other.delivery, *last.delivery})
          .titled("{} has two consumers that read partition {} of {}.", reader.name(),
                  exactly(partition), in_backticks(reader.topic))
          .saying("They assign their own partitions, so the group does not divide the work.")
          .with(Remedy::Subscribe);
    }
  }
  return std::nullopt;
}

// Returns why compaction has kept `older`. The result is empty unless the recording excludes the
// other causes.
std::string why_not_compacted(const Traffic& traffic, const Write& older, const Write& newer) {
  const int64_t lag_ms = traffic.number_setting(older.topic, "min.compaction.lag.ms");
  if (lag_ms > 0 && newer.timestamp_ms > traffic.recording.to_us / 1000 - lag_ms) {
    return sentence(
        "With `min.compaction.lag.ms={}`, compaction ignores a segment until its records are that "
        "old.",
        exactly(lag_ms));
  }
  const std::pair key{older.topic, older.partition};
  const auto& state = all_at(traffic.partition_states, key);
  const int64_t cleaned = all_at(state.logs, state.leader).second.compacted_to;
  for (const Event& event : traffic.model.events | std::views::reverse) {
    const auto* layout = std::get_if<kafka::evidence::PartitionLayout>(&event.state);
    if (layout != nullptr && event.time_us >= traffic.recording.from_us &&
        !layout->segments.empty() && layout->partition.topic == older.topic &&
        layout->partition.partition == older.partition) {
      const int64_t active = layout->segments.back();
      return newer.offset < active || (layout->segments.size() > 1 && cleaned < active)
                 ? ""
                 : "The newer record is in the active segment, which compaction ignores. A segment "
                   "closes at the first write after `segment.ms`, or at `segment.bytes`.";
    }
  }
  return "";
}

std::optional<Diagnosis> not_compacted(const Reader& reader) {
  const Traffic& traffic = reader.traffic;
  if (!traffic.is_compacted(reader.topic) || reader.topic.contains("changelog") ||
      reader.topic.starts_with('_') ||
      (traffic.groups.contains(reader.group()) && !reader.is_subscribed())) {
    return std::nullopt;
  }
  std::map<std::pair<int32_t, std::string>, const Write*> newest;
  for (const Write& write :
       all_at(traffic.writes, reader.topic) | std::views::reverse | std::views::take(100)) {
    if (write.offset < 0 || write.frame > reader.any().first().frame) {
      continue;
    }
    for (const auto& [key, value] : sample_of(write, 20)) {
      const auto [newer, is_new] = newest.try_emplace({write.partition, key.value_or("")}, &write);
      const Fetch* fetch = is_new ? nullptr : delivery_of(reader, write);
      if (fetch == nullptr) {
        continue;
      }
      const std::string cause = why_not_compacted(traffic, write, *newer->second);
      if (cause.empty()) {
        return std::nullopt;
      }
      return Diagnosis("not-compacted", info, "compaction.md", {write, *fetch})
          .titled("{} received an older value of the key {} from the compacted topic {}.",
                  reader.name(), in_backticks(key.value_or("")), in_backticks(reader.topic))
          .saying("{}", cause);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> not_deleted(const Reader& reader) {
  const int64_t retention_ms = reader.traffic.number_setting(reader.topic, "retention.ms");
  for (const Write& write : all_at(reader.traffic.writes, reader.topic)) {
    const bool is_expired =
        retention_ms > 0 &&
        (reader.any().first().arrived_us - write.arrived_us) / 1000 > retention_ms;
    if (const Fetch* fetch = is_expired ? delivery_of(reader, write) : nullptr) {
      return Diagnosis("not-deleted", info, "retention.md", {write, *fetch})
          .titled("{} received a record of {} that is older than `retention.ms={}`.", reader.name(),
                  in_backticks(reader.topic), exactly(retention_ms))
          .saying("{}", reader.traffic.setting(reader.topic, "cleanup.policy") == "compact"
                            ? "Retention does not apply to a topic with `cleanup.policy=compact`."
                            : "Retention deletes a whole segment once its newest record has "
                              "expired, and `segment.ms` says when a new segment begins. The "
                              "broker checks that every `log.retention.check.interval.ms`.");
    }
  }
  return std::nullopt;
}

}  // namespace

void diagnose_deliveries(const Traffic& traffic, Diagnoses& found) {
  check_readers(traffic,
                {open_transaction, aborted_records, slow_fetch, unread_partitions, shared_partition,
                 not_compacted, not_deleted},
                found);
}

}  // namespace kraftlab::diagnoses
