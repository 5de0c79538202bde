// Lab 13, the rules: payments on two brokers. The network between them breaks, then the
// leader dies: what was acknowledged must be on the other. What each follower had copied is
// what it fetched.
//
// The note they teach: notes/isr.md.
#include "labs/13_two_brokers/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/13_two_brokers/overtaking.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

constexpr const char* topic_name = "payments";
constexpr const char* min_isr_name = "min.insync.replicas";
constexpr int64_t outage_us_min = timer_pause_us;
constexpr const char* question_name = "writes_with_one_broker";

constexpr Term all_acks_setting{.usual = "acks=all",
                                .cpp = R"(set(*conf, "acks", "all"))",
                                .confluent_kafka = R"("acks": "all")",
                                .kafka_python = "acks='all'",
                                .franz_go = "kgo.RequiredAcks(kgo.AllISRAcks())",
                                .java = R"(settings.put("acks", "all"))"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "13", .seed = seed, .lab_version = 3};
  for (const char* part : {"morning", "afternoon"}) {
    const uint64_t count = make.number(12, 20);
    for (uint64_t i = 0; i < count; ++i) {
      data.lists[part].push_back(random_line(make, "{} payment {} of {} EUR",
                                             {the_text(part), a_word(8), a_number(1, 900)}));
    }
    data.acts.push_back({{"STEP", part}, {"CLIENT_ID", part}});
  }
  data.nodes = {"broker", "broker", "controller"};
  data.broker = {
      {"replica.lag.time.max.ms", "1000"},     {"replica.fetch.wait.max.ms", "200"},
      {"replica.fetch.backoff.ms", "100"},     {"broker.session.timeout.ms", "2000"},
      {"broker.heartbeat.interval.ms", "300"}, {"offsets.topic.replication.factor", "1"}};
  return data;
}

SteppedTopic payments(const Model& model) {
  return {topic_name, {{1, "morning"}, {2, "afternoon", deed_time_us<action::CutLink>(model)}}};
}

// Only a leader acknowledges a record, or refuses it for lack of replicas.
bool reached_leader(const Record& record) {
  return record.is_acknowledged() || lacked_replicas(record);
}

// The broker that is to die, or has died: who last took or refused a payment until then. Not "who
// took the morning's": on a busy machine another may lead before anything is done to the brokers.
int leader_of(const Model& model) {
  if (const auto kills = actions_of<action::KillNode>(model); !kills.empty()) {
    return kills.front().node;
  }
  int leader = 0;
  for (const Record& record : model.sent(topic_name)) {
    leader = reached_leader(record) ? record.node : leader;
  }
  return leader;
}

// The first payment that the other broker took or refused after the leader's death.
std::optional<Record> sent_to_survivor(const Model& model) {
  for (const Record& record : model.sent(topic_name)) {
    if (record.arrived_us > deed_time_us<action::KillNode>(model) &&
        record.node != leader_of(model) && reached_leader(record)) {
      return record;
    }
  }
  return std::nullopt;
}

// 1. The morning is over and copied: the network between the brokers is cut, the afternoon begins.
// 2. The follower is out of the ISR, and the leader has taken or refused a payment since: it dies.
// 3. The other has shown what it can do alone, and the outage has outlasted a flush(5): the dead one
//    is restarted and the network healed.
std::vector<Action> cue(const Model& model) {
  const int leader = leader_of(model);
  const Deed* cut = find_deed<action::CutLink>(model);
  if (cut == nullptr && (!is_written(model, payments(model), "morning") ||
                         FollowerPositions(model, topic_name).at(leader).offset <
                             std::ssize(model.run.list("morning")))) {
    return {};
  }
  std::vector<Action> deeds = {action::CutLink{1, 2}, action::StartProgram{2}};
  const bool is_alone = is_leader_alone(model, topic_name);
  const auto found_it_alone = [&](const Record& record) {
    return record.node == leader && record.handled_us >= cut->time_us &&
           (lacked_replicas(record) || (is_alone && record.is_acknowledged()));
  };
  if (cut == nullptr || std::ranges::none_of(model.sent(topic_name), found_it_alone)) {
    return deeds;
  }
  deeds.emplace_back(action::KillNode{leader});
  const auto sent = model.sent(topic_name);
  const auto first = std::ranges::find_if(sent, [&](const Record& one) { return one.arrived_us >= cut->time_us; });
  if (sent_to_survivor(model) && first != sent.end() &&
      (find_deed<action::RestartNode>(model) != nullptr || model.end ||
       model.requests.back().arrived_us > first->arrived_us + outage_us_min)) {
    deeds.insert(deeds.end(), {action::HealAll{}, action::RestartNode{leader}});
  }
  return deeds;
}

Message death_line(const Model& model) {
  const Deed* cut = find_deed<action::CutLink>(model);
  const Deed* kill = find_deed<action::KillNode>(model);
  if (cut == nullptr || kill == nullptr) {
    return {};
  }
  return msg(
      "the brokers were cut off from each other after frame {}; after frame {} broker {} was "
      "killed",
      Frame{cut->after_frame}, Frame{kill->after_frame}, leader_of(model));
}

Failure why_no_topic(const Model& model, const Message& expected) {
  const Message too_many =
      msg("there are two brokers, and each can have one replica. With a larger factor, no topic "
          "can be created");
  if (const Message misspelling = misspelling_of(model, topic_name); !misspelling.empty()) {
    return {expected, misspelling, msg("correct the topic's name: it is {}", topic_name)};
  }
  for (const AdminChange& change : model.changes) {
    if (change.api == kafka::ApiKey::CreateTopics && change.topic == topic_name &&
        change.error > 0) {
      return {
          expected,
          msg("frame {}: the request to create {} got {}", change.frame, topic_name,
              kafka::name(static_cast<ErrorCode>(change.error))),
          change.replication_factor > 2 ? too_many : msg("correct the options of that request")};
    }
  }
  const std::string factor = cluster_setting(model, "default.replication.factor");
  if (!factor.empty() && factor != "1" && factor != "2") {
    return {expected,
            msg("the topic payments does not exist; cluster.properties says "
                "default.replication.factor={}",
                factor),
            too_many};
  }
  return {expected, msg("the topic payments does not exist"),
          cluster_setting(model, "auto.create.topics.enable") == "false"
              ? msg("with auto.create.topics.enable=false, run has to create the topic")
              : msg("create the topic in run, or write to payments and wait in {}", terms::flush)};
}

Finding topic_has_two_replicas(const Model& model) {
  const Message expected = msg("payments has a replica on each of the two brokers");
  if (const auto refused = refused_settings(model, expected)) {
    return *refused;
  }
  const Topic* topic = model.topic(topic_name);
  if (topic == nullptr || topic->replicas.empty()) {
    return fail_with(why_no_topic(model, expected), act_is_over(model, 1));
  }
  const auto lookup =
      std::ranges::find(model.lookups, std::string(topic_name), &TopicLookup::topic);
  const Frame asked = lookup != model.lookups.end() ? lookup->frame : Frame{};
  const Frame frame = topic->created ? topic->created->frame : asked;
  if (topic->partitions > 1) {
    return fail_with(
        {msg("payments has a replica on each of the two brokers, and one partition"),
         msg("frame {}: payments has {} partitions", frame, topic->partitions),
         msg("this lab judges one partition: leave num.partitions (or --partitions) at 1")},
        true);
  }
  if (topic->replicas.size() == 1) {
    return fail_with(
        {expected,
         msg("frame {}: the only replica of payments is on broker {}", frame, topic->replicas[0]),
         topic->created
             ? msg("your program creates the topic. Ask for two replicas in that request")
             : msg("each topic has its own replication factor. Set default.replication.factor in "
                   "cluster.properties, or --replication-factor when you create the topic")
                   .as_lesson("replication-factor")},
        true);
  }
  return pass_with(expected, msg("frame {}: both brokers", frame), frame);
}

Finding all_is_asked_for(const Model& model) {
  const Message expected = msg("every payment is sent with acks=all (-1)");
  const std::vector<Record> sent = model.sent(topic_name);
  for (const Record& record : sent) {
    if (const auto rejected = invalid_acks(record, expected)) {
      return *rejected;
    }
    if (record.acks != -1) {
      return fail_with(
          {expected,
           msg("frame {}: acks = {} for {}", record.frame, record.acks,
               shown(record.value.value_or(""))),
           record.acks == 1
               ? msg("with acks=1 the leader answers before the follower has the record. If the "
                     "leader dies then, the record is lost. Give the producer {}",
                     all_acks_setting).as_lesson("acks-all")
               : msg("only {} waits for the follower", all_acks_setting)},
          true);
    }
  }
  return pass_with(
      expected,
      plural("{} record sent with acks=all", "{} records sent with acks=all", sent.size()), sent);
}

Message min_isr_advice(const Model& model, Frame frame) {
  if (model.config_of(topic_name, frame)[min_isr_name] == "1") {
    return msg(
        "payments has its own min.insync.replicas=1, which overrides cluster.properties. So the "
        "leader accepts records while it is alone in the ISR");
  }
  return msg(
      "acks=all waits for the in-sync replicas, and only the leader was in sync then. Set "
      "min.insync.replicas in cluster.properties: with fewer in-sync replicas, the leader refuses "
      "records")
             .as_lesson("min-isr");
}

Finding nothing_acknowledged_dies(const Model& model) {
  const Message expected =
      msg("when the leader died, the other broker had every acknowledged payment");
  const Deed* kill = find_deed<action::KillNode>(model);
  if (kill == nullptr) {
    return not_reached(expected);
  }
  std::vector<Record> acknowledged = model.sent(topic_name);
  std::erase_if(acknowledged, [](const Record& record) { return !record.is_acknowledged(); });
  const FollowerPositions follower(model, topic_name);
  const auto copied_of = [&](const Record& record) {
    return follower.at(record.node, std::max(record.handled_us, kill->time_us));
  };
  const auto is_alone = [&](const Record& one) { return one.offset >= copied_of(one).offset; };
  if (const auto first = std::ranges::find_if(acknowledged, is_alone); first != acknowledged.end()) {
    const Record& record = *first;
    const bool is_later = record.handled_us > kill->time_us;
    const Fetch copied = copied_of(record);
    const std::string payment = shown(record.value.value_or(""));
    Finding finding = fail_with(
        {is_later ? msg("both brokers have each acknowledged payment") : expected,
         is_later
             ? msg("frame {}: broker {} acknowledged {} alone", record.frame, record.node, payment)
             : msg("frame {}: {} was acknowledged at offset {}. The other broker had only the "
                   "records before offset {} (frame {})",
                   record.frame, payment, record.offset, copied.offset, copied.frame),
         min_isr_advice(model, record.frame),
         death_line(model),
         {as_found(record)}},
        true);
    std::vector<Record> lost = acknowledged;
    std::erase_if(lost,
                  [&](const Record& one) { return one.handled_us > kill->time_us || !is_alone(one); });
    if (!lost.empty()) {
      finding.headline =
          plural("{} acknowledged payment had only one copy when the leader died",
                 "{} acknowledged payments had only one copy when the leader died", lost.size());
      finding.records.resize(lost.size());
      std::ranges::transform(lost, finding.records.begin(), as_found);
    }
    return finding;
  }
  std::erase_if(acknowledged, [&](const Record& one) { return one.handled_us > kill->time_us; });
  const Fetch copied = follower.at(leader_of(model), kill->time_us);
  return pass_with(expected,
                   msg("{} payments acknowledged, and the other broker had {}", acknowledged.size(),
                       copied.offset),
                   acknowledged);
}

// The afternoon's program still runs, and the next move is the grader's or the cluster's.
bool waits_for_cluster(const Model& model) {
  const std::vector<Action> due = cue(model);
  if (due.size() <= 2 || find_program(model, 2, ProgramState::Is::Ended) != nullptr) {
    return false;
  }
  const int dead = leader_of(model);
  const bool is_restart = is_one_of<action::RestartNode>(due.back());
  return std::ranges::none_of(leaderships(model, topic_name), [&](const Leadership& now) {
    return now.time_us > deed_time_us(model, due.back()) &&
           (is_restart ? now.isr.size() == 2 : now.leader > 0 && now.leader != dead);
  });
}

Finding all_arrive_at_last(const Model& model) {
  const Message expected =
      msg("in the end, all payments of the morning and the afternoon are acknowledged");
  Finding finding = check_steps(model, payments(model), expected);
  if (finding.outcome != Outcome::Fail) {
    if (find_deed<action::RestartNode>(model) == nullptr) {
      return not_reached(expected);
    }
    return overtaken_payment(model, topic_name, "afternoon").value_or(finding);
  }
  finding.fault = death_line(model);
  return model.end && !finding.final && waits_for_cluster(model) ? not_reached(expected) : finding;
}

Finding prediction_is_made(const Model& model) {
  const Message expected = msg("yes or no as the answer to {}", question_name);
  const auto refused = sent_to_survivor(model);
  if (!refused || !lacked_replicas(*refused)) {
    return not_reached(expected);
  }
  const std::string answer = answers_of(model)[question_name];
  const Message saw = joined(
      {msg("frame {}: {}", refused->frame, kafka::name(static_cast<ErrorCode>(refused->error))),
       answer.empty() ? msg("answers.txt has no answer")
                      : msg("answers.txt says {}", answer == "no" ? answer : shown(answer))},
      "; ");
  if (answer == "no") {
    return pass_with(expected, saw, *refused);
  }
  const Message why =
      msg("both replicas must be in sync. While one is down, the leader refuses payments, so none "
          "can be lost. To accept payments then, you need a third broker");
  const Message advice = msg("in answers.txt, write yes or no after {}=", question_name);
  Finding wrong = fail_with({expected, saw, advice, death_line(model)}, true);
  if (answer == "yes") {
    wrong = pass_with(expected, saw, *refused);
    wrong.advice = msg("you predicted that one broker alone accepts payments, but {}", why);
  }
  wrong.question = question_name;
  return wrong;
}

Finding nothing_else_changes(const Model& model) {
  return check_cluster_scope(model, {.writes = {topic_name}, .manages = {topic_name}},
                             min_isr_name);
}

constexpr Rule lab_rules[] = {
    {"13.1", msgid("the topic has a replica on each broker"),
     msgid("payments needs one partition, with a copy on each broker"),
     msgid("Each topic has a replication factor. With factor 1 there is one copy of each\n"
           "partition, however many brokers there are."),
     topic_has_two_replicas},
    {"13.2", msgid("the producer waits for all in-sync replicas"),
     msgid("a payment was sent without waiting for the follower"),
     msgid("Followers fetch records from the leader. With acks=1, the leader answers the\n"
           "producer before they have fetched. With acks=all, it answers when all in-sync\n"
           "replicas have the record."),
     all_is_asked_for},
    {"13.3", msgid("acknowledged payments survive the death of the leader"),
     msgid("an acknowledged payment had only one copy"),
     msgid("The grader cuts the network between the brokers. After replica.lag.time.max.ms,\n"
           "the follower is removed from the ISR, and only the leader remains. This rule\n"
           "checks that the follower had fetched each acknowledged payment before the leader\n"
           "died."),
     nothing_acknowledged_dies},
    {"13.4", msgid("in the end, all payments are acknowledged"),
     msgid("the payments were not all sent and acknowledged in their step"),
     msgid("The leader refuses payments only temporarily. When the network and the dead\n"
           "broker are back, the ISR is complete again. Then the producer's retries succeed."),
     all_arrive_at_last},
    {"13.5", msgid("answers.txt has a prediction, right or wrong"),
     msgid("the answer in answers.txt is wrong or missing"),
     msgid("With two brokers you have a choice. Either one broker accepts payments alone,\n"
           "and its death can lose them. Or both are needed, and the death of one stops\n"
           "writing."),
     prediction_is_made},
    {"13.6", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode two_brokers_lab() {
  return {.id = "13",
          .make_data = make_data,
          .rules = lab_rules,
          .cue = cue,
          .idle_limit_s = 20};
}

}  // namespace kraftlab
