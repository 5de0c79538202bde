// Lab 14, the rules: a ledger that must not lose and clicks that must go on, on two brokers of
// which the one that is left lacks the noon. Who may lead, what is lost, and what a reader does
// about it.
//
// The note they teach: notes/leader_and_follower.md.
#include "labs/14_unclean_election/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/evidence/format.h"
#include "labs/14_unclean_election/policy.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab {
namespace {

constexpr std::string_view ledger_topic = "ledger";
constexpr std::string_view clicks_topic = "clicks";
constexpr std::string_view seen_topic = "seen";
constexpr int leader_id = 1;  // of both topics, and the one that dies
constexpr int follower_id = 2;
constexpr const char* question_name = "clicks_survive_up_to";

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "14", .seed = seed};
  auto fill = [&](const std::string& list, const std::string& what) {
    const uint64_t count = make.number(8, 14);
    for (uint64_t i = 0; i < count; ++i) {
      data.lists[list].push_back(fmt::format("{} {}", what, make.word(9)));
    }
  };
  for (const char* step : {"morning", "noon"}) {
    fill(fmt::format("ledger-{}", step), fmt::format("{} booking", step));
    fill(fmt::format("clicks-{}", step), fmt::format("{} click", step));
  }
  fill("clicks-afternoon", "afternoon click");
  fill("ledger-evening", "evening booking");
  for (const char* step : {"morning", "noon", "read", "afternoon", "evening"}) {
    data.acts.push_back({{"STEP", step}, {"CLIENT_ID", step}});
  }
  data.nodes = {"broker", "broker", "controller"};
  data.topics = {{.name = std::string(ledger_topic), .replicas = "1:2"},
                 {.name = std::string(clicks_topic), .replicas = "1:2"},
                 {.name = std::string(seen_topic), .replicas = "2"}};
  data.broker = {{"replica.lag.time.max.ms", "1000"},
                 {"replica.fetch.wait.max.ms", "200"},
                 {"replica.fetch.backoff.ms", "100"},
                 {"broker.session.timeout.ms", "2000"},
                 {"broker.heartbeat.interval.ms", "300"},
                 {"offsets.topic.replication.factor", "1"},
                 {"min.insync.replicas", "1"}};
  return data;
}

bool has_all(const Model& model, std::string_view topic,
             std::initializer_list<const char*> lists) {
  const auto stored = stored_records(model, topic);
  return std::ranges::all_of(lists, [&](const char* list) {
    return missing_from(stored, model.run.list(list)).empty();
  });
}

// What the other broker had fetched of a topic when that deed was done:
// the offset it asked for last.
int64_t fetched(const Model& model, std::string_view topic, int64_t until_us) {
  int64_t furthest = 0;
  for (const FollowerFetch& fetch : follower_fetches(model, topic)) {
    if (fetch.leader == leader_id && fetch.time_us <= until_us) {
      furthest = std::max(furthest, fetch.offset);
    }
  }
  return furthest;
}

// A Fetch of the reader for clicks that the other broker answered without error: it leads by then.
struct Resumed {
  uint64_t frame = 0;
  int64_t offset = 0;
};

std::optional<Resumed> resumed_at(const Model& model) {
  const auto ids = topic_ids(model, clicks_topic);
  std::optional<Resumed> resumed;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const kafka::FetchRequest& request,
                   const kafka::FetchResponse* response) {
        if (resumed || exchange.header.client_id != "read" || node_of(exchange) != follower_id ||
            response == nullptr || response->error_code != 0) {
          return;
        }
        for (const auto& topic : response->responses) {
          for (const auto& part : topic.partitions) {
            if (part.error_code != 0 || part.diverging_epoch.end_offset >= 0) {
              return;  // asked for what is not there
            }
          }
        }
        for (const auto& topic : request.topics) {
          if (topic.topic == clicks_topic || ids.contains(topic.topic_id)) {
            resumed = Resumed{exchange.frame, topic.partitions.at(0).fetch_offset};
          }
        }
      });
  return resumed;
}

// 1. The morning is written and copied: the brokers are cut off from each other, noon begins.
// 2. Noon is acknowledged, by the leader alone: the reader begins.
// 3. The reader has seen the noon: the leader dies.
// 4. The reader goes on at the other broker: the afternoon's clicks are written.
// 5. The reader has seen those, too: the dead broker is restarted, and the evening's bookings come.
std::vector<std::string> cue(const Model& model) {
  std::vector<std::string> deeds;
  for (const std::string topic : {"ledger", "clicks"}) {
    const auto size = static_cast<int64_t>(model.run.list(topic + "-morning").size());
    const std::string list = topic + "-morning";
    if (!has_all(model, topic, {list.c_str()}) || fetched(model, topic, INT64_MAX) < size) {
      return deeds;
    }
  }
  deeds.insert(deeds.end(), {fmt::format("cut {} {}", leader_id, follower_id), "act 2"});
  if (!has_all(model, ledger_topic, {"ledger-noon"}) ||
      !has_all(model, clicks_topic, {"clicks-noon"})) {
    return deeds;
  }
  deeds.push_back("act 3");
  if (!has_all(model, seen_topic, {"clicks-morning", "clicks-noon"})) {
    return deeds;
  }
  deeds.push_back(fmt::format("kill {}", leader_id));
  if (!resumed_at(model)) {
    return deeds;
  }
  deeds.push_back("act 4");
  if (!has_all(model, seen_topic, {"clicks-afternoon"})) {
    return deeds;
  }
  deeds.insert(deeds.end(), {"heal", fmt::format("restart {}", leader_id), "act 5"});
  return deeds;
}

Message death_line(const Model& model) {
  const Deed* cut = find_deed(model, "cut ");
  const Deed* kill = find_deed(model, "kill ");
  return cut == nullptr || kill == nullptr
             ? Message()
             : msg("broker 2 was cut off after frame {}, so only broker 1 has noon's records; "
                   "broker 1 was killed after frame {}",
                   cut->after_frame, kill->after_frame);
}

// Broker 2 took what was sent while nobody had done anything to broker 1: on a machine that is too
// busy for the heartbeats.
std::optional<uint64_t> led_too_early(const Model& model) {
  for (const std::string topic : {"ledger", "clicks"}) {
    for (const SentRecord& record : stored_records(model, topic)) {
      const auto is_in = [&](const char* part) {
        const auto& lines = model.run.list(topic + part);
        return std::ranges::find(lines, record.value.value_or("")) != lines.end();
      };
      if (kafka::evidence::node_of(record.connection) == follower_id &&
          (is_in("-morning") || is_in("-noon"))) {
        return record.frame;
      }
    }
  }
  return std::nullopt;
}

Finding ledger_is_not_unclean(const Model& model) {
  const Message expected =
      msg("no unclean election for ledger: only a replica with all bookings may lead it");
  if (const Deed* refused = find_deed(model, "settings refused: ")) {
    return fail_with({expected,
                      message_in_text(refused->text),
                      msg("correct that line of cluster.properties"),
                      {}},
                     true);
  }
  if (const auto frame = led_too_early(model)) {
    Finding finding;
    finding.outcome = Outcome::Inconclusive;
    finding.expected = expected;
    finding.saw =
        msg("frame {}: broker 2 led too early, while broker 1 was still running: this machine was "
            "too busy",
            *frame);
    return finding;
  }
  const Policy policy = policy_of(model, ledger_topic);
  if (policy.value == "true") {
    return fail_with({expected,
                      msg("frame {}: {}=true for ledger", policy.frame, policy_name),
                      msg("after an unclean election, acknowledged bookings are lost. The ledger "
                          "has to wait for the broker that has them"),
                      {}},
                     true);
  }
  const Deed* set = find_deed(model, fmt::format("setting {}=true", policy_name));
  if (set != nullptr && policy.value.empty()) {
    return fail_with({expected,
                      msg("cluster.properties sets {}", set->text.substr(8)),
                      msg("this is the default for every topic, so it applies to ledger, too. Set "
                          "it for clicks only, with kafka-configs.sh or an admin client"),
                      {}},
                     find_deed(model, "cut ") != nullptr);
  }
  return pass_with(expected, policy.value.empty() ? msg("ledger has the default setting")
                                                  : msg("frame {}: the setting of ledger is {}",
                                                        policy.frame, policy.value));
}

Finding clicks_go_on(const Model& model) {
  const Message expected = msg("clicks has a leader while broker 1 is dead");
  const Deed* kill = find_deed(model, "kill ");
  const Deed* restart = find_deed(model, "restart ");
  for (const LeaderTold& told : leaders_told(model, clicks_topic)) {
    if (kill == nullptr || told.time_us < kill->time_us ||
        (restart != nullptr && told.time_us > restart->time_us)) {
      continue;
    }
    if (told.leader == -1) {
      return fail_with(
          {expected, msg("frame {}: the leader of clicks-0 is {} (none)", told.frame, told.leader),
           msg("broker 2 has a replica, but it is not in sync, so it cannot lead. This topic may "
               "lose records: allow an unclean election for it"),
           death_line(model)},
          true);
    }
    if (told.leader == follower_id) {
      return pass_with(expected, msg("frame {}: broker 2 leads", told.frame));
    }
  }
  return fail_with({expected,
                    kill == nullptr ? msg("the run did not get that far: first write morning and "
                                          "noon to ledger and clicks, and copy the clicks to seen")
                                    : msg("after that, no client found a leader of clicks"),
                    msg("the table in the README says what to do in each STEP"),
                    death_line(model)});
}

// A Fetch of clicks by a program that does not call itself the reader.
const Exchange* nameless_reader(const Model& model) {
  const auto ids = topic_ids(model, clicks_topic);
  const Exchange* found = nullptr;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const kafka::FetchRequest& request, const auto*) {
        const bool follower = request.replica_id >= 0 || request.replica_state.replica_id >= 0;
        const bool clicks = std::ranges::any_of(request.topics, [&](const auto& topic) {
          return topic.topic == clicks_topic || ids.contains(topic.topic_id);
        });
        if (found == nullptr && clicks && !follower && exchange.header.client_id != "read") {
          found = &exchange;
        }
      });
  return found;
}

Finding reader_resumes(const Model& model) {
  const auto resumed = resumed_at(model);
  const Deed* kill = find_deed(model, "kill ");
  const int64_t kept = kill == nullptr ? 0 : fetched(model, clicks_topic, kill->time_us);
  const Message expected =
      msg("the reader continues at the end of the new leader's log, at offset {}", kept);
  if (const Exchange* nameless = nameless_reader(model); !resumed && nameless != nullptr) {
    return fail_with(
        {expected,
         msg("frame {}: a client called {} reads clicks", nameless->frame,
             shown(nameless->header.client_id.value_or(""))),
         msg("set client.id to $CLIENT_ID in the consumer, so that the grader knows the reader"),
         death_line(model)});
  }
  if (!resumed) {
    return fail_with({expected, msg("the reader did not continue at broker 2"),
                      msg("the reader gets an error, because its offset does not exist any more. "
                          "It has to choose another one"),
                      death_line(model)});
  }
  const Message saw = msg("frame {}: it continues at offset {}", resumed->frame, resumed->offset);
  if (resumed->offset == 0) {
    return fail_with(
        {expected, saw,
         msg("with auto.offset.reset=earliest, the reader handles everything again. Set it to "
             "error, and when the error comes, continue at the end of the log"),
         death_line(model)},
        true);
  }
  return pass_with(expected, saw);
}

Finding clicks_are_seen(const Model& model) {
  const Message expected =
      msg("all clicks of the afternoon are in seen, and none of the morning twice");
  const auto seen = by_value(stored_records(model, seen_topic));
  for (const std::string& click : model.run.list("clicks-morning")) {
    const auto found = seen.find(click);
    if (found != seen.end() && found->second.size() > 1) {
      return fail_with(
          {expected,
           msg("frames {} and {}: {} is in seen twice", found->second[0].frame,
               found->second[1].frame, shown(click)),
           msg("after the error, the reader must continue, and not start at the beginning"),
           death_line(model)},
          true);
    }
  }
  for (const std::string& click : model.run.list("clicks-afternoon")) {
    if (!seen.contains(click)) {
      return fail_with({expected, msg("{} is not in seen", shown(click)),
                        msg("send the clicks in STEP=afternoon, and let the reader run until the "
                            "grader stops it"),
                        death_line(model)});
    }
  }
  return pass_with(expected, msg("{} clicks in seen", seen.size()));
}

Finding ledger_is_whole(const Model& model) {
  const Message expected =
      msg("in the end, all bookings are in the ledger, each at its own offset");
  std::map<int64_t, SentRecord> places;
  for (const SentRecord& record : sent_records(model, ledger_topic)) {
    const auto [place, is_new] = places.try_emplace(record.offset, record);
    if (record.is_stored() && !is_new && place->second.value != record.value) {
      return fail_with(
          {expected,
           msg("frame {}: {} is at offset {}, where {} was before (frame {})", record.frame,
               shown(record.value.value_or("")), record.offset,
               shown(place->second.value.value_or("")), place->second.frame),
           msg("the earlier booking was acknowledged, and is lost now"), death_line(model)},
          true);
    }
  }
  const auto stored = stored_records(model, ledger_topic);
  for (const char* list : {"ledger-morning", "ledger-noon", "ledger-evening"}) {
    const auto missing = missing_from(stored, model.run.list(list));
    if (!missing.empty()) {
      return fail_with(
          {expected,
           msg("{} of {} are missing; the first is {}", missing.size(), list, shown(missing[0])),
           msg("the ledger has no leader until broker 1 is back. The evening's producer has to "
               "wait for it"),
           death_line(model)});
    }
  }
  return pass_with(expected, msg("all {}", stored.size()));
}

// Broker 1 is back, follows broker 2, and is told where their histories part.
Message truncation_line(const Model& model) {
  const auto ids = topic_ids(model, clicks_topic);
  Message line;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const kafka::FetchRequest& request,
                   const kafka::FetchResponse* response) {
        const int32_t replica =
            request.replica_id >= 0 ? request.replica_id : request.replica_state.replica_id;
        if (replica != leader_id || response == nullptr || !line.empty()) {
          return;
        }
        for (const auto& topic : response->responses) {
          for (const auto& part : topic.partitions) {
            if ((topic.topic == clicks_topic || ids.contains(topic.topic_id)) &&
                part.diverging_epoch.end_offset >= 0) {
              line =
                  msg("when broker 1 was back, it removed its records from offset {} on (frame {})",
                      part.diverging_epoch.end_offset, exchange.frame);
            }
          }
        }
      });
  return line;
}

Finding loss_is_understood(const Model& model) {
  const Deed* kill = find_deed(model, "kill ");
  const int64_t kept = kill == nullptr ? 0 : fetched(model, clicks_topic, kill->time_us);
  const auto all = static_cast<int64_t>(model.run.list("clicks-morning").size() +
                                        model.run.list("clicks-noon").size());
  const Message expected = msg("the right answer to {}", question_name);
  const Message shown_by =
      joined({msg("broker 1 had acknowledged {} clicks, all of them below its high watermark. "
                  "Broker 2 had fetched {} of them, and continued from there",
                  all, kept),
              truncation_line(model)},
             "; ");
  const auto answers = answers_of(model);
  const auto found = answers.find(question_name);
  if (found == answers.end() || found->second != "fetched") {
    return fail_with(
        {expected,
         found == answers.end() || found->second.empty()
             ? msg("{}. answers.txt says nothing", shown_by)
             : msg("{}. answers.txt says {}", shown_by, shown(found->second)),
         msg("when a leader dies, a record survives only if another replica has fetched it"),
         death_line(model)},
        true);
  }
  return pass_with(expected, shown_by);
}

constexpr Rule lab_rules[] = {
    {"14.1", msgid("the ledger allows no unclean election"),
     msgid("With unclean.leader.election.enable, a replica that is not in sync may lead. It\n"
           "starts a new epoch at the end of its own log. When the old leader is back, it\n"
           "removes all records from that offset on, even acknowledged ones.\n"
           "Read on: broker/core/controller/partition_change.h"),
     ledger_is_not_unclean},
    {"14.2", msgid("clicks has a leader while broker 1 is dead"),
     msgid("If all in-sync replicas of a partition are dead, it has no leader: Metadata says\n"
           "-1, and clients get LEADER_NOT_AVAILABLE. An unclean election gives it another\n"
           "leader.\n"
           "Read on: notes/leader_and_follower.md"),
     clicks_go_on},
    {"14.3", msgid("the reader continues at the end of the new leader's log"),
     msgid("The reader has read records that the new leader does not have. So it asks for an\n"
           "offset after the end of the log, and gets OFFSET_OUT_OF_RANGE. auto.offset.reset\n"
           "decides what happens next. With error, your program decides.\n"
           "Read on: broker/handlers/01_fetch.cc"),
     reader_resumes},
    {"14.4", msgid("every click of the afternoon is read, none of the morning twice"),
     msgid("The afternoon's clicks reuse the offsets of the clicks that were lost at noon.\n"
           "Only a reader that continues at the end of the new log reads them all.\n"
           "Read on: notes/offset.md"),
     clicks_are_seen},
    {"14.5", msgid("no booking is lost"),
     msgid("The ledger had no leader for some time. It waited for the only broker that had\n"
           "all bookings.\n"
           "Read on: notes/isr.md"),
     ledger_is_whole},
    {"14.6", msgid("prediction: what survives an unclean election"),
     msgid("All in-sync replicas have the records up to the high watermark. If the leader is\n"
           "the only one in sync, the high watermark is the end of its own log. It says\n"
           "nothing about the other replicas.\n"
           "Read on: notes/high_watermark.md"),
     loss_is_understood},
};

}  // namespace

LabCode unclean_election_lab() {
  return {
      .id = "14", .make_data = make_data, .rules = lab_rules, .make_files = nullptr, .cue = cue};
}

}  // namespace kraftlab
