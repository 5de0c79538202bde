// Lab 14, the rules: a ledger that must not lose and clicks that must go on, on two brokers of
// which the one that is left lacks the noon. Who may lead, what is lost, and what a reader does
// about it.
//
// The note they teach: notes/leader_and_follower.md.
#include "labs/14_unclean_election/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/config/config_def.h"
#include "labs/14_unclean_election/schedule.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {
namespace {

using namespace unclean_election;

constexpr const char* question_name = "clicks_survive_up_to";
constexpr const char* policy_name = "unclean.leader.election.enable";
constexpr int reader_act = 3;

constexpr Term no_reset{.usual = "auto.offset.reset=error",
                        .kafka_python = "auto_offset_reset='none'",
                        .franz_go = "kgo.ConsumeResetOffset(kgo.NoResetOffset())"};
constexpr Term log_end{.usual = "query_watermark_offsets()",
                       .shell = "kafka-get-offsets.sh",
                       .confluent_kafka = "get_watermark_offsets()[1]",
                       .kafka_python = "end_offsets()",
                       .franz_go = "kgo.ErrDataLoss.ResetTo"};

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
  data.topics = {{.name = ledger_topic, .replicas = "1:2"},
                 {.name = clicks_topic, .replicas = "1:2"},
                 {.name = seen_topic, .replicas = "2"}};
  data.broker = {{"replica.lag.time.max.ms", "1000"},
                 {"replica.fetch.wait.max.ms", "200"},
                 {"replica.fetch.backoff.ms", "100"},
                 {"broker.session.timeout.ms", "2000"},
                 {"broker.heartbeat.interval.ms", "300"},
                 {"offsets.topic.replication.factor", "1"},
                 {"min.insync.replicas", "1"}};
  return data;
}

Message death_line(const Model& model) {
  const Deed* cut = find_deed(model, "cut ");
  const Deed* kill = find_deed(model, "kill ");
  return cut == nullptr || kill == nullptr
             ? Message()
             : msg("broker 2 was cut off after frame {}, so only broker 1 has noon's records; "
                   "broker 1 was killed after frame {}",
                   Frame{cut->after_frame}, Frame{kill->after_frame});
}

Finding nothing_else_changes(const Model& model) {
  const std::vector<std::string> topics = {ledger_topic, clicks_topic, seen_topic};
  return check_cluster_scope(
      model, {.writes = topics, .manages = topics, .commits = {clicks_topic}}, policy_name);
}

Finding ledger_is_not_unclean(const Model& model) {
  const Message expected =
      msg("no unclean election for ledger: only a replica with all bookings may lead it");
  if (const auto refused = refused_settings(model, expected)) {
    return *refused;
  }
  const Message for_all =
      msg("this is the default for every topic, so it applies to ledger, too. Set it for clicks "
          "only, with kafka-configs.sh or an admin client");
  const Message loss =
      msg("after an unclean election, acknowledged bookings are lost. The ledger "
          "has to wait for the broker that has them");
  const Deed* kill = find_deed(model, "kill ");
  const std::string own = model.config_of(ledger_topic)[policy_name];
  if (!own.empty() && kafka::to_bool(own)) {
    const auto change = std::ranges::find(model.changes.rbegin(), model.changes.rend(),
                                          std::string(ledger_topic), &AdminChange::topic);
    return fail_with(
        {expected, msg("frame {}: {}=true for ledger", change->frame, policy_name), loss},
        kill != nullptr);
  }
  if (own.empty() && cluster_setting(model, policy_name) == "true") {
    return fail_with(
        {expected, msg("cluster.properties sets {}", std::string(policy_name) + "=true"), for_all},
        kill != nullptr);
  }
  if (const auto frame = led_too_early(model);
      frame && nothing_else_changes(model).outcome != Outcome::Fail) {
    return {.outcome = Outcome::Inconclusive,
            .expected = expected,
            .saw = msg("frame {}: broker 2 led too early, while broker 1 was still running: this "
                       "machine was too busy",
                       *frame)};
  }
  if (const auto election = election_of(model, ledger_topic);
      election && election->leader == follower_id) {
    const bool is_default =
        own.empty() && std::ranges::any_of(model.changes, &AdminChange::is_broker_config);
    return fail_with(
        {expected, msg("after frame {}, broker 2 leads {}", election->after_frame, ledger_topic),
         is_default ? msg("your program changed the brokers' setting: {}", for_all) : loss,
         death_line(model)},
        true);
  }
  return pass_with(expected, {}, kill != nullptr ? Witness(*kill) : Witness());
}

Finding clicks_go_on(const Model& model) {
  const Message expected = msg("clicks has a leader while broker 1 is dead");
  const auto election = election_of(model, clicks_topic);
  if (!election || election->leader == follower_id) {
    // The first release recorded no elections.
    const Frame frame =
        election ? election->after_frame : resumed_at(model).value_or(Fetch{}).frame;
    return pass_with(expected, msg("after frame {}, broker 2 leads {}", frame, clicks_topic),
                     frame);
  }
  Message advice =
      msg("broker 2 has a replica, but it is not in sync, so it cannot lead. This topic may "
          "lose records: allow an unclean election for it, in STEP=morning");
  for (const AdminChange& change : model.changes) {
    if (change.api == kafka::ApiKey::AlterConfigs && change.error > 0) {
      advice =
          msg("your change of {} got {} (frame {}). Set {}=true for clicks", shown(change.topic),
              kafka::name(static_cast<kafka::ErrorCode>(change.error)), change.frame, policy_name);
    }
  }
  return fail_with(
      {expected, msg("after frame {}, the leader of clicks-0 is -1 (none)", election->after_frame),
       advice, death_line(model)},
      true);
}

Finding reader_resumes(const Model& model) {
  const int64_t kept = fetched(model, clicks_topic);
  const Message expected =
      msg("the reader continues at the end of the new leader's log, at offset {}", kept);
  if (clicks_go_on(model).outcome != Outcome::Pass) {
    return not_reached(expected);
  }
  const Message repair =
      msg("With {}, the reader gets an error when its offset no longer exists. "
          "Then continue at the offset from {}",
          no_reset, log_end);
  const auto resumed = resumed_at(model);
  if (!resumed) {
    const bool has_ended = find_program(model, reader_act, ProgramState::Is::Ended) != nullptr;
    return fail_with(
        {expected, msg("the reader did not continue at broker 2"),
         has_ended ? msg("the reader ended, but has to run until the grader stops it. {}", repair)
                   : repair,
         death_line(model)},
        act_is_over(model, reader_act));
  }
  const Message saw = msg("frame {}: it continues at offset {}", resumed->frame, resumed->offset);
  if (resumed->offset == kept) {
    return pass_with(expected, saw, *resumed);
  }
  return fail_with(
      {expected, saw,
       resumed->offset == 0
           ? msg("the reader starts over, and handles everything again. {}", repair)
           : msg("the reader has handled that click already. Use the offset from {} as it is",
                 log_end),
       death_line(model)},
      true);
}

// Both brokers use the same offsets, so a delivery counts only from the one that took the click.
std::optional<Record> copied_without_reading(const Model& model) {
  const std::vector<Record> sent = model.sent(clicks_topic);
  std::vector<Fetch> deliveries = model.fetches_from(clicks_topic);
  std::erase_if(deliveries, [](const Fetch& fetch) { return !fetch.is_delivery(); });
  for (const Record& copy : model.output(seen_topic)) {
    const auto was_read = [&](const Record& click) {
      return click.value == copy.value && std::ranges::any_of(deliveries, [&](const Fetch& fetch) {
               return fetch.node == click.node && fetch.delivered(click.offset) &&
                      fetch.handled_us <= copy.arrived_us;
             });
    };
    if (std::ranges::none_of(sent, was_read)) {
      return copy;
    }
  }
  return std::nullopt;
}

Finding check_sent(const Model& model, const SteppedTopic& wanted, const Message& expected) {
  Finding finding = check_steps(model, wanted, expected);
  const auto refused = std::ranges::find_if(model.records, lacked_replicas);
  if (finding.outcome == Outcome::Fail && refused != model.records.end()) {
    finding.advice =
        msg("at noon, only broker 1 is in sync. This lab needs min.insync.replicas=1 for {}",
            refused->topic);
  }
  finding.fault = finding.outcome == Outcome::Fail ? death_line(model) : Message();
  return finding;
}

Finding clicks_are_seen(const Model& model) {
  const Message expected =
      msg("each click is sent to clicks, and the reader copies it to seen once");
  const Message task =
      msg("with STEP=read, copy each value from clicks to seen, unchanged and once. "
          "Keep reading until the grader stops the program");
  const SteppedTopic source = clicks(model);
  const Finding sent = check_sent(model, source, expected);
  if (sent.outcome == Outcome::Fail ||
      (sent.is_unreached && act_started_us(model, reader_act) == INT64_MAX)) {
    return sent;
  }
  ExpectedTopic wanted{seen_topic};
  for (const SendingStep& step : source.steps) {
    if (step.began_us != INT64_MAX) {
      std::ranges::copy(with_values(model.run.list(step.list)), std::back_inserter(wanted.records));
    }
  }
  if (Finding surplus = check_no_surplus(model, wanted, expected, task);
      surplus.outcome == Outcome::Fail) {
    return surplus;
  }
  if (const auto copy = copied_without_reading(model)) {
    return fail_with({expected,
                      msg("frame {}: {} was sent to seen before any Fetch delivered it",
                          copy->frame, shown(copy->value.value_or(""))),
                      task,
                      {},
                      {as_found(*copy)}},
                     is_recorded_by_all(model, copy->arrived_us));
  }
  const auto diagnose = [&](const Difference&, Finding& finding) {
    finding.advice =
        diagnose_unread(model, clicks_topic, finding) && model.fetches_from(clicks_topic).empty()
            ? finding.advice
            : msg("{}. Start at offset 0", task);
  };
  Finding finding = check_topic(model, wanted, expected, diagnose, {Difference::Kind::Missing});
  finding.final = finding.outcome == Outcome::Fail && act_is_over(model, reader_act);
  return finding.outcome == Outcome::Pass && sent.is_unreached ? sent : finding;
}

Finding ledger_is_whole(const Model& model) {
  const Message expected =
      msg("in the end, all bookings are in the ledger, each at its own offset");
  const Finding finding = check_sent(model, ledger(model), expected);
  const Deed* restart = find_deed(model, "restart ");
  const bool stayed_down =
      model.end && restart != nullptr &&
      std::ranges::none_of(leaderships(model, ledger_topic), [&](const Leadership& now) {
        return now.time_us > restart->time_us && now.leader == leader_id;
      });
  return finding.outcome == Outcome::Fail && !finding.final && stayed_down ? not_reached(expected)
                                                                           : finding;
}

// Broker 1 is back, follows broker 2, and removes what only it had.
Message truncation_line(const Model& model) {
  for (const Event& event : model.events) {
    const auto* cut = std::get_if<kafka::evidence::Truncation>(&event.state);
    if (cut != nullptr && event.node == leader_id && cut->partition.topic == clicks_topic) {
      return msg("when broker 1 was back, it removed its records from offset {} on", cut->to);
    }
  }
  return {};
}

Finding loss_is_understood(const Model& model) {
  const Message expected = msg("the right answer to {}", question_name);
  const auto resumed = resumed_at(model);
  if (!resumed || find_deed(model, "restart ") == nullptr) {
    return not_reached(expected);
  }
  const size_t all = model.run.list("clicks-morning").size() + model.run.list("clicks-noon").size();
  const Message shown_by =
      joined({msg("broker 1 had acknowledged {} clicks, all of them below its high watermark. "
                  "Broker 2 had fetched {} of them, and continued from there",
                  all, fetched(model, clicks_topic)),
              truncation_line(model)},
             "; ");
  const std::string answer = answers_of(model)[question_name];
  if (answer == "fetched") {
    return pass_with(expected, shown_by, *resumed);
  }
  return fail_with(
      {expected,
       answer.empty() ? msg("{}. answers.txt says nothing", shown_by)
                      : msg("{}. answers.txt says {}", shown_by, shown(answer)),
       answer == "log_end" || answer == "high_watermark"
           ? msg("when a leader dies, a record survives only if another replica has fetched it")
           : msg("answer with one of the words log_end, high_watermark and fetched"),
       death_line(model)},
      true);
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
    {"14.4", msgid("every click is sent, and copied to seen once"),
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
    {"14.7", scope_sentence, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode unclean_election_lab() {
  return {.id = "14", .make_data = make_data, .rules = lab_rules, .cue = cue, .idle_limit_s = 20};
}

}  // namespace kraftlab
