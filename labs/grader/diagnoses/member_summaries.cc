// The part of a client's summary that is about its subscription and its membership.
#include <algorithm>

#include "broker/base/pattern.h"
#include "labs/grader/diagnoses/summaries.h"

namespace kraftlab::diagnoses {
namespace {

std::map<std::string, std::set<int32_t>> assignment_of(const Member& member) {
  std::map<std::string, std::set<int32_t>> owned;
  for (const auto& [topic, partition] : member.assignment) {
    owned[topic].insert(partition);
  }
  return owned;
}

}  // namespace

nlohmann::json members_json(const Activity& one) {
  nlohmann::json members = nlohmann::json::array();
  for (const Member* member : one.members) {
    members.push_back({{"subscription", or_null(member->has_subscription, member->topics)},
                       {"assignment", or_null(member->partitions >= 0, assignment_of(*member))},
                       {"left", member->has_left()}});
  }
  return members;
}

void add_subscription(const Traffic& traffic, const Activity& one, Summary& out) {
  const Member& member = *one.members.back();
  const auto pattern = kafka::Pattern::parse(member.pattern);
  const auto matches = [&](const std::string& topic) { return pattern && pattern->matches(topic); };
  if (!member.pattern.empty()) {
    out.add("It subscribed to the pattern {}{}.", in_backticks(member.pattern),
            member.partitions == 0 && std::ranges::none_of(traffic.topics, matches)
                ? ", which matches no topic"
                : "");
  } else if (!member.replaced_topics.empty() && !member.topics.empty()) {
    out.add("Its subscription to {} replaced one to {}.", list_of(member.topics),
            list_of(member.replaced_topics));
  } else if (!member.topics.empty()) {
    out.add("It subscribed to {}.", list_of(member.topics));
  } else if (member.has_subscription) {
    out.add("Its subscription names no topic.");
  }
  std::vector<std::string> missing;
  std::ranges::copy_if(member.topics, std::back_inserter(missing),
                       [&](auto& name) { return is_missing(traffic, name); });
  if (!missing.empty()) {
    out.add("{} {} no topic now.", list_of(missing), missing.size() == 1 ? "matches" : "match");
  }
  std::vector<std::string> parts;
  for (const auto& [topic, partitions] : assignment_of(member)) {
    parts.push_back(part_of(traffic, traffic.topic_at(topic, member.assigned_us), partitions));
  }
  if (member.joins > 1) {
    out.add("It joined {}.", amount(counted(member.joins, one.run.is_complete), "time"));
  }
  if (member.partitions >= 0) {
    out.add("Its last assignment was {}.", parts.empty() ? "empty" : series(parts));
  }
}

std::string part_of(const Traffic& traffic, const TopicKey& key, const std::set<int32_t>& part) {
  const auto& all = all_at(traffic.incarnations, key.first);
  const auto topic = std::ranges::find(all, key.second, &TopicIncarnation::deleted_us);
  const int32_t count = topic != all.end() ? topic->partitions : 0;
  const bool is_all = std::ssize(part) == count && *part.rbegin() < count;
  const std::string of = count > 0 ? sentence(" of {}", exactly(count)) : "";
  return (topic != all.end() && topic != all.begin() ? "the new " : "") + in_backticks(key.first) +
         (!is_all     ? " (" + numbered("partition", {part.begin(), part.end()}) + of + ")"
          : count > 1 ? sentence(" (all {} partitions)", exactly(count))
                      : "");
}

// Returns whether the topic certainly does not exist. kraftlab's broker records all topics but
// Kafka's own. Behind the tap, only a failed lookup shows that a topic is missing.
bool is_missing(const Traffic& traffic, const std::string& topic) {
  return !traffic.topics.contains(topic) && !topic.starts_with("__") &&
         (!traffic.quorums.empty() || traffic.incarnations.contains(topic) ||
          std::ranges::any_of(traffic.model.lookups, [&](const TopicLookup& lookup) {
            return lookup.topic == topic &&
                   has_error(lookup, kafka::ErrorCode::UnknownTopicOrPartition);
          }));
}

void add_member_state(const Traffic& traffic, const Activity& one, Summary& out) {
  const Member& member = *one.members.back();
  const bool has_left = member.has_left();
  if (member.is_joining() || (member.join.frame != 0 && member.assigned_us == 0)) {
    out.add(
        "It {} still joining after {}.",
        traffic.is_open(member.heard) && !has_left ? "is" : "stopped while it was",
        duration((has_left ? member.left->arrived_us : traffic.connected_until_us(member.heard)) -
                 member.join.arrived_us));
  } else if (member.is_removed() || (has_left && member.removed_us > member.join.arrived_us &&
                                     member.removed_us < member.left->arrived_us)) {
    out.add("By {}, the coordinator had removed it.", clock_time(member.removed_us));
  } else if (has_left && member.left->client_id != one.run.id) {
    out.add("Client {} removed it from the group.", in_backticks(member.left->client_id));
  } else if (has_left) {
    out.add("It left the group{}.",
            member.reason.empty() ? "" : ", saying " + in_backticks(member.reason));
  } else if (one.run.closed_us != INT64_MAX && one.run.is_complete) {
    out.add("It disconnected without leaving.");
  }
}

}  // namespace kraftlab::diagnoses
