// Lab 05, the rules: the learner decodes a partition's segment files and sends their records to a
// topic. The files are made here, from the seed; the rules make them again to know what is right.
//
// The note they teach: labs/05_segments/README.md.
#include "labs/05_segments/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/course/tool_shelf.h"
#include "labs/grader/verdict/check.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

constexpr std::string_view topic_name = "decoded";
constexpr int segment_count = 3;
constexpr int batches_each = 4;

struct LogRecord {
  int64_t offset;
  std::string value;
  Message place;  // "00000000000000000000.log, the batch at byte 210 (gzip)"
};

// A partition's files, and what a reader has to make of them.
struct MadeLog {
  BinaryFiles files;
  std::vector<LogRecord> intact;
  std::vector<LogRecord> broken;  // of the batch whose checksum is wrong
};

struct Batch {
  kafka::Bytes bytes;
  std::vector<LogRecord> records;
};

// The batch at `offset`: some records, now and then a gap as compaction leaves it.
Batch make_batch(WordMaker& make, int64_t& offset, bool compressed, const Message& place) {
  kafka::BatchBuilder builder({.base_offset = offset,
                               .partition_leader_epoch = 0,
                               .codec = compressed ? kafka::Codec::Gzip : kafka::Codec::None});
  Batch batch;
  const uint64_t count = make.number(3, 7);
  for (uint64_t i = 0; i < count; ++i) {
    const std::string value =
        fmt::format("{} pays {} to {}", make.word(7), make.number(1, 9000), make.word(9));
    builder.add_at(offset, 1'700'000'000'000 + offset, std::nullopt, kafka::bytes_of(value));
    batch.records.push_back(
        {offset, value, compressed ? joined({place, verbatim("(gzip)")}, " ") : place});
    offset += i + 1 < count && make.number(0, 5) == 0 ? 2 : 1;
  }
  batch.bytes = builder.build();
  return batch;
}

MadeLog make_log(uint64_t seed) {
  WordMaker make(seed);
  MadeLog log;
  const auto broken_at = static_cast<int>(make.number(1, segment_count * batches_each - 2));
  int64_t offset = 0;
  for (int segment = 0; segment < segment_count; ++segment) {
    const std::string name = fmt::format("{:020}.log", offset);
    std::string& file = log.files["orders-0/" + name];
    for (int i = 0; i < batches_each; ++i) {
      const int number = segment * batches_each + i;
      Batch batch = make_batch(make, offset, number != broken_at && i % 2 == 1,
                               msg("{}, the batch at byte {}", name, file.size()));
      const bool is_last = number + 1 == segment_count * batches_each;
      if (number == broken_at) {
        batch.bytes[batch.bytes.size() - 3] ^= 0x20;  // a letter of the last value
        batch.records.back().value[batch.records.back().value.size() - 2] ^= 0x20;
      }
      if (is_last) {
        batch.bytes.resize(batch.bytes.size() - make.number(5, 20));  // torn by a crash
      }
      file.append(reinterpret_cast<const char*>(batch.bytes.data()), batch.bytes.size());
      auto& kept = number == broken_at || is_last ? log.broken : log.intact;
      kept.insert(kept.end(), batch.records.begin(), batch.records.end());
    }
  }
  return log;
}

BinaryFiles make_files(uint64_t seed) {
  return make_log(seed).files;
}

RunData make_data(uint64_t seed) {
  RunData data{.lab = "05", .seed = seed};
  for (const auto& [name, bytes] : make_files(seed)) {
    data.lists["segments"].push_back(name);
  }
  data.topics = {{.name = std::string(topic_name)}};
  return data;
}

std::string key_of(const StoredRecord& record) {
  return record.key.value_or("null");
}

// The tool that was to do the program's work; empty: none.
std::string hidden_tool(const Model& model) {
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(hidden_tool_deed)) {
      return deed.text.substr(std::string_view(hidden_tool_deed).size());
    }
  }
  return {};
}

Finding values_are_records(const Model& model) {
  const MadeLog log = make_log(model.run.seed);
  std::set<std::string> known;
  for (const auto* records : {&log.intact, &log.broken}) {
    for (const LogRecord& record : *records) {
      known.insert(record.value);
    }
  }
  const Message expected = msg("each value in decoded is the value of one record");
  const auto stored = stored_records(model, topic_name);
  const std::string tool = hidden_tool(model);
  if (stored.empty() && !tool.empty()) {
    return fail_with(
        {msg("your program decodes the segments itself, and sends records to decoded"),
         msg("decoded is empty; the program called {}, which this lab hides from it", tool),
         msg("read the bytes of the files in your own code. In your shell, the tool works: compare "
             "your result with what it prints"),
         {}});
  }
  if (stored.empty()) {
    const auto sent = sent_records(model, topic_name);
    return fail_with({expected,
                      sent.empty() ? msg("decoded is empty")
                                   : msg("no record is acknowledged; of the first, {}",
                                         fate_of(sent, sent.front().value.value_or(""))),
                      msg("send one record to decoded for each record that you find in the files"),
                      {}});
  }
  for (const StoredRecord& record : stored) {
    if (!known.contains(record.value.value_or(""))) {
      return fail_with({expected,
                        msg("frame {}: {} is not the value of a record", record.frame,
                            shown(record.value.value_or(""))),
                        msg("a segment is a series of batches, not text. A batch is a 61-byte "
                            "header, then the records, maybe compressed"),
                        {}});
    }
  }
  return pass_with(expected,
                   plural("{} record, each known", "{} records, each known", stored.size()));
}

Finding checksums_are_checked(const Model& model) {
  const MadeLog log = make_log(model.run.seed);
  const auto decoded = by_value(stored_records(model, topic_name));
  const Message expected =
      msg("no record of the batch whose CRC32C is wrong, and none of the batch that is cut short");
  for (const LogRecord& record : log.broken) {
    if (const auto found = decoded.find(record.value); found != decoded.end()) {
      return fail_with(
          {expected,
           msg("frame {}: {} is in decoded; it comes from {}", found->second[0].frame,
               shown(record.value), record.place),
           msg("calculate the CRC32C from byte 21 of the batch to its end, and compare it with the "
               "number at byte 17. If they differ, leave out the whole batch"),
           {}});
    }
  }
  return pass_with(expected, msg("the damaged batch and the one that is cut short were left out"));
}

Finding offsets_are_right(const Model& model) {
  const Message expected = msg("each record's key is its offset: base offset plus delta");
  const auto decoded = by_value(stored_records(model, topic_name));
  for (const LogRecord& record : make_log(model.run.seed).intact) {
    const auto found = decoded.find(record.value);
    if (found != decoded.end() && key_of(found->second[0]) != std::to_string(record.offset)) {
      return fail_with({expected,
                        msg("frame {}: {} has the key {}, but its offset is {}; it comes from {}",
                            found->second[0].frame, shown(record.value),
                            shown(key_of(found->second[0])), record.offset, record.place),
                        msg("a record stores only its distance from the base offset of its batch. "
                            "Add the two; do not count, because offsets may have gaps"),
                        {}});
    }
  }
  return pass_with(expected, msg("every offset is right"));
}

Finding nothing_is_missing(const Model& model) {
  const MadeLog log = make_log(model.run.seed);
  const auto decoded = by_value(stored_records(model, topic_name));
  const Message expected =
      msg("the {} records of all intact batches, each once", log.intact.size());
  size_t missing = 0;
  const LogRecord* first = nullptr;
  for (const LogRecord& record : log.intact) {
    if (!decoded.contains(record.value)) {
      first = first == nullptr ? &record : first;
      ++missing;
    }
  }
  if (first != nullptr) {
    return fail_with(
        {expected,
         msg("{} records are missing; the first is at offset {}, in {}", missing, first->offset,
             first->place),
         msg("read all segment files. After a damaged batch, use its length to find the next one"),
         {}});
  }
  for (const auto& [value, places] : decoded) {
    if (places.size() > 1) {
      return fail_with({expected,
                        msg("{} was sent {} times", shown(value), places.size()),
                        msg("send each record once"),
                        {}});
    }
  }
  return pass_with(expected, plural("{} record", "{} records", decoded.size()));
}

constexpr Rule lab_rules[] = {
    {"05.1", msgid("the program decodes records"),
     msgid("A segment is a series of record batches: the bytes that a producer sent, and\n"
           "that a consumer will fetch. `strings` shows parts of them, because values are\n"
           "often text. It does not know where a value ends, and it cannot read compressed\n"
           "batches. kafka-dump-log.sh can, so this lab hides it from your program. In your\n"
           "own shell it works.\n"
           "Read on: protocol/record_batch.h, notes/log_on_disk.md"),
     values_are_records},
    {"05.2", msgid("damaged batches are left out"),
     msgid("Disks and crashes damage files. Each batch has a checksum, the CRC32C of its own\n"
           "bytes. If the checksum is wrong, the batch is damaged, and no record in it can\n"
           "be trusted. A crash can also cut the last batch short. When a broker restarts,\n"
           "it removes such a batch.\n"
           "Read on: protocol/crc32c.h, broker/core/log/recovery.cc"),
     checksums_are_checked},
    {"05.3", msgid("offsets are base plus delta"),
     msgid("A batch stores its base offset once. Each record stores its distance from the\n"
           "base offset. So the broker assigns offsets to a whole batch by writing eight\n"
           "bytes. The records and the checksum stay as the producer sent them.\n"
           "Read on: protocol/record_batch.h"),
     offsets_are_right},
    {"05.4", msgid("all segments are read, and compressed batches too"),
     msgid("A partition is a folder of segments. Each file is named after the first offset\n"
           "in it. The low three bits of a batch's attributes say how its records are\n"
           "compressed. The header of a batch is never compressed.\n"
           "Read on: broker/core/log/segment.h, notes/log_on_disk.md"),
     nothing_is_missing},
};

}  // namespace

LabCode segments_lab() {
  return {"05", make_data, lab_rules, make_files};
}

}  // namespace kraftlab
