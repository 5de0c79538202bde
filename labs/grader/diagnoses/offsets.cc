// Where a consumer starts, stops and commits: started-at-end, already-committed, no-commits,
// commit-off-by-one, offset-out-of-range and open-transaction.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "broker/base/shell_quote.h"
#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/terms.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

// A group, or a client without one, and its readings of one topic.
struct Reader {
  const Traffic& traffic;
  const std::string& topic;
  const std::map<int32_t, std::deque<Reading>>& partitions;

  const Reading& any() const { return partitions.begin()->second.back(); }
  const std::string& group() const { return any().group; }
  bool has_members() const { return traffic.groups.contains(group()); }
  std::string name() const {
    return group().empty() ? "Client " + in_backticks(any().first().client_id)
                           : "Group " + in_backticks(group());
  }
  const std::vector<const Commit*>& commits(int32_t partition) const {
    return all_at(traffic.commits, {group(), {topic, partition}});
  }
  bool has_commits() const {
    return std::ranges::any_of(partitions, [&](auto& one) { return !commits(one.first).empty(); });
  }
  bool gets_records() const {
    return std::ranges::any_of(partitions,
                               [](auto& one) { return one.second.back().delivery != nullptr; });
  }
  // Its offset was reset to before the start of this reading.
  bool was_reset(const Reading& reading) const {
    const auto& all = commits(reading.first().partition);
    return !all.empty() && all.back()->frame > reading.first().frame &&
           all.back()->offset < reading.first().offset;
  }
  std::string reset_command() const {
    return fmt::format(
        "kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group={} --topic={} "
        "--reset-offsets --to-earliest --execute",
        kafka::shell_quoted(told(group())), kafka::shell_quoted(told(topic)));
  }
};

// The console consumer makes up a group for each run.
bool is_console_group(const std::string& group) {
  return group.starts_with("console-consumer-");
}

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

std::optional<Diagnosis> started_at_end(const Reader& reader) {
  int64_t skipped = 0;
  const Reading* shown = nullptr;
  for (const auto& [partition, readings] : reader.partitions) {
    const auto start = std::find_if(readings.rbegin(), readings.rend(), [](const Reading& one) {
      return one.is_from_end && one.committed < 0;
    });
    if (start != readings.rend() && !has_gone_back(reader, *start)) {
      const int64_t before = records_before(reader.traffic, *start);
      skipped += before;
      shown = before > 0 ? &*start : shown;
    }
  }
  if (shown == nullptr) {
    return std::nullopt;
  }
  const bool needs_reset = reader.has_commits() && !is_console_group(reader.group());
  const bool has_gaps =  // a transaction's marker takes an offset, and compaction leaves gaps
      reader.traffic.setting(reader.topic, "cleanup.policy").contains("compact") ||
      std::ranges::any_of(all_at(reader.traffic.writes, reader.topic),
                          [](const Write& write) { return !write.transactional_id.empty(); });
  return Diagnosis{
      .code = "started-at-end",
      .is_problem = !reader.group().empty() && !reader.gets_records(),
      .proof = shown->start,
      .title = fmt::format("{} skipped {}{} of {}.", reader.name(), has_gaps ? "up to " : "",
                           amount(skipped, "record"), in_backticks(reader.topic)),
      .text = fmt::format(
          "It had no committed offset, and started at the end of partition {} (offset {}). To read "
          "earlier records, use {}{}.{}",
          shown->first().partition, shown->first().offset,
          spelled(reader.traffic, shown->first(), terms::from_earliest),
          reader.group().empty() ? ", or seek to the beginning" : "",
          needs_reset
              ? " The group has committed since then, so stop it and reset its offsets, too."
              : ""),
      .note = "consumer.md",
      .command = needs_reset ? reader.reset_command() : ""};
}

std::optional<Diagnosis> already_committed(const Reader& reader) {
  if (reader.gets_records()) {
    return std::nullopt;
  }
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& last = readings.back();
    if (last.answered != nullptr && last.committed == last.answered->high_watermark &&
        last.committed == last.lowest && !reader.was_reset(last) &&
        records_before(reader.traffic, last) > 0) {
      return Diagnosis{
          .code = "already-committed",
          .is_problem = false,
          .proof = last.start,
          .title = fmt::format("{} resumed at the end of {}, and has received no record.",
                               reader.name(), in_backticks(reader.topic)),
          .text = fmt::format(
              "It had committed offset {} of partition {}, and {} applies only without a committed "
              "offset. To read the records again, use a new {}, or stop the group and reset its "
              "offsets.",
              last.committed, partition,
              spelled(reader.traffic, last.first(), terms::from_earliest),
              spelled(reader.traffic, last.first(), terms::group_id)),
          .note = "offset.md",
          .command = reader.reset_command()};
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> no_commits(const Reader& reader) {
  if (reader.group().empty() || reader.has_commits()) {
    return std::nullopt;
  }
  for (const auto& [partition, readings] : reader.partitions) {
    const Reading& again = readings.back();
    for (const Reading& before : readings) {
      if (before.delivery != nullptr && again.delivery != nullptr &&
          again.committed == before.committed && again.lowest == before.lowest &&
          reader.traffic.connection(before.last()).closed_us < again.first().arrived_us) {
        return Diagnosis{
            .code = "no-commits",
            .is_problem = reader.has_members(),
            .proof = {*before.delivery, again.start.front(), *again.delivery},
            .title = fmt::format("{} fetched the same records of {} again after a restart.",
                                 reader.name(), in_backticks(reader.topic)),
            .text = fmt::format(
                "It committed no offset in between, so it started at offset {} of partition {} "
                "both times. Call {} after you process a record. With auto-commit, close the "
                "consumer before the program exits.",
                again.lowest, partition, spelled(reader.traffic, again.first(), terms::commit)),
            .note = "delivery.md"};
      }
    }
  }
  return std::nullopt;
}

// The offset of the partition's last record, if this response ended with it. Otherwise -1.
int64_t last_record_in(const Traffic& traffic, const Fetch& delivery) {
  const auto response = traffic.response_to(delivery);
  if (delivery.next != delivery.high_watermark ||
      (response.aborted_transactions && !response.aborted_transactions->empty())) {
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
  constexpr int64_t settled_us = 6 * second_us;  // longer than auto-commit's interval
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
        commit.offset != last_record_in(traffic, *reading->delivery)) {
      continue;
    }
    // A program that only stopped early does not commit the offset at which it began.
    const bool is_certain = std::ranges::any_of(commits, [&](const Commit* one) {
      return one->offset == reading->lowest && one->arrived_us > reading->delivery->handled_us;
    });
    return Diagnosis{
        .code = "commit-off-by-one",
        .is_problem = is_certain,
        .proof = {*reading->delivery, commit},
        .title = fmt::format("{} gets the last record of {} again after a restart.", reader.name(),
                             in_backticks(reader.topic)),
        .text = fmt::format(
            "It received offset {0} of partition {1}, and its commit stays at {0}. Either it has "
            "not finished that record, or it commits the record's own offset. A commit names the "
            "next offset to read, so commit the record's offset plus one: {2}.",
            commit.offset, partition, commit.offset + 1),
        .note = "offset.md"};
  }
  return std::nullopt;
}

std::string out_of_range_text(const Fetch& failed, const Fetch* resumed) {
  if (resumed == nullptr) {
    return "Either that offset was deleted, or it is beyond the log end. The consumer has not "
           "continued. Seek to an offset that exists, or reset the group's offsets.";
  }
  if (resumed->offset < failed.offset) {
    return fmt::format(
        "That offset was beyond the log end, so the consumer went back to offset {}. Either the "
        "program chose a wrong offset, or the log was truncated or created again.",
        resumed->offset);
  }
  return fmt::format(
      "Retention or a DeleteRecords request had deleted it. The consumer continued at offset {}, "
      "so it skipped {}. Keep `retention.ms` longer than the longest pause of a consumer.",
      resumed->offset, amount(resumed->offset - failed.offset, "offset"));
}

std::optional<Diagnosis> offset_out_of_range(const Reader& reader) {
  for (const auto& [partition, readings] : reader.partitions) {
    const Fetch* resumed = nullptr;
    for (const Fetch* fetch : readings.back().fetches | std::views::reverse) {
      if (has_error(*fetch, kafka::ErrorCode::OffsetOutOfRange)) {
        return Diagnosis{.code = "offset-out-of-range",
                         .is_problem = !reader.group().empty(),
                         .proof = {*fetch},
                         .title = fmt::format(
                             "{} asked for offset {} of {}, which partition {} did not have.",
                             reader.name(), fetch->offset, in_backticks(reader.topic), partition),
                         .text = out_of_range_text(*fetch, resumed),
                         .note = "retention.md"};
      }
      resumed = fetch;
    }
  }
  return std::nullopt;
}

// By its producer, by a successor, or by its timeout.
bool has_transaction_ended(const Traffic& traffic, const Write& first) {
  bool has_ended = false;
  for (const ProducerInit& init : traffic.model.producer_inits) {
    if (init.transactional_id == first.transactional_id) {
      has_ended = init.frame > first.frame || traffic.age_us(first) / 1000 > init.timeout_ms;
    }
  }
  for (const Exchange& later : std::span(traffic.model.exchanges).subspan(first.frame)) {
    const auto end = request_in<kafka::EndTxnRequest>(later);
    if (end && end->transactional_id == first.transactional_id) {
      return true;
    }
  }
  return has_ended;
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
    if (is_known ? has_transaction_ended(traffic, *first) : !traffic.is_open(*fetch)) {
      continue;
    }
    return Diagnosis{
        .code = "open-transaction",
        .is_problem = is_known && traffic.age_us(*first) > stuck_us,
        .proof = is_known ? std::vector<Fact>{*first, *fetch} : std::vector<Fact>{*fetch},
        .title = fmt::format("{} waits for an open transaction in {}.", reader.name(),
                             in_backticks(reader.topic)),
        .text = fmt::format(
            "The transaction{} began at offset {} of partition {}. A `read_committed` consumer "
            "gets nothing from there on, which holds back {}. Commit or abort the transaction. If "
            "its producer has exited, start it again with the same `transactional.id`, or wait for "
            "`transaction.timeout.ms`.",
            is_known ? " of " + in_backticks(first->transactional_id) : "", position, partition,
            amount(fetch->high_watermark - position, "offset")),
        .note = "transactions.md"};
  }
  return std::nullopt;
}

}  // namespace

void diagnose_offsets(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [topic, readers] : traffic.readings) {
    for (const auto& [name, partitions] : readers) {
      const Reader reader{traffic, topic, partitions};
      for (const auto find : {started_at_end, already_committed, no_commits, commit_off_by_one,
                              offset_out_of_range, open_transaction}) {
        if (auto one = find(reader)) {
          one->topic = topic;
          one->group = reader.group();
          found.push_back(std::move(*one));
        }
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
