// Lab 15, the rules: three controllers and one broker. The leading controller is isolated, one is
// killed, another one is killed, and both come back. A runbook says at each step who leads and what
// works; predictions are held against what the run shows.
//
// The note they teach: notes/quorum.md.
#include "labs/15_quorum/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/15_quorum/quorum_view.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/52_vote.h"
#include "protocol/api/55_describe_quorum.h"

namespace kraftlab {
namespace {

constexpr std::string_view events_topic = "events";
constexpr const char* step_names[] = {"healthy", "leader_isolated", "one_dead", "two_dead",
                                      "healed"};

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

// The runbook's last words in a step: "one_dead leader=2".
std::optional<SentRecord> report_of(const Model& model, const std::string& step) {
  for (const SentRecord& record : stored_records(model, events_topic)) {
    if (record.value && record.value->starts_with(step + " ")) {
      return record;
    }
  }
  return std::nullopt;
}

int64_t time_of(const Deed* deed) {
  return deed == nullptr ? INT64_MAX : deed->time_us;
}

// 1. healthy is reported: the leading controller is cut off from everybody.
// 2. Another leads: act 2. It is reported: the network is mended and the leader killed.
// 3. Another leads: act 3. It is reported: that leader is killed, too. Two of three are dead:
// act 4.
// 4. It is reported: both are restarted. Somebody leads: act 5.
std::vector<std::string> cue(const Model& model) {
  std::vector<std::string> deeds;
  const auto reign_when = [&](const char* step) {
    const auto report = report_of(model, step);
    return report ? reign_at(model, report->arrived_us) : Reign{};
  };
  const Reign first = reign_when("healthy");
  if (first.leader == 0) {
    return deeds;
  }
  deeds.push_back(fmt::format("cut {}", first.leader));
  if (!is_succeeded(model, first)) {
    return deeds;
  }
  deeds.push_back("act 2");
  const Reign second = reign_when("leader_isolated");
  if (second.leader == 0) {
    return deeds;
  }
  deeds.push_back("heal");
  deeds.push_back(fmt::format("kill {}", second.leader));
  if (!is_succeeded(model, second)) {
    return deeds;
  }
  deeds.push_back("act 3");
  const Reign third = reign_when("one_dead");
  if (third.leader == 0) {
    return deeds;
  }
  const std::string last_death = fmt::format("kill {}", third.leader);
  deeds.push_back(last_death);
  deeds.push_back("act 4");
  if (!report_of(model, "two_dead")) {
    return deeds;
  }
  deeds.push_back(fmt::format("restart {}", second.leader));
  deeds.push_back(fmt::format("restart {}", third.leader));
  if (stands_again(model, find_deed(model, last_death))) {
    deeds.push_back("act 5");
  }
  return deeds;
}

Message deed_message(const std::string& deed) {
  const std::string node = deed.substr(deed.find(' ') + 1);
  if (deed.starts_with("cut ")) {
    return msg("cut {}", node);
  }
  if (deed.starts_with("kill ")) {
    return msg("kill {}", node);
  }
  if (deed.starts_with("restart ")) {
    return msg("restart {}", node);
  }
  return deed == "heal" ? msg("heal") : verbatim(deed);
}

Message trouble_line(const Model& model) {
  std::vector<Message> deeds;
  for (const Deed& deed : model.deeds) {
    if (!deed.text.starts_with("answer ") && !deed.text.starts_with("setting ")) {
      deeds.push_back(msg("{} (after frame {})", deed_message(deed.text), deed.after_frame));
    }
  }
  return joined(deeds, ", ");
}

// When the runbook first asked for the quorum after that time; INT64_MAX if it did not.
int64_t asked_after(const Model& model, int64_t since_us) {
  int64_t first_us = INT64_MAX;
  for (const Exchange& exchange : model.exchanges) {
    if (exchange.header.api_key == static_cast<int16_t>(kafka::ApiKey::DescribeQuorum) &&
        exchange.time_us > since_us) {
      first_us = std::min(first_us, exchange.time_us);
    }
  }
  return first_us;
}

Finding quorum_is_asked(const Model& model) {
  const Message expected =
      msg("in each step, the runbook asks for the quorum (DescribeQuorum), and then sends its "
          "report to the topic events");
  size_t asked = 0;
  int64_t from_us = model.end ? model.end->began_us : 0;
  for (const std::string step : step_names) {
    const auto report = report_of(model, step);
    if (!report || asked_after(model, from_us) >= report->arrived_us) {
      return fail_with(
          {expected,
           msg("step {}: {}", step,
               !report
                   ? msg("there is no report: no record of events begins with the name of the step")
                   : msg("frame {}: the report is {}, but nobody had asked for the quorum",
                         report->frame, shown(*report->value))),
           msg("run kafka-metadata-quorum.sh --bootstrap-server $BOOTSTRAP describe --status. Then "
               "send \"$STEP leader=N\" (or leader=none) to events. Put a timeout around each "
               "command: without a quorum, some never end"),
           trouble_line(model)},
          report.has_value());
    }
    from_us = report->arrived_us;
    ++asked;
  }
  return pass_with(expected, msg("{} reports", asked));
}

Finding leader_is_named(const Model& model) {
  const Message expected =
      msg("each report names the leading controller, or none if there was none");
  int64_t since_us = model.end ? model.end->began_us : 0;
  for (const std::string step : step_names) {
    const auto report = report_of(model, step);
    if (!report) {
      continue;  // rule 1 has said so
    }
    const auto told = leader_told(model, report->arrived_us);
    const int64_t asked_us = asked_after(model, std::exchange(since_us, report->arrived_us));
    if (!told && has_election(model, asked_us, report->arrived_us) &&
        *report->value == step + " leader=none") {
      continue;
    }
    const Reign reign = reign_at(model, report->arrived_us);
    const std::string truth = step == "two_dead" ? "none"
                              : told             ? std::to_string(*told)
                                                 : std::to_string(reign.leader);
    if (*report->value != fmt::format("{} leader={}", step, truth)) {
      return fail_with(
          {expected,
           msg("frame {}: the report is {}; {}", report->frame, shown(*report->value),
               step == "two_dead"
                   ? msg("two of three controllers are dead, and nobody leads")
                   : msg("the quorum was led by controller {} (since frame {}, epoch {})", truth,
                         reign.frame, reign.epoch)),
           msg("take LeaderId from the answer to DescribeQuorum. If no answer comes in time, "
               "report leader=none"),
           trouble_line(model)},
          true);
    }
  }
  return pass_with(expected, msg("{} reports are right", std::size(step_names)));
}

// One prediction of answers.txt against what the run has shown.
struct Prediction {
  std::string name;
  std::string truth;
  Message shown_by;
  Message advice;
};

// A wrong one does not end the run: the verdict is to judge all of them.
Finding hold_against(const Model& model, const Prediction& prediction) {
  const auto answers = answers_of(model);
  const auto found = answers.find(prediction.name);
  const std::string answer = found == answers.end() ? "" : found->second;
  const Message expected = msg("the right answer to {}", prediction.name);
  Finding finding = pass_with(expected, msg("{} is right. {}", answer, prediction.shown_by));
  if (answer != prediction.truth) {
    finding = fail_with(
        {expected,
         answer.empty()
             ? msg("answers.txt has no {}. {}", prediction.name, prediction.shown_by)
             : msg("answers.txt says {}. {}", prediction.name + "=" + answer, prediction.shown_by),
         prediction.advice, trouble_line(model)});
  }
  finding.is_prediction = true;
  return finding;
}

Finding majority_is_understood(const Model& model) {
  // Every election was won with the votes of two: the winner's own and one granted to it.
  size_t granted = 0;
  uint64_t frame = 0;
  for_each<kafka::VoteRequest, kafka::VoteResponse>(
      model, [&](const Exchange& exchange, const kafka::VoteRequest& request,
                   const kafka::VoteResponse* response) {
        if (is_real_vote(request) && response != nullptr && !response->topics.empty() &&
            !response->topics[0].partitions.empty() &&
            response->topics[0].partitions[0].vote_granted) {
          frame = frame == 0 ? exchange.frame : frame;
          ++granted;
        }
      });
  return hold_against(model, {"deaths_that_two_voters_survive", "0",
                                msg("Frame {}: with two of three controllers, one got the vote of "
                                    "the other and led. With one of three, nobody led",
                                    frame),
                                msg("a leader needs the votes of a majority: more than half of all "
                                    "voters, dead ones included. What is a majority of 2?")});
}

Finding producing_goes_on(const Model& model) {
  const auto report = report_of(model, "two_dead");
  return hold_against(
      model,
      {"producing_without_quorum", "yes",
       report ? msg("Frame {}: two controllers were dead, and the broker stored {} at offset {}",
                    report->frame, shown(*report->value), report->offset)
              : msg("Nothing was sent while two controllers were dead"),
       msg("records go from the producer to the broker that leads the partition. The controllers "
           "only decide which broker that is")});
}

Finding deciding_stops(const Model& model) {
  int64_t since_us = 0;  // when the step began: when the one before was reported
  int64_t two_dead_us = 0;
  for (size_t step = 0; step < std::size(step_names); ++step) {
    const std::string& topic = model.run.acts.at(step).at("TOPIC");
    const auto creation = creation_of(model, topic, since_us);
    if (!creation) {
      return fail_with(
          {msg("in each step, the runbook tries to create the topic $TOPIC"),
           msg("step {}: no CreateTopics request of that step names {}", step_names[step], topic),
           msg("kafka-topics.sh --create --topic $TOPIC, with a timeout around it"),
           trouble_line(model)});
    }
    const auto report = report_of(model, step_names[step]);
    const bool had_no_quorum =
        std::string_view(step_names[step]) == "two_dead" ||
        has_election(model, model.exchanges.at(creation->frame - 1).time_us,
                     report ? report->arrived_us : INT64_MAX);
    if (!had_no_quorum && !creation->done) {
      return fail_with({msg("with a quorum, $TOPIC is created"),
                        msg("frame {}: step {}: the request to create {} was not answered in time",
                            creation->frame, step_names[step], topic),
                        msg("is the timeout around the command too short?"),
                        trouble_line(model)});
    }
    two_dead_us = std::string_view(step_names[step]) == "two_dead" ? since_us : two_dead_us;
    since_us = report ? report->arrived_us : since_us;
  }
  const auto creation = creation_of(model, model.run.acts.at(3).at("TOPIC"), two_dead_us);
  return hold_against(
      model,
      {"topics_created_without_quorum", "no",
       creation->done
           ? msg("Frame {}: two controllers were dead, and the topic was created", creation->frame)
           : msg("Frame {}: two controllers were dead, and the topic was not created",
                 creation->frame),
       msg("a topic is a record in the metadata log. It exists once a majority of the controllers "
           "has it")});
}

Finding isolated_leader_is_powerless(const Model& model) {
  const Deed* cut = find_deed(model, "cut ");
  const auto reigns = reigns_of(model);
  const auto next = std::ranges::find_if(
      reigns, [&](const Reign& reign) { return reign.time_us > time_of(cut); });
  return hold_against(
      model, {"isolated_leader_decides", "no",
                next == reigns.end()
                    ? msg("No controller was isolated")
                    : msg("Frame {}: controller {} was cut off, and controller {} led in epoch {}",
                          next->frame, cut->text.substr(4), next->leader, next->epoch),
                msg("a record is committed once a majority of the controllers has fetched it. No "
                    "node can fetch from a cut-off leader")});
}

constexpr Rule lab_rules[] = {
    {"15.1", msgid("the runbook asks who leads, in each step"),
     msgid("When a cluster has a problem, the first question is: does the quorum have a\n"
           "leader? The controllers know the answer. The request is DescribeQuorum (API key\n"
           "55).\n"
           "Read on: broker/handlers/55_describe_quorum.cc"),
     quorum_is_asked},
    {"15.2", msgid("the reports name the controller that led"),
     msgid("A new leader announces itself to the other controllers with BeginQuorumEpoch\n"
           "(API key 53). This rule compares each report with the last such request before\n"
           "it.\n"
           "Read on: notes/controller.md"),
     leader_is_named},
    {"15.3", msgid("prediction: how many of two voters may fail"),
     msgid("A majority is more than half of all voters, dead ones included: 2 of 2, 2 of 3,\n"
           "3 of 4, 3 of 5. So a quorum of two survives no failure. A quorum of four\n"
           "survives one, like a quorum of three.\n"
           "Read on: notes/quorum.md"),
     majority_is_understood},
    {"15.4", msgid("prediction: producing without a quorum"),
     msgid("The broker that leads a partition stores the records and answers the producer.\n"
           "It needs no controller for that.\n"
           "Read on: notes/planes.md"),
     producing_goes_on},
    {"15.5", msgid("prediction: creating topics without a quorum"),
     msgid("A new topic, a new setting, a new partition leader, a change of the in-sync\n"
           "replicas: each is a record in the metadata log. Without a majority of the\n"
           "controllers, no such record is committed.\n"
           "Read on: notes/metadata_log.md"),
     deciding_stops},
    {"15.6", msgid("prediction: what an isolated leader can do"),
     msgid("A leader that is cut off does not know it at once. But no majority fetches from\n"
           "it, so it commits nothing. The others elect a new leader in a higher epoch, and\n"
           "reject the old leader's requests.\n"
           "Read on: broker/core/raft/raft.h"),
     isolated_leader_is_powerless},
};

}  // namespace

LabCode quorum_lab() {
  return {
      .id = "15", .make_data = make_data, .rules = lab_rules, .make_files = nullptr, .cue = cue};
}

}  // namespace kraftlab
