// Lab 14, the rules: a ledger that must not lose and clicks that must go on, on two brokers of
// which the one that is left lacks the noon. Who may lead, what is lost, and what a reader does
// about it.
//
// The note they teach: notes/leader_and_follower.md.
#include "labs/14_unclean_election/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/config/config_def.h"
#include "labs/14_unclean_election/reader.h"
#include "labs/14_unclean_election/schedule.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/run/cluster_run.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using namespace unclean_election;

constexpr const char* question_name = "clicks_survive_up_to";
constexpr const char* policy_name = "unclean.leader.election.enable";
constexpr const char* min_isr_setting = "min.insync.replicas";

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "14", .seed = seed, .lab_version = 2};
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

Finding nothing_else_changes(const Model& model) {
  const std::vector<std::string> topics = {ledger_topic, clicks_topic, seen_topic};
  return check_cluster_scope(
      model, {.writes = topics, .manages = topics, .commits = {clicks_topic}}, policy_name);
}

// Returns a failure if the leader has refused a record of noon, when it is alone in the ISR.
std::optional<Finding> refused_at_noon(const Model& model, const char* topic) {
  const std::vector<Record> sent = model.sent(topic);
  const auto refused = std::ranges::find_if(sent, lacked_replicas);
  if (refused == sent.end()) {
    return std::nullopt;
  }
  const bool is_in_file = model.config_of(topic)[min_isr_setting].empty() &&
                          !cluster_setting(model, min_isr_setting).empty();
  Finding finding = fail_with(
      {msg("{} accepts records while only broker 1 is in sync", topic),
       msg("frame {}: {} got {}", refused->frame, shown(refused->value.value_or("")),
           kafka::name(static_cast<kafka::ErrorCode>(refused->error))),
       msg("min.insync.replicas=2 prevents a loss by refusing writes, but this shop must keep "
           "writing with one broker. Remove that setting from {}",
           is_in_file ? verbatim("cluster.properties") : msg("your program's commands")),
       {},
       {as_found(*refused)}},
      true);
  finding.headline = msg("{} refused records because of min.insync.replicas", topic);
  return finding;
}

Finding ledger_is_not_unclean(const Model& model) {
  const Message expected =
      msg("no unclean election for ledger: only a replica with all bookings may lead it");
  if (const auto refused = refused_settings(model, expected)) {
    return *refused;
  }
  if (const auto refused = refused_at_noon(model, ledger_topic)) {
    return *refused;
  }
  const Message for_all =
      msg("this is the default for every topic, so it applies to ledger, too. Set it for clicks "
          "only, with kafka-configs.sh or an admin client");
  const Message loss =
      msg("after an unclean election, acknowledged bookings are lost. The ledger "
          "has to wait for the broker that has them");
  const Deed* kill = find_deed<action::KillNode>(model);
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
        {expected, msg("broker 2 leads {} (frame {})", ledger_topic, election->after_frame),
         is_default ? msg("your program changed the brokers' setting: {}", for_all) : loss,
         death_line(model)},
        true);
  }
  return pass_with(expected, {}, kill != nullptr ? Witness(*kill) : Witness());
}

Finding clicks_go_on(const Model& model) {
  const Message expected = msg("clicks has a leader while broker 1 is dead");
  if (const auto refused = refused_at_noon(model, clicks_topic)) {
    return *refused;
  }
  const auto election = election_of(model, clicks_topic);
  if (!election) {
    return not_reached(expected);
  }
  if (election->leader == follower_id) {
    const Frame frame = election->after_frame;
    return pass_with(expected, msg("broker 2 leads {} (frame {})", clicks_topic, frame),
                     frame);
  }
  Message advice =
      msg("broker 2 has a replica, but it is not in sync, so it cannot lead. This topic may "
          "lose records: in run, set {}=true for it when STEP is morning",
          policy_name)
          .as_lesson("unclean-election");
  for (const AdminChange& change : model.changes) {
    if (change.api == kafka::ApiKey::AlterConfigs && change.error > 0) {
      advice =
          msg("your change of {} got {} (frame {}). Set {}=true for clicks", shown(change.topic),
              kafka::name(static_cast<kafka::ErrorCode>(change.error)), change.frame, policy_name);
    }
  }
  return fail_with(
      {expected, msg("clicks has no leader (frame {})", election->after_frame),
       advice, death_line(model)},
      true);
}

Finding check_sent(const Model& model, const SteppedTopic& wanted, const Message& expected) {
  Finding finding = check_steps(model, wanted, expected);
  finding.fault = finding.outcome == Outcome::Fail ? death_line(model) : Message();
  return finding;
}

Finding reader_resumes(const Model& model) {
  return check_resumption(model, clicks_go_on(model).outcome == Outcome::Pass);
}

Finding clicks_are_seen(const Model& model) {
  const Message expected =
      msg("each click is sent to clicks, and the reader copies it to seen once");
  const Finding sent = check_sent(model, clicks(model), expected);
  if (sent.outcome == Outcome::Fail ||
      (sent.is_unreached && act_started_us(model, reader_act) == INT64_MAX)) {
    return sent;
  }
  const Finding copies = check_copies(model, expected);
  return copies.outcome == Outcome::Pass && sent.is_unreached ? sent : copies;
}

Finding ledger_is_whole(const Model& model) {
  const Message expected =
      msg("in the end, all bookings are in the ledger, each at its own offset");
  const Finding finding = check_sent(model, ledger(model), expected);
  for (const Record& booking : model.sent(ledger_topic)) {
    if (finding.outcome == Outcome::Pass && booking.acks != -1) {
      return fail_with(
          {msg("a booking is acknowledged only when all in-sync replicas have it"),
           msg("frame {}: a booking was sent with acks={}", booking.frame, booking.acks),
           msg("a follower that is in sync but lacks this booking could become the leader, even in "
               "a clean election. Set {}",
               terms::acks_all)},
          true);
    }
  }
  const Deed* restart = find_deed<action::RestartNode>(model);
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
  const Message expected = msg("a prediction of which clicks survive");
  const auto resumed = resumed_at(model);
  if (!resumed || find_deed<action::RestartNode>(model) == nullptr) {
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
  Finding wrong =
      fail_with({expected,
                 answer.empty() ? msg("answers.txt has no answer")
                                : msg("answers.txt says {}", shown(answer)),
                 msg("in answers.txt, write log_end, high_watermark or fetched after {}=",
                     question_name)},
                true);
  if (answer == "log_end" || answer == "high_watermark") {
    wrong = pass_with(expected, shown_by, *resumed);
    wrong.advice =
        msg("you predicted that the acknowledged clicks survive, but only the {} of {} that broker "
            "2 had fetched did. A leader that is alone in the ISR moves its high watermark "
            "without a second copy",
            fetched(model, clicks_topic), all);
  }
  wrong.question = question_name;
  return wrong;
}

constexpr Rule lab_rules[] = {
    {"14.1", msgid("the ledger takes bookings, and allows no unclean election"),
     msgid("the ledger allowed an election that loses records"),
     msgid("With unclean.leader.election.enable, a replica that is not in sync may lead. It\n"
           "starts a new epoch at the end of its own log. When the old leader is back, it\n"
           "removes all records from that offset on, even acknowledged ones."),
     ledger_is_not_unclean},
    {"14.2", msgid("clicks has a leader while broker 1 is dead"),
     msgid("clicks had no leader while broker 1 was dead"),
     msgid("If all in-sync replicas of a partition are dead, it has no leader: Metadata says\n"
           "-1, and clients get LEADER_NOT_AVAILABLE. An unclean election gives it another\n"
           "leader."),
     clicks_go_on},
    {"14.3", msgid("the reader continues where the two logs diverge"),
     msgid("the reader did not continue where the two logs diverge"),
     msgid("The reader has read records that the new leader does not have, and other records\n"
           "now have their offsets. A jump to the end of the log skips those. A new start at\n"
           "offset 0 repeats the old ones, unless the program recognizes them."),
     reader_resumes},
    {"14.4", msgid("every click is sent, and copied to seen once"),
     msgid("a click was not sent in its step, or not copied once"),
     msgid("The afternoon's clicks reuse the offsets of the clicks that were lost at noon.\n"
           "So an offset alone does not tell whether the reader has copied a click."),
     clicks_are_seen},
    {"14.5", msgid("no booking is lost"),
     msgid("a booking did not get into the ledger as it should"),
     msgid("The ledger had no leader for some time. It waited for the only broker that had\n"
           "all bookings."),
     ledger_is_whole},
    {"14.6", msgid("answers.txt predicts which clicks survive, right or wrong"),
     msgid("answers.txt does not predict which clicks survive"),
     msgid("All in-sync replicas have the records up to the high watermark. If the leader is\n"
           "the only one in sync, the high watermark is the end of its own log. It says\n"
           "nothing about the other replicas."),
     loss_is_understood},
    {"14.7", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode unclean_election_lab() {
  return {.id = "14", .make_data = make_data, .rules = lab_rules, .cue = cue, .idle_limit_s = 20,
          .trial_cue = [](const Model& model) { return acts_in_turn(model, reader_act); }};
}

}  // namespace kraftlab
