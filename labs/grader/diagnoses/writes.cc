// What becomes of accepted records: retry-duplicate, acknowledged-then-lost, hot-key, tiny-batches
// and client-per-record.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <variant>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::diagnoses {
namespace {

using Writes = std::vector<const Write*>;  // to one topic

constexpr int64_t enough_to_count = 100;
constexpr Term idempotence{.usual = "enable.idempotence=true",
                           .kafka_python = "enable_idempotence=True",
                           .franz_go = "no kgo.DisableIdempotentWrite()"};

// The broker appended it, and the client did not learn that.
bool is_stored_unconfirmed(const Write& write) {
  return write.acks != 0 && !write.is_dropped && !write.is_acknowledged() &&
         (write.took_effect() || has_error(write, kafka::ErrorCode::RequestTimedOut) ||
          has_error(write, kafka::ErrorCode::NotEnoughReplicasAfterAppend));
}

// A retry may have more records than the first attempt, but it begins with the same one.
std::optional<Diagnosis> retry_duplicate(const Traffic& traffic, const Writes& writes) {
  if (writes.back()->is_idempotent) {
    return std::nullopt;
  }
  std::map<std::pair<int32_t, int64_t>, const Write*> unconfirmed;  // by partition and timestamp
  for (const Write* again : writes) {
    const std::pair key(again->partition, again->timestamp_ms);
    const Write* first = all_at(unconfirmed, key);
    if (first != nullptr && again->offset >= first->count && is_same_broker(*first, *again) &&
        again->arrived_us > (first->answered_us != 0 ? first->answered_us : first->arrived_us) &&
        (first->answered_us != 0 || first->connection != again->connection) &&
        sample_of(*first, 1) == sample_of(*again, 1)) {
      return Diagnosis{
          .code = "retry-duplicate",
          .proof = {*first, *again},
          .title = fmt::format("Client {} stored {} twice in {}.", in_backticks(again->client_id),
                               amount(std::min(first->count, again->count), "record"),
                               in_backticks(again->topic)),
          .text = fmt::format("The broker appended a batch, but the producer got {} and sent it "
                              "again. The copy begins at offset {} of partition {}. The broker "
                              "recognizes a retry only from an idempotent producer: use {}.",
                              first->error > 0 ? "an error" : "no response", again->offset,
                              again->partition, spelled(traffic, *again, idempotence)),
          .note = "idempotence.md"};
    }
    if (!again->is_idempotent && is_stored_unconfirmed(*again)) {
      unconfirmed.try_emplace(key, again);
    }
  }
  return std::nullopt;
}

// At that time, the partition's log turned out to end at `end`.
struct LogCut {
  int64_t time_us = 0;
  int64_t end = 0;
  int node = 0;
  bool is_takeover = false;  // the node became the leader; otherwise it truncated its log
};

// A node may report the last records that it has copied just after its new role. So a takeover's
// end is the one that the node had reported when it got its first write.
std::map<Place, std::vector<LogCut>> log_cuts(const Traffic& traffic) {
  using namespace kafka::evidence;
  std::map<Place, std::vector<LogCut>> cuts;
  std::map<std::pair<int, Place>, std::map<int64_t, int64_t>> ends;  // by node and time
  std::map<Place, std::pair<int, int32_t>> leaders;                  // with the epoch
  for (const Event& event : traffic.model.events) {
    if (const auto* log = std::get_if<LogState>(&event.state)) {
      ends[{event.node, {log->partition.topic, log->partition.partition}}][event.time_us] =
          log->log_end_offset;
    } else if (const auto* cut = std::get_if<Truncation>(&event.state)) {
      cuts[{cut->partition.topic, cut->partition.partition}].push_back(
          {event.time_us, cut->to, event.node});
    } else if (const auto* role = std::get_if<LeaderState>(&event.state);
               role != nullptr && role->leader == event.node) {
      const Place place{role->partition.topic, role->partition.partition};
      const std::pair now(event.node, role->leader_epoch);
      if (std::exchange(leaders[place], now) != now) {
        cuts[place].push_back({event.time_us, INT64_MAX, event.node, true});
      }
    }
  }
  for (auto& [place, all] : cuts) {
    for (LogCut& cut : all | std::views::filter(&LogCut::is_takeover)) {
      int64_t until_us = cut.time_us + second_us;
      for (const Write& write : all_at(traffic.writes, place.first)) {
        if (write.partition == place.second && write.node == cut.node &&
            write.arrived_us > cut.time_us) {
          until_us = std::min(until_us, write.arrived_us);
          break;
        }
      }
      const auto& reports = ends[{cut.node, place}];
      const auto later = reports.lower_bound(until_us);
      cut.end = later != reports.begin() ? std::prev(later)->second : INT64_MAX;
    }
  }
  return cuts;
}

std::optional<Diagnosis> acknowledged_then_lost(const Traffic& traffic, const Writes& writes,
                                                const std::map<Place, std::vector<LogCut>>& cuts) {
  int64_t lost = 0;
  const Write* shown = nullptr;
  for (const Write* write : writes) {
    const auto removes_it = [&](const LogCut& cut) {
      return cut.time_us > write->handled_us && cut.end <= write->offset &&
             cut.is_takeover == (cut.node != write->node);
    };
    if (write->is_acknowledged() &&
        std::ranges::any_of(all_at(cuts, {write->topic, write->partition}), removes_it)) {
      lost += write->count;
      shown = shown != nullptr && shown->acks == write->acks ? shown : write;
    }
  }
  if (shown == nullptr || (shown->acks == 1 && writes.back()->acks == -1)) {
    return std::nullopt;
  }
  return Diagnosis{
      .code = "acknowledged-then-lost",
      .proof = {*shown},
      .title = fmt::format("The topic {} lost {}.", in_backticks(shown->topic),
                           amount(lost, "acknowledged record")),
      .text = fmt::format(
          "Node {} acknowledged offset {} of partition {}, but the next leader did not have it. {}",
          shown->node, shown->offset, shown->partition,
          shown->acks == 1
              ? fmt::format("With `acks=1`, the leader responds before a follower has the record. "
                            "Use {} with `min.insync.replicas=2`.",
                            spelled(traffic, *shown, terms::acks_all))
              : "Either a replica outside the ISR was elected, or the only in-sync replica lost "
                "data. Set `min.insync.replicas=2`, and avoid unclean elections."),
      .note = "acks.md"};
}

// The newest writes since the last moment at which no producer was connected.
Writes latest_run(const Traffic& traffic, const Writes& writes) {
  constexpr size_t writes_max = 300;
  Writes run;
  int64_t since_us = writes.back()->arrived_us;
  for (const Write* write : writes | std::views::reverse | std::views::take(writes_max)) {
    const Connection& connection = traffic.connection(*write);
    if (write->took_effect() && connection.closed_us >= since_us) {
      since_us = std::min(since_us, connection.opened_us);
      run.push_back(write);
    }
  }
  std::ranges::reverse(run);
  return run;
}

int64_t records_in(const Writes& writes) {
  int64_t records = 0;
  for (const Write* write : writes) {
    records += write->count;
  }
  return records;
}

std::optional<Diagnosis> hot_key(const Traffic& traffic, const Writes& run) {
  constexpr size_t sampled_max = 2000;
  const int64_t records = records_in(run);
  const Topic* topic = records >= enough_to_count ? traffic.model.topic(run[0]->topic) : nullptr;
  if (topic == nullptr || topic->partitions < 2) {
    return std::nullopt;
  }
  std::map<std::pair<int32_t, std::string>, double> percents;  // by partition and key
  size_t sampled = 0;
  for (const Write* write : run) {
    const auto sample = sample_of(*write, sampled_max / run.size());
    sampled += sample.size();
    for (const auto& [key, value] : sample) {
      if (key) {
        percents[{write->partition, *key}] += 100.0 * static_cast<double>(write->count) /
                                              static_cast<double>(records * std::ssize(sample));
      }
    }
  }
  const auto top = std::ranges::max_element(percents, {}, [](auto& one) { return one.second; });
  if (top == percents.end() || sampled < 10 || top->second <= (topic->partitions > 2 ? 50 : 75)) {
    return std::nullopt;
  }
  return Diagnosis{
      .code = "hot-key",
      .is_problem = false,
      .proof = {*run.back()},
      .title = fmt::format("The key {} has about {:.0f} % of the last {} records of {}.",
                           in_backticks(top->first.second), top->second, records,
                           in_backticks(run[0]->topic)),
      .text = fmt::format("They all go to partition {}, so one consumer does most of the work, "
                          "although the topic has {} partitions. Choose a key with more values, or "
                          "no key if the order does not matter.",
                          top->first.first, topic->partitions),
      .note = "keys.md"};
}

std::optional<Diagnosis> tiny_batches(const Traffic& traffic, const Writes& run) {
  constexpr int64_t gap_us_max = 20'000;  // a slower producer has nothing to batch
  constexpr size_t tiny_bytes = 4096;
  const int64_t batches = std::ssize(run);
  if (batches < enough_to_count || records_in(run) >= 2 * batches ||
      run.back()->batch.size() > tiny_bytes) {
    return std::nullopt;
  }
  int64_t quick = 0;
  for (size_t i = 1; i < run.size(); ++i) {
    const int64_t ready_us = std::max(run[i - 1]->arrived_us, run[i - 1]->answered_us);
    quick += run[i]->arrived_us - ready_us < gap_us_max ? 1 : 0;
  }
  if (2 * quick < batches) {
    return std::nullopt;
  }
  const Write& last = *run.back();
  return Diagnosis{.code = "tiny-batches",
                   .is_problem = false,
                   .proof = {*run.front(), last},
                   .title = fmt::format("Client {} sent {} records to {} in {} batches.",
                                        in_backticks(last.client_id), records_in(run),
                                        in_backticks(last.topic), batches),
                   .text = fmt::format(
                       "Either it waits for each record's result, or {} is too short to fill a "
                       "batch. For more throughput, call {} only after the last record, and "
                       "raise that setting.",
                       spelled(traffic, last, terms::linger), spelled(traffic, last, terms::flush)),
                   .note = "batching.md"};
}

std::optional<Diagnosis> client_per_record(const Traffic& traffic, const Writes& writes) {
  constexpr size_t connections_min = 10;
  std::set<uint64_t> connections;
  for (const Write* write : writes | std::views::reverse) {
    if (write->count != 1 || write->error > 0 || !connections.insert(write->connection).second) {
      break;
    }
  }
  const Write& last = *writes.back();
  if (connections.size() < connections_min || traffic.connection(last).library == Client::Shell) {
    return std::nullopt;
  }
  return Diagnosis{
      .code = "client-per-record",
      .is_problem = false,
      .proof = {*writes[writes.size() - 2], last},
      .title =
          fmt::format("Client {} opened a connection for each of its last {} records to {}.",
                      in_backticks(last.client_id), connections.size(), in_backticks(last.topic)),
      .text =
          "Each new producer connects and loads metadata first, and has nothing to batch. "
          "Create one producer when the program starts, and use it for all records.",
      .note = "producer.md"};
}

}  // namespace

void diagnose_writes(const Traffic& traffic, Diagnoses& found) {
  const auto cuts = log_cuts(traffic);
  for (const auto& [topic, all] : traffic.writes) {
    Writes of_topic;
    std::map<std::string_view, Writes> producers;
    for (const Write& write : all) {
      of_topic.push_back(&write);
      producers[client_name(write)].push_back(&write);
    }
    const auto add = [&](const std::optional<Diagnosis>& one) {
      if (one) {
        found.emplace_back(*one).topic = of_topic[0]->topic;
      }
    };
    add(hot_key(traffic, latest_run(traffic, of_topic)));
    for (const auto& [name, writes] : producers) {
      add(retry_duplicate(traffic, writes));
      add(acknowledged_then_lost(traffic, writes, cuts));
      add(tiny_batches(traffic, latest_run(traffic, writes)));
      add(client_per_record(traffic, writes));
    }
  }
}

}  // namespace kraftlab::diagnoses
