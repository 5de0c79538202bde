// In a stable group, each member is expected to have a partition, and each partition an owner that
// fetches it.
#include <algorithm>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/stable_groups.h"

namespace kraftlab::diagnoses {
namespace {

// Some protocols move a partition in two steps, between which it has no owner.
bool has_settled(const StableGroup& group) {
  const Member& member = group.members[0];
  const bool is_eager = member.assignor == "range" || member.assignor == "roundrobin" ||
                        member.assignor == "RoundRobinAssigner";
  return is_eager || group.age_us > 15 * second_us;
}

std::optional<Place> unowned_partition(const StableGroup& group) {
  return has_settled(group) && !group.unowned.empty() ? std::optional(group.unowned[0])
                                                      : std::nullopt;
}

std::optional<Diagnosis> idle_member(const Traffic& traffic, const StableGroup& group) {
  const auto is_idle = [](const Member& one) { return one.partitions == 0 && !one.topics.empty(); };
  const auto idle = std::ranges::find_if(group.members, is_idle);
  const int64_t count = std::ssize(group.members);
  const int64_t idle_count = std::ranges::count_if(group.members, is_idle);
  const bool is_uneven = count - idle_count < std::ssize(group.owned);
  if (idle_count == 0 || group.owned.empty() || std::ssize(group.owned) < group.partitions ||
      (is_uneven && !has_settled(group))) {
    return std::nullopt;
  }
  const Member& member = *idle;
  Diagnosis one =
      Diagnosis("idle-member", info, "consumer_group.md", {member.join}, member.topics[0])
          .titled("Group {} has {} without a partition.", in_backticks(group.name),
                  amount(exactly(idle_count), "member"))
          .saying(
              "It has {}, but {} {} only {}, and each partition goes to one member. An idle member "
              "takes over if another one stops. More partitions would give it work, but adding "
              "them moves keys for good.",
              amount(exactly(count), "member"), list_of(member.topics),
              member.topics.size() == 1 ? "has" : "have",
              amount(exactly(std::ssize(group.owned)), "partition"))
          .with(Remedy::OwnGroup);
  if (is_uneven) {
    one.saying("Its topics have {}, but the assignor{} gave them to only {} of its {} members.{}",
               amount(exactly(std::ssize(group.owned)), "partition"),
               member.assignor.empty() ? "" : ' ' + in_backticks(member.assignor),
               exactly(count - idle_count), exactly(count),
               member.assignor == "range"
                   ? " It divides each topic separately, and begins with the same member each time."
                   : "");
    one.remedy =
        member.assignor == "range" || traffic.connection(member.join).library == Library::KafkaGo
            ? Remedy::RoundRobin
            : Remedy::None;
  }
  return one;
}

std::optional<Diagnosis> different_subscriptions(const Traffic& /*traffic*/,
                                                 const StableGroup& group) {
  const Member& first = group.members[0];
  for (const Member& other : group.members) {
    // A pattern of the consumer protocol names no topics.
    if (!first.topics.empty() && !other.topics.empty() &&
        !std::ranges::is_permutation(first.topics, other.topics)) {
      const auto unowned = unowned_partition(group);
      return Diagnosis("different-subscriptions", unowned.has_value(), "consumer_group.md",
                       {first.join, other.join})
          .titled("The members of group {} subscribe to different topics.",
                  in_backticks(group.name))
          .saying(
              "Client {} subscribes to {}, and client {} to {}. {}",
              in_backticks(first.join.client_id), list_of(first.topics),
              in_backticks(other.join.client_id), list_of(other.topics),
              unowned
                  ? sentence(
                        "The assignor gave partition {} of {} to no member, so nobody reads it.",
                        exactly(unowned->second), in_backticks(unowned->first))
                  : "Whenever one of them starts or stops, the whole group rebalances.")
          .with(Remedy::OwnGroup);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> unassigned_partition(const Traffic& traffic, const StableGroup& group) {
  const auto unowned = unowned_partition(group);
  if (!unowned || group.age_us < 3 * second_us) {
    return std::nullopt;
  }
  const bool has_waiting_records =
      std::ranges::any_of(all_at(traffic.writes, unowned->first), [&](const Write& write) {
        return write.took_effect() && !group.owned.contains({write.topic, write.partition}) &&
               group.time_us - write.arrived_us > 5 * second_us;
      });
  const bool is_new = has_new_partitions(traffic, unowned->first, group.members[0].join);
  return Diagnosis("unassigned-partition", has_waiting_records, "rebalance.md",
                   {group.members[0].join}, unowned->first)
      .titled("No member of group {} reads partition {} of {}.", in_backticks(group.name),
              exactly(unowned->second), in_backticks(unowned->first))
      .saying("{}", is_new ? "Partitions were added since the last rebalance. Restart a member to "
                             "assign them now."
                           : "It is in no member's latest assignment.");
}

// Returns the first letters of a client ID, which stand for the client's job. The result is empty
// if the ID may be made from a host's name or a random number, which say nothing of the job.
std::string job_named(const std::string& client_id) {
  const std::string stem = client_id.substr(0, client_id.find_last_not_of("-0123456789") + 1);
  return stem.size() > 3 && stem.find_first_of("0123456789") == std::string::npos
             ? stem.substr(0, 3)
             : "";
}

std::optional<Diagnosis> shared_group(const Traffic& /*traffic*/, const StableGroup& group) {
  const Member& first = group.members[0];
  for (const Member& other : group.members) {
    const std::set jobs = {std::string(), job_named(first.join.client_id),
                           job_named(other.join.client_id)};
    if (first.partitions > 0 && other.partitions > 0 && jobs.size() == 3) {
      return Diagnosis("shared-group", info, "consumer_group.md", {first.join, other.join})
          .titled("The clients {} share group {}.",
                  list_of({first.join.client_id, other.join.client_id}), in_backticks(group.name))
          .saying("They divide the partitions, so each gets only a part of the records.")
          .with(Remedy::OwnGroup);
    }
  }
  return std::nullopt;
}

std::optional<Diagnosis> not_fetching(const Traffic& traffic, const StableGroup& group) {
  constexpr int64_t patience_s = 10;
  const int64_t since_us = group.time_us - patience_s * second_us;
  const auto has_advanced = [&](const Place& place) {
    const std::pair key(group.name, place);
    const auto& commits = all_at(traffic.commits, key);
    return !commits.empty() && commits.back()->arrived_us > since_us &&
           (commits.size() == 1 || commits[commits.size() - 2]->offset != commits.back()->offset);
  };
  for (const Member& member : group.members) {
    // A member that works through its buffer needs no more records yet.
    if (member.assigned_us > since_us || traffic.recording.from_us > since_us ||
        member.heard.arrived_us < since_us ||
        std::ranges::any_of(member.assignment, has_advanced)) {
      continue;
    }
    std::map<Place, const Fetch*> latest;
    for (const Fetch& fetch : traffic.model.fetches) {
      if (fetch.client_id == member.join.client_id) {
        latest[{fetch.topic, fetch.partition}] = &fetch;
      }
    }
    std::map<Place, int64_t> positions;
    for (const auto& [place, one] : latest) {
      positions[place] =
          traffic.last_asked_us(*one) > since_us ? INT64_MAX : std::max(one->offset, one->next);
    }
    for (const std::string& topic : member.topics) {
      for (const Write& write : all_at(traffic.writes, topic)) {
        const Place place(topic, write.partition);
        if (write.arrived_us < since_us && write.transactional_id.empty() &&
            write.offset >= all_at(positions, place) && member.assignment.contains(place)) {
          return Diagnosis("not-fetching", info, "consumer.md", {write, member.join}, topic)
              .titled("A member of group {} owns partition {} of {}, but does not fetch it.",
                      in_backticks(group.name), exactly(write.partition), in_backticks(topic))
              .saying("Offset {} has waited for over {} s.", exactly(write.offset),
                      exactly(patience_s));
        }
      }
    }
  }
  return std::nullopt;
}

}  // namespace

void diagnose_assignments(const Traffic& traffic, Diagnoses& found) {
  for (const StableGroup& group : stable_groups(traffic)) {
    for (const auto find :
         {idle_member, different_subscriptions, unassigned_partition, shared_group, not_fetching}) {
      if (auto one = find(traffic, group)) {
        one->group = group.name;
        found.push_back(std::move(*one));
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
