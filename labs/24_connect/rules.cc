// Lab 24, the rules: a file, through Kafka Connect, into a topic and into another file. pipeline.h says
// what happens in a run.
//
// The note they teach: notes/connect.md.
#include "labs/24_connect/rules.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "labs/24_connect/pipeline.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab::pipeline {
namespace {

ExpectedTopic lines_of(const Model& model, int parts) {
  ExpectedTopic wanted{.topic = "payments", .ordering = Ordering::Any};
  for (const Payment& payment : payments_of(model, parts)) {
    wanted.records.push_back({.value = payment.line});
  }
  return wanted;
}

Message failure_line(const Trouble& failure) {
  return msg("frame {}: the worker reports {} as FAILED: {}", failure.record.frame,
             shown(failure.record.key.value_or("").substr(sizeof "status")), failure.cause);
}

std::optional<Payment> first_unexported(const Model& model, int parts) {
  for (const Payment& payment : payments_of(model, parts)) {
    if (!payment.id.empty() && payment.exported.empty()) {
      return payment;
    }
  }
  return std::nullopt;
}

Witness first_line_of_export(const Model& model) {
  const Deed* line = find_deed<action::FileLine>(model);
  return line != nullptr ? Witness(*line) : Witness();
}

Finding lines_reach_the_topic(const Model& model) {
  const Message expected = msg("each line of payments.txt is in payments, unchanged");
  const auto diagnose = [&](const Difference& difference, Finding& finding) {
    if (difference.record.value.value_or("").contains("\\\"")) {
      finding.advice =
          msg("the source gives each line as a string, and JsonConverter puts a string "
              "in quotes. The lines are JSON already: give the source a StringConverter");
    } else if (difference.kind == Difference::Kind::Missing) {
      const auto failure = failed_task(model);
      finding.saw = failure ? failure_line(*failure) : finding.saw;
      finding.final = failure.has_value();
      finding.advice = msg("check the source's file and topic, and read the worker's output");
    } else {
      finding.advice = msg("the source must not change a line");
    }
  };
  const Finding surplus =
      check_topic(model, lines_of(model, 3), expected, diagnose, {Difference::Kind::Surplus});
  return surplus.outcome == Outcome::Fail ? surplus
                                          : check_topic(model, lines_of(model, 1), expected,
                                                        diagnose, {Difference::Kind::Missing});
}

Finding payments_reach_the_export(const Model& model) {
  const Message expected = msg("export.txt has a line with the id and the amount of each payment");
  const Message advice =
      msg("the sink must read what the source has written: JSON without a schema. In sink.json, "
          "set both value.converter to JsonConverter and value.converter.schemas.enable=false");
  std::set<std::string> known;
  for (const Payment& payment : payments_of(model, 3)) {
    known.insert(payment.exported.begin(), payment.exported.end());
    if (const auto letter =
            payment.id.empty() ? std::nullopt : dead_letter_of(model, payment.line)) {
      return fail_with({.expected = expected,
                        .saw = joined({msg("frame {}: the good payment {} goes to dead-letters",
                                           letter->record.frame, payment.id),
                                       verbatim(letter->cause)},
                                      ": "),
                        .advice = advice,
                        .records = {as_found(letter->record)}},
                       true);
    }
  }
  for (const action::FileLine& line : actions_of<action::FileLine>(model)) {
    if (!known.contains(line.text)) {
      return fail_with(
          {.expected = expected,
           .saw = msg("export.txt has {}, which is no such line", shown(line.text)),
           .advice = msg("read only payments, as JSON, and keep the fields id and amount")},
          true);
    }
  }
  const auto missing = first_unexported(model, 1);
  if (!missing) {
    return pass_with(expected, {}, first_line_of_export(model));
  }
  if (const auto failure = failed_task(model)) {
    return fail_with(
        {.expected = expected,
         .saw = failure_line(*failure),
         .advice = failure->cause.starts_with("DataException") ? advice
                   : failure->cause.contains("dead letter")
                       ? msg("the sink tried to create that topic. Name dead-letters, which exists")
                       : msg("correct what that error names")},
        true);
  }
  return fail_with({.expected = expected,
                    .saw = msg("export.txt lacks the payment {}", missing->id),
                    .advice = msg("check the sink's topics, file and converter. With "
                                  "errors.tolerance=all, it skips what it cannot convert")});
}

// Fails if the export has a line unparsed. A StringConverter hands the sink each line as it is, and
// JsonConverter hands it a map.
Finding sink_parses_json(const Model& model) {
  for (const Payment& payment : payments_of(model, 1)) {
    if (std::ranges::count(payment.exported, payment.line) > 0) {
      return contradicted_by(
          msg("export.txt has the payment {} as unparsed text, without fields", payment.id));
    }
  }
  return met_by(first_line_of_export(model));
}

Finding cards_are_masked(const Model& model) {
  const Message expected = msg("export.txt has no card number");
  for (const Payment& payment : payments_of(model, 3)) {
    for (const std::string& line : payment.exported) {
      if (line.contains(payment.card)) {
        return fail_with(
            {.expected = expected,
             .saw = msg("export.txt has the card {} of the payment {}", payment.card, payment.id),
             .advice = msg("let a MaskField transform of the sink replace the field "
                           "card. Only those that `transforms` lists take effect")},
            true);
      }
    }
  }
  return pass_with(expected, {}, first_line_of_export(model));
}

Finding torn_line_is_a_dead_letter(const Model& model) {
  const Message expected =
      msg("the line that is not JSON is in dead-letters with its cause, and the export goes on");
  const auto payments = payments_of(model, 2);
  const auto torn = std::ranges::find(payments, "", &Payment::id);
  if (parts_due(model) < 2 || torn == payments.end()) {
    return not_reached(expected);
  }
  const auto letter = dead_letter_of(model, torn->line);
  const auto missing = first_unexported(model, 2);
  if (const auto failure = failed_task(model); failure && missing) {
    return fail_with({.expected = expected,
                      .saw = failure_line(*failure),
                      .advice = msg("a task stops at its first error, and stays stopped. Set "
                                    "errors.tolerance=all, and name a dead-letter topic")
                                    .as_lesson("error-tolerance")},
                     true);
  }
  if (missing) {
    return fail_with({.expected = expected,
                      .saw = msg("export.txt lacks the payment {}", missing->id),
                      .advice = msg("both connectors must go on as long as the worker runs")});
  }
  if (!letter) {
    return fail_with(
        {.expected = expected,
         .saw = msg("the sink skipped {}, and dead-letters does not have it", shown(torn->line)),
         .advice = msg("errors.tolerance=all alone drops the record. Set "
                       "errors.deadletterqueue.topic.name")},
        parts_due(model) == 3);
  }
  if (letter->cause.empty()) {
    return fail_with(
        {.expected = expected,
         .saw = msg("frame {}: the dead letter has no header with its cause", letter->record.frame),
         .advice = msg("set errors.deadletterqueue.context.headers.enable=true"),
         .records = {as_found(letter->record)}},
        true);
  }
  const ExpectedTopic letters{
      .topic = "dead-letters", .records = {{.value = torn->line}}, .times = Times::AtLeastOnce};
  return check_topic(model, letters, expected, [](const Difference&, Finding& finding) {
    finding.advice = msg("only the sink's errors belong there");
  });
}

// Returns the records with which a restarted worker has configured connectors. With `only_new`, it
// returns only those of a connector with a new name.
std::vector<Record> later_connectors(const Model& model, bool only_new) {
  std::set<std::string> known;
  std::vector<Record> found;
  for (const Record& record : model.records) {
    const std::string key = record.key.value_or("");
    if (key.starts_with("connector-") && (known.insert(key).second || !only_new) &&
        record.incarnation > 0) {
      found.push_back(record);
    }
  }
  return found;
}

Message advice_on_repeat(const Model& model) {
  const std::vector<Record> renamed = later_connectors(model, true);
  return renamed.empty()
             ? msg("keep the worker's group, its topics and the connectors' names at each start")
             : msg("frame {} makes the new connector {}. A position belongs to a connector's name, "
                   "so use the same names at each start",
                   renamed[0].frame, shown(renamed[0].key.value_or("").substr(sizeof "connector")));
}

// Whether it is too early to say that nothing repeats. The old connectors resume before the
// learner's `run` has sent its configuration again, and a renamed connector takes time to begin.
bool may_still_repeat(const Model& model) {
  constexpr int64_t quiet_us = 15'000'000;
  return !model.end &&
         (!later_connectors(model, true).empty() ||
          (later_connectors(model, false).size() < 2 &&
           model.requests.back().arrived_us < model.records.back().arrived_us + quiet_us));
}

Finding new_worker_goes_on(const Model& model) {
  const Message expected = msg("a new worker goes on where the old one was, and repeats nothing");
  if (parts_due(model) < 3) {
    return first_unexported(model, 2)
               ? not_reached(expected)
               : fail_with(
                     {.expected = msg("both connectors store their positions in Kafka"),
                      .saw = stored_position(model, 2) == nullptr
                                 ? msg("no topic has the source's position in the file")
                                 : msg("the sink has not committed its offset"),
                      .advice = msg("a standalone worker keeps it in a local file. Run a "
                                    "distributed one, with a short offset.flush.interval.ms")});
  }
  const Message fault = msg("the grader killed the worker, and started a new one");
  const Message going_on = msg("both connectors must go on as long as the worker runs");
  Finding finding =
      check_topic(model, lines_of(model, 3), expected, [&](const Difference& one, Finding& found) {
        found.advice = one.kind == Difference::Kind::Missing ? going_on : advice_on_repeat(model);
        found.fault = fault;
      });
  for (const Payment& payment : payments_of(model, 3)) {
    if (payment.exported.size() > 1 && !finding.final) {
      return fail_with({.expected = expected,
                        .saw = msg("export.txt has the payment {} twice", payment.id),
                        .advice = advice_on_repeat(model),
                        .fault = fault},
                       true);
    }
  }
  if (const auto missing = first_unexported(model, 3);
      missing && finding.outcome != Outcome::Fail) {
    return fail_with({.expected = expected,
                      .saw = msg("export.txt lacks the payment {}", missing->id),
                      .advice = going_on,
                      .fault = fault});
  }
  return finding.outcome == Outcome::Pass && may_still_repeat(model) ? not_reached(expected)
                                                                     : finding;
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"payments", "dead-letters"}, .commits = {"payments"}});
}

constexpr Rule lab_rules[] = {
    {"24.1", msgid("each line of the file is a record in payments"),
     msgid("payments does not have the lines of the file"),
     msgid("A connector never writes bytes. It hands the worker a value, here a string, and\n"
           "the converter makes the bytes. The worker's converter is the default, and each\n"
           "connector can name another."),
     lines_reach_the_topic},
    {"24.2", msgid("each payment is in the export"), msgid("the export does not have the payments"),
     msgid("A sink's converter must fit the bytes in the topic, whoever wrote them. By\n"
           "default, JsonConverter expects an envelope with the fields schema and payload.\n"
           "With schemas.enable=false it reads plain JSON, and gives the sink a map."),
     payments_reach_the_export},
    {"24.3", msgid("no card number is in the export"), msgid("a card number is in the export"),
     msgid("A transform changes each record between the converter and the connector. To mask\n"
           "a field, it needs a value that has fields. The topic still has the numbers, and\n"
           "so would a dead letter. A real system masks them before they reach Kafka."),
     cards_are_masked},
    {"24.4", msgid("a line that is not JSON becomes a dead letter"),
     msgid("a line that is not JSON did not become a dead letter with its cause"),
     msgid("By default, one record that cannot be converted stops the task until somebody\n"
           "restarts it. With errors.tolerance=all, the task skips the record and commits its\n"
           "offset. Only a dead-letter topic keeps it."),
     torn_line_is_a_dead_letter},
    {"24.5", msgid("a new worker goes on where the old one was"),
     msgid("a new worker did not go on from the stored positions"),
     msgid("A distributed worker keeps a source's position in its offsets topic, under the\n"
           "connector's name. A sink's position is the committed offset of the group\n"
           "connect-NAME. So a connector with a new name starts from the beginning."),
     new_worker_goes_on},
    {"24.6", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

constexpr auto step_checks = std::to_array<StepCheck>(
    {{"parsed", msgid("the sink's converter parses the JSON"), sink_parses_json}});

}  // namespace
}  // namespace kraftlab::pipeline

kraftlab::LabCode kraftlab::connect_lab() {
  return {.id = "24",
          .make_data = pipeline::make_data,
          .rules = pipeline::lab_rules,
          .cue = pipeline::cue,
          .idle_limit_s = 20,
          .step_checks = pipeline::step_checks};
}
