// Why the broker returned an error: record-too-large, key-required, not-enough-replicas,
// write-rejected, replication-factor and not-authorized.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <ranges>
#include <tuple>
#include <variant>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/shared/causes.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/story/acl_advice.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/22_init_producer_id.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ErrorCode;

std::string as_sentence(std::string text) {
  if (!text.empty() && !text.starts_with("acks")) {
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  }
  return text.empty() || text.ends_with('.') ? text : text + ".";
}

// Before that frame; -1 if it is not known.
int64_t isr_size(const Traffic& traffic, const Write& write, uint64_t frame) {
  for (const Event& event : traffic.model.events | std::views::reverse) {
    const auto* role = std::get_if<kafka::evidence::LeaderState>(&event.state);
    if (role != nullptr && event.after_frame < frame && role->partition.topic == write.topic &&
        role->partition.partition == write.partition) {
      return std::ssize(role->isr);
    }
  }
  return -1;
}

// The setting as it was at the write, if the recording has it, or else as it is now. 0: not known.
int64_t limit_at(const Traffic& traffic, const Write& write, const std::string& name) {
  const std::string then = traffic.model.config_of(write.topic, write.frame)[name];
  return std::atoll((then.empty() ? traffic.setting(write.topic, name) : then).c_str());
}

void explain_size(const Traffic& traffic, const Write& write, Diagnosis& one) {
  const std::string name = "max.message.bytes";
  const int64_t limit = limit_at(traffic, write, name);
  const int64_t size = std::ssize(write.batch);
  one.code = "record-too-large";
  one.note = "batching.md";
  one.text = fmt::format("The batch had {} bytes, which is more than the topic's `{}`{}. {}", size,
                         name, limit > 0 && limit < size ? fmt::format(" of {}", limit) : "",
                         as_sentence(advice_for_rejection(write.error).english()));
  one.is_past = one.is_past || std::atoll(traffic.setting(write.topic, name).c_str()) >= size;
}

void explain_replicas(const Traffic& traffic, const Write& write, Diagnosis& one) {
  const int64_t needed = limit_at(traffic, write, "min.insync.replicas");
  const int64_t in_sync = isr_size(traffic, write, write.frame);
  one.code = "not-enough-replicas";
  one.note = "isr.md";
  one.text = fmt::format(
      "Partition {} had {}, and `acks=all` needs `min.insync.replicas{}`. Start the missing "
      "brokers, or wait until their replicas have caught up. A lower setting accepts writes with "
      "fewer copies.",
      write.partition,
      in_sync >= 0 ? amount(in_sync, "in-sync replica") : "too few in-sync replicas",
      needed > std::max<int64_t>(in_sync, 1) ? fmt::format("={}", needed) : "");
  one.is_past = one.is_past || (needed > 0 && isr_size(traffic, write, UINT64_MAX) >= needed);
}

// A producer that goes on with smaller records has still lost the large one, unless it has only
// split the batch.
bool is_corrected_by(const Write& rejected, const Write& later) {
  if (later.error != 0 || later.frame <= rejected.frame) {
    return false;
  }
  if (has_error(rejected, ErrorCode::NotEnoughReplicas)) {
    return later.partition == rejected.partition && later.acks == -1;
  }
  return client_name(later) == client_name(rejected) &&
         (!has_error(rejected, ErrorCode::MessageTooLarge) ||
          later.connection != rejected.connection || later.batch.size() >= rejected.batch.size() ||
          (rejected.count > 1 && later.timestamp_ms == rejected.timestamp_ms));
}

Diagnosis rejected_write(const Traffic& traffic, const Write& write) {
  const auto error = static_cast<ErrorCode>(write.error);
  Diagnosis one{
      .code = "write-rejected",
      .topic = write.topic,
      .proof = {write},
      .title = fmt::format("The broker rejected {} of client {} for {} with {}.",
                           amount(write.count, "record"), in_backticks(write.client_id),
                           in_backticks(write.topic), kafka::name(error)),
      .note = "producer.md",
      .is_past = std::ranges::any_of(traffic.writes.at(write.topic), [&](const Write& later) {
        return is_corrected_by(write, later);
      })};
  const auto sample = sample_of(write, 1);
  const bool lacks_key = write.message.empty() ? !sample.empty() && !sample[0].first
                                               : write.message.contains("without key");
  if (write.is_dropped) {
    one.text = "An injected fault caused this error. Check each record's result in your program.";
  } else if (error == ErrorCode::MessageTooLarge) {
    explain_size(traffic, write, one);
  } else if (error == ErrorCode::NotEnoughReplicas) {
    explain_replicas(traffic, write, one);
  } else if (error == ErrorCode::InvalidRecord && lacks_key) {
    const std::string policy = traffic.setting(write.topic, "cleanup.policy");
    one.code = "key-required";
    one.note = "compaction.md";
    one.text =
        "A record had no key. A topic with `cleanup.policy=compact` keeps the latest record of "
        "each key, so give every record a key.";
    one.is_past = one.is_past || policy == "delete";
  } else {
    const std::string advice = advice_for_rejection(write.error).english();
    const std::string said(write.message.empty() ? kafka::describe(error) : write.message);
    one.text = as_sentence(advice.empty() ? told(said) : advice);
  }
  return one;
}

void rejected_writes(const Traffic& traffic, Diagnoses& found) {
  using enum ErrorCode;
  const std::set explained = {MessageTooLarge,  NotEnoughReplicas,         InvalidRecord,
                              InvalidTimestamp, InvalidRequiredAcks,       RecordListTooLarge,
                              PolicyViolation,  UnsupportedCompressionType};
  constexpr size_t kinds_max = 20;  // for one topic
  for (const auto& [topic, writes] : traffic.writes) {
    std::set<std::pair<std::string_view, int16_t>> seen;
    for (const Write& write : writes | std::views::reverse) {
      if (write.error > 0 && explained.contains(static_cast<ErrorCode>(write.error)) &&
          seen.size() < kinds_max && seen.emplace(client_name(write), write.error).second) {
        found.push_back(rejected_write(traffic, write));
      }
    }
  }
}

std::string brokers_at(const Traffic& traffic, const Fact& fact) {
  for (const Exchange& earlier :
       std::span(traffic.model.exchanges).first(fact.frame) | std::views::reverse) {
    if (const auto metadata = response_in<kafka::MetadataResponse>(earlier)) {
      return amount(std::ssize(metadata->brokers), "broker");
    }
  }
  return "fewer brokers";
}

void replication_factors(const Traffic& traffic, Diagnoses& found) {
  std::map<std::string, std::pair<Fact, int>> refused;  // by topic, with the factor
  for (const TopicLookup& lookup : traffic.model.lookups) {
    if (has_error(lookup, ErrorCode::InvalidReplicationFactor)) {
      refused[lookup.topic] = {lookup, -1};
    }
  }
  for (const AdminChange& change : traffic.model.changes) {
    if (change.api == kafka::ApiKey::CreateTopics &&
        has_error(change, ErrorCode::InvalidReplicationFactor)) {
      refused[change.topic] = {change, change.replication_factor};
    }
  }
  for (const auto& [topic, refusal] : refused) {
    const auto& [fact, factor] = refusal;
    found.push_back(
        {.code = "replication-factor",
         .topic = topic,
         .proof = {fact},
         .title = fmt::format("The topic {} could not be created with {}.", in_backticks(topic),
                              factor == -1 ? "the broker's `default.replication.factor`"
                                           : fmt::format("replication factor {}", factor)),
         .text = fmt::format("Each replica needs its own broker, and the cluster had {}. Choose a "
                             "factor from 1 to the number of brokers, or start more brokers.",
                             brokers_at(traffic, fact)),
         .note = "replication.md",
         .is_past =
             traffic.topics.contains(topic) || traffic.is_before_deletion(topic, fact.arrived_us)});
  }
}

// By client, API and resource: the latest request, if the broker denied it.
using Denied = std::map<std::tuple<std::string, int16_t, std::string>, Fact>;

Denied denied_requests(const Traffic& traffic) {
  const Model& model = traffic.model;
  const auto principals = principals_by_connection(model);
  Denied denied;
  const auto note = [&](const Fact& fact, const std::string& resource) {
    const bool is_denied =
        fact.error > 0 &&
        kafka::name(static_cast<ErrorCode>(fact.error)).ends_with("_AUTHORIZATION_FAILED");
    if (is_denied || (fact.error == 0 && !denied.empty())) {
      const std::string& principal = all_at(principals, fact.connection);
      const Denied::key_type key(principal.empty() ? client_name(fact) : principal,
                                 traffic.exchange(fact).header.api_key, resource);
      denied.erase(key);
      if (is_denied) {
        denied[key] = fact;
      }
    }
  };
  const auto note_topic = [&](const auto& fact) { note(fact, fact.topic); };
  std::ranges::for_each(model.lookups, note_topic);
  std::ranges::for_each(model.fetches, note_topic);
  std::ranges::for_each(model.changes, note_topic);
  for (const auto& [topic, writes] : traffic.writes) {
    std::ranges::for_each(writes, note_topic);
  }
  for (const Join& join : joins_of(model)) {
    note(join, join.group);
  }
  for_each<kafka::InitProducerIdRequest, kafka::InitProducerIdResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (Fact fact = model.fact_of(exchange); response != nullptr) {
          fact.error = response->error_code;
          note(fact, request.transactional_id.value_or(""));
        }
      });
  for_each<kafka::FindCoordinatorRequest, kafka::FindCoordinatorResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (Fact fact = model.fact_of(exchange); response != nullptr) {
          const bool is_list = !response->coordinators.empty();
          fact.error = is_list ? response->coordinators[0].error_code : response->error_code;
          note(fact, is_list ? response->coordinators[0].key : request.coordinator_key);
        }
      });
  return denied;
}

// Only kraftlab's broker records which permission was missing.
void not_authorized(const Traffic& traffic, Diagnoses& found) {
  const Denied denied = denied_requests(traffic);
  if (denied.empty()) {
    return;
  }
  std::map<std::pair<uint64_t, int16_t>, std::map<std::string, kafka::evidence::Denial>> denials;
  for (const Event& event : traffic.model.events) {
    if (const auto* denial = std::get_if<kafka::evidence::Denial>(&event.state)) {
      denials[{event.connection, denial->api_key}][denial->resource_name] = *denial;
    }
  }
  std::vector<std::string> speakers;
  for (const Fact& request : traffic.model.requests) {
    speakers.push_back(traffic.connection(request).client);
  }
  AclAdvice advice;
  advice.take(traffic.model, speakers);
  for (const auto& [key, fact] : denied) {
    const auto& [who, api, resource] = key;
    Diagnosis one{.code = "not-authorized",
                  .topic = has_error(fact, ErrorCode::TopicAuthorizationFailed) ? resource : "",
                  .group = has_error(fact, ErrorCode::GroupAuthorizationFailed) ? resource : "",
                  .proof = {fact},
                  .title = fmt::format("The broker denied the {} request of client {}{}.",
                                       kafka::name(static_cast<kafka::ApiKey>(api)),
                                       in_backticks(fact.client_id),
                                       resource.empty() ? "" : " for " + in_backticks(resource)),
                  .text =
                      "Either no ACL allows it for this user, or an ACL denies it. "
                      "`kafka-acls.sh --list` shows the ACLs.",
                  .note = "security.md"};
    if (const auto& known = denials[{fact.connection, api}]; !known.empty()) {
      const auto& denial = known.contains(resource) ? known.at(resource) : known.begin()->second;
      one.text = fmt::format("{} the operation {} on {} for {}. An administrator can change that.",
                             denial.acl ? "An ACL denies" : "No ACL allows",
                             kafka::in_pascal_case(kafka::name(denial.operation)),
                             in_backticks(denial.resource_name), in_backticks(denial.principal));
      one.command = advice.command_for(denial, fact.connection);
    }
    found.push_back(std::move(one));
  }
}

}  // namespace

void diagnose_rejections(const Traffic& traffic, Diagnoses& found) {
  rejected_writes(traffic, found);
  replication_factors(traffic, found);
  not_authorized(traffic, found);
}

}  // namespace kraftlab::diagnoses
