#include "labs/14_unclean_election/schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/cluster_checks.h"

namespace kraftlab::unclean_election {
namespace {

// The grader writes fewer early clicks than the lost clicks of noon. So the reader's offset is past
// the end of the log, and even a client without leader epochs gets an error.
Action early_clicks_action(const RunData& run) {
  WordMaker make(~run.seed);
  const uint64_t count = std::max<size_t>(run.list("clicks-noon").size(), 5) - make.number(1, 2);
  action::SendLines send{.topic = clicks_topic};
  for (uint64_t i = 0; i < count; ++i) {
    send.lines += fmt::format("{}early click {}", i > 0 ? "\n" : "", make.word(9));
  }
  return send;
}

// Whether the evidence shows that the reader got noon's last click. The kill must wait for that,
// because a killed broker loses what it has not yet written to its evidence.
bool is_noon_delivered(const Model& model) {
  const int64_t last =
      std::ssize(model.run.list("clicks-morning")) + std::ssize(model.run.list("clicks-noon")) - 1;
  return std::ranges::any_of(model.fetches_from(clicks_topic),
                             [&](const Fetch& fetch) { return fetch.delivered(last); });
}

}  // namespace

SteppedTopic ledger(const Model& model) {
  return {ledger_topic,
          {{1, "ledger-morning"},
           {2, "ledger-noon", deed_time_us<action::CutLink>(model)},
           {5, "ledger-evening", deed_time_us<action::RestartNode>(model)}}};
}

SteppedTopic clicks(const Model& model) {
  const bool is_afternoon =
      act_started_us(model, 4) != INT64_MAX || find_deed<action::RestartNode>(model) != nullptr;
  return {
      clicks_topic,
      {{1, "clicks-morning"},
       {2, "clicks-noon", deed_time_us<action::CutLink>(model)},
       {4, "clicks-afternoon", is_afternoon ? deed_time_us<action::KillNode>(model) : INT64_MAX}},
      true};
}

int64_t fetched(const Model& model, std::string_view topic) {
  return FollowerPositions(model, topic)
      .at(leader_id, deed_time_us<action::KillNode>(model))
      .offset;
}

std::optional<Leadership> election_of(const Model& model, std::string_view topic) {
  for (const Leadership& now : leaderships(model, topic)) {
    if (now.time_us > deed_time_us<action::KillNode>(model) && now.leader != leader_id) {
      return now;
    }
  }
  return std::nullopt;
}

Message death_line(const Model& model) {
  const Deed* cut = find_deed<action::CutLink>(model);
  const Deed* kill = find_deed<action::KillNode>(model);
  return cut == nullptr || kill == nullptr
             ? Message()
             : msg("broker 2 was cut off after frame {}, so only broker 1 has noon's records; "
                   "broker 1 was killed after frame {}",
                   Frame{cut->after_frame}, Frame{kill->after_frame});
}

std::vector<Record> early_clicks(const Model& model) {
  std::vector<Record> log = model.log(clicks_topic);
  std::erase_if(log, [](const Record& click) { return click.sender != Sender::Grader; });
  return log;
}

std::optional<Fetch> resumed_at(const Model& model) {
  const int64_t kept = fetched(model, clicks_topic);
  for (const Fetch& fetch : model.fetches_from(clicks_topic)) {
    if (fetch.node == follower_id && fetch.arrived_us > deed_time_us<action::KillNode>(model) &&
        fetch.offset <= kept && fetch.took_effect()) {
      return fetch;
    }
  }
  return std::nullopt;
}

std::vector<Action> cue(const Model& model) {
  const auto is_seen = [&](const char* list) {
    return is_written(model, {.topic = seen_topic, .may_lose = true}, list);
  };
  for (const SteppedTopic& one : {ledger(model), clicks(model)}) {
    const std::string& list = one.steps[0].list;
    if (!is_written(model, one, list) ||
        fetched(model, one.topic) < std::ssize(model.run.list(list))) {
      return {};
    }
  }
  std::vector<Action> due = {action::KeepGroupsOn{follower_id},
                             action::CutLink{leader_id, follower_id}, action::StartProgram{2}};
  for (const SteppedTopic& one : {ledger(model), clicks(model)}) {
    if (!is_written(model, one, one.steps[1].list) ||
        (!is_leader_alone(model, one.topic) && find_deed<action::KillNode>(model) == nullptr)) {
      return due;
    }
  }
  due.emplace_back(action::StartProgram{3});
  if (!is_seen("clicks-morning") || !is_seen("clicks-noon") || !is_noon_delivered(model)) {
    return due;
  }
  due.emplace_back(action::SuspendProgram{reader_act});
  due.emplace_back(action::KillNode{leader_id});
  const auto election = election_of(model, clicks_topic);
  if (!election || election->leader != follower_id) {
    return due;
  }
  due.push_back(early_clicks_action(model.run));
  due.emplace_back(action::ResumeProgram{reader_act});
  if (!resumed_at(model)) {
    return due;
  }
  due.emplace_back(action::StartProgram{4});
  if (is_seen("clicks-afternoon")) {
    due.insert(due.end(),
               {action::HealAll{}, action::RestartNode{leader_id}, action::StartProgram{5}});
  }
  return due;
}

std::optional<Frame> led_too_early(const Model& model) {
  const auto last =
      std::ranges::find_if(model.requests.rbegin(), model.requests.rend(), &Fact::by_program);
  const int64_t until_us = std::min(deed_time_us<action::KillNode>(model),
                                    last != model.requests.rend() ? last->arrived_us : 0);
  for (const char* topic : {ledger_topic, clicks_topic}) {
    for (const Leadership& now : leaderships(model, topic)) {
      if (now.leader == follower_id && now.time_us < until_us) {
        return now.after_frame;
      }
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab::unclean_election
