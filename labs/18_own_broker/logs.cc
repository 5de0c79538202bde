#include "labs/18_own_broker/logs.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "labs/18_own_broker/hex_dump.h"
#include "labs/grader/verdict/check.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

namespace batch = kafka::batch;

constexpr size_t remembered_batches = 5;
constexpr int64_t earliest_timestamp = -2;

Message unknown_partition_advice() {
  return msg("this topic or partition is not in TOPICS; do not create it");
}

// Returns the position of the first wrong byte in `got`, or npos. A batch's leader epoch is not
// compared, because a broker may set it.
size_t first_difference(std::string_view got, std::string_view wanted) {
  size_t batch_at = 0;
  size_t next_at = 0;
  for (size_t at = 0; at < got.size(); ++at) {
    if (at == wanted.size()) {
      return at;
    }
    if (at == next_at) {
      batch_at = at;
      next_at += batch::bytes_before_length_counts +
                 static_cast<size_t>(number_at(wanted, at + batch::length, sizeof(int32_t)));
    }
    const bool is_epoch =
        at >= batch_at + batch::partition_leader_epoch && at < batch_at + batch::magic;
    if (got[at] != wanted[at] && !is_epoch) {
      return at;
    }
  }
  return std::string_view::npos;
}

// Describes the first byte in which the broker's batches differ from the correct ones.
struct Difference {
  Message saw;
  Message dump;
  bool is_base_offset = false;
};

Difference describe_difference(const Message& heading, std::string_view got,
                               std::string_view wanted, size_t at) {
  const Fields fields = batch_fields(got);
  if (at >= wanted.size()) {
    return {msg("it has {} after the last batch", plural("{} byte", "{} bytes", got.size() - at)),
            hex_dump(heading, got, fields.all, at, msg("this is surplus"))};
  }
  const Fields right = batch_fields(wanted);
  const Field& field = *std::ranges::find_if(
      right.all.parts, [&](const Field& one) { return at < one.at + one.size; });
  const bool is_number = field.kind == Field::Kind::Number && field.at + field.size <= got.size();
  const size_t from = at < field.at + sizeof(int64_t) ? field.at : at;
  const auto should_be =
      wanted.substr(from, std::min(sizeof(int64_t), field.at + field.size - from));
  return {is_number ? msg("{} at byte {} is {}, not {}", field.name, field.at,
                          number_at(got, field.at, field.size), field.number)
                    : msg("byte {} is not what the producer sent", at),
          hex_dump(heading, got, fields.all, at, msg("should be {}", to_hex(should_be))),
          field.name == "base_offset"};
}

}  // namespace

Logs::Logs(const Topics& topics) {
  for (const auto& [topic, count] : topics) {
    for (int64_t index = 0; index < count; ++index) {
      logs_[{topic, index}] = {};
    }
  }
}

void Logs::note_restart() {
  has_restarted_ = true;
  for (auto& [partition, log] : logs_) {
    log.end_at_restart = log.end;
  }
}

void Logs::note_torn_batch(const std::string& partition) {
  for (auto& [place, log] : logs_) {
    log.was_torn |= place.name() == partition;
  }
}

Message Logs::offset_advice(const Log& log) {
  if (log.was_torn) {
    return msg(
        "the file ended with a torn batch. Count only whole batches, and truncate the file "
        "after the last one");
  }
  return log.end_at_restart > 0
             ? msg("the log had {} before the kill. Read the file when your broker starts",
                   plural("{} record", "{} records", log.end_at_restart))
             : msg("each partition has its own log end offset, which grows by last_offset_delta + "
                   "1 "
                   "with each batch");
}

Logs::Append Logs::append(Log& log, Batch batch) {
  int64_t next_sequence = 0;
  size_t looked_at = 0;
  for (const Batch& earlier : log.batches | std::views::reverse) {
    if (batch.producer_id < 0 || earlier.producer_id != batch.producer_id ||
        earlier.producer_epoch != batch.producer_epoch) {
      continue;
    }
    if (++looked_at == 1) {
      next_sequence = earlier.base_sequence + earlier.count;
    }
    if (looked_at <= remembered_batches && earlier.base_sequence == batch.base_sequence &&
        earlier.count == batch.count) {
      return {ErrorCode::None, earlier.base_offset,
              earlier.base_offset < log.end_at_restart
                  ? msg("this repeats the batch of frame {}, from before the kill. Restore each "
                        "producer's last five batches from the log",
                        earlier.frame)
                  : msg("this repeats the batch of frame {}, one of the producer's last five. Do "
                        "not append it again; answer with its first offset",
                        earlier.frame)};
    }
  }
  if (batch.producer_id >= 0 && batch.base_sequence != next_sequence) {
    return {ErrorCode::OutOfOrderSequenceNumber, -1,
            msg("the batch has the base_sequence {}, but {} comes next, and it is none of the last "
                "five. Do not append it",
                batch.base_sequence, next_sequence)};
  }
  Append result{ErrorCode::None, log.end, offset_advice(log)};
  if (batch.producer_id >= 0) {
    result.advice =
        msg("the batch is new: producer {} with epoch {} is at sequence {} here. Keep the "
            "sequences by partition, producer id and epoch",
            batch.producer_id, batch.producer_epoch, next_sequence);
  }
  batch.base_offset = log.end;
  batch.bytes.replace(0, sizeof(int64_t), number_bytes(log.end, sizeof(int64_t)));
  log.end += batch.count;
  log.batches.push_back(std::move(batch));
  return result;
}

void Logs::take_request(const Request& request) {
  if (request.key == ApiKey::Fetch) {
    for (const auto& [partition, log] : logs_) {
      ends_when_asked_[{request.frame, partition}] = log.acknowledged_end;
    }
  }
  if (request.key != ApiKey::Produce) {
    return;
  }
  for_each_partition(request.body["topic_data"], [&](const Partition& partition, const Field& one) {
    const std::string& bytes = one["records"].text;
    const auto log = logs_.find(partition);
    appends_[{request.frame, partition}] =
        log == logs_.end()
            ? Append{ErrorCode::UnknownTopicOrPartition, -1, unknown_partition_advice()}
            : append(log->second,
                     {.bytes = bytes,
                      .count = number_at(bytes, batch::last_offset_delta, sizeof(int32_t)) + 1,
                      .producer_id = number_at(bytes, batch::producer_id, sizeof(int64_t)),
                      .producer_epoch = number_at(bytes, batch::producer_epoch, sizeof(int16_t)),
                      .base_sequence = number_at(bytes, batch::base_sequence, sizeof(int32_t)),
                      .frame = request.frame});
  });
}

void Logs::check_produce(Answer& answer) {
  const Request& request = answer.request();
  answer.match_partitions(
      request.body["topic_data"], answer["responses"],
      [&](const Partition& partition, const Field& asked, const Field& got) {
        const Append& wanted = appends_.at({request.frame, partition});
        if (answer.expect(got["error_code"], wanted.error, wanted.advice) &&
            answer.expect(got["base_offset"], wanted.base_offset, wanted.advice) &&
            wanted.error == ErrorCode::None) {
          answer.expect(got["log_append_time_ms"], -1);
          int64_t& end = logs_.at(partition).acknowledged_end;
          end = std::max(
              end, wanted.base_offset + 1 +
                       number_at(asked["records"].text, batch::last_offset_delta, sizeof(int32_t)));
        }
      });
  answer.expect(answer["throttle_time_ms"], 0);
}

void Logs::check_list_offsets(Answer& answer) const {
  answer.match_partitions(
      answer.request().body["topics"], answer["topics"],
      [&](const Partition& partition, const Field& asked, const Field& got) {
        const auto log = logs_.find(partition);
        if (log == logs_.end()) {
          answer.expect(got["error_code"], ErrorCode::UnknownTopicOrPartition,
                        unknown_partition_advice());
          answer.expect(got["offset"], -1);
          return;
        }
        answer.expect(got["error_code"], ErrorCode::None);
        if (asked["timestamp"].number == earliest_timestamp) {
          answer.expect(got["offset"], 0, msg("the timestamp -2 asks for the earliest offset"));
        } else {
          answer.expect(got["offset"], log->second.end,
                        has_restarted_ ? offset_advice(log->second)
                                       : msg("the timestamp -1 asks for the log end offset: the "
                                             "offset that the next record gets"));
        }
      });
}

bool Logs::has_nothing_for(const Request& fetch) const {
  bool has_nothing = true;
  for_each_partition(fetch.body["topics"], [&](const Partition& partition, const Field& asked) {
    const auto log = logs_.find(partition);
    has_nothing &= log != logs_.end() && asked["fetch_offset"].number == log->second.end;
  });
  return has_nothing;
}

void Logs::check_records(Answer& answer, const Partition& partition, const Field& asked,
                         const Field& got) const {
  const Field& records = got["records"];
  const int64_t offset = asked["fetch_offset"].number;
  std::string wanted;
  size_t first_size = 0;
  const auto limit = static_cast<size_t>(asked["partition_max_bytes"].number);
  // The size of the batches that are below the response's high_watermark and fit into `limit`.
  size_t fitting_size = 0;
  for (const Batch& one : logs_.at(partition).batches) {
    if (one.base_offset + one.count > offset) {
      first_size = wanted.empty() ? one.bytes.size() : first_size;
      wanted += one.bytes;
      if (one.base_offset < got["high_watermark"].number && wanted.size() <= limit) {
        fitting_size = wanted.size();
      }
    }
  }
  const Message expected =
      msg("records has the batches of {}, from the one that contains offset {}", partition.name(),
          offset);
  const Message start_advice = msg(
      "begin with the batch whose last offset is at least fetch_offset, and send it as it is in "
      "the file");
  const Message next_advice =
      msg("add whole batches in their order while all of them together fit into "
          "partition_max_bytes. Stop at the first one that does not fit");
  if (const size_t at = first_difference(records.text, wanted); at != std::string_view::npos) {
    const Difference difference = describe_difference(
        msg("The field records in your answer to {}:", answer.name()), records.text, wanted, at);
    Finding finding = fail_with({.expected = expected,
                                 .saw = joined({answer.name(), difference.saw}, ": "),
                                 .advice = at < first_size ? start_advice : next_advice},
                                true);
    finding.bytes = difference.dump;
    answer.object(std::move(finding));
  } else if (offset < got["high_watermark"].number && records.text.size() < first_size) {
    answer.object(records, expected,
                  msg("records has {}, but the first batch has {}", value_of(records), first_size),
                  first_size > limit
                      ? msg("always send the first batch whole, even if it is larger "
                            "than partition_max_bytes")
                      : start_advice);
  } else if (records.text.size() > std::max(limit, first_size)) {
    answer.object(records, msg("records has one batch, or at most {} bytes", limit),
                  msg("records has several batches, with {}", value_of(records)),
                  msg("after the first batch, add only those that fit into partition_max_bytes"));
  } else if (fitting_size > 0 && records.text.size() != fitting_size) {
    answer.object(
        records, expected,
        msg("records has {}, but the batches that fit have {}", value_of(records), fitting_size),
        next_advice);
  }
}

void Logs::check_fetch(Answer& answer, bool must_wait) const {
  const Request& request = answer.request();
  bool is_empty = true;
  answer.expect(answer["throttle_time_ms"], 0);
  answer.match_partitions(
      request.body["topics"], answer["responses"],
      [&](const Partition& partition, const Field& asked, const Field& got) {
        is_empty &= got["error_code"].number == 0 && got["records"].text.empty();
        const auto expect_no_log = [&] {
          answer.expect(got["high_watermark"], -1);
          answer.expect(got["last_stable_offset"], -1);
        };
        const auto found = logs_.find(partition);
        if (found == logs_.end()) {
          answer.expect(got["error_code"], ErrorCode::UnknownTopicOrPartition,
                        unknown_partition_advice());
          expect_no_log();
          return;
        }
        const Log& log = found->second;
        const int64_t offset = asked["fetch_offset"].number;
        const bool is_inside = offset >= 0 && offset <= log.end;
        if (!answer.expect(
                got["error_code"], is_inside ? ErrorCode::None : ErrorCode::OffsetOutOfRange,
                msg("fetch_offset is {}. The valid offsets are 0 to {}, including the log "
                    "end offset",
                    offset, log.end)) ||
            !is_inside) {
          expect_no_log();
          return;
        }
        const Field& watermark = got["high_watermark"];
        if (watermark.number < ends_when_asked_.at({request.frame, partition}) ||
            watermark.number > log.end) {
          answer.expect(
              watermark, log.end,
              has_restarted_ ? offset_advice(log) : msg("high_watermark is the log end offset"));
        }
        answer.expect(got["last_stable_offset"], watermark.number);
        if (got["aborted_transactions"].number > 0) {
          answer.expect(got["aborted_transactions"], 0);
        }
        check_records(answer, partition, asked, got);
      });
  const int64_t waited_ms = (answer.time_us() - request.time_us) / 1000;
  const int64_t wait_ms = request.body["max_wait_ms"].number;
  if (must_wait && is_empty && waited_ms < wait_ms / 2) {
    answer.object(
        answer["responses"],
        msg("an answer without records comes only after max_wait_ms, here {} ms", wait_ms),
        msg("it has no records, and came after {} ms", waited_ms),
        msg("wait for an append or for max_wait_ms, and then read the partitions again"));
  }
}

void Logs::check_producer_id(Answer& answer) {
  const Field& id = answer["producer_id"];
  answer.expect(answer["throttle_time_ms"], 0);
  answer.expect(answer["error_code"], ErrorCode::None);
  answer.expect(answer["producer_epoch"], 0);
  if (id.number < 0) {
    answer.reject(id, msg("0 or higher"));
  }
  if (const auto [known, is_new] = producer_ids_.emplace(id.number, answer.request().frame);
      !is_new) {
    answer.object(id, msg("a producer_id that no other producer has"),
                  msg("producer_id is {}, as in the answer to frame {}", id.number, known->second),
                  has_restarted_
                      ? msg("write the next producer id to a file before you answer, and read it "
                            "when your broker starts")
                      : msg("two producers with one id look like retries of each other; count up"));
  }
  last_producer_id_ = id.number;
}

std::optional<Finding> Logs::check_file(const Note& file) const {
  const auto found =
      std::ranges::find(logs_, file.name, [](const auto& one) { return one.first.name(); });
  if (found == logs_.end() || found->second.batches.empty()) {
    return std::nullopt;
  }
  const Log& log = found->second;
  std::string wanted;
  for (const Batch& one : log.batches) {
    wanted += one.bytes;
  }
  const std::string path = file.name + "/00000000000000000000.log";
  Failure failure{.expected = msg("{} has the {} that you have acknowledged, up to frame {}", path,
                                  plural("{} batch", "{} batches", log.batches.size()),
                                  log.batches.back().frame)};
  Message dump;
  if (const size_t at = first_difference(file.bytes, wanted); at != std::string_view::npos) {
    const Difference difference =
        describe_difference(msg("Your file {}:", path), file.bytes, wanted, at);
    failure.saw = difference.saw;
    dump = difference.dump;
    failure.advice = log.was_torn ? offset_advice(log)
                     : difference.is_base_offset
                         ? msg("append each batch, with its base offset in its first 8 bytes")
                         : msg("store each accepted batch once, as it came, and nothing else");
  } else if (file.number < 0) {
    failure.saw = msg("LOG_DIR has no such file");
    failure.advice = msg("records in memory die with the process. Append each batch to this file");
  } else if (file.bytes.size() < wanted.size()) {
    failure.saw = msg("after your answer, the file has {} of {} bytes", file.number, wanted.size());
    failure.advice = msg("write the batch and flush the file's buffer before you answer");
  } else {
    return std::nullopt;
  }
  Finding finding = fail_with(std::move(failure), true);
  finding.bytes = dump;
  finding.witness = {log.batches.back().frame};
  return finding;
}

}  // namespace kraftlab::own_broker
