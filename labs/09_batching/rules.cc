// Lab 09, the rules: readings that come one after the other, a budget of requests, a deadline for
// each reading. How many requests, how full, in which codec, how old each record was on arrival.
//
// The note they teach: labs/09_batching/README.md.
#include "labs/09_batching/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view topic_name = "readings";
constexpr int64_t gap_ms = 8;
constexpr size_t requests_max = 50;
constexpr int64_t age_max_ms = 1500;
constexpr int64_t patience_ms = 600;  // a start so slow is made good for later
constexpr int64_t clock_ms = 20;      // program and grader have one clock

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "09", .seed = seed};
  const uint64_t count = make.number(260, 290);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["readings"].push_back(
        fmt::format("{{\"sensor\":\"{}\",\"celsius\":{}.{},\"state\":\"in range\"}}", make.word(8),
                    make.number(2, 39), make.number(0, 9)));
  }
  data.topics = {{.name = std::string(topic_name)}};
  data.acts = {{{"GAP_MS", std::to_string(gap_ms)}}};
  return data;
}

bool is_gzip(const std::string& value) {
  return value.starts_with("\x1f\x8b");
}

Finding values_are_readings(const Model& model) {
  const auto& readings = model.run.list("readings");
  const std::set<std::string> known(readings.begin(), readings.end());
  const Message expected = msg("each record's value is one line of readings.txt, unchanged");
  const auto sent = sent_records(model, topic_name);
  for (const SentRecord& record : sent) {
    const std::string value = record.value.value_or("");
    if (!known.contains(value)) {
      return fail_with(
          {expected,
           is_gzip(value)
               ? msg("frame {}: a value of {} bytes is compressed with gzip", record.frame,
                     value.size())
               : msg("frame {}: {} is not a line of the file", record.frame, shown(value)),
           is_gzip(value) ? msg("a small message gets even larger when it is compressed alone. Let "
                                "the client compress whole batches: compression.type")
                          : msg("send each line as one record"),
           {}});
    }
  }
  return pass_with(expected, plural("{} record sent", "{} records sent", sent.size()));
}

Finding all_are_stored(const Model& model) {
  const auto& readings = model.run.list("readings");
  const auto stored = stored_records(model, topic_name);
  const auto missing = missing_from(stored, readings);
  const Message expected = msg("all {} lines of readings.txt, once each", readings.size());
  for (const auto& [reading, places] : by_value(stored)) {
    if (missing.empty() && places.size() > 1) {
      return fail_with({expected,
                        msg("frame {}: {} is at offset {} and again at offset {}", places[1].frame,
                            shown(reading), places[0].offset, places[1].offset),
                        msg("produce each reading once"),
                        {},
                        {as_found(places[0]), as_found(places[1])}});
    }
  }
  if (missing.empty()) {
    return pass_with(expected, msg("all {} are stored", readings.size()));
  }
  return fail_with(
      {expected,
       missing_line(missing, readings.size(), sent_records(model, topic_name)),
       msg("if the client's queue is full, produce() fails at once (ERR__QUEUE_FULL). Call poll(), "
           "and produce the reading again. And flush before the program ends"),
       {}});
}

// The first reading that came too soon after the first of all. A client that keeps to a clock makes
// good for what a slow start took, so the beginning is judged with some patience; the end is not.
std::optional<StoredRecord> first_too_soon(std::vector<StoredRecord> stored) {
  std::ranges::stable_sort(stored, {}, &StoredRecord::timestamp);
  for (size_t i = 0; i < stored.size(); ++i) {
    const auto least = static_cast<int64_t>(i) * gap_ms * 8 / 10;
    const int64_t patience = i + 1 < stored.size() ? patience_ms : 0;
    if (stored[i].timestamp - stored[0].timestamp < least - patience) {
      return stored[i];
    }
  }
  return std::nullopt;
}

Finding readings_keep_their_pace(const Model& model) {
  const auto stored = stored_records(model, topic_name);
  const auto least =
      static_cast<int64_t>(model.run.list("readings").size() - 1) * gap_ms * 8 / 10;
  const Message expected =
      msg("a reading every {} ms: at least {} ms from the first to the last", gap_ms, least);
  for (const StoredRecord& record : stored) {
    if (record.timestamp > record.arrived_us / 1000 + clock_ms) {
      return fail_with(
          {expected,
           msg("frame {}: the timestamp of {} is {} ms later than its arrival", record.frame,
               shown(record.value.value_or("")), record.timestamp - record.arrived_us / 1000),
           msg("do not set timestamps yourself: the client uses the time of your produce call"),
           {}});
    }
  }
  const auto [first, last] = std::ranges::minmax_element(stored, {}, &StoredRecord::timestamp);
  const int64_t took = stored.empty() ? 0 : last->timestamp - first->timestamp;
  Message saw = msg("timestamps {} ms apart", took);
  const auto soon = first_too_soon(stored);
  if (!soon) {
    return pass_with(expected, saw);
  }
  if (took >= least) {
    saw = msg("{}, but in frame {}, {} is only {} ms after the first", saw, soon->frame,
              shown(soon->value.value_or("")), soon->timestamp - first->timestamp);
  }
  return fail_with(
      {expected, saw, msg("wait GAP_MS milliseconds after each reading, as a sensor does"), {}});
}

Finding requests_are_few(const Model& model) {
  std::set<uint64_t> frames;
  const auto sent = sent_records(model, topic_name);
  for (const SentRecord& record : sent) {
    frames.insert(record.frame);
  }
  const Message expected = msg("at most {} Produce requests", requests_max);
  const double mean =
      frames.empty() ? 0.0 : static_cast<double>(sent.size()) / static_cast<double>(frames.size());
  const Message saw = msg("{} requests for {} records: {} in each", frames.size(), sent.size(),
                          fmt::format("{:.1f}", mean));
  if (frames.size() <= requests_max) {
    return pass_with(expected, saw);
  }
  return fail_with({expected,
                    saw,
                    msg("a flush after each record makes one request for each record. Remove it, "
                        "and let batches wait for more records: linger.ms"),
                    {}});
}

Finding batches_are_compressed(const Model& model) {
  const Message expected = msg("compressed batches");
  static constexpr const char* names[] = {"none", "gzip", "snappy", "lz4", "zstd"};
  std::set<std::string> used;
  std::vector<SentRecord> plain;
  const auto sent = sent_records(model, topic_name);
  for (const SentRecord& record : sent) {
    used.insert(names[std::clamp(record.codec, 0, 4)]);
    if (record.codec == 0) {
      plain.push_back(record);
    }
  }
  // A batch of a record or two does not shrink; some clients then send it as it is.
  if (plain.size() * 5 > sent.size()) {
    return fail_with(
        {expected,
         counting("frame {}: this batch is not compressed; {} of {} records are in such batches",
                  plain[0].frame, plain.size(), Count(sent.size())),
         msg("set compression.type: the client compresses the records of a batch as one piece"),
         {}});
  }
  return pass_with(expected, verbatim(fmt::to_string(fmt::join(used, ", "))));
}

Finding nothing_is_late(const Model& model) {
  const auto sent = sent_records(model, topic_name);
  const Message expected =
      msg("no reading is older than {} ms when it reaches the broker", age_max_ms);
  const auto age_ms = [](const SentRecord& record) {
    return record.arrived_us / 1000 - record.timestamp;
  };
  const auto oldest = std::ranges::max_element(sent, {}, age_ms);
  if (oldest == sent.end()) {
    return pass_with(expected, msg("nothing was sent"));
  }
  const Message saw = msg("frame {}: {} was {} ms old", oldest->frame,
                          shown(oldest->value.value_or("")), age_ms(*oldest));
  if (age_ms(*oldest) <= age_max_ms) {
    return pass_with(expected, msg("the oldest: {}", saw));
  }
  return fail_with({expected,
                    saw,
                    msg("a smaller linger.ms means less delay, but more requests. Which value "
                        "meets both limits?"),
                    {}});
}

constexpr Rule lab_rules[] = {
    {"09.1", msgid("each record is one reading"),
     msgid("Compression works on text that repeats itself. A hundred similar messages\n"
           "compress well; a single message does not. So Kafka's clients compress the\n"
           "records of a batch as one piece, and the broker stores and sends it like that. A\n"
           "program that compresses each value saves little, and every reader has to\n"
           "decompress it.\n"
           "Read on: protocol/record_batch.h"),
     values_are_readings},
    {"09.2", msgid("no reading is dropped"),
     msgid("The client's queue has a limit (queue.buffering.max.messages, in Java\n"
           "buffer.memory). When it is full, produce() fails in some clients and waits in\n"
           "others. If your program ignores the error, the message is lost.\n"
           "Read on: notes/producer.md"),
     all_are_stored},
    {"09.3", msgid("readings are sent as they come"),
     msgid("The sensor gives one reading after the other. The timestamps of the records show\n"
           "it.\n"
           "Read on: notes/batching.md"),
     readings_keep_their_pace},
    {"09.4", msgid("there are few requests"),
     msgid("A request with one record costs almost as much as a request with a thousand. So\n"
           "a producer waits for more records: for linger.ms, or until the batch has\n"
           "batch.size bytes.\n"
           "Read on: notes/request_path.md"),
     requests_are_few},
    {"09.5", msgid("batches are compressed by the client"),
     msgid("The low three bits of a batch's attributes say how it is compressed: 1 is gzip,\n"
           "2 snappy, 3 lz4 and 4 zstd. A batch of one or two records may be uncompressed,\n"
           "because compression would not make it smaller.\n"
           "Read on: protocol/record_batch.h, protocol/compression.h"),
     batches_are_compressed},
    {"09.6", msgid("no reading is late"),
     msgid("Larger batches need fewer requests, and their records wait longer. This rule\n"
           "compares the timestamp of each record with the time at which the broker read its\n"
           "request.\n"
           "Read on: notes/batching.md"),
     nothing_is_late},
};

}  // namespace

LabCode batching_lab() {
  return {"09", make_data, lab_rules};
}

}  // namespace kraftlab
