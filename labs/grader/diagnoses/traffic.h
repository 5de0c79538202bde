// Traffic: the model of a recording, with the views that the diagnoses share. Pure.
//
// `writes`, `readings` and `commits` leave out what happened to a topic before it was deleted, so that
// it raises no false alarm. The summaries count the whole history, in `model` and `other_writes`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/diagnoses/remedies.h"
#include "labs/grader/diagnoses/window.h"
#include "labs/grader/model/clients/batch_view.h"
#include "labs/grader/model/clients/member_view.h"
#include "labs/grader/model/clients/reading_view.h"
#include "labs/grader/model/clients/topic_view.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab::diagnoses {

inline constexpr int64_t second_us = 1'000'000;
inline constexpr int16_t only_throttled = INT16_MAX;  // in Traffic::errors

using Place = std::pair<std::string, int32_t>;     // topic and partition
using TopicKey = std::pair<std::string, int64_t>;  // with TopicIncarnation::deleted_us
using Settings = std::map<std::string, std::string>;

using Writes = std::vector<const Write*>;  // to one topic

// The latest that the brokers have recorded about a partition.
struct PartitionState {
  int leader = -1;
  std::vector<int32_t> isr;
  std::vector<int32_t> replicas;
  std::map<int, std::pair<int64_t, kafka::evidence::LogState>> logs;  // by node, with their time
};

// What the brokers say now (main.cc).
struct ClusterState {
  bool was_asked = false;
  std::set<int> nodes;  // that responded
  std::map<Place, int64_t> starts;
  std::map<Place, int64_t> ends;  // the high watermarks
  std::map<std::string, std::map<Place, int64_t>>
      committed;  // of groups whose coordinator responded
};

struct Traffic {
  Traffic(Recording source, History history);
  Traffic(const Traffic&) = delete;  // the views point into the model
  Traffic& operator=(const Traffic&) = delete;

  const Connection& connection(const Fact& fact) const;
  const Exchange& exchange(const Fact& fact) const { return model.exchanges.at(fact.frame - 1); }
  bool is_open(const Fact& fact) const { return connection(fact).is_open(); }
  int64_t age_us(const Fact& fact) const { return recording.to_us - fact.arrived_us; }
  kafka::ApiKey api(const Fact& fact) const {
    return static_cast<kafka::ApiKey>(exchange(fact).header.api_key);
  }
  bool is_whole() const { return recording.is_whole && !model.full; }
  // No later request is missing.
  bool has_all_since(const Fact& fact) const {
    return !model.full && (recording.is_whole || fact.arrived_us > recording.from_us);
  }
  // `writes` lacks no batch of a request that was too large to be recorded whole.
  bool has_all_batches(const std::string& topic) const { return !cut_topics_.contains(topic); }
  // The grader crashed or killed the request's program, or made one of its requests fail.
  bool was_interrupted(const Fact& fact) const;
  // Returns when the request's connection closed, or the end of the recording.
  int64_t connected_until_us(const Fact& fact) const;
  // Returns when the request's client closed its last connection, or INT64_MAX.
  int64_t exit_us(const Fact& fact) const;
  // Returns 0 if it is not known.
  int32_t partition_count(const std::string& topic) const;
  TopicKey topic_at(const std::string& topic, int64_t time_us) const;
  bool is_before_deletion(const std::string& topic, int64_t time_us) const;
  // Empty if it is not known.
  std::string setting(const std::string& topic, const std::string& name) const;
  int64_t number_setting(const std::string& topic, const std::string& name) const;  // or 0
  bool is_compacted(const std::string& topic) const {
    return setting(topic, "cleanup.policy").contains("compact");
  }
  // Not every offset may be a record: a transaction's marker takes one, and compaction leaves gaps.
  bool has_offset_gaps(const std::string& topic) const;
  kafka::FetchResponse::PartitionData response_to(const Fetch& fetch) const;
  // The response certainly had the offsets before this one. Of a long one, `next` is an upper bound.
  int64_t delivered_until(const Fetch& fetch) const;
  // Until when the broker had this Fetch, or one that repeats it in a fetch session.
  int64_t last_asked_us(const Fetch& last) const;
  // Of a write or a commit. Open: it is in no transaction, or the recording lacks the end.
  Transaction::End end_of(const auto& step) const {
    return step.transaction < 0 ? Transaction::End::Open
                                : model.transactions[static_cast<size_t>(step.transaction)].end;
  }
  bool is_aborted(const auto& step) const { return end_of(step) >= Transaction::End::Aborted; }

  Recording recording;  // without its entries
  Model model;
  std::map<uint64_t, Connection> connections;
  int64_t brokers = 0;           // in the latest metadata
  std::set<std::string> topics;  // that exist
  std::map<std::string, std::vector<TopicIncarnation>> incarnations;
  std::map<std::string, int64_t> deleted_us;         // or created again
  std::vector<int16_t> errors;                       // the first in each exchange's response
  std::map<std::string, std::vector<Write>> writes;  // by topic
  std::vector<Write> other_writes;                   // to deleted topics, or without their batch
  Readings readings;
  std::map<std::pair<std::string, Place>, std::vector<const Commit*>>
      commits;  // accepted and not aborted; by group
  std::map<Place, PartitionState> partition_states;
  std::map<std::string, Members> groups;
  std::set<std::string> share_groups;
  std::map<std::string, int64_t> deleted_groups_us;
  std::map<int, std::map<int64_t, kafka::evidence::QuorumState>> quorums;  // by node and time

  // From the admin API, if the brokers run:
  std::map<std::string, Settings> settings;  // by topic
  Settings broker_settings;
  ClusterState cluster;
  std::set<std::string> reachable;  // addresses, from this machine

 private:
  std::set<std::string> cut_topics_;
  mutable std::pair<uint64_t, kafka::FetchResponse> last_response_;  // with its frame
};

std::map<std::string_view, Writes> by_producer(const std::vector<Write>& writes);
// Returns the newest writes since the last moment at which no producer was connected.
Writes latest_run(const Traffic& traffic, const Writes& writes);
bool has_new_partitions(const Traffic& traffic, const std::string& topic, const Fact& since);
int64_t records_in(const Writes& writes);
// Only brokers and controllers send this request.
bool is_from_node(const Exchange& exchange);

// The keys and values of its first records.
std::vector<std::pair<std::optional<std::string>, std::string>> sample_of(const Write& write,
                                                                          size_t count);

inline bool has_error(const Fact& fact, kafka::ErrorCode code) {
  return fact.error == static_cast<int16_t>(code);
}

// Its client id, without the number that Java and kafka-python give to each new producer.
inline std::string_view client_name(const Fact& fact) {
  const std::string_view id = fact.client_id;
  const std::string_view stem = id.substr(0, id.find_last_not_of("0123456789") + 1);
  return stem.ends_with("producer-") ? stem : id;
}

// Both connections are to the same node, which did not restart in between.
inline bool is_same_broker(const Fact& one, const Fact& other) {
  return (one.connection ^ other.connection) < kafka::evidence::node_connection(0, 1, 0);
}

// Empty if the map has no such key.
template <class Map>
const typename Map::mapped_type& all_at(const Map& map, const typename Map::key_type& key) {
  static const typename Map::mapped_type none{};
  const auto found = map.find(key);
  return found != map.end() ? found->second : none;
}

}  // namespace kraftlab::diagnoses
