// A batch is expected to be stored once and in order, and an acknowledged record to stay.
#include <algorithm>
#include <ranges>
#include <variant>

#include "labs/grader/diagnoses/catalog.h"

namespace kraftlab::diagnoses {
namespace {

// At `time_us`, the partition's log turned out to end at `end`.
struct LogCut {
  int64_t time_us = 0;
  int64_t end = 0;
  int node = 0;
  bool is_takeover = false;  // If true, the node became the leader. If false, it truncated its log.
  int64_t removed = 0;
};

struct Logs {
  std::map<Place, std::vector<LogCut>> cuts;
  std::map<std::pair<int, Place>, std::map<int64_t, int64_t>> ends;  // by node and time
  // When each incarnation of a broker last heard of a leader. The key is from broker_start_of().
  std::map<uint64_t, int64_t> last_role_us;
};

uint64_t broker_start_of(uint64_t connection) {
  return connection / kafka::evidence::node_connection(0, 1, 0);
}

// A node may report the last records that it has copied just after its new role. So a takeover's
// end is the one that the node had reported when it got its first write.
Logs logs_of(const Traffic& traffic) {
  using namespace kafka::evidence;
  Logs logs;
  auto& [cuts, ends, last_role_us] = logs;
  // The broker's incarnation and the leader epoch of each partition's latest leader.
  std::map<Place, std::pair<uint64_t, int32_t>> leaders;
  for (const Event& event : traffic.model.events) {
    if (const auto* log = std::get_if<LogState>(&event.state)) {
      ends[{event.node, {log->partition.topic, log->partition.partition}}][event.time_us] =
          log->log_end_offset;
    } else if (const auto* cut = std::get_if<Truncation>(&event.state)) {
      cuts[{cut->partition.topic, cut->partition.partition}].push_back(
          {event.time_us, cut->to, event.node, false, cut->from - cut->to});
    } else if (const auto* role = std::get_if<LeaderState>(&event.state)) {
      last_role_us[broker_start_of(event.connection)] = event.time_us;
      const Place place{role->partition.topic, role->partition.partition};
      const std::pair now(broker_start_of(event.connection), role->leader_epoch);
      if (role->leader == event.node && std::exchange(leaders[place], now) != now) {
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
  return logs;
}

// Returns the partition's first change of leader after this write, or null.
const LogCut* next_takeover(const Logs& logs, const Write& write) {
  const Place place(write.topic, write.partition);
  for (const LogCut& cut : all_at(logs.cuts, place)) {
    if (cut.is_takeover && cut.time_us > write.arrived_us) {
      return &cut;
    }
  }
  return nullptr;
}

// Returns the end of the leader's log when the write arrived, or 0 if that is not known.
int64_t log_end_before(const Logs& logs, const Write& write) {
  const std::pair key(write.node, Place(write.topic, write.partition));
  const auto& ends = all_at(logs.ends, key);
  const auto later = ends.lower_bound(write.arrived_us);
  return later != ends.begin() ? std::prev(later)->second : 0;
}

// A write whose producer has not heard that it succeeded.
struct Attempt {
  const Write* write = nullptr;
  int64_t end = 0;  // Where the log ended if the broker appended the batch.
};

bool may_be_appended(const Write& write) {
  return !write.is_dropped &&
         (write.took_effect() || has_error(write, kafka::ErrorCode::RequestTimedOut) ||
          has_error(write, kafka::ErrorCode::NotEnoughReplicasAfterAppend));
}

bool is_still_stored(const Logs& logs, const Attempt& attempt, const Write& again) {
  const Write& first = *attempt.write;
  if (is_same_broker(first, again)) {
    return may_be_appended(first) && again.offset >= first.count;
  }
  // A leader that is replaced while it waits for its followers responds NOT_LEADER_OR_FOLLOWER.
  const LogCut* takeover = next_takeover(logs, first);
  return (may_be_appended(first) || has_error(first, kafka::ErrorCode::NotLeaderOrFollower)) &&
         takeover != nullptr && takeover->time_us < again.handled_us &&
         takeover->end != INT64_MAX && takeover->end >= attempt.end;
}

// A retry keeps its first timestamp. KafkaJS and kafka-go set a new one, but keep the batch's records.
int64_t batch_identity(const Traffic& traffic, const Write& write) {
  const Library library = traffic.connection(write).library;
  return library == Library::KafkaJs || library == Library::KafkaGo ? write.count
                                                                    : write.timestamp_ms;
}

// A retry may have more records than the first attempt, but it begins with the same one.
bool is_retry_of(const Write& first, const Write& again) {
  return again.arrived_us > std::max(first.answered_us, first.arrived_us) &&
         (first.answered_us != 0 || first.connection != again.connection) &&
         sample_of(first, 1) == sample_of(again, 1);
}

Diagnosis retry_duplicate(const Write& first, const Write& again, const Bounds& copies) {
  const bool is_failover = !is_same_broker(first, again);
  return Diagnosis("retry-duplicate", problem, "idempotence.md", {first, again})
      .titled("Client {} stored {} twice in {}.", in_backticks(again.client_id),
              amount(copies, "record"), in_backticks(again.topic))
      .saying(
          "{}, but the producer got {} and sent it again. The copy begins at offset {} of "
          "partition {}. The broker recognizes a retry only from an idempotent producer.",
          is_failover ? "The leader changed. The new leader already had a batch"
                      : "The broker appended a batch",
          first.error > 0 ? "an error" : "no response", exactly(again.offset),
          exactly(again.partition))
      .with(Remedy::Idempotence);
}

Diagnosis retry_reordered(const Write& first, const Write& overtaking, const Write& again) {
  return Diagnosis("retry-reordered", info, "idempotence.md", {first, overtaking, again})
      .titled("Client {} stored records of {} out of order.", in_backticks(again.client_id),
              in_backticks(again.topic))
      .saying(
          "A batch failed, and a later one got offset {} of partition {} before the retry got "
          "offset {}. The broker keeps the order of retries only for an idempotent producer.",
          exactly(overtaking.offset), exactly(again.partition), exactly(again.offset))
      .with(Remedy::Idempotence);
}

std::optional<Diagnosis> unsafe_retry(const Traffic& traffic, const Writes& writes,
                                      const Logs& logs) {
  std::map<std::pair<int32_t, int64_t>, std::vector<Attempt>>
      attempts;                                          // by partition and identity
  std::map<std::pair<uint64_t, int32_t>, int64_t> ends;  // by connection and partition
  std::map<int32_t, const Write*> stored;                // The latest stored write, by partition.
  std::optional<Diagnosis> one;
  int64_t copies = 0;
  for (const Write* write : writes) {
    if (write->is_idempotent || write->acks == 0 || writes.back()->is_idempotent) {
      continue;
    }
    auto& earlier = attempts[{write->partition, batch_identity(traffic, *write)}];
    const Write* previous =
        write->offset >= 0 ? std::exchange(stored[write->partition], write) : nullptr;
    const auto settles = [&](const Attempt& attempt) {
      const Write& first = *attempt.write;
      if (write->offset < 0 || !is_retry_of(first, *write) ||
          (first.timestamp_ms != write->timestamp_ms &&
           traffic.connection(first).client != traffic.connection(*write).client)) {
        return false;
      }
      if (is_still_stored(logs, attempt, *write)) {
        copies += std::min(first.count, write->count);
        one = retry_duplicate(first, *write,
                              counted(copies, is_same_broker(first, *write) && traffic.is_whole() &&
                                                  traffic.has_all_batches(first.topic)));
      } else if (copies == 0 && previous != nullptr && previous->frame > first.frame &&
                 previous->timestamp_ms >= first.timestamp_ms &&
                 (previous->connection == first.connection ||
                  previous->connection == write->connection)) {
        one = retry_reordered(first, *previous, *write);
      }
      return true;
    };
    std::erase_if(earlier, settles);
    if (!write->is_acknowledged()) {
      int64_t& end = ends[{write->connection, write->partition}];
      const int64_t own_end = std::max(end, log_end_before(logs, *write)) + write->count;
      end = may_be_appended(*write) ? own_end : end;
      earlier.push_back({write, own_end});
    }
  }
  return one;
}

std::optional<Diagnosis> acknowledged_then_lost(const Traffic& traffic, const Writes& writes,
                                                const Logs& logs) {
  int64_t lost = 0;
  bool is_exact = traffic.is_whole() && traffic.has_all_batches(writes[0]->topic);
  const Write* shown = nullptr;
  std::string truncation;
  for (const Write* write : writes) {
    const Place place(write->topic, write->partition);
    bool is_lost = false;
    for (const LogCut& cut : all_at(logs.cuts, place)) {
      if (write->is_acknowledged() && cut.time_us > write->handled_us && cut.end <= write->offset &&
          cut.is_takeover == (cut.node != write->node)) {
        is_lost = true;
        truncation = cut.is_takeover
                         ? truncation
                         : sentence(" Node {} has since truncated {}.", exactly(cut.node),
                                    amount(exactly(cut.removed), "offset"));
      }
    }
    if (is_lost) {
      lost += write->count;
      is_exact &= traffic.connection(*write).has_recorded_end;
      shown = shown != nullptr && shown->acks == write->acks ? shown : write;
    }
  }
  if (shown == nullptr) {
    return std::nullopt;
  }
  return Diagnosis("acknowledged-then-lost", problem, "acks.md", {*shown})
      .titled("The topic {} lost {} of client {}.", in_backticks(shown->topic),
              amount(counted(lost, is_exact), "acknowledged record"),
              in_backticks(shown->client_id))
      .saying(
          "Node {} acknowledged offset {} of partition {}, but the next leader did not have it.{} "
          "{}",
          exactly(shown->node), exactly(shown->offset), exactly(shown->partition), truncation,
          shown->acks == 1 ? "With `acks=1`, the leader responds before a follower has the record."
                           : "The producer used `acks=all`, which waits only for the replicas that "
                             "are in sync at that time.")
      .with(shown->acks == 1 ? Remedy::AcksAll : Remedy::None)
      .past_if(shown->acks == 1 && writes.back()->acks == -1);
}

// A killed broker loses the last 50 ms of its recording, and with them the proof of a loss.
std::optional<Diagnosis> possible_loss(const Traffic& traffic, const Writes& writes,
                                       const Logs& logs) {
  for (const Write* write : writes | std::views::reverse) {
    if (write->acks == -1) {
      break;
    }
    const LogCut* takeover = next_takeover(logs, *write);
    if (takeover != nullptr && takeover->node != write->node && traffic.has_all_since(*write) &&
        write->took_effect() && !traffic.connection(*write).has_recorded_end &&
        all_at(logs.last_role_us, broker_start_of(write->connection)) <
            std::max(write->arrived_us, takeover->time_us - second_us)) {
      return Diagnosis("possible-loss", info, "acks.md", {*write})
          .titled("The topic {} may have lost the last records that node {} received.",
                  in_backticks(write->topic), exactly(write->node))
          .saying(
              "That leader of partition {} failed while client {} was connected with `acks={}`, "
              "which does not wait for followers. When the node returns, it truncates whatever "
              "node {} does not have.",
              exactly(write->partition), in_backticks(write->client_id), exactly(write->acks),
              exactly(takeover->node))
          .with(Remedy::AcksAll);
    }
  }
  return std::nullopt;
}

Diagnosis log_truncated(const Traffic& traffic, const Place& place, const LogCut& cut) {
  const std::vector<Write>& writes = all_at(traffic.writes, place.first);
  const Write* last = nullptr;
  for (const Write& write : writes) {
    last =
        write.partition == place.second && write.node == cut.node && write.arrived_us < cut.time_us
            ? &write
            : last;
  }
  const bool is_loss = last != nullptr && last->acks != -1 &&
                       (last->offset < 0 || last->offset + last->count > cut.end);
  return Diagnosis("log-truncated", is_loss, "failover.md",
                   {last != nullptr ? traffic.model.fact_of(traffic.exchange(*last))
                                    : Fact{.arrived_us = cut.time_us}},
                   place.first)
      .titled("Node {} truncated {} of {}, which the new leader did not have.", exactly(cut.node),
              amount(exactly(cut.removed), "offset"), in_backticks(place.first))
      .saying(
          "They began at offset {} of partition {}.{}", exactly(cut.end), exactly(place.second),
          is_loss
              ? sentence(" Client {} wrote with `acks={}`, so it does not know that they are lost.",
                         in_backticks(last->client_id), exactly(last->acks))
              : "")
      .with(is_loss ? Remedy::AcksAll : Remedy::None)
      // Every failover may truncate writes that still waited for `acks=all`. Their producer retries.
      .past_if(traffic.is_before_deletion(place.first, cut.time_us) ||
               (last != nullptr && last->acks == -1) ||
               (is_loss && writes.back().acks == -1 &&
                client_name(writes.back()) == client_name(*last)));
}

}  // namespace

void diagnose_durability(const Traffic& traffic, Diagnoses& found) {
  const Logs logs = logs_of(traffic);
  for (const auto& [topic, all] : traffic.writes) {
    for (const auto& [name, writes] : by_producer(all)) {
      for (const auto find : {unsafe_retry, acknowledged_then_lost, possible_loss}) {
        if (const auto one = find(traffic, writes, logs)) {
          found.emplace_back(*one).topic = topic;
        }
      }
    }
  }
  for (const auto& [place, cuts] : logs.cuts) {
    const auto last =
        std::find_if(cuts.rbegin(), cuts.rend(), [](const LogCut& cut) { return cut.removed > 0; });
    if (last != cuts.rend()) {
      found.push_back(log_truncated(traffic, place, *last));
    }
  }
}

}  // namespace kraftlab::diagnoses
