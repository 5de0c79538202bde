// Diagnoses of what follows a client's lookup or creation of a topic.
#include <algorithm>
#include <ranges>

#include "broker/base/edit_distance.h"
#include "broker/core/lost_clients.h"
#include "labs/grader/diagnoses/activity.h"
#include "labs/grader/diagnoses/catalog.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab::diagnoses {
namespace {

// The work is limited, because each examined topic is compared with all topics or connections.
constexpr size_t examined_topics_max = 100;

// The latest requests about one topic.
struct TopicUse {
  const Fact* miss = nullptr;  // A lookup that did not find the topic.
  int misses = 0;
  const Fact* write = nullptr;
  const Fact* fetch = nullptr;
  const Member* subscriber = nullptr;
  bool has_delivery = false;
};
using TopicUses = std::map<std::string, TopicUse>;

void note_subscribers(const Traffic& traffic, const std::map<std::string, Members>& groups,
                      TopicUses& uses) {
  for (const auto& [group, members] : groups) {
    for (const auto& [id, member] : members) {
      for (const std::string& topic : member.topics) {
        TopicUse& use = uses[topic];
        use.subscriber = &member;
        // In a consumer group or a share group, the coordinator may be the only one to look for the
        // topic.
        if (use.miss == nullptr && member.partitions == 0 && !traffic.topics.contains(topic)) {
          use.miss = &member.heard;
        }
      }
    }
  }
}

TopicUses topic_uses(const Traffic& traffic) {
  using enum kafka::ErrorCode;
  TopicUses uses;
  for (const TopicLookup& lookup : traffic.model.lookups) {
    if (has_error(lookup, UnknownTopicOrPartition) || has_error(lookup, InvalidTopicException)) {
      uses[lookup.topic].miss = &lookup;
      ++uses[lookup.topic].misses;
    }
  }
  for (const auto& [topic, writes] : traffic.writes) {
    uses[topic].write = &writes.back();
  }
  for (const Fetch& fetch : traffic.model.fetches) {
    TopicUse& use = uses[fetch.topic];
    use.fetch = &fetch;
    use.has_delivery = use.has_delivery || fetch.is_delivery();
  }
  for (const auto& [key, partitions] : traffic.share_readings) {
    TopicUse& use = uses[key.second];
    for (const auto& [partition, reading] : partitions) {
      if (use.fetch == nullptr || use.fetch->frame < reading.last.frame) {
        use.fetch = &reading.last;
      }
      use.has_delivery = use.has_delivery || reading.may_have_acquired;
    }
  }
  note_subscribers(traffic, traffic.groups, uses);
  note_subscribers(traffic, traffic.share_groups, uses);
  return uses;
}

// Returns the topics of which `name` may be a misspelling: the nearest first, and then the oldest.
// orders-1 is no misspelling of orders-2.
std::vector<std::string> similar_topics(const Traffic& traffic, const std::string& name,
                                        const TopicUses& uses) {
  const auto without_numbers = [](std::string text) {
    std::ranges::replace_if(text, [](char c) { return c >= '0' && c <= '9'; }, '0');
    return text;
  };
  const std::string pattern = without_numbers(name);
  std::multimap<std::pair<size_t, int64_t>, std::string> ranked;
  for (const std::string& topic : traffic.topics) {
    if (without_numbers(topic) != pattern && is_similar_name(name, topic)) {
      const Fact* miss = all_at(uses, topic).miss;
      ranked.insert(
          {{kafka::edit_distance(name, topic), miss != nullptr ? miss->arrived_us : 0}, topic});
    }
  }
  const auto names = std::views::values(ranked);
  return {names.begin(), names.end()};
}

// Returns the group of the client that missed the topic. librdkafka looks for its coordinator, but
// does not join while none of its topics exists.
std::string group_behind(const Traffic& traffic, const TopicUse& use) {
  if (use.subscriber != nullptr || use.write != nullptr) {
    return use.subscriber != nullptr ? use.subscriber->join.group : "";
  }
  const Connection& own = traffic.connection(*use.miss);
  std::string group;
  for (const auto& [id, other] : traffic.connections) {
    if (other.client != own.client || other.opened_us > own.closed_us ||
        other.closed_us < own.opened_us - second_us) {
      continue;
    }
    for (const Exchange* exchange : other.exchanges) {
      const std::string asked = group_looked_up(*exchange);
      group = asked.empty() ? group : asked;
    }
  }
  const bool is_at_work = std::ranges::any_of(all_at(traffic.groups, group), [&](const auto& one) {
    return one.second.join.frame < use.miss->frame &&
           traffic.connection(one.second.heard).closed_us > use.miss->arrived_us;
  });
  return is_at_work ? "" : group;
}

bool may_create_topic(const Traffic& traffic, const Fact& lookup) {
  const auto request = request_in<kafka::MetadataRequest>(traffic.exchange(lookup));
  return request && request->allow_auto_topic_creation && request->topics &&
         !request->topics->empty();
}

// Returns whether, since `last`, a client with the same id has used the other topic in the same
// way.
bool has_corrected_name(const Traffic& traffic, const Fact& last, const TopicUse& wrong,
                        const TopicUse& other, bool is_consumer) {
  const auto follows = [&](const Fact* use) {
    return use != nullptr && client_name(*use) == client_name(last) &&
           traffic.connection(*use).opened_us > last.arrived_us;
  };
  return (wrong.write == nullptr && follows(other.fetch)) ||
         (wrong.fetch == nullptr && !is_consumer && follows(other.write));
}

bool has_other_subscription(const Traffic& traffic, const Diagnosis& one) {
  const auto is_other = [&](const auto& member) {
    return member.second.join.frame > one.proof.back().frame &&
           std::ranges::count(member.second.topics, one.topic) == 0;
  };
  return std::ranges::any_of(all_at(traffic.groups, one.group), is_other) ||
         std::ranges::any_of(all_at(traffic.share_groups, one.group), is_other);
}

bool is_known_topic(const Traffic& traffic, const std::string& topic, const TopicUse& use) {
  if (use.miss == nullptr || traffic.is_before_deletion(topic, use.miss->arrived_us)) {
    return true;
  }
  // Kafka Streams creates its topics in the rebalance, so a joining member may still create the
  // topic.
  if (!traffic.topics.contains(topic)) {
    return use.subscriber != nullptr && use.subscriber->partitions < 0 &&
           traffic.is_open(use.subscriber->heard);
  }
  const Topic* known = traffic.model.topic(topic);
  return (known != nullptr && known->created) || !traffic.has_all_since(*use.miss) ||
         use.has_delivery || (use.write != nullptr) == (use.fetch != nullptr) ||
         !may_create_topic(traffic, *use.miss);
}

std::optional<Diagnosis> unknown_topic(const Traffic& traffic, const std::string& topic,
                                       const TopicUses& uses) {
  const TopicUse& use = uses.at(topic);
  const bool exists = traffic.topics.contains(topic);
  const std::vector<std::string> candidates = similar_topics(traffic, topic, uses);
  const std::string similar = candidates.empty() ? "" : candidates[0];
  const TopicUse& other = all_at(uses, similar);
  const Fact& last = !exists ? *use.miss : use.write != nullptr ? *use.write : *use.fetch;
  const bool is_older = other.miss == nullptr || other.miss->frame < use.miss->frame;
  if (exists && use.write != nullptr && (similar.empty() || !is_older)) {
    return std::nullopt;
  }
  Diagnosis one =
      Diagnosis("unknown-topic", problem, "topic.md", {*use.miss, last}, topic,
                group_behind(traffic, use))
          .saying("{}", similar.empty() ? "" : "Did you mean " + in_backticks(similar) + "? ");
  const auto is_used_instead = [&](const std::string& name) {
    return has_corrected_name(traffic, last, use, all_at(uses, name), !one.group.empty());
  };
  one.is_past = !traffic.is_open(last) && (has_other_subscription(traffic, one) ||
                                           std::ranges::any_of(candidates, is_used_instead));
  if (exists) {
    one.is_problem =
        use.write != nullptr ? other.fetch != nullptr && !other.has_delivery : !similar.empty();
    one.titled("Client {} {} {}, which did not exist until a client asked for it.",
               in_backticks(last.client_id),
               use.write != nullptr ? "writes to" : "reads the empty topic", in_backticks(topic));
    one.text += "With `auto.create.topics.enable`, a misspelled name becomes a new topic.";
    return one;
  }
  // A tool may only check that a topic is absent.
  one.is_problem = !traffic.deleted_us.contains(topic) &&
                   (!similar.empty() || !one.group.empty() || use.misses > 2);
  one.titled("Client {} asked for the topic {}, which does not exist.",
             in_backticks(last.client_id), in_backticks(topic));
  one.text +=
      has_error(last, kafka::ErrorCode::InvalidTopicException)
          ? "A name may have up to 249 ASCII letters, digits, dots, underscores and hyphens."
          : "Correct the name, or create the topic.";
  return one;
}

// librdkafka's default client id is the same for producers and consumers.
bool is_of_earlier_consumer(const Connection& one, const Connection& own) {
  const auto is_of_consumer = [](const Exchange* exchange) {
    using enum kafka::ApiKey;
    const auto api = static_cast<kafka::ApiKey>(exchange->header.api_key);
    return exchange->header.client_id == "rdkafka" &&
           (api == Fetch || api == Heartbeat || api == ConsumerGroupHeartbeat ||
            api == OffsetFetch || !group_looked_up(*exchange).empty());
  };
  return one.opened_us < own.opened_us && one.closed_us - second_us > own.closed_us &&
         std::ranges::any_of(one.exchanges, is_of_consumer);
}

// Returns whether the client has only introduced itself and disconnected since the lookup's
// connection began.
bool has_only_looked(const Traffic& traffic, const TopicLookup& lookup) {
  const Connection& own = traffic.connection(lookup);
  const auto is_introduction = [](const Exchange* exchange) {
    const auto api = static_cast<kafka::ApiKey>(exchange->header.api_key);
    return (kafka::LostClients::is_greeting(api) && api != kafka::ApiKey::FindCoordinator) ||
           api == kafka::ApiKey::GetTelemetrySubscriptions;
  };
  // A producer connects again after an error.
  const auto is_own_write = [&](const Write& write) {
    const Connection& one = traffic.connection(write);
    return one.client == own.client && (write.error != 0 || one.origin.starts_with("process ")) &&
           one.closed_us > own.opened_us - 10 * second_us;
  };
  return own.opened_us >= traffic.recording.from_us && own.has_recorded_end &&
         !traffic.model.full &&
         std::ranges::none_of(all_at(traffic.writes, lookup.topic), is_own_write) &&
         std::ranges::all_of(std::views::values(traffic.connections), [&](const Connection& one) {
           return one.closed_us < own.opened_us || one.client != own.client ||
                  (!one.is_open() && std::ranges::all_of(one.exchanges, is_introduction)) ||
                  is_of_earlier_consumer(one, own);
         });
}

Diagnosis early_exit(const Traffic& traffic, const TopicLookup& lookup) {
  const Role role = role_in_name(lookup.client_id);
  constexpr std::array work = {"sending or fetching", "fetching", "sending"};  // by role
  std::string missing;
  for (const auto& [id, connection] : traffic.connections) {
    if (connection.client == traffic.connection(lookup).client &&
        connection.closed_us > lookup.arrived_us && !connection.exchanges.back()->response) {
      missing = missing_response(traffic, traffic.model.fact_of(*connection.exchanges.back()));
    }
  }
  return Diagnosis(role == Role::Consumer ? "closed-without-fetch" : "closed-without-produce", info,
                   "client_errors.md", {lookup}, lookup.topic)
      .titled("Client {} looked up {}, and disconnected without {} a record.",
              in_backticks(lookup.client_id), in_backticks(lookup.topic),
              work.at(std::to_underlying(role)))
      .saying("The topic has {}, numbered from 0. {}",
              amount(exactly(traffic.partition_count(lookup.topic)), "partition"),
              missing.empty() ? "No broker can see a client's queue or errors." : missing);
}

// Many programs create their topics at each start, so the error matters only if the topic differs.
void topic_exists(const Traffic& traffic, const TopicUses& uses, Diagnoses& found) {
  std::set<std::string_view> seen;
  for (const AdminChange& change : traffic.model.changes | std::views::reverse) {
    const int32_t partitions = traffic.partition_count(change.topic);
    if (seen.insert(change.topic).second &&
        has_error(change, kafka::ErrorCode::TopicAlreadyExists) && partitions > 0 &&
        change.partitions > 0 && change.partitions != partitions) {
      const bool is_automatic = all_at(uses, change.topic).miss != nullptr && traffic.is_whole() &&
                                !all_at(traffic.model.topics, change.topic).created;
      found.push_back(Diagnosis("topic-exists", info, "topic.md", {change}, change.topic)
                          .titled("Client {} wanted to create {} with {}, but it exists with {}.",
                                  in_backticks(change.client_id), in_backticks(change.topic),
                                  amount(exactly(change.partitions), "partition"),
                                  exactly(partitions))
                          .saying("The request changed nothing.{}",
                                  is_automatic ? " A client's lookup had created the topic." : ""));
    }
  }
}

void closed_without_produce(const Traffic& traffic, Diagnoses& found) {
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (const TopicLookup& lookup : traffic.model.lookups | std::views::reverse) {
    if (seen.size() < examined_topics_max &&
        seen.emplace(client_name(lookup), lookup.topic).second &&
        (lookup.error == 0 || has_error(lookup, kafka::ErrorCode::UnknownTopicOrPartition)) &&
        traffic.topics.contains(lookup.topic) && has_only_looked(traffic, lookup) &&
        may_create_topic(traffic, lookup)) {
      found.push_back(early_exit(traffic, lookup));
    }
  }
}

}  // namespace

void diagnose_topics(const Traffic& traffic, Diagnoses& found) {
  const TopicUses uses = topic_uses(traffic);
  // The topic that was missed last is first.
  std::multimap<uint64_t, std::string, std::greater<>> unknown;
  for (const auto& [topic, use] : uses) {
    if (!is_known_topic(traffic, topic, use)) {
      unknown.emplace(use.miss->frame, topic);
    }
  }
  for (const auto& [frame, topic] : unknown | std::views::take(examined_topics_max)) {
    if (auto one = unknown_topic(traffic, topic, uses)) {
      found.push_back(std::move(*one));
    }
  }
  closed_without_produce(traffic, found);
  topic_exists(traffic, uses, found);
}

}  // namespace kraftlab::diagnoses
