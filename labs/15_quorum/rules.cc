// Lab 15, the rules: three controllers and one broker. The leading controller is isolated, one is
// killed, another one is killed, and both come back. A runbook says at each step who leads and what
// works; predictions are held against what the run shows.
//
// The note they teach: notes/quorum.md.
#include "labs/15_quorum/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/15_quorum/schedule.h"
#include "labs/grader/model/quorum_view.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using namespace quorum_runbook;

constexpr Term describe_quorum{
    .usual = "kafka-metadata-quorum.sh --bootstrap-server $BOOTSTRAP describe --status",
    .kafka_python = "admin.describe_metadata_quorum()",
    .aiokafka = "kafka-metadata-quorum.sh --bootstrap-server $BOOTSTRAP describe --status",
    .franz_go = "kmsg.NewPtrDescribeQuorumRequest()",
    .java = "admin.describeMetadataQuorum()"};
constexpr Term create_topic{.usual = "kafka-topics.sh --create",
                            .confluent_kafka = "admin.create_topics()",
                            .kafka_python = "admin.create_topics()",
                            .franz_go = "kmsg.NewPtrCreateTopicsRequest()",
                            .java = "admin.createTopics()"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "15", .seed = seed};
  for (const char* step : step_names) {
    data.acts.push_back({{"STEP", step}, {"TOPIC", fmt::format("during-{}", make.word(7))}});
    data.lists["steps"].push_back(fmt::format("{} {}", step, data.acts.back().at("TOPIC")));
  }
  data.nodes = {"controller", "controller", "controller", "broker"};
  data.broker = {{"controller.quorum.fetch.timeout.ms", "1000"},
                 {"controller.quorum.election.timeout.ms", "500"},
                 {"controller.quorum.election.backoff.max.ms", "300"},
                 {"controller.quorum.request.timeout.ms", "1000"},
                 {"broker.heartbeat.interval.ms", "500"},
                 {"offsets.topic.replication.factor", "1"}};
  return data;
}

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

Message trouble_line(const Model& model) {
  std::vector<Message> deeds;
  for (const Deed& deed : model.deeds) {
    if (!is_one_of<action::Answer, action::Setting>(parse_action(deed.text))) {
      deeds.push_back(msg("{} (after frame {})", deed_message(deed), Frame{deed.after_frame}));
    }
  }
  return joined(deeds, ", ");
}

// Empty until each step has its report.
std::vector<Record> all_reports(const Model& model) {
  const std::vector<Record> reports = reports_of(model);
  return reports.size() == step_names.size() ? reports : std::vector<Record>{};
}

std::vector<QuorumLookup> lookups_in(const Model& model, const Step& step) {
  std::vector<QuorumLookup> lookups = quorum_lookups(model);
  std::erase_if(lookups, [&](const Fact& lookup) { return !step.contains(lookup); });
  return lookups;
}

// The grader causes no election during a step. If there is one, the machine was too busy.
bool lacked_quorum(const Model& model, const Step& step) {
  return step.name == step_names[two_dead] ||
         quorum_was_interrupted(model, broker_id, act_started_us(model, step.act), step.ended_us());
}

Failure why_no_report(const Model& model, const Step& step, const Message& expected) {
  const Message send = msg("send the value \"{} leader=N\" (or leader=none) to events", step.name);
  Failure failure{
      expected,
      msg("step {}: {}", step.name,
          msg("there is no report: no record of events begins with the name of the step")),
      send, trouble_line(model)};
  const auto other = std::ranges::find_if(
      model.records, [&](const Record& record) { return step.contains(record); });
  if (const Message misspelling = misspelling_of(model, events_topic); !misspelling.empty()) {
    failure.saw = misspelling;
    failure.advice = msg("correct the topic's name: it is {}", events_topic);
  } else if (other != model.records.end()) {
    failure.saw = msg("{}; frame {} sent {} to {}", failure.saw, other->frame,
                      shown(other->value.value_or("")), shown(other->topic));
  } else if (step.name == step_names[two_dead]) {
    failure.advice =
        find_program(model, step.act, ProgramState::Is::Ended) != nullptr
            ? msg("without a majority, requests fail or time out. Handle that error, and still send "
                  "the report")
            : msg("the runbook was still waiting. Give each request a timeout of about 5 seconds");
  } else if (model.client != Client::Shell && model.client != Client::Unknown) {
    failure.advice = msg("{}. Call {} before the program ends", send, terms::flush);
  }
  return failure;
}

Finding quorum_is_asked(const Model& model) {
  const Message expected =
      msg("in each step, the runbook asks for the quorum (DescribeQuorum), and then sends its "
          "report to the topic events");
  if (const auto refused = refused_settings(model, expected)) {
    return *refused;
  }
  for (const Step& step : steps_begun(model)) {
    if (!step.report) {
      return fail_with(why_no_report(model, step, expected), act_is_over(model, step.act));
    }
    if (step.report->arrived_us < step.began_us) {
      return fail_with({expected,
                        msg("frame {}: {} was sent before its step", step.report->frame,
                            shown(*step.report->value)),
                        msg("in each step, send only the report of that step, once")},
                       true);
    }
    if (lookups_in(model, step).empty()) {
      return fail_with({expected,
                        msg("step {}: {}", step.name,
                            msg("frame {}: the report is {}, but nobody had asked for the quorum",
                                step.report->frame, shown(*step.report->value))),
                        msg("in each step, ask with {}. Use a timeout: without a majority, the "
                            "answer may not come",
                            describe_quorum),
                        trouble_line(model)},
                       true);
    }
  }
  return pass_with(expected, msg("{} reports", step_names.size()), all_reports(model));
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
                  : msg("the quorum was led by controller {} (since frame {}, epoch {})",
                        epoch.leader, epoch.frame, epoch.epoch)),
      is_down ? msg("if no answer names a leader, send exactly {}", shown(truth))
      : answers.empty()
          ? no_leader
          : msg("take only the number of LeaderId from this step's answer: send exactly {}",
                shown(truth)),
      trouble_line(model),
      {as_found(report)}};
}

Finding leader_is_named(const Model& model) {
  const Message expected =
      msg("each report names the leading controller, or none if there was none");
  ExpectedTopic wanted{events_topic};
  for (const Step& step : steps_begun(model)) {
    if (!step.report) {
      continue;  // rule 1 has said so
    }
    if (const auto failure = false_report(model, step, expected)) {
      return fail_with(*failure, true);
    }
    wanted.records.push_back({step.report->value});
  }
  const Finding surplus =
      check_no_surplus(model, wanted, msg("events has one report for each step"),
                       msg("in each step, send only the report of that step, once"));
  return surplus.outcome == Outcome::Fail
             ? surplus
             : pass_with(expected, msg("{} reports are right", step_names.size()),
                         all_reports(model));
}

// One prediction of answers.txt against what the run has shown.
struct Prediction {
  std::string name;
  std::string truth;
  Frame frame;
  Message shown_by;
  Message advice;
};

// None is judged before the last report: the verdict is to judge all of them.
Finding hold_against(const Model& model, const Prediction& prediction) {
  const Message expected = msg("the right answer to {}", prediction.name);
  if (all_reports(model).empty()) {
    return not_reached(expected);
  }
  const std::string answer = answers_of(model)[prediction.name];
  Finding finding =
      pass_with(expected, msg("{} is right. {}", answer, prediction.shown_by), prediction.frame);
  if (answer != prediction.truth) {
    const bool is_readable =
        prediction.truth == "0"
            ? !answer.empty() && answer.find_first_not_of("0123456789") == answer.npos
            : answer == "yes" || answer == "no";
    finding = fail_with(
        {expected,
         answer.empty()
             ? msg("answers.txt has no {}. {}", prediction.name, prediction.shown_by)
             : msg("answers.txt says {}. {}", prediction.name + "=" + answer, prediction.shown_by),
         is_readable
             ? prediction.advice
             : msg("answer as the question in answers.txt says: with a digit, or with yes or no")},
        true);
  }
  finding.question = prediction.name;
  return finding;
}

// Frame 0 if the run did not get that far.
Record report_in(const Model& model, size_t step) {
  const std::vector<Record> reports = reports_of(model);
  return step < reports.size() ? reports[step] : Record{};
}

Finding majority_is_understood(const Model& model) {
  const Frame frame = quorum_epoch_at(model, report_in(model, one_dead).arrived_us).frame;
  return hold_against(model, {"deaths_that_two_voters_survive", "0", frame,
                              msg("Frame {}: with two of three controllers, one got the vote of "
                                  "the other and led. With one of three, nobody led",
                                  frame),
                              msg("a leader needs the votes of a majority: more than half of all "
                                  "voters, dead ones included. What is a majority of 2?")});
}

Finding producing_goes_on(const Model& model) {
  const Record report = report_in(model, two_dead);
  return hold_against(
      model,
      {"producing_without_quorum", "yes", report.frame,
       msg("Frame {}: two controllers were dead, and the broker stored {} at offset {}",
           report.frame, shown(report.value.value_or("")), report.offset),
       msg("records go from the producer to the broker that leads the partition. The controllers "
           "decide which broker that is, but do not handle the records")});
}

Finding deciding_stops(const Model& model) {
  Frame without_quorum;
  for (const Step& step : steps_begun(model)) {
    const auto first = std::ranges::find_if(model.changes, [&](const AdminChange& change) {
      return change.api == kafka::ApiKey::CreateTopics && change.topic == step.topic;
    });
    if (first == model.changes.end() || !step.contains(*first)) {
      return fail_with({msg("in each step, the runbook tries to create the topic $TOPIC"),
                        first != model.changes.end() && first->arrived_us < step.began_us
                            ? msg("step {}: frame {} asked to create {} before this step",
                                  step.name, first->frame, step.topic)
                            : msg("step {}: no request before the report tries to create {}",
                                  step.name, step.topic),
                        msg("create this step's $TOPIC with {} and a timeout. Send the report last",
                            create_topic),
                        trouble_line(model)},
                       step.report.has_value());
    }
    without_quorum = step.name == step_names[two_dead] ? first->frame : without_quorum;
    if (model.topic(step.topic) != nullptr || lacked_quorum(model, step)) {
      continue;
    }
    const auto error = static_cast<kafka::ErrorCode>(first->error);
    const bool is_refused = first->error > 0 && error != kafka::ErrorCode::RequestTimedOut;
    return fail_with(
        {msg("with a majority, $TOPIC is created"),
         is_refused ? msg("frame {}: the request to create {} got {}", first->frame, step.topic,
                          kafka::name(error))
                    : msg("frame {}: step {}: the request to create {} was not answered in time",
                          first->frame, step.name, step.topic),
         !is_refused ? msg("is the timeout around the command too short?")
         : first->replication_factor > 1
             ? msg("only brokers keep replicas, and this cluster has one. Use replication factor 1")
             : msg("correct the options of that request"),
         trouble_line(model)},
        is_recorded_by_all(model, step.ended_us()));
  }
  return hold_against(
      model,
      {"topics_created_without_quorum", "no", without_quorum,
       msg("Frame {}: two controllers were dead, and the topic was not created", without_quorum),
       msg("a topic is a record in the metadata log. It exists once a majority of the controllers "
           "has it")});
}

Finding isolated_leader_is_powerless(const Model& model) {
  const QuorumEpoch before = quorum_epoch_at(model, report_in(model, 0).arrived_us);
  const QuorumEpoch next = quorum_epoch_at(model, report_in(model, leader_isolated).arrived_us);
  return hold_against(
      model, {"isolated_leader_decides", "no", next.frame,
              msg("Frame {}: controller {} was cut off, and controller {} led in epoch {}",
                  next.frame, before.leader, next.leader, next.epoch),
              msg("a record is committed once a majority of the controllers has fetched it. No "
                  "node can fetch from a cut-off leader")});
}

Finding nothing_else_changes(const Model& model) {
  Scope scope{.writes = {events_topic}, .manages = {events_topic}};
  for (const Step& step : steps_begun(model)) {
    scope.manages.push_back(step.topic);
  }
  return check_scope(model, scope);
}

constexpr Rule lab_rules[] = {
    {"15.1", msgid("the runbook asks who leads, in each step"),
     msgid("the runbook did not ask and report in every step"),
     msgid("When a cluster has a problem, the first question is: does the quorum have a\n"
           "leader? The controllers know the answer. The request is DescribeQuorum (API key\n"
           "55)."),
     quorum_is_asked},
    {"15.2", msgid("the reports name the controller that led"),
     msgid("a report does not name the controller that led"),
     msgid("A new leader announces itself to the other controllers with BeginQuorumEpoch\n"
           "(API key 53). Only the leader answers DescribeQuorum. This rule compares each\n"
           "report with the answers that the runbook got in that step."),
     leader_is_named},
    {"15.3", msgid("prediction: how many of two voters may fail"),
     msgid("answers.txt does not say how many failures two voters survive"),
     msgid("A majority is more than half of all voters, dead ones included: 2 of 2, 2 of 3,\n"
           "3 of 4, 3 of 5. So a quorum of two survives no failure. A quorum of four\n"
           "survives one, like a quorum of three."),
     majority_is_understood},
    {"15.4", msgid("prediction: producing without a majority"),
     msgid("answers.txt does not say what producing did without a majority"),
     msgid("The broker that leads a partition stores the records and answers the producer.\n"
           "It needs no controller for that. But without a majority the ISR cannot shrink, so\n"
           "one dead follower blocks acks=all. Brokers also get their blocks of producer ids\n"
           "from the controllers. If a broker has no id left, as after its start, it cannot\n"
           "give one to a new idempotent producer."),
     producing_goes_on},
    {"15.5", msgid("prediction: creating topics without a majority"),
     msgid("creating a topic without a majority was not tried, or not predicted"),
     msgid("A new topic, a new setting, a new partition leader, a change of the in-sync\n"
           "replicas: each is a record in the metadata log. Without a majority of the\n"
           "controllers, no such record is committed."),
     deciding_stops},
    {"15.6", msgid("prediction: what an isolated leader can do"),
     msgid("answers.txt does not say what the isolated leader could do"),
     msgid("A leader that is cut off does not know it at once. But no majority fetches from\n"
           "it, so it commits nothing. The others elect a new leader in a higher epoch, and\n"
           "reject the old leader's requests."),
     isolated_leader_is_powerless},
    {"15.7", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode quorum_lab() {
  return {.id = "15", .make_data = make_data, .rules = lab_rules, .cue = cue, .idle_limit_s = 65,
          .trial_cue = [](const Model& model) { return acts_in_turn(model); }};
}

}  // namespace kraftlab
