#include "labs/grader/verdict/basic_mistakes.h"

#include <algorithm>
#include <tuple>

#include "broker/base/edit_distance.h"
#include "labs/grader/course/solution_client.h"
#include "labs/grader/diagnoses/error_table.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/last_start.h"
#include "labs/grader/verdict/output_signs.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

bool was_cut_off(const Model& model) {
  return !model.end || std::ranges::any_of(model.end->starts, [](const Start& start) {
    return start.idle || start.timed_out || start.stopped;
  });
}

// Returns what the program's files show under this key (solution_client.h), or "".
std::string remark_on(const Model& model, const std::string& key) {
  return model.end && model.end->unchecked.contains(key) ? model.end->unchecked.at(key) : "";
}

// Returns advice for a program that has a call which writes to the topic. It is empty if the run
// shows no such call.
Message advice_for_known_write(const Model& model, const std::string& topic) {
  const std::string unflushed = remark_on(model, unflushed_write_key + topic);
  const std::string write = unflushed.empty() ? remark_on(model, write_key + topic) : unflushed;
  if (write.empty()) {
    return {};
  }
  if (const size_t queued = unflushed_records_in(model.end->error.text); queued > 0) {
    const Message fact = plural("your program ended with {} record still queued",
                                "your program ended with {} records still queued", queued);
    return unflushed.empty() ? msg("{}. After the last write at {}, let {} wait without a timeout",
                                   fact, write, terms::flush)
                             : msg("{}. Call {} at the end of the function that writes at {}", fact,
                                   terms::flush, write);
  }
  return unflushed.empty()
             ? msg("the write at {} never got this value. Check that your program passes each "
                   "value to such a call, and that no list is empty by mistake",
                   write)
             : msg("the write at {} only puts the record into a queue. Call {} at the end of that "
                   "function",
                   write, terms::flush);
}

Message advice_to_start_earliest(const Model& model) {
  const std::string consumer = remark_on(model, consumer_key);
  const std::string setting = remark_on(model, offset_reset_key);
  if (consumer.empty()) {
    return msg("the consumer started at the end of the log, and no new records arrived. Add {}",
               terms::from_earliest);
  }
  return setting.empty()
             ? msg("add {} to the consumer's settings at {}, so that it starts at the first record",
                   terms::from_earliest, consumer)
             : msg("the setting at {} did not make the consumer start at the first record. The "
                   "consumer's own settings at {} need {} before it is created",
                   setting, consumer, terms::from_earliest);
}

Message advice_for_value(const Model& model, const ExpectedTopic& wanted, const Record& record) {
  const std::string value = record.value.value_or("");
  const auto contained = std::ranges::count_if(wanted.records, [&](const ExpectedRecord& one) {
    return one.value && value.contains(*one.value);
  });
  if (record.key && std::ranges::count(wanted.records, record.key, &ExpectedRecord::value) > 0) {
    return msg("the record's key has the text that belongs in its value");
  }
  if (value.empty()) {
    return msg("this record has no text. Send no record for an empty line");
  }
  if (contained > 1) {
    return msg("this record has several values in it. Send one record for each");
  }
  if (contained == 1) {
    return value.starts_with("b'")
               ? msg("str() puts b'...' around bytes. Send the bytes as they are")
               : msg("the right value has other text around it. Send only the value");
  }
  return nearest_expected(model, wanted, record);
}

// Returns advice if a value is missing although a later one was sent. A forgotten flush cannot
// explain that, because it loses only the end of a partition.
Message advice_for_gap(const Model& model, const ExpectedTopic& wanted) {
  constexpr size_t pattern_min = 3;
  std::vector<size_t> missing;
  for (const Difference& one : differences(model, wanted)) {
    if (one.kind == Difference::Kind::Missing) {
      missing.push_back(one.index);
    }
  }
  const Topic* topic = model.topic(wanted.topic);
  if (missing.empty() || missing.front() + missing.size() == wanted.records.size() ||
      topic == nullptr || topic->partitions != 1 || model.run.acts.size() > 1) {
    return {};
  }
  const bool alternates =
      missing.size() >= std::max(pattern_min, wanted.records.size() / 2) &&
      std::ranges::all_of(missing, [&](size_t index) { return index % 2 == missing.front() % 2; });
  return alternates ? msg("only every second value was sent. Check whether your loop reads twice "
                          "in each iteration")
                    : msg("a later value was sent, but this value was not. Check that your program "
                          "sends each value that it reads");
}

void diagnose_unsent(const Model& model, const ExpectedTopic& wanted, const ExpectedRecord& missing,
                     Finding& finding) {
  if (has_closed_before_flush(model, wanted.topic)) {
    finding.advice = advice_for_known_write(model, wanted.topic);
    finding.is_diagnosed = true;
    return;
  }
  finding.advice = advice_for_missing(model, wanted, missing);
  if (!finding.advice.empty()) {
    return;
  }
  if (const Message gap = advice_for_gap(model, wanted); !gap.empty()) {
    finding.advice = gap;
  } else if (was_cut_off(model) && is_consumer_open(model) &&
             std::ranges::any_of(model.fetches, &Fetch::is_delivery)) {
    finding.advice =
        msg("the program was still running. Stop reading after the last record, and "
            "send every value");
  } else if (model.client == Client::Shell) {
    finding.advice =
        msg("a console producer sends the lines of its input. Give it all of them, "
            "with < FILE or through a pipe");
  } else if (Message known = advice_for_known_write(model, wanted.topic); !known.empty()) {
    finding.advice = std::move(known);
  } else {
    finding.advice =
        msg("call {} for every value. It only puts the record into a queue, so call "
            "{} after the last one",
            terms::produce, terms::flush);
  }
  if (std::ranges::none_of(model.requests, &Fact::by_program)) {
    finding.advice =
        msg("{}. No request reached the broker, so also check that you connect to $BOOTSTRAP",
            finding.advice);
  }
}

}  // namespace

Message nearest_expected(const Model& model, const ExpectedTopic& wanted, const Record& record) {
  constexpr size_t compared_bytes = 80;
  const auto head = [&](const auto& one) {
    return one.value.value_or("").substr(0, compared_bytes);
  };
  // Ranks the missing records. The first one with the same key wins, because the program should
  // have sent it next. After that, the edit distance of the values decides.
  std::vector<std::tuple<bool, size_t, size_t>> ranked;
  for (const Difference& one : differences(model, wanted)) {
    if (one.kind == Difference::Kind::Missing) {
      const ExpectedRecord& missing = wanted.records[one.index];
      const bool has_its_key = missing.key && missing.key == record.key;
      const bool is_near = has_its_key || missing.value == record.value;
      ranked.emplace_back(!has_its_key,
                          is_near ? 0 : 1 + kafka::edit_distance(head(missing), head(record)),
                          one.index);
    }
  }
  if (ranked.empty()) {
    return msg("{} has all expected records, and this is an extra one", wanted.topic);
  }
  const ExpectedRecord& nearest = wanted.records[std::get<2>(std::ranges::min(ranked))];
  const std::string value = nearest.value ? shown(*nearest.value) : "null";
  if (!nearest.key || nearest.key == record.key) {
    return msg("the value differs from the nearest expected record: {} is missing", value);
  }
  if (wanted.compared(nearest.value) != wanted.compared(record.value)) {
    return msg("key and value differ from the nearest expected record: {}",
               msg("{} with the key {}", value, shown(*nearest.key)));
  }
  return msg("the value is correct, but the key is {} instead of {}",
             record.key ? shown(*record.key) : "null", shown(*nearest.key));
}

Message advice_for_missing(const Model& model, const ExpectedTopic& wanted,
                           const ExpectedRecord& missing) {
  const std::vector<Record> sent = model.sent(wanted.topic);
  const auto last = std::ranges::find_if(sent.rbegin(), sent.rend(), [&](const Record& one) {
    return one.value == missing.value && (!missing.key || one.key == missing.key) &&
           !one.is_committed() && one.fate != Fate::Duplicate;
  });
  // A crash explains nothing if the next start was free to send the record again.
  const bool is_unexplained =
      last == sent.rend()
          ? !model.run.services.empty()
          : std::ranges::count(model.crashes, last->incarnation, &Crash::incarnation) > 0;
  if (Message steps = is_unexplained ? last_steps_of_last_start(model) : Message();
      !steps.empty()) {
    return steps;
  }
  if (last == sent.rend()) {
    return has_exited_with_error(model) ? msg("fix the program's own error first") : Message();
  }
  if (!last->transactional_id.empty()) {
    return msg("commit each transaction. After an abort, send its records again");
  }
  if (last->acks == 0 || (last->acks == 1 && last->fate == Fate::Truncated)) {
    return msg("the producer did not wait for all in-sync replicas. Set {}", terms::acks_all);
  }
  return advice_for_failed_write(model);
}

std::optional<Finding> invalid_acks(const Record& record, const Message& expected) {
  if (record.error != static_cast<int16_t>(kafka::ErrorCode::InvalidRequiredAcks)) {
    return std::nullopt;
  }
  const Message rejected = msg("the broker rejected acks={}", record.acks);
  Finding finding = fail_with(
      {expected,
       msg("frame {}: {}", record.frame,
           joined({rejected, verbatim(kafka::name(kafka::ErrorCode::InvalidRequiredAcks))}, ": ")),
       diagnoses::advice_for_rejection(record.error)},
      true);
  finding.headline = rejected;
  return finding;
}

void diagnose_producer(const Model& model, const ExpectedTopic& wanted,
                       const Difference& difference, Finding& finding) {
  switch (difference.kind) {
    case Difference::Kind::Surplus:
      finding.advice = advice_for_value(model, wanted, difference.record);
      break;
    case Difference::Kind::Repeated:
      finding.advice = msg("send each value only once");
      break;
    case Difference::Kind::Misordered:
      finding.advice =
          msg("send the values in the order in which you read them, from one producer");
      break;
    case Difference::Kind::Missing:
      diagnose_unsent(model, wanted, wanted.records[difference.index], finding);
      break;
  }
}

bool is_still_reading(const Model& model, std::string_view input) {
  if (std::ranges::any_of(model.records, &Fact::by_program)) {
    return false;
  }
  if (!misspelling_of(model, input).empty()) {
    return was_cut_off(model) || has_exited_with_error(model);
  }
  return was_cut_off(model) && std::ranges::any_of(model.fetches, &Fact::by_program);
}

Finding check_fetched(const Model& model, const std::string& topic, const Message& expected) {
  if (const auto fetches = model.fetches_from(topic); !fetches.empty()) {
    return pass_with(
        expected,
        msg("frame {}: the consumer reads from offset {}", fetches[0].frame, fetches[0].offset),
        fetches);
  }
  Finding finding = fail_with(
      {expected, msg("no consumer asked for the records of {}", topic),
       model.client == Client::Shell
           ? msg("a broker sends records only to a consumer that asks. Read {} with "
                 "kafka-console-consumer.sh",
                 topic)
           : msg("a broker sends records only to a consumer that asks. Name {} in {}, then call {} "
                 "in a loop: the first calls may return nothing",
                 topic, terms::subscribe, terms::poll)});
  // This error of librdkafka is the result of reading nothing, and not its cause.
  if (model.end && model.end->error.text.contains("No offset stored")) {
    finding.advice =
        msg("the commit failed because the consumer had read nothing: {}", finding.advice);
    finding.is_diagnosed = true;
  } else if (has_exited_with_error(model)) {
    finding.advice = msg("fix the program's own error first");
  }
  const auto other = std::ranges::find_if(model.fetches, &Fact::by_program);
  if (!diagnose_unread(model, topic, finding) && other != model.fetches.end()) {
    finding.saw = msg("{}; the program reads the topic {} (frame {})", finding.saw,
                      shown(other->topic), other->frame);
    finding.advice = msg("correct the topic's name: it is {}", topic);
  }
  return finding;
}

Finding check_all_delivered(const Model& model, const std::string& topic, const Message& expected) {
  const std::vector<Fetch> fetches = model.fetches_from(topic);
  if (fetches.empty()) {
    return check_fetched(model, topic, expected);
  }
  const int64_t all = std::ssize(model.run.list(topic));
  int64_t delivered = 0;
  for (int64_t offset = 0; offset < all; ++offset) {
    const auto has_it = [&](const Fetch& fetch) { return fetch.delivered(offset); };
    delivered += std::ranges::any_of(fetches, has_it) ? 1 : 0;
  }
  const Fetch& first = fetches.front();
  const Message saw = msg("frame {}: the consumer starts at offset {}; {} of {} records came",
                          first.frame, first.offset, delivered, all);
  if (delivered == all) {
    return pass_with(expected, saw, fetches);
  }
  if (first.offset == all && delivered == 0) {
    Finding finding = fail_with({expected, saw, advice_to_start_earliest(model)});
    finding.headline = msg("the consumer started at the end of {}, and got nothing", topic);
    finding.waits_at_end = finding.is_diagnosed = true;
    return finding;
  }
  return fail_with({expected, saw,
                    first.offset > 0 ? msg("offsets start at 0: read from there")
                                     : msg("keep reading until the last record has arrived")});
}

std::optional<PartialRead> partial_read(const Model& model, const std::string& topic) {
  const auto is_copied = [&](const std::string& value) {
    return std::ranges::any_of(model.records, [&](const Record& record) {
      return record.by_program() && record.value && record.value->contains(value);
    });
  };
  const std::vector<std::string>& values = model.run.list(topic);
  const auto uncopied = std::ranges::find_if_not(values, is_copied);
  if (uncopied == values.end() || std::any_of(uncopied, values.end(), is_copied)) {
    return std::nullopt;
  }
  PartialRead read{.count = uncopied - values.begin()};
  const Commit* commit = nullptr;
  for (const Commit& one : model.commits) {
    if (one.by_program() && one.topic == topic && one.offset >= read.count) {
      read.count = one.offset;
      commit = &one;
    }
  }
  if (read.count >= std::ssize(values) || (commit == nullptr && read.count == 0)) {
    return std::nullopt;
  }
  const auto follows_commit = [&](const Leave& leave) { return leave.frame > commit->frame; };
  if (commit != nullptr && std::ranges::any_of(leaves_of(model), follows_commit) &&
      !has_exited_with_error(model) && !is_consumer_open(model)) {
    read.proof = msg("frame {}: the consumer committed offset {}, and then left its group",
                     commit->frame, commit->offset);
  }
  return read;
}

}  // namespace kraftlab
