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

void add_subscription(const Traffic& traffic, const Activity& one, const Member& member,
                      Summary& out) {
  const auto pattern = kafka::Pattern::parse(member.pattern);
  const auto matches = [&](const std::string& topic) { return pattern && pattern->matches(topic); };
  if (!member.pattern.empty()) {
    out.add("It subscribed to the pattern {}{}.", in_backticks(member.pattern),
            member.partitions == 0 && std::ranges::none_of(traffic.topics, matches)
                ? ", which matches no topic"
                : "");
  } else if (!member.replaced_topics.empty()) {
    out.add("Its subscription to {} replaced one to {}.", list_of(member.topics),
            list_of(member.replaced_topics));
  } else if (!member.topics.empty()) {
    out.add("It subscribed to {}.", list_of(member.topics));
  } else if (member.has_subscription) {
    out.add("Its subscription matches no topic.");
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
  if (member.join.is_acknowledged()) {
    out.add("It joined {}at {}.",
            member.joins > 1 ? (one.run.is_complete ? "" : "at least ") +
                                   amount(member.joins, "time") + ", last "
                             : "",
            clock_time(member.join.handled_us));
  }
  if (member.partitions >= 0) {
    out.add("It was {}assigned {}.", member.joins > 1 ? "last " : "",
            parts.empty() ? "no partition" : series(parts));
  }
}

}  // namespace

std::string numbered(const std::string& noun, const std::vector<int64_t>& numbers) {
  std::vector<std::string> items;
  for (const int64_t number : numbers) {
    items.push_back(std::to_string(number));
  }
  return noun + (items.size() > 1 ? "s " : " ") + series(items);
}

std::string part_of(const Traffic& traffic, const TopicKey& key, const std::set<int32_t>& part) {
  const auto& all = all_at(traffic.incarnations, key.first);
  const auto topic = std::ranges::find(all, key.second, &TopicIncarnation::deleted_us);
  const int32_t count = topic != all.end() ? topic->partitions : 0;
  const bool is_all = std::ssize(part) == count && *part.rbegin() < count;
  const std::string of = count > 0 ? fmt::format(" of {}", count) : "";
  return (topic != all.end() && topic != all.begin() ? "the new " : "") + in_backticks(key.first) +
         (!is_all     ? " (" + numbered("partition", {part.begin(), part.end()}) + of + ")"
          : count > 1 ? fmt::format(" (all {} partitions)", count)
                      : "");
}

// kraftlab's broker records all topics but Kafka's own. Behind the tap, only a lookup tells.
bool is_missing(const Traffic& traffic, const std::string& topic) {
  return !traffic.topics.contains(topic) && !topic.starts_with("__") &&
         (!traffic.quorums.empty() || traffic.incarnations.contains(topic) ||
          std::ranges::any_of(traffic.model.lookups, [&](const TopicLookup& lookup) {
            return lookup.topic == topic &&
                   has_error(lookup, kafka::ErrorCode::UnknownTopicOrPartition);
          }));
}

void add_members(const Traffic& traffic, const Activity& one, Summary& out) {
  const size_t members = one.members.size();
  out.facts["members"] = nlohmann::json::array();
  for (size_t i = 0; i < members; ++i) {
    const Member& member = *one.members[i];
    out.facts["members"].push_back(
        {{"subscription", or_null(member.has_subscription, member.topics)},
         {"assignment", or_null(member.partitions >= 0, assignment_of(member))},
         {"left", member.has_left()}});
    if (members == 1) {
      add_subscription(traffic, one, member, out);
    } else if (i + detailed_max >= members) {
      out.add("As member {} of {}:", i + 1, members);
      add_subscription(traffic, one, member, out);
      add_member_state(traffic, one, member, out);
    }
  }
  if (members == 0 && !one.run.has_heartbeats && !one.fetched.empty()) {
    out.add("It joined no group, and chose its partitions itself.");
  }
  out.text += members > 1 && !one.fetched.empty() ? " In all:" : "";
}

void add_member_state(const Traffic& traffic, const Activity& one, const Member& member,
                      Summary& out) {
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
  } else if (has_left) {
    out.add("{} at {}{}.",
            member.left->client_id == one.run.id
                ? "It left"
                : "Client " + in_backticks(member.left->client_id) + " removed it",
            clock_time(member.left->arrived_us),
            member.reason.empty() ? "" : ", saying " + in_backticks(member.reason));
  } else if (one.run.closed_us != INT64_MAX) {
    out.add("It disconnected{}.", one.run.is_complete ? " without leaving" : "");
  }
  if (!has_left && !member.is_joining() && member.last_known.frame != 0 &&
      (member.is_removed() ||
       (one.run.closed_us == INT64_MAX && traffic.age_us(member.last_known) > 10 * second_us))) {
    out.add("Its last request as a member was at {}.", clock_time(member.last_known.arrived_us));
  }
}

}  // namespace kraftlab::diagnoses
