// How members join and leave a group, and what delays a rebalance.
#include <algorithm>
#include <cstdlib>

#include "labs/grader/diagnoses/catalog.h"

namespace kraftlab::diagnoses {
namespace {

int64_t session_ms_of(const Traffic& traffic, const Member& member) {
  const std::string setting = all_at(traffic.broker_settings, "group.consumer.session.timeout.ms");
  return member.is_classic() ? member.join.session_timeout_ms
         : setting.empty()   ? session_timeout_of(traffic.model.run)
                             : std::strtoll(setting.c_str(), nullptr, 10);
}

// Returns how much longer `waiting` must wait for the removal of `dead`, or 0 if it does not wait.
int64_t wait_left_us(const Traffic& traffic, const Member& waiting, const Member& dead) {
  const bool is_classic = dead.is_classic();
  const int64_t since_us =
      std::max(traffic.connection(dead.heard).closed_us, waiting.join.arrived_us);
  if (!(is_classic ? waiting.is_joining() : waiting.partitions == 0 && dead.partitions > 0) ||
      !is_same_broker(waiting.heard, dead.heard) ||
      traffic.connection(waiting.heard).closed_us - second_us < since_us) {
    return 0;
  }
  const int64_t rebalance_ms =
      std::max(dead.join.rebalance_timeout_ms, waiting.join.rebalance_timeout_ms);
  const int64_t end_us =
      std::min(dead.heard.arrived_us + session_ms_of(traffic, dead) * 1000,
               is_classic ? waiting.join.arrived_us + rebalance_ms * 1000 : INT64_MAX);
  return std::max<int64_t>(0, end_us - traffic.recording.to_us);
}

std::optional<Diagnosis> waiting_for_member(const Traffic& traffic, const Members& members) {
  const Join& rebalance = latest_rebalance(members);
  for (const auto& [dead_id, dead] : members) {
    if (!dead.is_current(rebalance) || dead.join.error != 0 || traffic.is_open(dead.heard)) {
      continue;
    }
    for (const auto& [id, waiting] : members) {
      if (const int64_t left_us = wait_left_us(traffic, waiting, dead); left_us > 0) {
        return Diagnosis("waiting-for-member", problem, "rebalance.md", {dead.heard, waiting.join})
            .titled("Group {} waits for a member that has disconnected.",
                    in_backticks(dead.join.group))
            .saying(
                "Client {} did not leave the group, so its partitions move only when its session "
                "times out, in about {} s{}. {}",
                in_backticks(dead.heard.client_id), exactly(left_us / second_us + 1),
                dead.is_classic() ? "" : " by default",
                dead.is_static
                    ? "A static member never leaves, so start it again with the same instance ID."
                    : remedy_text(Remedy::CloseConsumer, traffic.connection(dead.heard).library));
      }
    }
  }
  return std::nullopt;
}

// Reports that the latest rebalance ended only when the session of a disconnected member timed out.
std::optional<Diagnosis> waited_for_member(const Traffic& traffic, const Members& members) {
  const Join& rebalance = latest_rebalance(members);
  const int64_t wait_us = rebalance.handled_us - rebalance.arrived_us;
  for (const auto& [id, dead] : members) {
    const int64_t expiry_us = dead.heard.arrived_us + int64_t{dead.join.session_timeout_ms} * 1000;
    if (wait_us > 4 * second_us && dead.join.error == 0 && !dead.left && !dead.is_static &&
        dead.join.generation < rebalance.generation &&
        traffic.connection(dead.heard).closed_us < expiry_us &&
        expiry_us - second_us < rebalance.handled_us &&
        rebalance.handled_us < expiry_us + 5 * second_us) {
      return Diagnosis("waiting-for-member", info, "rebalance.md", {rebalance, dead.heard})
          .titled("Group {} waited {} s for a member that had disconnected.",
                  in_backticks(rebalance.group), exactly(wait_us / second_us))
          .saying(
              "Client {} did not leave the group, so the rebalance ended only after its session "
              "timeout of {} ms.",
              in_backticks(dead.heard.client_id), exactly(dead.join.session_timeout_ms))
          .with(Remedy::CloseConsumer);
    }
  }
  return std::nullopt;
}

// aiokafka does not send its poll interval as its rebalance timeout.
bool has_known_poll_interval(const Traffic& traffic, const Member& member) {
  return traffic.connection(member.join).library != Library::Aiokafka;
}

// Returns the latest time at which a member that left for its poll interval can have polled. It takes
// nine tenths of the interval, because the poll may have begun before a delivery.
int64_t last_poll_us(const Traffic& traffic, const Member& member) {
  return member.left->arrived_us - (has_known_poll_interval(traffic, member)
                                        ? int64_t{member.join.rebalance_timeout_ms} * 900
                                        : second_us);
}

// Returns a delivery to the member before it left, whose records the group has still not committed,
// or null.
const Fetch* uncommitted_delivery(const Traffic& traffic, const Member& member) {
  const std::string& group = member.join.group;
  const int64_t due_us = last_poll_us(traffic, member);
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
  const Library library = traffic.connection(member.join).library;
  const bool has_poll_interval = library != Library::KafkaJs && library != Library::Sarama &&
                                 library != Library::KafkaGo && library != Library::FranzGo;
  if (!member.left || member.join.rebalance_timeout_ms <= 0 || !has_poll_interval) {
    return false;
  }
  const int64_t stayed_us = traffic.connected_until_us(*member.left) - member.left->arrived_us;
  return member.reason.empty() ? stayed_us > second_us / 2 : member.reason.contains("poll");
}

std::optional<Diagnosis> slow_poll(const Traffic& traffic, const Members& members) {
  const Member* slow = nullptr;
  for (const auto& [id, member] : members) {
    if (has_left_while_running(traffic, member) &&
        (slow == nullptr || slow->left->frame < member.left->frame)) {
      slow = &member;
    }
  }
  const Join& rebalance = latest_rebalance(members);
  if (slow == nullptr || rebalance.rebalance_timeout_ms > slow->join.rebalance_timeout_ms) {
    return std::nullopt;
  }
  const Fact& left = *slow->left;
  const Fetch* delivery = uncommitted_delivery(traffic, *slow);
  const bool was_restarted = traffic.connection(left).closed_us < rebalance.arrived_us;
  if (delivery == nullptr && (was_restarted || slow->reason.empty())) {
    return std::nullopt;
  }
  return Diagnosis("slow-poll", delivery != nullptr, "rebalance.md",
                   {delivery != nullptr ? Fact(*delivery) : left, left},
                   delivery != nullptr ? delivery->topic : "")
      .titled("A member left group {} {}.", in_backticks(slow->join.group),
              delivery != nullptr ? "with uncommitted records of " + in_backticks(delivery->topic)
                                  : "while its program was running")
      .saying(
          "{} not ask for more records within {}. The group rebalances, and fetches any "
          "uncommitted records again.",
          slow->reason.empty() ? "It stayed connected, and gave no reason. Its library leaves by "
                                 "itself, and logs that, if the program does"
                               : "The program did",
          has_known_poll_interval(traffic, *slow)
              ? sentence("{} ms", exactly(slow->join.rebalance_timeout_ms))
              : "its poll interval")
      .with(Remedy::PollSooner);
}

std::optional<Diagnosis> session_expired(const Traffic& traffic, const Members& members) {
  const Member* gone = nullptr;
  for (const auto& [id, member] : members) {
    if (member.evicted && member.join.error == 0 && traffic.has_all_since(member.last_known) &&
        is_same_broker(member.last_known, *member.evicted) &&
        (gone == nullptr || gone->evicted->frame < member.evicted->frame)) {
      gone = &member;
    }
  }
  if (gone == nullptr) {
    return std::nullopt;
  }
  const Fact& told = *gone->evicted;
  const Join& rebalance = latest_rebalance(members);
  const int64_t silence_ms = (told.arrived_us - gone->last_known.arrived_us) / 1000;
  const bool has_committed = std::ranges::any_of(traffic.model.commits, [&](const Commit& one) {
    return one.frame > told.frame && one.error == 0 && one.group == gone->join.group;
  });
  Diagnosis one =
      Diagnosis("session-expired", !has_committed, "rebalance.md", {gone->last_known, told})
          .titled("The coordinator removed client {} from group {}.", in_backticks(told.client_id),
                  in_backticks(gone->join.group))
          .saying(
              "It sent no heartbeat for {} ms, and its session timeout is {} ms. A removed member "
              "cannot commit, so the group fetches its uncommitted records again.",
              exactly(silence_ms), exactly(session_ms_of(traffic, *gone)))
          .with(gone->is_classic() ? Remedy::KeepSession : Remedy::None)
          .past_if(traffic.exit_us(told) < rebalance.arrived_us &&
                   (has_committed || rebalance.session_timeout_ms > gone->join.session_timeout_ms));
  if (silence_ms < session_ms_of(traffic, *gone)) {
    const int64_t age_ms = (told.arrived_us - gone->join.handled_us) / 1000;
    if (!gone->is_classic() || gone->is_static || age_ms < gone->join.rebalance_timeout_ms) {
      return std::nullopt;
    }
    one.code = "slow-rebalance";
    one.is_problem = false;
    one.saying("It did not take part in a rebalance within {} ms.",
               exactly(gone->join.rebalance_timeout_ms));
    one.remedy = Remedy::PollSooner;
  }
  return one;
}

// The waiting member may have been stopped since, which does not end the rebalance.
std::optional<Diagnosis> slow_rebalance(const Traffic& traffic, const Members& members) {
  constexpr int64_t patience_s = 10;
  const Join& rebalance = latest_rebalance(members);
  for (const auto& [waiting_id, waiting] : members) {
    const Join& join = waiting.join;
    const int64_t due_us = join.arrived_us + patience_s * second_us;
    const auto has_stayed = [&](const Member& member, const Fact& own) {
      return traffic.connected_until_us(own) > due_us &&
             (!member.has_left() || member.left->arrived_us > due_us);
    };
    if (!waiting.is_classic() || join.frame == 0 || join.error == 0 ||
        join.arrived_us < rebalance.handled_us || !has_stayed(waiting, join)) {
      continue;
    }
    for (const auto& [id, busy] : members) {
      if (busy.join.error == 0 && busy.join.generation == rebalance.generation &&
          !busy.is_removed() && has_stayed(busy, busy.heard)) {
        return Diagnosis("slow-rebalance", problem, "rebalance.md", {join, busy.heard})
            .titled("A rebalance of group {} has waited over {} s for client {}.",
                    in_backticks(rebalance.group), exactly(patience_s),
                    in_backticks(busy.heard.client_id))
            .saying("It was connected, but did not join again. The others wait for up to {} ms.",
                    exactly(busy.join.rebalance_timeout_ms));
      }
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> frequent_rebalances(const Traffic& traffic, const Members& members) {
  constexpr int64_t period_us = 60 * second_us;
  constexpr int many = 5;
  const Join& rebalance = latest_rebalance(members);
  int replaced = 0;
  int rejoins = 0;
  for (const auto& [id, member] : members) {
    if (member.join.error == 0 && !traffic.was_interrupted(member.join) &&
        member.join.arrived_us > rebalance.arrived_us - period_us) {
      replaced += member.joins <= 2 && !member.evicted && member.heard.frame < rebalance.frame &&
                          (member.left || !traffic.is_open(member.heard))
                      ? 1
                      : 0;
      rejoins = std::max(rejoins, member.joins);
    }
  }
  // Each member that comes or goes causes up to two rebalances. A few restarts matter only if they
  // interrupt another member.
  if (replaced < (rejoins > many ? many : 2 * many) && rejoins < many + 4 * std::ssize(members)) {
    return std::nullopt;
  }
  return Diagnosis("frequent-rebalances", info, "rebalance.md", {rebalance})
      .titled("Group {} rebalances again and again.", in_backticks(rebalance.group))
      .saying("Within a minute, {} joined and disappeared. One member has joined {} in all.",
              amount(counted(replaced, traffic.is_whole()), "member"),
              amount(counted(rejoins, traffic.is_whole()), "time"))
      .past_if(traffic.connected_until_us(rebalance) > rebalance.arrived_us + period_us);
}

std::optional<Diagnosis> closed_without_fetch(const Traffic& traffic, const Members& members) {
  const Member& last = std::ranges::max_element(members, {}, [](auto& one) {
                         return one.second.join.frame.number;
                       })->second;
  const int64_t since_us = traffic.connection(last.join).opened_us;
  const auto is_later = [&](const auto& one) { return one.second.heard.frame > last.heard.frame; };
  const auto is_own = [&](const Fetch& fetch) {
    return fetch.arrived_us > since_us && fetch.client_id == last.join.client_id;
  };
  if (last.topics.empty() || last.partitions == 0 || traffic.is_open(last.heard) ||
      since_us < traffic.recording.from_us || !traffic.connection(last.heard).has_recorded_end ||
      std::ranges::any_of(members, is_later) ||
      std::ranges::any_of(traffic.model.fetches, is_own)) {
    return std::nullopt;
  }
  return Diagnosis("closed-without-fetch", info, "consumer_group.md", {last.join}, last.topics[0])
      .titled("A consumer of group {} disconnected before it fetched from {}.",
              in_backticks(last.join.group), in_backticks(last.topics[0]))
      .saying("A consumer fetches only after it has joined its group and got partitions.");
}

}  // namespace

void diagnose_groups(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [group, members] : traffic.groups) {
    for (const auto find : {waiting_for_member, waited_for_member, slow_poll, session_expired,
                            slow_rebalance, frequent_rebalances, closed_without_fetch}) {
      if (auto one = find(traffic, members)) {
        one->group = group;
        found.push_back(std::move(*one));
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
