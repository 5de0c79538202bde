#include "labs/grader/verdict/diagnosis.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "labs/grader/diagnoses/error_table.h"
#include "labs/grader/diagnoses/names.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/restores.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

bool is_planned_topic(const Model& model, std::string_view topic) {
  return std::ranges::count(model.run.topics, topic, &TopicPlan::name) > 0;
}

bool carries(const Record& record, const ExpectedTopic& wanted, const ExpectedRecord& expected) {
  return record.by_program() && (!expected.key || expected.key == record.key) &&
         wanted.compared(record.value) == wanted.compared(expected.value);
}

// Returns whether `name` is a misspelling of one of the lab's topics other than `topic`.
bool is_meant_for_other(const Model& model, const std::string& name, std::string_view topic) {
  return std::ranges::any_of(model.run.topics, [&](const TopicPlan& other) {
    return other.name != topic && diagnoses::is_similar_name(name, other.name);
  });
}

// Reports a topic name that the program used instead of `topic` and that the broker refused,
// however little it resembles the right name.
Message refused_name(const Model& model, std::string_view topic) {
  if (!model.sent(topic).empty()) {
    return {};
  }
  for (const TopicLookup& lookup : model.lookups) {
    if (lookup.by_program() && lookup.error > 0 && lookup.topic != topic &&
        model.topic(lookup.topic) == nullptr && !is_planned_topic(model, lookup.topic) &&
        !is_meant_for_other(model, lookup.topic, topic)) {
      return msg("frame {}: the program names the topic {}, and the broker answered {}",
                 lookup.frame, shown(lookup.topic),
                 kafka::name(static_cast<kafka::ErrorCode>(lookup.error)));
    }
  }
  return {};
}

// Reports the wrong topic to which the program sent a missing record. With several programs, the
// lab's own topics do not count, because one program may rightly write there what another should
// pass on.
Message other_destination(const Model& model, const ExpectedTopic& wanted,
                          const ExpectedRecord& missing) {
  const auto is_carrier = [&](const Record& record) { return carries(record, wanted, missing); };
  if (std::ranges::any_of(model.sent(wanted.topic), is_carrier)) {
    return {};
  }
  for (const Record& record : model.records | std::views::filter(is_carrier)) {
    if (std::ranges::count(wanted.also_in, record.topic) == 0 &&
        (model.run.acts.size() <= 1 || !is_planned_topic(model, record.topic))) {
      return msg("frame {}: the records went to the topic {}, not to {}", record.frame,
                 shown(record.topic), wanted.topic);
    }
  }
  return {};
}

// Explains in `finding` that the program used a wrong topic name, and returns whether it did.
// `sign` describes the evidence; if it is empty, the model is searched for a wrong name.
bool diagnose_wrong_topic(const Model& model, std::string_view topic, Message sign,
                          Finding& finding) {
  sign = sign.empty() ? misspelling_of(model, topic) : sign;
  sign = sign.empty() ? refused_name(model, topic) : sign;
  if (!sign.empty()) {
    finding.saw = sign;
    finding.advice = msg("correct the topic's name: it is {}", topic);
    finding.is_diagnosed = true;
  }
  return !sign.empty();
}

// Returns advice for a program whose framework has an error handler, which does check the result.
// The handler may pass the failed record on to a topic of its own, or skip it after some attempts.
// The advice is empty if the run shows neither.
Message advice_on_error_handler(const Model& model, const Fact& rejected) {
  const auto diverted = std::ranges::find_if(model.records, [&](const Record& record) {
    return record.by_program() && record.frame > rejected.frame && record.offset >= 0 &&
           record.incarnation == rejected.incarnation && !is_planned_topic(model, record.topic) &&
           !model.is_own_topic(record.topic);
  });
  if (diverted != model.records.end()) {
    return msg(
        "after that error, the program wrote {} to the topic {} (frame {}), which the lab does not "
        "have. Send the rejected record again, or end the program",
        shown(diverted->value.value_or("")), shown(diverted->topic), diverted->frame);
  }
  const auto record = std::ranges::find(model.records, rejected.frame, &Record::frame);
  std::set<uint64_t> attempts;
  for (const Record& one : model.records) {
    if (record != model.records.end() && one.is_rejected &&
        one.incarnation == record->incarnation && one.topic == record->topic &&
        one.value == record->value) {
      attempts.insert(one.frame);
    }
  }
  return attempts.size() > 1 ? msg("the program went on after {} rejected attempts. Keep trying, "
                                   "or end the program",
                                   attempts.size())
                             : Message();
}

// Returns advice if the program exited after the rejection, but committed an offset on its way out.
// Otherwise the advice is empty.
Message advice_on_commit_at_exit(const Model& model, const Fact& rejected) {
  const auto follows = [&](const Fact& one) {
    return one.incarnation == rejected.incarnation && one.arrived_us >= rejected.answered_us;
  };
  const auto advances = [&](const Commit& one) {
    const Commit* before = model.committed(one.group, one.topic, one.partition, one.frame);
    return follows(one) && one.effective != 0 && (before == nullptr || before->offset < one.offset);
  };
  const auto commit = std::ranges::find_if(model.commits, advances);
  if (rejected.incarnation < 0 || rejected.answered_us == 0 || commit == model.commits.end() ||
      model.incarnations.at(static_cast<size_t>(rejected.incarnation)).status == 0 ||
      std::ranges::any_of(model.records, follows)) {
    return {};
  }
  return msg(
      "after that error, the program committed offset {} (frame {}), and then exited. That commit "
      "skips the rejected record. Check each write, and do not commit after a failed one, not even "
      "in a final cleanup",
      commit->offset, commit->frame);
}

}  // namespace

Message fate_line(const Model& model, const ExpectedTopic& wanted, const ExpectedRecord& missing) {
  for (const Record& record : model.records | std::views::reverse) {
    if (record.topic != wanted.topic || !carries(record, wanted, missing) ||
        record.is_committed() || record.fate == Fate::Duplicate) {
      continue;
    }
    if (record.fate == Fate::Open) {
      return msg("it was sent in a transaction that never ended (frame {})", record.frame);
    }
    if (record.fate == Fate::Aborted) {
      return msg("it was sent in a transaction that was aborted (frame {})", record.frame);
    }
    if (record.fate == Fate::Truncated) {
      return msg("it was sent (frame {}), but the next leader did not have it", record.frame);
    }
    if (model.exchanges.at(record.frame - 1).fault.is(FaultAction::Crash)) {
      return msg("it was sent (frame {}), but the grader killed the program then", record.frame);
    }
    if (record.acks == 0) {
      return msg("it was sent with acks = 0 (frame {}): the client gets no confirmation",
                 record.frame);
    }
    if (record.error == no_answer) {
      return msg("it was sent and got no answer (frame {})", record.frame);
    }
    const std::string_view error = kafka::name(static_cast<kafka::ErrorCode>(record.error));
    const auto is_attempt = [&](const Record& one) {
      return one.topic == wanted.topic && carries(one, wanted, missing) && one.error > 0;
    };
    return std::ranges::count_if(model.records, is_attempt) > 1
               ? msg("the last of several attempts to send it got {} (frame {})", error,
                     record.frame)
               : msg("it was sent and got {} (frame {}); the client did not retry", error,
                     record.frame);
  }
  return msg("the program did not send it to {}", wanted.topic);
}

Message misspelling_of(const Model& model, std::string_view topic) {
  if (!model.sent(topic).empty() || !model.fetches_from(topic).empty()) {
    return {};
  }
  const auto first_in = [&](const auto& facts) {
    for (const auto& fact : facts) {
      if (fact.by_program() && fact.topic != topic && !is_planned_topic(model, fact.topic) &&
          diagnoses::is_similar_name(fact.topic, std::string(topic))) {
        return msg("frame {}: the program names the topic {}, not {}", fact.frame,
                   shown(fact.topic), topic);
      }
    }
    return Message();
  };
  const Message created = first_in(model.changes);
  return created.empty() ? first_in(model.lookups) : created;
}

Message advice_for_failed_write(const Model& model) {
  const bool is_idempotent = std::ranges::any_of(
      model.records, [](const Record& one) { return one.by_program() && one.producer_id >= 0; });
  // After a rejection, aiokafka leaves a gap in its sequence numbers.
  if (is_idempotent && model.client == Client::Aiokafka) {
    return msg(
        "check the result of each record: {}. After a rejection, this client's idempotent producer "
        "can fail each write to that partition. Send the record again with a new producer, or end "
        "the program",
        terms::delivery_report);
  }
  // kafka-python treats a rejection as fatal for the producer.
  if (is_idempotent && model.client == Client::KafkaPython) {
    return msg(
        "check the result of each record: {}. After a rejection, this client's idempotent producer "
        "fails each write. Send the record again with a new producer, or end the program",
        terms::delivery_report);
  }
  return msg(
      "wait for the broker's answer to each record, and check it: {}. After an error, "
      "send the record again or end the program",
      terms::delivery_report);
}

bool diagnose_rejection(const Model& model, const Fact& request, Finding& finding) {
  if (!request.is_rejected) {
    return false;
  }
  const auto key = static_cast<kafka::ApiKey>(model.exchanges.at(request.frame - 1).header.api_key);
  finding.fault = model.fault_line(request.frame);
  if (Message advice = advice_on_error_handler(model, request); !advice.empty()) {
    finding.advice = std::move(advice);
    return true;
  }
  const std::string api(kafka::name(key));
  const bool ignores_errors = model.end && model.end->unchecked.contains(api);
  if (Message advice = advice_on_commit_at_exit(model, request);
      key == kafka::ApiKey::Produce && !ignores_errors && !advice.empty()) {
    finding.advice = std::move(advice);
    return true;
  }
  finding.advice =
      key == kafka::ApiKey::Produce
          ? advice_for_failed_write(model)
          : msg("check the result of each commit. After an error, commit again or end the program");
  if (ignores_errors) {
    finding.advice = msg("{}. This line ignores the error, as earlier starters did: {}",
                         finding.advice, told(model.end->unchecked.at(api)));
  }
  return true;
}

bool diagnose_common(const Model& model, const ExpectedTopic& wanted, const Difference& difference,
                     Finding& finding) {
  if (difference.kind == Difference::Kind::Surplus) {
    std::vector<std::string> values;
    for (const ExpectedRecord& record : wanted.records) {
      values.push_back(record.value.value_or(""));
    }
    const Message unseen = unseen_difference(difference.record.value.value_or(""), values);
    if (!unseen.empty()) {
      finding.saw = joined({finding.saw, unseen}, ": ");
      finding.advice = msg("remove the white space around the value before you send it");
    }
    return !unseen.empty() || diagnose_partial_restore(model, difference.record, finding);
  }
  if (difference.kind != Difference::Kind::Missing) {
    return false;
  }
  const ExpectedRecord& missing = wanted.records[difference.index];
  for (const Record& record : model.records | std::views::reverse) {
    if (record.topic == wanted.topic && carries(record, wanted, missing)) {
      if (record.acks != 0 && record.transactional_id.empty() &&
          diagnose_rejection(model, record, finding)) {
        return true;
      }
      if (const Message advice = diagnoses::advice_for_rejection(record.error); !advice.empty()) {
        finding.advice = advice;
        finding.is_diagnosed = true;
        return true;
      }
      break;
    }
  }
  return diagnose_wrong_topic(model, wanted.topic, other_destination(model, wanted, missing),
                              finding);
}

bool diagnose_unread(const Model& model, std::string_view topic, Finding& finding) {
  const std::vector<Fetch> fetches = model.fetches_from(topic);
  if (fetches.empty()) {
    return diagnose_wrong_topic(model, topic, {}, finding);
  }
  const Fetch& first = fetches.front();
  const auto log = model.log(topic);
  const bool is_at_end = std::ranges::none_of(log, [&](const Record& record) {
    return record.partition == first.partition && record.offset >= first.offset &&
           record.frame < first.frame;
  });
  const auto commits = model.commits_for(topic);
  if (!is_at_end || (!commits.empty() && commits.front().frame < first.frame) ||
      std::ranges::count(fetches, 0, &Fetch::offset) > 0) {
    return false;
  }
  finding.saw = msg("frame {}: the consumer starts at offset {}, the end of {}", first.frame,
                    first.offset, topic);
  finding.advice = msg("to read the records that exist already, use {}", terms::from_earliest);
  finding.is_diagnosed = true;
  return true;
}

}  // namespace kraftlab
