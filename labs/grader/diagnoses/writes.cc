// Diagnoses of how a producer batches, connects and sets its timestamps.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/catalog.h"

namespace kraftlab::diagnoses {
namespace {

std::optional<Diagnosis> tiny_batches(const Traffic& traffic, const Writes& writes) {
  constexpr int64_t enough_to_count = 100;
  constexpr size_t step = 10;
  constexpr int64_t step_us_max = 200'000;  // A slower producer has nothing to batch.
  constexpr size_t tiny_bytes = 4096;
  const Writes run = latest_run(traffic, writes);
  const int64_t batches = std::ssize(run);
  if (batches < enough_to_count || records_in(run) >= 2 * batches ||
      run.back()->batch.size() > tiny_bytes ||
      run.back()->arrived_us - run[run.size() - 1 - step]->arrived_us > step_us_max) {
    return std::nullopt;
  }
  int64_t quick = 0;
  for (size_t i = step; i < run.size(); ++i) {
    const bool is_own = traffic.connection(*run[i]).client == traffic.connection(*run[0]).client;
    quick += is_own && run[i]->arrived_us - run[i - step]->arrived_us < step_us_max ? 1 : 0;
  }
  const Write& last = *run.back();
  // With request and reply, each record must wait for one from another topic.
  const auto causes = std::ranges::count_if(traffic.model.fetches, [&](const Fetch& fetch) {
    const int32_t process = traffic.exchange(fetch).process.id;
    return fetch.is_delivery() && fetch.topic != last.topic &&
           fetch.handled_us > run[0]->arrived_us && fetch.handled_us < last.arrived_us &&
           process == traffic.exchange(last).process.id;
  });
  if (2 * quick < batches || 4 * causes > batches) {
    return std::nullopt;
  }
  const bool is_complete = traffic.has_all_since(*run[0]) && traffic.has_all_batches(last.topic);
  return Diagnosis("tiny-batches", info, "batching.md", {*run.front(), last})
      .titled("Client {} sent {} to {} in {}.", in_backticks(last.client_id),
              amount(counted(records_in(run), is_complete), "record"), in_backticks(last.topic),
              amount(counted(batches, is_complete), "batch"))
      .saying("They came in quick succession, so many records could have shared a batch.")
      .with(Remedy::BatchMore);
}

std::optional<Diagnosis> client_per_record(const Traffic& traffic, const Writes& writes) {
  constexpr size_t connections_min = 10;
  std::set<uint64_t> connections;
  for (const Write* write : writes | std::views::reverse) {
    if (write->count != 1 || write->error > 0 || !traffic.has_all_since(*write) ||
        traffic.connection(*write).origin != traffic.connection(*writes.back()).origin ||
        !connections.insert(write->connection).second) {
      break;
    }
  }
  const Write& last = *writes.back();
  if (connections.size() < connections_min ||
      traffic.connection(last).library == Library::ConsoleTool) {
    return std::nullopt;
  }
  return Diagnosis("client-per-record", info, "producer.md", {*writes[writes.size() - 2], last})
      .titled("Client {} opened a connection for each of its last {} records to {}.",
              in_backticks(last.client_id), exactly(std::ssize(connections)),
              in_backticks(last.topic))
      .saying("One producer for all records would connect once, and could batch them.");
}

// A program may give its records any event time, but hardly one in January 1970.
std::optional<Diagnosis> old_timestamps(const Traffic& traffic, const Writes& writes) {
  const Write& last = *writes.back();
  if (!last.took_effect() || last.timestamp_ms < 1'000'000'000 ||
      last.timestamp_ms > 10'000'000'000 ||
      traffic.number_setting(last.topic, "retention.ms") < 0 || traffic.is_compacted(last.topic) ||
      traffic.setting(last.topic, "message.timestamp.type") == "LogAppendTime") {
    return std::nullopt;
  }
  return Diagnosis("old-timestamps", info, "retention.md", {last})
      .titled("Client {} wrote a record to {} with the timestamp {}, which is in 1970.",
              in_backticks(last.client_id), in_backticks(last.topic), exactly(last.timestamp_ms))
      .saying(
          "Kafka expects milliseconds, not seconds. Retention uses the timestamps, so it may "
          "delete such records at its next check.");
}

}  // namespace

void diagnose_writes(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [topic, all] : traffic.writes) {
    for (const auto& [name, writes] : by_producer(all)) {
      for (const auto find : {tiny_batches, client_per_record, old_timestamps}) {
        if (const auto one = find(traffic, writes)) {
          found.emplace_back(*one).topic = topic;
        }
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
