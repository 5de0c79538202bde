#include "labs/grader/model/ownership_view.h"

#include <algorithm>
#include <utility>

#include "labs/grader/model/group_view.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "protocol/consumer_protocol.h"

namespace kraftlab {
namespace {

// All that a member owns from some moment on.
struct Claim : Fact {
  std::string group;
  std::string member;
  std::set<std::pair<std::string, int32_t>> partitions = {};

  void add(const std::string& topic, const std::vector<int32_t>& numbers) {
    for (const int32_t number : numbers) {
      partitions.emplace(topic, number);
    }
  }
};
using Claims = std::multimap<int64_t, Claim>;  // The key is the time in microseconds.

Claim& add_claim(Claims& claims, int64_t time_us, const Fact& fact, const auto& request) {
  return claims.emplace(time_us, Claim{fact, request.group_id, request.member_id})->second;
}

void add_classic_claims(const Model& model, Claims& claims) {
  for_each<kafka::SyncGroupRequest, kafka::SyncGroupResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (response == nullptr || response->error_code != 0) {
          return;
        }
        Claim& claim =
            add_claim(claims, exchange.response_time_us, model.fact_of(exchange), request);
        // An empty assignment has no bytes at all.
        const auto assignment = kafka::decode_assignment(response->assignment)
                                    .value_or(kafka::ConsumerProtocolAssignment{});
        for (const auto& topic : assignment.assigned_partitions) {
          claim.add(topic.topic, topic.partitions);
        }
      });
}

// A heartbeat without the list of partitions says that they have not changed.
void add_consumer_claims(const Model& model, Claims& claims) {
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (response == nullptr || response->error_code != 0 || !request.topic_partitions) {
          return;
        }
        Claim& claim = add_claim(claims, exchange.time_us, model.fact_of(exchange), request);
        for (const auto& topic : *request.topic_partitions) {
          claim.add(model.topic_named("", topic.topic_id), topic.partitions);
        }
      });
}

// A task of Kafka Streams has one partition of each topic that its subtopology reads.
void add_streams_claims(const Model& model, Claims& claims) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> sources;
  for_each<kafka::StreamsGroupHeartbeatRequest, kafka::StreamsGroupHeartbeatResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (request.topology) {
          for (const auto& part : request.topology->subtopologies) {
            sources[{request.group_id, part.subtopology_id}] = part.source_topics;
          }
        }
        if (response == nullptr || response->error_code != 0 || !request.active_tasks) {
          return;
        }
        Claim& claim = add_claim(claims, exchange.time_us, model.fact_of(exchange), request);
        for (const auto& tasks : *request.active_tasks) {
          for (const std::string& topic : sources[{request.group_id, tasks.subtopology_id}]) {
            claim.add(topic, tasks.partitions);
          }
        }
      });
}

// Ends the ownerships that the claim contradicts, and begins those that are new.
void apply_claim(Claim claim, int64_t time_us, int64_t killed_us, std::vector<Ownership>& all) {
  for (Ownership& owned : all) {
    if (owned.group != claim.group || owned.until_us <= time_us) {
      continue;
    }
    const bool is_over = owned.member == claim.member
                             ? claim.partitions.erase({owned.topic, owned.partition}) == 0
                             : claim.partitions.contains({owned.topic, owned.partition});
    owned.until_us = is_over ? time_us : owned.until_us;
  }
  for (const auto& [topic, partition] : claim.partitions) {
    all.push_back({claim, claim.group, claim.member, topic, partition, time_us, killed_us});
  }
}

}  // namespace

std::vector<Ownership> ownerships_of(const Model& model) {
  Claims claims;
  add_classic_claims(model, claims);
  add_consumer_claims(model, claims);
  add_streams_claims(model, claims);
  for (const Leave& leave : leaves_of(model)) {
    claims.emplace(leave.arrived_us, Claim{leave, leave.group, leave.member});
  }
  std::vector<Ownership> all;
  for (const auto& [time_us, claim] : claims) {
    const int64_t killed_us =
        claim.incarnation < 0
            ? INT64_MAX
            : model.incarnations.at(static_cast<size_t>(claim.incarnation)).ended_us;
    if (time_us < killed_us) {
      apply_claim(claim, time_us, killed_us, all);
    }
  }
  return all;
}

bool has_settled(const Model& model, const std::map<std::string, int>& topics,
                 const std::set<int>& instances,
                 const std::function<int(const Fact&)>& instance_of) {
  int partitions = 0;
  for (const auto& [topic, count] : topics) {
    partitions += count;
  }
  std::map<std::string, std::vector<int>> owners;  // For each group, the owner of each partition.
  for (const Ownership& owned : ownerships_of(model)) {
    if (owned.until_us == INT64_MAX && topics.contains(owned.topic)) {
      owners[owned.group].push_back(instance_of(owned));
    }
  }
  return std::ranges::any_of(owners, [&](const auto& group) {
    return std::cmp_equal(group.second.size(), partitions) &&
           std::set(group.second.begin(), group.second.end()) == instances;
  });
}

}  // namespace kraftlab
