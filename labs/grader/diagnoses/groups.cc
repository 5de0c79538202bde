// Who is in a group: idle-member, waiting-for-member and slow-poll.
#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab::diagnoses {
namespace {

using Members = std::map<std::string, Member>;

// In the consumer protocol, a member that has left comes back with the same id.
bool has_left(const Member& member) {
  return member.left && member.left->frame > member.join.frame;
}

bool is_joining(const Member& member) {
  return member.join.frame != 0 && member.join.error == no_answer;
}

// Of a classic group: when its latest rebalance ended, and with which generation.
const Join& latest_rebalance(const Members& members) {
  return std::ranges::max_element(members, {}, [](auto& one) { return one.second.join.handled_us; })
      ->second.join;
}

bool is_current(const Member& member, const Join& rebalance) {
  return member.join.frame != 0 && !has_left(member) &&
         (member.join.protocol != GroupProtocol::Classic ||
          member.join.generation == rebalance.generation);
}

std::optional<Diagnosis> idle_member(const Traffic& traffic, const Members& members) {
  const Join& rebalance = latest_rebalance(members);
  std::vector<const Member*> idle;
  int64_t count = 0;
  int64_t assigned = 0;
  for (const auto& [id, member] : members) {
    if (is_current(member, rebalance) && traffic.is_open(member.heard)) {
      ++count;
      assigned += std::max<int64_t>(member.partitions, 0);
      if (member.partitions == 0 && !member.topics.empty()) {
        idle.push_back(&member);
      }
    }
  }
  if (idle.empty() || assigned == 0) {
    return std::nullopt;
  }
  const std::string& name = idle[0]->topics[0];
  const Topic* topic = traffic.model.topic(name);
  if (topic == nullptr || topic->partitions >= count || assigned < topic->partitions) {
    return std::nullopt;  // partitions are still moving
  }
  return Diagnosis{
      .code = "idle-member",
      .is_problem = false,
      .topic = name,
      .proof = {idle[0]->join},
      .title = fmt::format("Group {} has {} without a partition.", in_backticks(rebalance.group),
                           amount(std::ssize(idle), "member")),
      .text = fmt::format("It has {}, but {} has only {}, and each partition goes to one member. "
                          "Add partitions, or run fewer members. A consumer that must get every "
                          "record needs its own {}.",
                          amount(count, "member"), in_backticks(name),
                          amount(topic->partitions, "partition"),
                          spelled(traffic, idle[0]->join, terms::group_id)),
      .note = "consumer_group.md"};
}

// 0 if `waiting` does not wait for `dead`.
int64_t wait_left_us(const Traffic& traffic, const Member& waiting, const Member& dead) {
  const bool is_classic = dead.join.protocol == GroupProtocol::Classic;
  const int64_t since_us =
      std::max(traffic.connection(dead.heard).closed_us, waiting.join.arrived_us);
  if (!(is_classic ? is_joining(waiting) : waiting.partitions == 0 && dead.partitions > 0) ||
      !is_same_broker(waiting.heard, dead.heard) ||
      traffic.connection(waiting.heard).closed_us - second_us < since_us) {
    return 0;
  }
  const int64_t session_ms =
      is_classic ? dead.join.session_timeout_ms : session_timeout_of(traffic.model.run);
  const int64_t rebalance_ms =
      std::max(dead.join.rebalance_timeout_ms, waiting.join.rebalance_timeout_ms);
  const int64_t end_us =
      std::min(dead.heard.arrived_us + session_ms * 1000,
               is_classic ? waiting.join.arrived_us + rebalance_ms * 1000 : INT64_MAX);
  return std::max<int64_t>(0, end_us - traffic.recording.to_us);
}

std::optional<Diagnosis> waiting_for_member(const Traffic& traffic, const Members& members) {
  const Join& rebalance = latest_rebalance(members);
  for (const auto& [dead_id, dead] : members) {
    if (!is_current(dead, rebalance) || dead.join.error != 0 || traffic.is_open(dead.heard)) {
      continue;
    }
    for (const auto& [id, waiting] : members) {
      if (const int64_t left_us = wait_left_us(traffic, waiting, dead); left_us > 0) {
        const bool is_classic = dead.join.protocol == GroupProtocol::Classic;
        return Diagnosis{
            .code = "waiting-for-member",
            .proof = {dead.heard, waiting.join},
            .title = fmt::format("Group {} waits for a member that has disconnected.",
                                 in_backticks(dead.join.group)),
            .text = fmt::format(
                "Client {} did not leave the group, so its partitions move only when its session "
                "times out, in about {} s{}. Close the consumer before the program exits, or "
                "lower {}.",
                in_backticks(dead.heard.client_id), left_us / second_us + 1,
                is_classic ? "" : " by default",
                is_classic ? spelled(traffic, dead.join, terms::session_timeout)
                           : "the broker's `group.consumer.session.timeout.ms`"),
            .note = "rebalance.md"};
      }
    }
  }
  return std::nullopt;
}

// A delivery to this member before it left, whose records the group has still not committed.
const Fetch* uncommitted_delivery(const Traffic& traffic, const Member& member) {
  const std::string& group = member.join.group;
  // Nine tenths of the timeout: the last poll may have begun before the delivery.
  const int64_t due_us = member.left->arrived_us - int64_t{member.join.rebalance_timeout_ms} * 900;
  for (const std::string& topic : member.topics) {
    const auto& readers = all_at(traffic.readings, topic);
    for (const auto& [partition, readings] : all_at(readers, group)) {
      const std::pair key(group, Place(topic, partition));
      const auto& commits = all_at(traffic.commits, key);
      for (const Reading& reading : readings) {
        const auto found = std::ranges::find_if(reading.fetches, [&](const Fetch* fetch) {
          return fetch->is_delivery() && fetch->answered_us < due_us &&
                 (commits.empty() || commits.back()->offset < fetch->next) &&
                 traffic.connection(*fetch).closed_us > member.left->arrived_us &&
                 traffic.connection(*fetch).client == traffic.connection(*member.left).client;
        });
        if (found != reading.fetches.end()) {
          return *found;
        }
      }
    }
  }
  return nullptr;
}

// A consumer that is closed also leaves, but then it disconnects at once.
bool has_left_while_running(const Traffic& traffic, const Member& member) {
  if (!member.left || member.join.rebalance_timeout_ms <= 0) {
    return false;
  }
  const int64_t until_us =
      std::min(traffic.connection(*member.left).closed_us, traffic.recording.to_us);
  return member.reason.empty() ? until_us - member.left->arrived_us > second_us / 2
                               : member.reason.contains("poll");
}

std::optional<Diagnosis> slow_poll(const Traffic& traffic, const Members& members) {
  const Member* slow = nullptr;
  for (const auto& [id, member] : members) {
    if (has_left_while_running(traffic, member) &&
        (slow == nullptr || slow->left->frame < member.left->frame)) {
      slow = &member;
    }
  }
  const Fetch* delivery = slow != nullptr ? uncommitted_delivery(traffic, *slow) : nullptr;
  if (delivery == nullptr ||
      latest_rebalance(members).rebalance_timeout_ms > slow->join.rebalance_timeout_ms) {
    return std::nullopt;
  }
  return Diagnosis{
      .code = "slow-poll",
      .topic = delivery->topic,
      .proof = {*delivery, *slow->left},
      .title = fmt::format("A member left group {} with uncommitted records of {}.",
                           in_backticks(slow->join.group), in_backticks(delivery->topic)),
      .text = fmt::format(
          "{} did not call {} within {} ms. The group fetches those records again. Do less work "
          "between two calls, or raise {}.",
          slow->reason.empty() ? "Either the program unsubscribed, or it" : "The program",
          spelled(traffic, slow->join, terms::poll), slow->join.rebalance_timeout_ms,
          spelled(traffic, slow->join, terms::max_poll_interval)),
      .note = "rebalance.md"};
}

}  // namespace

void diagnose_groups(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [group, members] : traffic.groups) {
    for (const auto find : {idle_member, waiting_for_member, slow_poll}) {
      if (auto one = find(traffic, members)) {
        one->group = group;
        found.push_back(std::move(*one));
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
