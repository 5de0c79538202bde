#include "labs/grader/verdict/basic_mistakes.h"

#include <algorithm>

#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

bool was_cut_off(const Model& model) {
  return !model.end || std::ranges::any_of(model.end->starts, [](const Start& start) {
    return start.idle || start.timed_out || start.stopped;
  });
}

Message advice_for_value(const ExpectedTopic& wanted, const Record& record) {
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
  return msg("send each value of this run exactly as you read it, and nothing else");
}

void diagnose_unsent(const Model& model, const ExpectedTopic& wanted, const ExpectedRecord& missing,
                     Finding& finding) {
  if (std::ranges::count(model.sent(wanted.topic), missing.value, &Record::value) > 0) {
    finding.advice = msg("check the result of each send, and commit each transaction");
    return;
  }
  if (was_cut_off(model) && std::ranges::any_of(model.fetches, &Fetch::is_delivery)) {
    finding.advice =
        msg("the program was still running. Stop reading after the last record, and "
            "send every value");
  } else if (model.client == Client::Shell) {
    finding.advice =
        msg("a console producer sends the lines of its input. Give it all of them, "
            "with < FILE or through a pipe");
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

void diagnose_producer(const Model& model, const ExpectedTopic& wanted,
                       const Difference& difference, Finding& finding) {
  switch (difference.kind) {
    case Difference::Kind::Surplus:
      finding.advice = advice_for_value(wanted, difference.record);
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
  return was_cut_off(model) && std::ranges::none_of(model.records, &Fact::by_program) &&
         (std::ranges::any_of(model.fetches, &Fact::by_program) ||
          !misspelling_of(model, input).empty());
}

Finding check_fetched(const Model& model, const std::string& topic, const Message& expected) {
  if (const auto fetches = model.fetches_from(topic); !fetches.empty()) {
    return pass_with(expected,
                     msg("frame {}: Fetch from offset {}", fetches[0].frame, fetches[0].offset),
                     fetches);
  }
  Finding finding = fail_with(
      {expected, msg("no Fetch names {}", topic),
       model.client == Client::Shell
           ? msg("a broker sends records only to a consumer that asks. Read {} with "
                 "kafka-console-consumer.sh",
                 topic)
           : msg("a broker sends records only to a consumer that asks. Name {} in {}, then call {} "
                 "in a loop: the first calls may return nothing",
                 topic, terms::subscribe, terms::poll)});
  const auto other = std::ranges::find_if(model.fetches, &Fact::by_program);
  if (!diagnose_unread(model, topic, finding) && other != model.fetches.end()) {
    finding.saw =
        msg("{}; frame {} reads the topic {}", finding.saw, other->frame, shown(other->topic));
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
  const Message saw = msg("frame {}: the first Fetch asks from offset {}; {} of {} records came",
                          first.frame, first.offset, delivered, all);
  if (delivered == all) {
    return pass_with(expected, saw, fetches);
  }
  if (first.offset == all && delivered == 0) {
    Finding finding =
        fail_with({expected, saw,
                   msg("the consumer started at the end of the log, and no new records arrived. "
                       "Add {}",
                       terms::from_earliest)});
    finding.headline = msg("the consumer started at the end of {}, and got nothing", topic);
    finding.waits_at_end = true;
    return finding;
  }
  return fail_with({expected, saw,
                    first.offset > 0 ? msg("offsets start at 0: read from there")
                                     : msg("keep reading until the last record has arrived")});
}

}  // namespace kraftlab
