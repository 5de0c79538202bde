// Lab 06, the rules: a topic that forgets after a week, and one that keeps the last record of each
// customer. The lab moves the broker's clock (labs/grader/run/calendar.h), so the run sees days 1,
// 4, 7 and 9.
//
// The note they teach: labs/06_retention/README.md.
#include "labs/06_retention/rules.h"

#include <algorithm>
#include <iterator>
#include <optional>

#include "labs/06_retention/book.h"
#include "labs/06_retention/days.h"
#include "labs/06_retention/settings.h"
#include "labs/grader/run/calendar.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using namespace topic_settings;
using book::words_for;
using days::make_data;
using Kind = Difference::Kind;

constexpr Term null_value{.usual = "null",
                          .cpp = "std::nullopt",
                          .confluent_kafka = "None",
                          .kafka_python = "None",
                          .franz_go = "nil"};

// The rules are about day 9, so each waits for it. A program that has moved the clock itself fails
// the last rule.
template <Finding (*check)(const Model&)>
Finding on_last_day(const Model& model) {
  const Message expected = msg("the program ends on each day, so that the next day can begin");
  if (!model.output(calendar_topic).empty()) {
    return not_reached(msg("only the grader writes to calendar"));
  }
  if (days::last_morning(model) != 0) {
    return check(model);
  }
  if (model.end && !model.end->timed_out && std::ranges::none_of(model.end->starts, &Start::idle)) {
    return not_reached(expected);
  }
  return fail_with({expected,
                    msg("it was still running on day {}", days::day_of(model, UINT64_MAX)),
                    msg("send the records of $DAY, call {}, and exit", terms::flush)});
}

void diagnose_visit(const Model& model, const ExpectedTopic&, const Difference& one,
                    Finding& finding) {
  if (one.kind == Kind::Missing &&
      model.config_of("visits")["cleanup.policy"].contains("compact")) {
    finding.advice = msg(
        "a compacted topic refuses records without a key. Use cleanup.policy=delete for visits");
  }
}

// The topic has the records of the three files, each from its own day.
Finding check_files(const Model& model, ExpectedTopic wanted, decltype(diagnose_visit) diagnose) {
  const Message expected = msg("one record in {} for each line of its three files", wanted.topic);
  std::vector<int> due;
  for (const int day : days::writing) {
    std::ranges::copy(days::records_for(model.run, wanted.topic, day),
                      std::back_inserter(wanted.records));
    due.resize(wanted.records.size(), day);
  }
  const Message advice =
      msg("on each day, send one record for each line of that day's file, in order. Then call {}",
          terms::flush);
  Finding finding =
      check_topic(model, wanted, expected, [&](const Difference& one, Finding& found) {
        found.advice = advice;
        diagnose(model, wanted, one, found);
      });
  if (finding.outcome != Outcome::Pass) {
    return finding;
  }
  for (const Record& record : model.output(wanted.topic)) {
    const auto listed = std::ranges::find_if(wanted.records, [&](const ExpectedRecord& one) {
      return one.value == record.value && (!one.key || one.key == record.key);
    });
    const int own_day = due.at(static_cast<size_t>(listed - wanted.records.begin()));
    if (const int day = days::day_of(model, record.frame); day != own_day) {
      return fail_with(
          {expected,
           msg("frame {}: a line of day {} was sent on day {}", record.frame, own_day, day),
           advice},
          true);
    }
  }
  return finding;
}

Finding old_visits_are_deleted(const Model& model) {
  if (auto wrong = wrong_setup(model, "visits")) {
    return *wrong;
  }
  if (Finding files =
          check_files(model, {.topic = "visits", .ordering = Ordering::Any}, diagnose_visit);
      files.outcome != Outcome::Pass) {
    return files;
  }
  const Message expected =
      msg("visits keeps seven days: all records on day 7, and those of days 4 and 7 on day 9");
  const auto visits = model.output("visits");
  for (const int day : {days::writing.back(), days::reading}) {
    const int64_t start = days::log_on(model, "visits", day).log_start_offset;
    for (const Record& visit : visits) {
      const int written = days::day_of(model, visit.frame);
      const bool is_deleted = visit.offset < start;
      if (is_deleted != (day - written > 7)) {
        const Message saw =
            is_deleted ? msg("on day {}, visits starts at offset {}: records of day {} are deleted",
                             day, start, written)
                       : msg("on day {}, visits starts at offset {}: records of day {} still exist",
                             day, start, written);
        // Without a frame, the result's picture shows the last day.
        return fail_with(
            {expected, day == days::reading ? saw : msg("{} (frame {})", saw, visits.back().frame),
             settings_advice(model, "visits", retention_advice(model, is_deleted))},
            true);
      }
    }
  }
  if (!keeps_a_week(model) || has_size_limit(model, "visits")) {
    return fail_with(
        {expected,
         keeps_a_week(model) ? msg("day 1 is deleted, but visits also has a limit by size")
                             : msg("day 1 is deleted, but the topic's retention is not seven days"),
         retention_advice(model, has_size_limit(model, "visits"))},
        true);
  }
  return pass_with(
      expected,
      msg("log start offset {}", days::log_on(model, "visits", days::reading).log_start_offset),
      visits);
}

Finding addresses_are_compacted(const Model& model) {
  const Message expected =
      msg("addresses keeps the last record of each customer, and drops the older ones");
  if (auto wrong = wrong_setup(model, "addresses")) {
    return *wrong;
  }
  const auto records = model.output("addresses");
  if (records.empty() ||
      days::day_of(model, records.front().frame) == days::day_of(model, records.back().frame)) {
    return not_reached(expected);  // no segment could be closed; the next rule says what is missing
  }
  const auto log = days::log_on(model, "addresses", days::reading);
  if (std::ranges::any_of(book::current_addresses(model), [&](const auto& entry) {
        return entry.second.offset < log.log_start_offset;
      })) {
    return fail_with(
        {expected,
         msg("the records before offset {} are deleted, so customers who have not moved since then "
             "have no address",
             log.log_start_offset),
         msg("cleanup.policy=delete removes records by their age. Set cleanup.policy=compact")},
        true);
  }
  if (log.compacted_to == 0) {
    // The grader's records of that morning may still cause a compaction, so the frame dates the picture.
    return fail_with({expected,
                      msg("{} (frame {})", msg("when day 9 begins, no record has been compacted"),
                          days::last_morning(model)),
                      settings_advice(model, "addresses", compaction_advice(model))},
                     true);
  }
  if (may_delete(model, "addresses")) {
    return fail_with(
        {expected, msg("addresses also has the policy delete, so it will lose customers who never move"),
         msg("cleanup.policy=delete removes records by their age. Set cleanup.policy=compact")},
        true);
  }
  return pass_with(expected, msg("compacted up to offset {}", log.compacted_to), records);
}

void diagnose_address(const Model& model, const ExpectedTopic& wanted, const Difference& one,
                      Finding& finding) {
  const Record& record = one.record;
  const auto is_listed_with = [&](const std::optional<std::string>& value) {
    return one.kind == Kind::Surplus &&
           std::ranges::any_of(wanted.records, [&](const auto& listed) {
             return listed.key == record.key && listed.value == value;
           });
  };
  const auto sent_for = [&](const char* event) {
    return msg("frame {}: \"{} {}\" was sent with the value {}", record.frame, event,
               record.key.value_or(""), words_for(record.value));
  };
  const Message tombstone =
      msg("only a null value is a tombstone, and deletes the key. For a customer who left, send {} "
          "as the value",
          null_value);
  const Message wrong_value = msg("a change of address was sent with the wrong value");
  const bool is_address = record.value && record.value->contains(' ');
  if (std::ranges::any_of(model.sent("addresses"), [](const Record& sent) { return !sent.key; })) {
    finding.advice =
        msg("a compacted topic refuses records without a key: use the customer's name");
  } else if (!is_address && is_listed_with(std::nullopt)) {
    finding.headline = wrong_value;
    finding.saw = sent_for("left");
    finding.advice = tombstone;
  } else if (!is_address && is_listed_with("")) {
    finding.headline = wrong_value;
    finding.saw = sent_for("unknown");
    finding.advice =
        msg("for an unknown address, send an empty value. Null would delete the customer");
  } else if (one.kind == Kind::Surplus) {
    finding.advice = msg("the key is the line's second word, and the value is the whole rest");
  } else if (one.kind == Kind::Missing && !wanted.records[one.index].value) {
    finding.advice = tombstone;
  }
}

Finding null_deletes(const Model& model) {
  return check_files(model,
                     {.topic = "addresses", .ordering = Ordering::AsListed, .also_in = {"visits"}},
                     diagnose_address);
}

Finding forecast_is_right(const Model& model) {
  const Message expected =
      msg("the forecast for day 9: the first offset of visits, and the next offset of addresses");
  const Message task =
      msg("on day 7, send two records to forecast: the keys are visits and addresses, the values "
          "are offsets");
  for (const Record& record : model.output("forecast")) {
    if (days::day_of(model, record.frame) == days::reading) {
      return fail_with(
          {expected,
           msg("frame {}: the forecast was sent on day 9, so it predicts nothing", record.frame),
           task},
          true);
    }
  }
  const int64_t start = days::log_on(model, "visits", days::reading).log_start_offset;
  const int64_t end = days::log_on(model, "addresses", days::reading).log_end_offset;
  const ExpectedTopic wanted{
      "forecast", {{std::to_string(start), "visits"}, {std::to_string(end), "addresses"}}};
  return check_topic(model, wanted, expected, [&](const Difference& one, Finding& finding) {
    const Record& record = one.record;
    const bool is_visits = record.key == "visits";
    finding.advice = task;
    if (one.kind != Kind::Surplus || (!is_visits && record.key != "addresses")) {
      return;
    }
    const int64_t offset = is_visits ? start : end;
    finding.headline = msg("the forecast for {} is wrong", *record.key);
    finding.saw = msg("frame {}: the forecast for {} is {}; on day 9 it was {}", record.frame,
                      *record.key, words_for(record.value), offset);
    if (record.value == std::to_string(offset - 1) || record.value == std::to_string(offset + 1)) {
      finding.advice = msg("offsets begin at 0, so the record after the first N has offset N");
    } else if (is_visits) {
      finding.advice =
          msg("a closed segment is deleted when its newest record is older than retention.ms. "
              "Which days are older than seven days on day 9?");
    } else {
      finding.advice =
          msg("compaction removes records, and the others keep their offsets. The next record gets "
              "the offset that it would get without compaction");
    }
    finding.advice =
        msg("each run has other files, so calculate the offset from them: {}", finding.advice);
  });
}

Finding nothing_else_changes(const Model& model) {
  const std::vector<std::string> topics = {"visits", "addresses", "forecast", "book"};
  return check_scope(model,
                     {.writes = topics, .manages = {"visits", "addresses"}, .commits = topics});
}

constexpr Rule lab_rules[] = {
    {"06.1", msgid("visits are deleted after a week"),
     msgid("visits did not keep exactly one week"),
     msgid("A partition is a series of segment files, and retention deletes whole files. It\n"
           "looks at the newest record of each. With the default segment.ms, a segment may\n"
           "collect records for seven days, so its oldest records stay for two weeks."),
     on_last_day<old_visits_are_deleted>},
    {"06.2", msgid("addresses is compacted"),
     msgid("addresses did not keep just the last address of each customer"),
     msgid("cleanup.policy=delete deletes records by age, whatever they contain.\n"
           "cleanup.policy=compact keeps the last record of each key for as long as the\n"
           "topic exists. It never touches the active segment."),
     on_last_day<addresses_are_compacted>},
    {"06.3", msgid("null deletes a key, an empty value does not"),
     msgid("a change of address was sent wrongly"),
     msgid("A record with a null value is a tombstone: the key is deleted. Compaction first\n"
           "removes the older records of the key. After delete.retention.ms, it removes the\n"
           "tombstone, too. An empty value has 0 bytes, and is the key's last value like any\n"
           "other."),
     on_last_day<null_deletes>},
    {"06.4", msgid("the forecast is right"),
     msgid("the forecast did not predict day 9"),
     msgid("Neither retention nor compaction changes the offset of a record that stays.\n"
           "Retention moves the log start offset forward, by whole segments. Compaction\n"
           "leaves gaps."),
     on_last_day<forecast_is_right>},
    {"06.5", msgid("the address book is complete"),
     msgid("the address book is not that of day 9"),
     msgid("A compacted topic is a table that you can read from the beginning at any time.\n"
           "The reader has to accept gaps, older records of a key, and tombstones."),
     on_last_day<book::check>},
    {"06.6", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode retention_lab() {
  return {.id = "06",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 35,
          .step_checks = retention_step_checks(),
          .fixtures = {nights_fixture}};
}

}  // namespace kraftlab
