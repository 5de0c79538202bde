// Model: what happened in a run, whatever the client and its protocol versions. It is built once from
// the history. Rules, cues and the story ask it; no lab decodes a request.
//
// Each part is a list of facts in the order of their frames, and has one file that reads it (parts.h).
// Topics always have their names. A model may be of a run that still goes on: then it has no `end`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/history.h"
#include "protocol/uuid.h"

namespace kraftlab {

// --- programs.cc

// One start of a program.
struct Incarnation {
  int program = 0;  // The program's number, which counts RunData::acts from 1.
  int process = 0;
  int64_t started_us = 0;
  int64_t ended_us = INT64_MAX;
  ProgramState::Is is = ProgramState::Is::Started;  // The latest state of the process.
  int status = 0;
};

// The request at which a program crashed (broker/evidence/crashes.h).
struct Crash : Fact {
  size_t fault = 0;  // The index of the crash's fault in run.faults.
  bool is_after = false;
  std::string step;  // The step at which the program crashed, such as "Produce mails".
};

// --- topics.cc

struct Topic {
  int32_t partitions = 0;
  std::vector<int32_t> replicas;  // The brokers that hold partition 0.
  // The CreateTopics request. It is absent if the topic was created automatically.
  std::optional<Fact> created;
};

// One topic in a Metadata response.
struct TopicLookup : Fact {
  std::string topic;
};

// --- admin_changes.cc

// A request that changes something other than records, offsets and members: one for each topic or
// configuration that it names. AlterConfigs and IncrementalAlterConfigs are both `AlterConfigs`.
struct AdminChange : Fact {
  kafka::ApiKey api = kafka::ApiKey::CreateTopics;
  std::string topic;  // Empty if the change is not about a topic.
  // All overridden settings of the topic, broker or group after this CreateTopics or AlterConfigs.
  std::map<std::string, std::string> config;
  int32_t partitions = -1;  // The partition count that CreateTopics or CreatePartitions asked for.
  int16_t replication_factor = -1;
  bool is_broker_config = false;
  // The id of the broker whose configuration changes. It is empty for the default of all brokers.
  std::string broker;
  // The partitions that a reassignment gives to each broker.
  std::map<int32_t, std::set<int32_t>> targets;
  std::string group;  // The group whose configuration changes, if any.
};

// --- records.cc

// What has become of a record by the end of the run.
enum class Fate : uint8_t {
  NotStored,  // The broker refused the record, or its request was lost.
  Duplicate,  // The broker recognized the record as a retry. It has the first attempt's offset.
  Open,       // The record's transaction has not ended.
  Aborted,
  Truncated,  // A new leader did not have the record.
  Stored,
  Deleted,    // Retention, DeleteRecords or DeleteTopics has removed the record.
  Compacted,  // The log cleaner has processed a newer record with the same key.
};

// One record of a Produce request.
struct Record : Fact {
  std::string topic;
  int32_t partition = 0;
  // The record's offset, or -1 if it was not stored. Without a response, as with acks=0, the offset
  // is inferred.
  int64_t offset = -1;
  std::optional<std::string> key;
  std::optional<std::string> value;
  // The last value of each header name. A null value becomes an empty string.
  std::map<std::string, std::string> headers;
  int64_t timestamp_ms = -1;  // The timestamp that the client set.
  int16_t acks = 0;
  int codec = 0;             // The batch's compression codec, or 0 without compression.
  int64_t producer_id = -1;  // The producer's id, or -1 if it is not idempotent.
  int16_t producer_epoch = -1;
  int32_t sequence = -1;
  std::string transactional_id;  // Empty if the record is in no transaction.
  int transaction = -1;          // An index into Model::transactions, or -1.
  Fate fate = Fate::NotStored;

  // Returns whether a read_committed consumer can read the record, or could until it was deleted or
  // compacted.
  bool is_committed() const { return fate >= Fate::Stored; }
};

// --- fetches.cc

// One partition of a Fetch. Followers and voters fetch, too.
struct Fetch : Fact {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;    // The offset that the request asked for.
  int32_t replica = -1;  // The id of the fetching replica, or -1 for a consumer.
  bool is_read_committed = false;
  int64_t first = 0;  // The response had the offsets in [first, next).
  // For a response above 8 KiB, `next` is an upper bound, because the evidence has only the
  // response's beginning.
  int64_t next = 0;
  int64_t bytes = 0;
  int64_t high_watermark = -1;
  int32_t throttle_ms = 0;

  bool is_delivery() const { return next > first && answered_us != 0; }
  bool delivered(int64_t wanted) const { return is_delivery() && first <= wanted && wanted < next; }
};

// --- commits.cc

// One partition of an OffsetCommit or a TxnOffsetCommit.
struct Commit : Fact {
  std::string group;
  // The member id. It is empty for a commit from outside the group, such as a reset of offsets.
  std::string member;
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;
  bool has_metadata = false;
  std::string transactional_id;
  int16_t producer_epoch = -1;
  int transaction = -1;  // An index into Model::transactions, or -1.
  // The request with which the commit took effect: its own, or its transaction's EndTxn. It is 0 if
  // the commit has no effect.
  Frame effective;
};

// --- transactions.cc

// An InitProducerId with a transactional id.
struct ProducerInit : Fact {
  std::string transactional_id;
  int32_t timeout_ms = 0;  // The broker aborts a transaction that stays open for longer than this.
};

struct Transaction {
  // Fenced means that an InitProducerId aborted the transaction.
  enum class End : uint8_t { Open, Committed, Aborted, Fenced };

  std::string transactional_id;
  int16_t producer_epoch = -1;
  Fact began;  // The request with the transaction's first record or offset.
  // The request that ended the transaction. Its frame is 0 while the transaction is open.
  Fact ended;
  End end = End::Open;
  std::vector<size_t> records;  // Indexes into Model::records.
  std::vector<size_t> commits;  // Indexes into Model::commits.
};

// An EndTxn that would commit, and that the fault `stall` keeps from the broker.
struct StalledCommit : Fact {
  std::string transactional_id;
  int64_t producer_id = 0;
  int16_t producer_epoch = 0;
};

struct Model : History {
  Client client = Client::Unknown;
  std::vector<Incarnation> incarnations;
  std::vector<Fact> requests;  // One fact for each of `exchanges`, in the same order.
  std::vector<Crash> crashes;
  std::map<std::string, Topic, std::less<>> topics;
  std::map<kafka::Uuid, std::string> topic_names;
  std::vector<TopicLookup> lookups;
  std::vector<AdminChange> changes;
  std::vector<Record> records;
  std::vector<Fetch> fetches;
  std::vector<Commit> commits;
  std::vector<ProducerInit> producer_inits;
  std::vector<Transaction> transactions;

  Fact fact_of(const Exchange& exchange) const { return requests.at(exchange.frame - 1); }
  // Returns a topic's name. A request has either the name or the id, depending on its version.
  std::string topic_named(const std::string& name, const kafka::Uuid& id) const;
  const Topic* topic(std::string_view name) const;  // Returns null if the topic never existed.
  // Returns the topic's overridden settings at the time when the broker read that frame.
  std::map<std::string, std::string> config_of(std::string_view topic,
                                               uint64_t frame = UINT64_MAX) const;
  // Returns a broker's dynamic settings at that frame. `broker` is an id such as "2", or "" for the
  // default of all brokers.
  std::map<std::string, std::string> config_of_broker(std::string_view broker,
                                                      uint64_t frame = UINT64_MAX) const;
  // Returns a group's own settings at that frame.
  std::map<std::string, std::string> config_of_group(std::string_view group,
                                                     uint64_t frame = UINT64_MAX) const;
  // Returns whether a learner's service (run_data.h) has created the topic for its own use.
  bool is_own_topic(std::string_view name) const;

  // Returns the request at which that start of a program crashed, or else its first rejected
  // request, or null.
  const Fact* fault_of(int incarnation) const;
  // Describes fault_of() the fact's sender. The message is empty if the sender met no fault.
  Message fault_of_sender(const Fact& fact) const;

  // The next four functions return only what the learner's programs did.
  // Returns every attempt to send a record to the topic.
  std::vector<Record> sent(std::string_view topic) const;
  // Returns the committed records, ordered by partition and offset.
  std::vector<Record> output(std::string_view topic) const;
  std::vector<Fetch> fetches_from(std::string_view topic) const;
  // Returns the topic's offset commits, including those without effect.
  std::vector<Commit> commits_for(std::string_view topic) const;

  // Returns the topic's committed records as output() does, but includes those of the grader.
  std::vector<Record> log(std::string_view topic) const;
  // Returns the group's commit that is in effect when the broker reads that frame, or null.
  const Commit* committed(std::string_view group, std::string_view topic, int32_t partition,
                          uint64_t frame = UINT64_MAX) const;
};

Model model_of(History history);

// Returns the run's first StalledCommit, if there is one.
std::optional<StalledCommit> stalled_commit(const Model& model);

// Returns whether the broker had completed `first` when `second` arrived, or both are in one
// transaction. Each is a Record or a Commit.
bool is_done_before(const Model& model, const auto& first, const auto& second) {
  if (first.transaction >= 0) {
    return first.transaction == second.transaction ||
           model.transactions.at(static_cast<size_t>(first.transaction)).ended.frame < second.frame;
  }
  return first.handled_us != 0 && first.handled_us <= second.arrived_us;
}

}  // namespace kraftlab
