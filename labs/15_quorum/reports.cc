#include "labs/15_quorum/reports.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "labs/grader/model/quorum_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::quorum_runbook {
namespace {

constexpr Term describe_quorum{
    .usual = "kafka-metadata-quorum.sh --bootstrap-server $BOOTSTRAP describe --status",
    .kafka_python = "admin.describe_metadata_quorum()",
    .aiokafka = "kafka-metadata-quorum.sh --bootstrap-server $BOOTSTRAP describe --status",
    .franz_go = "kmsg.NewPtrDescribeQuorumRequest()",
    .java = "admin.describeMetadataQuorum()"};
constexpr Term quorum_timeout{.usual = "timeout 5",
                              .confluent_kafka = "subprocess.run(..., timeout=5)",
                              .franz_go = "context.WithTimeout",
                              .java = "default.api.timeout.ms=4000"};
constexpr Term create_timeout{
    .usual = "timeout 5",
    .confluent_kafka = "create_topics(..., request_timeout=5, operation_timeout=4)",
    .franz_go = "context.WithTimeout",
    .java = "default.api.timeout.ms=4000"};

// The longest wait for one request: twice the timeout that the task asks for.
constexpr int64_t request_wait_s_max = 10;

Message deed_message(const Deed& deed) {
  if (const auto cut = action_in<action::CutNode>(deed)) {
    return msg("cut {}", cut->node);
  }
  if (const auto kill = action_in<action::KillNode>(deed)) {
    return msg("kill {}", kill->node);
  }
  if (const auto restart = action_in<action::RestartNode>(deed)) {
    return msg("restart {}", restart->node);
  }
  return action_in<action::HealAll>(deed) ? msg("heal") : verbatim(deed.text);
}

std::vector<QuorumLookup> lookups_in(const Model& model, const Step& step) {
  std::vector<QuorumLookup> lookups = quorum_lookups(model);
  std::erase_if(lookups, [&](const Fact& lookup) { return !step.contains(lookup); });
  return lookups;
}

Failure why_no_report(const Model& model, const Step& step, const Message& expected) {
  const Message send = msg("send the value \"{} leader=N\" (or leader=none) to events", step.name);
  Failure failure{
      expected,
      msg("situation {}: {}", step.name,
          msg("there is no report: no record of events begins with the name of the situation")),
      send, trouble_line(model)};
  const auto other = std::ranges::find_if(
      model.records, [&](const Record& record) { return step.contains(record); });
  if (const Message misspelling = misspelling_of(model, events_topic); !misspelling.empty()) {
    failure.saw = misspelling;
    failure.advice = msg("correct the topic's name: it is {}", events_topic);
  } else if (other != model.records.end()) {
    failure.saw = msg("{}; frame {}: the runbook sent {} to {}", failure.saw, other->frame,
                      shown(other->value.value_or("")), shown(other->topic));
  } else if (step.name == step_names[two_dead]) {
    failure.advice =
        find_program(model, step.act, ProgramState::Is::Ended) != nullptr
            ? msg("without a majority, requests fail or time out. Handle that error, and still "
                  "send "
                  "the report")
            : msg("the runbook was still waiting. Give each request a timeout of about 5 seconds");
    failure.is_diagnosed = true;
  } else if (model.client != Client::Shell && model.client != Client::Unknown) {
    failure.advice = msg("{}. Call {} before the program ends", send, terms::flush);
  }
  return failure;
}

// Returns a failure unless the step has asked for the quorum, and has then sent its report.
std::optional<Finding> unfinished_report(const Model& model, const Step& step) {
  const Message expected =
      msg("in situation {}, the runbook asks who leads (DescribeQuorum), and then sends its "
          "report to the topic events",
          step.name);
  if (!step.report) {
    return fail_with(why_no_report(model, step, expected), act_is_over(model, step.act));
  }
  if (step.report->arrived_us < step.began_us) {
    return fail_with({expected,
                      msg("frame {}: {} was sent before its situation", step.report->frame,
                          shown(*step.report->value)),
                      msg("in each situation, send only the report of that situation, once")},
                     true);
  }
  if (lookups_in(model, step).empty()) {
    Message saw = msg("frame {}: the report is {}, but nobody had asked who leads",
                      step.report->frame, shown(*step.report->value));
    const QuorumEpoch epoch = quorum_epoch_at(model, step.report->arrived_us);
    if (step.name != step_names[two_dead] &&
        step.report->value == step.name + " leader=" + std::to_string(epoch.leader)) {
      saw = msg("{}. It is right only by luck", saw);
    }
    return fail_with({expected, msg("situation {}: {}", step.name, saw),
                      msg("in each situation, ask with {}", describe_quorum), trouble_line(model)},
                     true);
  }
  return std::nullopt;
}

// Returns the steps before two_dead that have begun.
std::vector<Step> steps_before_outage(const Model& model) {
  std::vector<Step> steps = steps_begun(model);
  steps.resize(std::min(steps.size(), two_dead));
  return steps;
}

// Empty until each of those steps has its report.
std::vector<Record> reports_before_outage(const Model& model) {
  std::vector<Record> reports = reports_of(model);
  reports.resize(reports.size() < two_dead ? 0 : two_dead);
  return reports;
}

std::optional<Failure> false_report(const Model& model, const Step& step, const Message& expected) {
  const Record& report = *step.report;
  const std::string words = step.name + " leader=";
  const QuorumEpoch epoch = quorum_epoch_at(model, report.arrived_us);
  const bool is_down = step.name == step_names[two_dead];
  const std::string truth = words + (is_down ? "none" : std::to_string(epoch.leader));
  std::vector<QuorumLookup> answers = lookups_in(model, step);
  const auto refused = std::ranges::find_if(answers, [](const Fact& one) { return one.error > 0; });
  const Message no_leader =
      refused != answers.end()
          ? msg("frame {}: DescribeQuorum got {}. Ask for partition 0 of __cluster_metadata",
                refused->frame, kafka::name(static_cast<kafka::ErrorCode>(refused->error)))
          : msg("the report came before the answer to DescribeQuorum. Wait longer for it");
  std::erase_if(answers, [&](const QuorumLookup& one) {
    return one.leader < 0 || one.handled_us > report.arrived_us;
  });
  const bool is_as_told = !is_down && std::ranges::any_of(answers, [&](const QuorumLookup& one) {
    return report.value == words + std::to_string(one.leader);
  });
  if (is_as_told || (report.value == words + "none" && lacked_quorum(model, step))) {
    return std::nullopt;
  }
  return Failure{
      expected,
      msg("frame {}: the report is {}; {}", report.frame, shown(*report.value),
          is_down ? msg("two of three controllers are dead, and nobody leads")
                  : msg("the quorum was led by controller {} in epoch {} (frame {})", epoch.leader,
                        epoch.epoch, epoch.frame)),
      is_down ? msg("if no answer names a leader, send exactly {}", shown(truth))
      : answers.empty()
          ? no_leader
          : msg("take only the number of LeaderId from this situation's answer: send exactly {}",
                shown(truth)),
      trouble_line(model),
      {as_found(report)}};
}

Message true_reports_line() {
  return msg("each report names the leading controller, or none if there was none");
}

// Returns a failure if the step has waited for one request for too long. A wait begins with the
// first request of its kind, because a client without a timeout repeats the request.
std::optional<Finding> endless_wait(const Model& model, const Step& step) {
  struct Wait {
    Fact request;
    const char* api;
    const Term* timeout;
  };
  std::vector<Wait> waits;
  if (const auto lookups = lookups_in(model, step); !lookups.empty()) {
    waits.push_back({lookups.front(), "DescribeQuorum", &quorum_timeout});
  }
  const auto create = std::ranges::find_if(model.changes, [&](const AdminChange& change) {
    return change.api == kafka::ApiKey::CreateTopics && step.contains(change);
  });
  if (create != model.changes.end()) {
    const bool is_first = !waits.empty() && create->frame < waits[0].request.frame;
    waits.insert(is_first ? waits.begin() : waits.end(),
                 Wait{*create, "CreateTopics", &create_timeout});
  }
  const Event* end = find_program(model, step.act, ProgramState::Is::Ended);
  for (size_t at = 0; at < waits.size(); ++at) {
    const int64_t until_us = at + 1 < waits.size()
                                 ? waits[at + 1].request.arrived_us
                                 : std::min({step.ended_us(), model.requests.back().arrived_us,
                                             end != nullptr ? end->time_us : INT64_MAX});
    const Wait& wait = waits[at];
    if (until_us - wait.request.arrived_us > request_wait_s_max * 1'000'000) {
      Finding finding = fail_with(
          {.expected =
               msg("in situation {}, the runbook gives up on a request after about 5 seconds",
                   step.name),
           .saw = msg("frame {}: {} s after this {}, the runbook had not gone on",
                      wait.request.frame, request_wait_s_max, wait.api),
           .advice = msg("without a majority, nobody can respond to {}. Limit the wait with {}, "
                         "and send the report after the error, too",
                         wait.api, *wait.timeout),
           .fault = trouble_line(model),
           .is_diagnosed = true},
          true);
      finding.headline = msg("the runbook waits too long for {}", wait.api);
      return finding;
    }
  }
  return std::nullopt;
}

}  // namespace

Message trouble_line(const Model& model) {
  std::vector<Message> deeds;
  for (const Deed& deed : model.deeds) {
    if (!is_one_of<action::Answer, action::Setting>(parse_action(deed.text))) {
      deeds.push_back(msg("{} (after frame {})", deed_message(deed), Frame{deed.after_frame}));
    }
  }
  return joined(deeds, ", ");
}

std::vector<Record> all_reports(const Model& model) {
  const std::vector<Record> reports = reports_of(model);
  return reports.size() == step_names.size() ? reports : std::vector<Record>{};
}

bool lacked_quorum(const Model& model, const Step& step) {
  return step.name == step_names[two_dead] ||
         quorum_was_interrupted(model, broker_id, act_started_us(model, step.act), step.ended_us());
}

Finding quorum_is_asked(const Model& model) {
  const Message expected =
      msg("a report in each situation in which a majority of the controllers runs");
  if (const auto refused = refused_settings(model, expected)) {
    return *refused;
  }
  for (const Step& step : steps_before_outage(model)) {
    if (const auto failure = unfinished_report(model, step)) {
      return *failure;
    }
  }
  return pass_with(expected, {}, reports_before_outage(model));
}

Finding leader_is_named(const Model& model) {
  for (const Step& step : steps_before_outage(model)) {
    // Rule 15.1 names a missing report.
    if (const auto failure =
            step.report ? false_report(model, step, true_reports_line()) : std::nullopt) {
      return fail_with(*failure, true);
    }
  }
  ExpectedTopic wanted{events_topic};
  for (const Record& report : reports_of(model)) {
    wanted.records.push_back({report.value});
  }
  const Finding surplus =
      check_no_surplus(model, wanted, msg("events has one report for each situation"),
                       msg("in each situation, send only the report of that situation, once"));
  return surplus.outcome == Outcome::Fail
             ? surplus
             : pass_with(true_reports_line(), {}, reports_before_outage(model));
}

Finding outage_is_reported(const Model& model) {
  const std::vector<Step> steps = steps_begun(model);
  for (size_t at = two_dead; at < steps.size(); ++at) {
    if (const auto failure = at == two_dead ? endless_wait(model, steps[at]) : std::nullopt) {
      return *failure;
    }
    if (const auto failure = unfinished_report(model, steps[at])) {
      return *failure;
    }
    if (const auto failure = false_report(model, steps[at], true_reports_line())) {
      return fail_with(*failure, true);
    }
  }
  return pass_with(true_reports_line(), msg("{} reports are right", step_names.size()),
                   all_reports(model));
}

}  // namespace kraftlab::quorum_runbook
