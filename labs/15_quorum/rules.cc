// Lab 15, the rules: three controllers and one broker. The leading controller is isolated, one is
// killed, another one is killed, and both come back. A runbook says at each step who leads and what
// works; predictions are held against what the run shows.
//
// The note they teach: notes/quorum.md.
#include "labs/15_quorum/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/15_quorum/reports.h"
#include "labs/15_quorum/schedule.h"
#include "labs/grader/language/client.h"
#include "labs/grader/model/quorum_view.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {
namespace {

using namespace quorum_runbook;

constexpr Term create_topic{.usual = "kafka-topics.sh --create",
                            .confluent_kafka = "admin.create_topics()",
                            .kafka_python = "admin.create_topics()",
                            .franz_go = "kmsg.NewPtrCreateTopicsRequest()",
                            .java = "admin.createTopics()"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "15", .seed = seed, .lab_version = 2};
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

// One prediction of answers.txt against what the run has shown.
struct Prediction {
  std::string name;
  std::string truth;
  Frame frame;
  Message shown_by;
  Message correction;  // Explains a wrong answer, which does not fail the lab.
};

// None is judged before the last report: the verdict is to judge all of them.
Finding hold_against(const Model& model, const Prediction& prediction) {
  const Message expected = msg("an answer to each question in answers.txt");
  if (all_reports(model).empty()) {
    return not_reached(expected);
  }
  const std::string answer = answers_of(model)[prediction.name];
  const bool wants_number = prediction.truth == "0";
  const bool is_readable =
      wants_number ? !answer.empty() && answer.find_first_not_of("0123456789") == answer.npos
                   : answer == "yes" || answer == "no";
  Finding finding = pass_with(expected, prediction.shown_by, prediction.frame);
  if (!is_readable) {
    finding = fail_with(
        {expected,
         answer.empty() ? msg("answers.txt has no answer")
                        : msg("answers.txt says {}", shown(answer)),
         wants_number ? msg("in answers.txt, write a number after {}=", prediction.name)
                      : msg("in answers.txt, write yes or no after {}=", prediction.name)},
        true);
  } else if (answer != prediction.truth) {
    // The correction takes the place of the facts, so that four of them fit a terminal.
    finding.saw = {};
    finding.advice = prediction.correction;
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
                              msg("how many deaths do two voters survive? None: a leader needs the "
                                  "votes of more than half of all voters, dead ones included")});
}

Finding producing_goes_on(const Model& model) {
  const Record report = report_in(model, two_dead);
  return hold_against(
      model, {"producing_without_quorum", "yes", report.frame,
              msg("Frame {}: two controllers were dead, and the broker stored {} at offset {}",
                  report.frame, shown(report.value.value_or("")), report.offset),
              msg("can a producer write without a majority? Yes: the controllers decide which "
                  "broker leads a partition, but do not handle its records")});
}

Finding deciding_stops(const Model& model) {
  Frame without_quorum;
  for (const Step& step : steps_begun(model)) {
    const auto first = std::ranges::find_if(model.changes, [&](const AdminChange& change) {
      return change.api == kafka::ApiKey::CreateTopics && change.topic == step.topic;
    });
    if (first == model.changes.end() || !step.contains(*first)) {
      return fail_with(
          {msg("in each situation, the runbook tries to create the topic $TOPIC"),
           first != model.changes.end() && first->arrived_us < step.began_us
               ? msg("situation {}: frame {}: the runbook asked to create {} before this situation", step.name,
                     first->frame, step.topic)
               : msg("situation {}: no request before the report tries to create {}", step.name,
                     step.topic),
           msg("create this situation's $TOPIC with {} and a timeout. Send the report last",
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
         is_refused
             ? msg("frame {}: the request to create {} got {}", first->frame, step.topic,
                   kafka::name(error))
             : msg("frame {}: situation {}: the request to create {} was not answered in time",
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
       msg("can a topic be created without a majority? No: a majority must store each change of "
           "the metadata log")});
}

Finding isolated_leader_is_powerless(const Model& model) {
  const QuorumEpoch before = quorum_epoch_at(model, report_in(model, 0).arrived_us);
  const QuorumEpoch next = quorum_epoch_at(model, report_in(model, leader_isolated).arrived_us);
  return hold_against(model,
                      {"isolated_leader_decides", "no", next.frame,
                       msg("Frame {}: controller {} was cut off, and controller {} led in epoch {}",
                           next.frame, before.leader, next.leader, next.epoch),
                       msg("can an isolated leader decide anything? No: a decision counts once a "
                           "majority has it, and nobody can fetch it from that leader")});
}

Finding nothing_else_changes(const Model& model) {
  Scope scope{.writes = {events_topic}, .manages = {events_topic}};
  for (const Step& step : steps_begun(model)) {
    scope.manages.push_back(step.topic);
  }
  return check_scope(model, scope);
}

constexpr Rule lab_rules[] = {
    {"15.1", msgid("the runbook asks who leads, and sends a report"),
     msgid("the runbook did not ask and report in every situation"),
     msgid("When a cluster has a problem, the first question is: does the quorum have a\n"
           "leader? The controllers know the answer. The request is DescribeQuorum (API key\n"
           "55)."),
     quorum_is_asked},
    {"15.2", msgid("the reports name the controller that led"),
     msgid("a report does not name the controller that led"),
     msgid("A new leader announces itself to the other controllers with BeginQuorumEpoch\n"
           "(API key 53). Only the leader answers DescribeQuorum. This rule compares each\n"
           "report with the answers that the runbook got in that situation."),
     leader_is_named},
    {"15.3", msgid("the runbook also reports without a majority, and after it"),
     msgid("the runbook did not report the outage, or its end"),
     msgid("Without a majority, the broker has no controller to which it could forward a\n"
           "request. So the request fails, or gets no response at all. A runbook is needed\n"
           "most at that moment: it must limit each wait, and report that nobody leads."),
     outage_is_reported, true},
    {"15.4", msgid("answers.txt predicts whether producing goes on, right or wrong"),
     msgid("answers.txt does not predict whether producing goes on"),
     msgid("The broker that leads a partition stores the records and answers the producer.\n"
           "It needs no controller for that. But without a majority the ISR cannot shrink, so\n"
           "one dead follower blocks acks=all. Brokers also get their blocks of producer ids\n"
           "from the controllers. If a broker has no id left, as after its start, it cannot\n"
           "give one to a new idempotent producer."),
     producing_goes_on},
    {"15.5", msgid("each situation tries to create a topic, and answers.txt has a prediction"),
     msgid("creating a topic without a majority was not tried, or not predicted"),
     msgid("A new topic, a new setting, a new partition leader, a change of the in-sync\n"
           "replicas: each is a record in the metadata log. Without a majority of the\n"
           "controllers, no such record is committed."),
     deciding_stops},
    {"15.6", msgid("answers.txt predicts what an isolated leader can do, right or wrong"),
     msgid("answers.txt does not predict what an isolated leader can do"),
     msgid("A leader that is cut off does not know it at once. But no majority fetches from\n"
           "it, so it commits nothing. The others elect a new leader in a higher epoch, and\n"
           "reject the old leader's requests."),
     isolated_leader_is_powerless},
    {"15.7", msgid("answers.txt predicts what two voters survive, right or wrong"),
     msgid("answers.txt does not predict what two voters survive"),
     msgid("A majority is more than half of all voters, dead ones included: 2 of 2, 2 of 3,\n"
           "3 of 4, 3 of 5. So a quorum of two survives no failure. A quorum of four\n"
           "survives one, like a quorum of three."),
     majority_is_understood},
    {"15.8", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode quorum_lab() {
  return {.id = "15", .make_data = make_data, .rules = lab_rules, .cue = cue, .idle_limit_s = 20,
          .trial_cue = [](const Model& model) { return acts_in_turn(model); }};
}

}  // namespace kraftlab
