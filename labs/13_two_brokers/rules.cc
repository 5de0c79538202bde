// Lab 13, the rules: payments on two brokers. The network between them breaks, then the
// leader dies: what was acknowledged must be on the other. What each follower had copied is
// what it fetched.
//
// The note they teach: notes/isr.md.
#include "labs/13_two_brokers/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

constexpr std::string_view topic_name = "payments";
constexpr const char* question_name = "writes_with_one_broker";

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "13", .seed = seed};
  for (const char* part : {"morning", "afternoon"}) {
    const uint64_t count = make.number(12, 20);
    for (uint64_t i = 0; i < count; ++i) {
      data.lists[part].push_back(
          fmt::format("{} payment {} of {} EUR", part, make.word(8), make.number(1, 900)));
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

bool is_refused(const SentRecord& record) {
  return record.error == static_cast<int16_t>(ErrorCode::NotEnoughReplicas) ||
         record.error == static_cast<int16_t>(ErrorCode::NotEnoughReplicasAfterAppend);
}

int node_of(const Model& model, const SentRecord& record) {
  return kraftlab::node_of(model.exchanges.at(record.frame - 1));
}

int64_t answered_us(const Model& model, const SentRecord& record) {
  return model.exchanges.at(record.frame - 1).response_time_us;
}

int other(int broker) {
  return broker == 1 ? 2 : 1;
}

// The broker that is to die, or has died: who last took or refused a payment until then. Not "who
// took the morning's": on a busy machine another may lead before anything is done to the brokers.
int leader_of(const Model& model) {
  if (const Deed* kill = find_deed(model, "kill ")) {
    return std::stoi(kill->text.substr(5));
  }
  int leader = 0;
  for (const SentRecord& record : sent_records(model, topic_name)) {
    leader = record.is_stored() || is_refused(record) ? node_of(model, record) : leader;
  }
  return leader;
}

// How far the other broker had copied by then: the offset that its last Fetch asked for.
std::optional<FollowerFetch> copied_by(const Model& model, int leader, int64_t until_us) {
  std::optional<FollowerFetch> furthest;
  for (const FollowerFetch& fetch : follower_fetches(model, topic_name)) {
    if (fetch.leader == leader && fetch.time_us <= until_us &&
        (!furthest || fetch.offset > furthest->offset)) {
      furthest = fetch;
    }
  }
  return furthest;
}

// The ISR is one broker now: it has said so itself, or it refuses (when it was the controller that
// took the other one out). Not "since the cut": on a busy machine that is written down late.
bool is_alone(const Model& model) {
  const auto changes = isr_changes(model, topic_name);
  return (!changes.empty() && changes.back().isr.size() == 1) ||
         std::ranges::any_of(sent_records(model, topic_name), is_refused);
}

// 1. The morning is over and copied: the network between the brokers is cut, the afternoon begins.
// 2. The follower is out of the ISR, and the leader has taken or refused a payment since: it dies.
// 3. The other has shown what it can do alone: the dead one is restarted and the network healed.
std::vector<std::string> cue(const Model& model) {
  std::vector<std::string> deeds;
  const int leader = leader_of(model);
  const auto morning = static_cast<int64_t>(model.run.list("morning").size());
  const auto copied = copied_by(model, leader, INT64_MAX);
  const Deed* cut = find_deed(model, "cut ");
  if (cut == nullptr && (!copied || copied->offset < morning)) {
    return deeds;
  }
  deeds.insert(deeds.end(), {"cut 1 2", "act 2"});
  if (cut == nullptr || !is_alone(model)) {
    return deeds;
  }
  const auto sent = sent_records(model, topic_name);
  const bool tried = std::ranges::any_of(sent, [&](const SentRecord& record) {
    return node_of(model, record) == leader && answered_us(model, record) >= cut->time_us &&
           (record.is_stored() || is_refused(record));
  });
  if (!tried) {
    return deeds;
  }
  deeds.push_back(fmt::format("kill {}", leader));
  const Deed* kill = find_deed(model, deeds.back());
  const bool shown = kill != nullptr && std::ranges::any_of(sent, [&](const SentRecord& record) {
                       return node_of(model, record) == other(leader) &&
                              record.arrived_us > kill->time_us &&
                              (record.is_stored() || is_refused(record));
                     });
  if (shown) {
    deeds.push_back("heal");
    deeds.push_back(fmt::format("restart {}", leader));
  }
  return deeds;
}

Message death_line(const Model& model) {
  const Deed* cut = find_deed(model, "cut ");
  const Deed* kill = find_deed(model, "kill ");
  if (cut == nullptr || kill == nullptr) {
    return {};
  }
  return msg(
      "the brokers were cut off from each other after frame {}; after frame {} broker {} was "
      "killed",
      cut->after_frame, kill->after_frame, kill->text.substr(5));
}

// What cluster.properties says; empty if nothing. Of several lines the last counts.
std::string setting_of(const Model& model, const std::string& name) {
  const std::string words = fmt::format("setting {}=", name);
  std::string value;
  for (const Deed& deed : model.deeds) {
    value = deed.text.starts_with(words) ? deed.text.substr(words.size()) : value;
  }
  return value;
}

// How many partitions the topic has, and the frame that first says so; 0 if none does.
std::pair<uint64_t, size_t> partitions_told(const Model& model) {
  std::pair<uint64_t, size_t> told;
  for_each<kafka::MetadataRequest, kafka::MetadataResponse>(
      model, [&](const Exchange& exchange, const auto&, const kafka::MetadataResponse* response) {
        for (size_t t = 0; response != nullptr && t < response->topics.size(); ++t) {
          const size_t partitions = response->topics[t].partitions.size();
          if (response->topics[t].name == topic_name && partitions > told.second) {
            told = {exchange.frame, partitions};
          }
        }
      });
  return told;
}

Finding topic_has_two_replicas(const Model& model) {
  const Message expected = msg("payments has a replica on each of the two brokers");
  if (const Deed* refused = find_deed(model, "settings refused: ")) {
    return fail_with({expected,
                      message_in_text(refused->text),
                      msg("correct that line of cluster.properties"),
                      {}},
                     true);
  }
  if (const auto [frame, partitions] = partitions_told(model); partitions > 1) {
    return fail_with(
        {msg("payments has a replica on each of the two brokers, and one partition"),
         msg("frame {}: Metadata names {} partitions of payments", frame, partitions),
         msg("this lab judges one partition: leave num.partitions (or --partitions) at 1"),
         {}},
        true);
  }
  for (const LeaderTold& told : leaders_told(model, topic_name)) {
    if (told.replicas.size() == 1) {
      return fail_with(
          {expected,
           msg("frame {}: the only replica of payments is on broker {}", told.frame,
               told.replicas[0]),
           msg("each topic has its own replication factor. Set default.replication.factor in "
               "cluster.properties, or --replication-factor when you create the topic"),
           {}},
          true);
    }
    if (told.replicas.size() == 2) {
      return pass_with(expected, msg("frame {}: both brokers", told.frame));
    }
  }
  const std::string factor = setting_of(model, "default.replication.factor");
  if (!factor.empty() && factor != "1" && factor != "2") {
    return fail_with({expected,
                      msg("the topic payments does not exist; cluster.properties says "
                          "default.replication.factor={}",
                          factor),
                      msg("there are two brokers, and each can have one replica. With a larger "
                          "factor, no topic can be created"),
                      {}});
  }
  return fail_with({expected,
                    msg("the topic payments does not exist"),
                    msg("write to payments, or create the topic in run"),
                    {}});
}

Finding all_is_asked_for(const Model& model) {
  const Message expected = msg("every payment is sent with acks=all (-1)");
  for (const SentRecord& record : sent_records(model, topic_name)) {
    if (record.acks != -1) {
      return fail_with({expected,
                        msg("frame {}: acks = {} for {}", record.frame, record.acks,
                            shown(record.value.value_or(""))),
                        msg("with acks=1 the leader answers before the follower has the record. If "
                            "the leader dies then, the record is lost. Set acks=all"),
                        {}},
                       true);
    }
  }
  return pass_with(expected, plural("{} record sent with acks=all", "{} records sent with acks=all",
                                    sent_records(model, topic_name).size()));
}

Finding nothing_acknowledged_dies(const Model& model) {
  const Message expected =
      msg("when the leader died, the other broker had every acknowledged payment");
  const Deed* kill = find_deed(model, "kill ");
  if (kill == nullptr) {
    return pass_with(expected, msg("no broker died"));
  }
  const int leader = leader_of(model);
  const auto copied = copied_by(model, leader, kill->time_us);
  size_t acknowledged = 0;
  for (const StoredRecord& record : stored_records(model, topic_name)) {
    if (node_of(model, record) != leader || answered_us(model, record) > kill->time_us) {
      continue;
    }
    ++acknowledged;
    if (!copied || record.offset >= copied->offset) {
      return fail_with(
          {expected,
           msg("frame {}: {} was acknowledged at offset {}. The other broker had only the records "
               "before offset {} (frame {})",
               record.frame, shown(record.value.value_or("")), record.offset,
               copied ? copied->offset : 0, copied ? copied->frame : 0),
           msg("acks=all waits for the in-sync replicas, and only the leader was in sync then. Set "
               "min.insync.replicas: with fewer in-sync replicas, the leader refuses records"),
           death_line(model)},
          true);
    }
  }
  return pass_with(expected, msg("{} payments acknowledged, and the other broker had {}",
                                 acknowledged, copied ? copied->offset : 0));
}

Finding all_arrive_at_last(const Model& model) {
  const auto stored = stored_records(model, topic_name);
  const Message expected =
      msg("in the end, all payments of the morning and the afternoon are acknowledged");
  for (const char* part : {"morning", "afternoon"}) {
    const auto missing = missing_from(stored, model.run.list(part));
    if (!missing.empty()) {
      const std::string first = shown(missing[0]);
      const Message fate = fate_of(sent_records(model, topic_name), missing[0]);
      return fail_with({expected,
                        std::string_view(part) == "morning"
                            ? msg("{} payments of the morning are missing; the first is {}: {}",
                                  missing.size(), first, fate)
                            : msg("{} payments of the afternoon are missing; the first is {}: {}",
                                  missing.size(), first, fate),
                        msg("NOT_ENOUGH_REPLICAS ends when the follower is back. Let the client "
                            "retry, and wait in flush() until everything is stored"),
                        death_line(model)});
    }
  }
  const Deed* cut = find_deed(model, "cut ");
  const auto sent = sent_records(model, topic_name);
  if (cut != nullptr && find_deed(model, "kill ") == nullptr &&
      std::ranges::none_of(
          sent, [&](const SentRecord& record) { return record.arrived_us > cut->time_us; })) {
    return fail_with(
        {expected,
         msg("after frame {}, the network between the brokers was cut. No payment was sent after "
             "that",
             cut->after_frame),
         msg("STEP=morning sends the lines of morning.txt, STEP=afternoon those of afternoon.txt"),
         {}});
  }
  for (const char* deed : {"cut ", "kill ", "restart "}) {
    if (find_deed(model, deed) == nullptr) {
      Finding finding;
      finding.outcome = Outcome::Inconclusive;
      finding.expected = expected;
      finding.saw = msg("the grader did not get to its planned step \"{}\"", deed);
      return finding;
    }
  }
  return pass_with(expected, msg("all {}", stored.size()));
}

Finding prediction_is_right(const Model& model) {
  const Message expected = msg("the right answer to {}", question_name);
  const auto answers = answers_of(model);
  const auto found = answers.find(question_name);
  const std::string answer = found == answers.end() ? "" : found->second;
  const auto sent = sent_records(model, topic_name);
  const auto refused = std::ranges::find_if(sent, is_refused);
  const Message refusal = refused == sent.end()
                              ? Message()
                              : msg("frame {}: {}", refused->frame,
                                    kafka::name(static_cast<ErrorCode>(refused->error)));
  const Message saw =
      joined({refusal, answer.empty()
                           ? msg("answers.txt has no answer")
                           : msg("answers.txt says {}", answer == "no" ? answer : shown(answer))},
             "; ");
  if (answer != "no") {
    return fail_with(
        {expected, saw,
         msg("both replicas must be in sync. While one is down, the leader refuses payments, so "
             "none can be lost. To accept payments then, you need a third broker"),
         death_line(model)},
        true);
  }
  return pass_with(expected, saw);
}

constexpr Rule lab_rules[] = {
    {"13.1", msgid("the topic has a replica on each broker"),
     msgid("Each topic has a replication factor. With factor 1 there is one copy of each\n"
           "partition, however many brokers there are.\n"
           "Read on: notes/replication.md"),
     topic_has_two_replicas},
    {"13.2", msgid("the producer waits for all in-sync replicas"),
     msgid("Followers fetch records from the leader. With acks=1, the leader answers the\n"
           "producer before they have fetched. With acks=all, it answers when all in-sync\n"
           "replicas have the record.\n"
           "Read on: notes/acks.md"),
     all_is_asked_for},
    {"13.3", msgid("acknowledged payments survive the death of the leader"),
     msgid("The grader cuts the network between the brokers. After replica.lag.time.max.ms,\n"
           "the follower is removed from the ISR, and only the leader remains. This rule\n"
           "checks that the follower had fetched each acknowledged payment before the leader\n"
           "died.\n"
           "Read on: notes/isr.md, broker/core/replica/partition.h"),
     nothing_acknowledged_dies},
    {"13.4", msgid("in the end, all payments are acknowledged"),
     msgid("The leader refuses payments only temporarily. When the network and the dead\n"
           "broker are back, the ISR is complete again. Then the producer's retries succeed.\n"
           "Read on: notes/producer.md"),
     all_arrive_at_last},
    {"13.5", msgid("prediction: writing with one broker dead"),
     msgid("With two brokers you have a choice. Either one broker accepts payments alone,\n"
           "and its death can lose them. Or both are needed, and the death of one stops\n"
           "writing.\n"
           "Read on: notes/isr.md"),
     prediction_is_right},
};

}  // namespace

LabCode two_brokers_lab() {
  return {
      .id = "13", .make_data = make_data, .rules = lab_rules, .make_files = nullptr, .cue = cue};
}

}  // namespace kraftlab
