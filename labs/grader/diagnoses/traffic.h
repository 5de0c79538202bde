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
#include "labs/grader/model/clients/share_reading_view.h"
#include "labs/grader/model/clients/topic_view.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab::diagnoses {

inline constexpr int64_t second_us = 1'000'000;
// Stands in Traffic::errors for a response that was throttled and has no error.
inline constexpr int16_t only_throttled = INT16_MAX;

using Place = std::pair<std::string, int32_t>;  // topic and partition
// A topic's name and its TopicIncarnation::deleted_us, which tells topics of one name apart.
using TopicKey = std::pair<std::string, int64_t>;
using Settings = std::map<std::string, std::string>;

using Writes = std::vector<const Write*>;  // All of the writes are to one topic.

// The latest state of a partition that the brokers have recorded.
struct PartitionState {
  int leader = -1;
  std::vector<int32_t> isr;
  std::vector<int32_t> replicas;
  // Each node's latest log state, with the time at which the node recorded it.
  std::map<int, std::pair<int64_t, kafka::evidence::LogState>> logs;
};

// What the running brokers report now. main.cc asks them.
struct ClusterState {
  bool was_asked = false;
  std::set<int> nodes;  // The brokers that responded.
  std::map<Place, int64_t> starts;
  std::map<Place, int64_t> ends;  // the high watermarks
  // The committed offsets of each group whose coordinator responded.
  std::map<std::string, std::map<Place, int64_t>> committed;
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
  // Returns whether the recording has every request after `fact`.
  bool has_all_since(const Fact& fact) const {
    return !model.full && (recording.is_whole || fact.arrived_us > recording.from_us);
  }
  // Returns false if `writes` may lack a batch of the topic, because a request was too large to be
  // recorded whole.
  bool has_all_batches(const std::string& topic) const { return !cut_topics_.contains(topic); }
  // Returns whether the grader crashed or killed the request's program, or made one of its requests
  // fail.
  bool was_interrupted(const Fact& fact) const;
  // Returns when the request's connection closed, or the end of the recording.
  int64_t connected_until_us(const Fact& fact) const;
  // Returns when the request's client closed its last connection, or INT64_MAX.
  int64_t exit_us(const Fact& fact) const;
  // Returns 0 if the topic does not exist, or its partition count is not known.
  int32_t partition_count(const std::string& topic) const;
  TopicKey topic_at(const std::string& topic, int64_t time_us) const;
  bool is_before_deletion(const std::string& topic, int64_t time_us) const;
  // If the topic's setting is not known, setting() returns an empty string and number_setting()
  // returns 0.
  std::string setting(const std::string& topic, const std::string& name) const;
  int64_t number_setting(const std::string& topic, const std::string& name) const;
  bool is_compacted(const std::string& topic) const {
    return setting(topic, "cleanup.policy").contains("compact");
  }
  // Returns whether some offsets of the topic may have no record: a transaction's marker takes an
  // offset, and compaction leaves gaps.
  bool has_offset_gaps(const std::string& topic) const;
  kafka::FetchResponse::PartitionData response_to(const Fetch& fetch) const;
  // Returns the offset before which the response certainly had every record. For a long response,
  // Fetch::next is only an upper bound.
  int64_t delivered_until(const Fetch& fetch) const;
  // Returns the last time at which the broker held this Fetch, or one that repeats it in a fetch
  // session.
  int64_t last_asked_us(const Fetch& last) const;
  // Returns how the transaction of a write or a commit ended. The result is Open if the step is in
  // no transaction, or if the recording lacks the end.
  Transaction::End end_of(const auto& step) const {
    return step.transaction < 0 ? Transaction::End::Open
                                : model.transactions[static_cast<size_t>(step.transaction)].end;
  }
  bool is_aborted(const auto& step) const { return end_of(step) >= Transaction::End::Aborted; }

  Recording recording;  // The constructor discards the recording's entries.
  Model model;
  std::map<uint64_t, Connection> connections;
  int64_t brokers = 0;           // The number of brokers in the latest Metadata response.
  std::set<std::string> topics;  // The topics that exist now.
  std::map<std::string, std::vector<TopicIncarnation>> incarnations;
  // When each topic was last deleted. For a topic that exists again, this is when it reappeared.
  std::map<std::string, int64_t> deleted_us;
  // The first error code in each exchange's response, at the index `frame - 1`.
  std::vector<int16_t> errors;
  std::map<std::string, std::vector<Write>> writes;  // by topic
  // The writes to topics that were deleted later, and those whose batch was not recorded.
  std::vector<Write> other_writes;
  Readings readings;
  // The commits that were accepted and not aborted, by group and partition.
  std::map<std::pair<std::string, Place>, std::vector<const Commit*>> commits;
  std::map<Place, PartitionState> partition_states;
  std::map<std::string, Members> groups;
  std::map<std::string, Members> share_groups;
  ShareReadings share_readings;
  std::map<std::string, std::vector<Join>>
      joins;  // The successful joins of each group of any type.
  std::map<std::string, int64_t> deleted_groups_us;
  std::map<int, std::map<int64_t, kafka::evidence::QuorumState>> quorums;  // by node and time

  // main.cc fills the following fields from the admin API, if the brokers run.
  std::map<std::string, Settings> settings;  // by topic
  Settings broker_settings;
  ClusterState cluster;
  std::set<std::string> reachable;  // The addresses that this machine can reach.

 private:
  std::set<std::string> cut_topics_;
  // The response that response_to() decoded last, with its frame.
  mutable std::pair<uint64_t, kafka::FetchResponse> last_response_;
};

std::map<std::string_view, Writes> by_producer(const std::vector<Write>& writes);
// Returns the newest writes since the last moment at which no producer was connected.
Writes latest_run(const Traffic& traffic, const Writes& writes);
bool has_new_partitions(const Traffic& traffic, const std::string& topic, const Fact& since);
int64_t records_in(const Writes& writes);
// Returns whether only brokers and controllers send this kind of request.
bool is_from_node(const Exchange& exchange);

// Returns the keys and values of the first `count` records of the write. Long values are cut.
std::vector<std::pair<std::optional<std::string>, std::string>> sample_of(const Write& write,
                                                                          size_t count);

inline bool has_error(const Fact& fact, kafka::ErrorCode code) {
  return fact.error == static_cast<int16_t>(code);
}

// Returns the request's client id, without the number that Java and kafka-python give to each new
// producer.
inline std::string_view client_name(const Fact& fact) {
  const std::string_view id = fact.client_id;
  const std::string_view stem = id.substr(0, id.find_last_not_of("0123456789") + 1);
  return stem.ends_with("producer-") ? stem : id;
}

// Returns whether both requests went to the same node, which did not restart in between.
inline bool is_same_broker(const Fact& one, const Fact& other) {
  return (one.connection ^ other.connection) < kafka::evidence::node_connection(0, 1, 0);
}

// Returns the value of `key`, or an empty value if the map has no such key.
template <class Map>
const typename Map::mapped_type& all_at(const Map& map, const typename Map::key_type& key) {
  static const typename Map::mapped_type none{};
  const auto found = map.find(key);
  return found != map.end() ? found->second : none;
}

}  // namespace kraftlab::diagnoses
