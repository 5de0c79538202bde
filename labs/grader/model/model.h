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
  int program = 0;  // its act, from 1
  int process = 0;
  int64_t started_us = 0;
  int64_t ended_us = INT64_MAX;
  ProgramState::Is is = ProgramState::Is::Started;  // the last that happened to it
  int status = 0;
};

// The request at which a program crashed (broker/evidence/crashes.h).
struct Crash : Fact {
  size_t fault = 0;  // in run.faults
  bool is_after = false;
  std::string step;  // "Produce mails"
};

// --- topics.cc

struct Topic {
  int32_t partitions = 0;
  std::vector<int32_t> replicas;  // of partition 0
  std::optional<Fact> created;    // by CreateTopics; none: a client's lookup created it
};

// One topic in the answer to a Metadata request.
struct TopicLookup : Fact {
  std::string topic;
};

// --- admin_changes.cc

// A request that changes something other than records, offsets and members: one for each topic or
// configuration that it names. AlterConfigs and IncrementalAlterConfigs are both `AlterConfigs`.
struct AdminChange : Fact {
  kafka::ApiKey api = kafka::ApiKey::CreateTopics;
  std::string topic;                          // empty: it is about something else
  std::map<std::string, std::string> config;  // all own settings after CreateTopics or AlterConfigs
  int32_t partitions = -1;                    // asked for by CreateTopics and CreatePartitions
  int16_t replication_factor = -1;
  bool is_broker_config = false;
  std::string broker;  // whose configuration it is; empty: the default of all
  std::map<int32_t, std::set<int32_t>> targets;  // of a reassignment: each broker's partitions
};

// --- records.cc

// Where a record is at the end of the run.
enum class Fate : uint8_t {
  NotStored,  // refused, or its request was lost
  Duplicate,  // a retry that the broker recognized; it has the first attempt's offset
  Open,       // its transaction has not ended
  Aborted,
  Truncated,  // a new leader did not have it
  Stored,
  Deleted,    // by retention, DeleteRecords or DeleteTopics
  Compacted,  // the cleaner has passed a newer record of its key
};

// One record of a Produce request.
struct Record : Fact {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = -1;  // also without an answer, as with acks=0; -1: NotStored
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::map<std::string, std::string> headers;  // the last value of each name; a null one is empty
  int64_t timestamp_ms = -1;                   // as the client set it
  int16_t acks = 0;
  int codec = 0;             // 0: not compressed
  int64_t producer_id = -1;  // -1: not idempotent
  int16_t producer_epoch = -1;
  int32_t sequence = -1;
  std::string transactional_id;  // empty: it is in no transaction
  int transaction = -1;          // in Model::transactions
  Fate fate = Fate::NotStored;

  // A read_committed consumer can read it, or could until it was deleted or compacted.
  bool is_committed() const { return fate >= Fate::Stored; }
};

// --- fetches.cc

// One partition of a Fetch. Followers and voters fetch, too.
struct Fetch : Fact {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;    // asked for
  int32_t replica = -1;  // -1: a consumer
  bool is_read_committed = false;
  int64_t first = 0;  // it returned the offsets from `first` to before `next`
  int64_t next = 0;   // of an answer above 8 KiB, at most: the evidence has only its beginning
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
  std::string member;  // empty: it came from outside the group, as a reset of offsets does
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;
  bool has_metadata = false;
  std::string transactional_id;
  int16_t producer_epoch = -1;
  int transaction = -1;  // in Model::transactions
  Frame effective;       // its own frame, or that of its transaction's commit; 0: it has no effect
};

// --- transactions.cc

// An InitProducerId with a transactional id.
struct ProducerInit : Fact {
  std::string transactional_id;
  int32_t timeout_ms = 0;  // the broker aborts a transaction that stays open for longer
};

struct Transaction {
  enum class End : uint8_t {
    Open,
    Committed,
    Aborted,
    Fenced
  };  // Fenced: InitProducerId aborted it

  std::string transactional_id;
  int16_t producer_epoch = -1;
  Fact began;  // with its first record or offset
  Fact ended;  // frame 0: it is open
  End end = End::Open;
  std::vector<size_t> records;  // in Model::records
  std::vector<size_t> commits;  // in Model::commits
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
  std::vector<Fact> requests;  // one for each exchange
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
  // A request has a topic's name or its id, depending on its version.
  std::string topic_named(const std::string& name, const kafka::Uuid& id) const;
  const Topic* topic(std::string_view name) const;  // null: it never existed
  // The topic's own settings when the broker read that frame.
  std::map<std::string, std::string> config_of(std::string_view topic,
                                               uint64_t frame = UINT64_MAX) const;
  // The same for a broker: "2", or "" for the default of all.
  std::map<std::string, std::string> config_of_broker(std::string_view broker,
                                                      uint64_t frame = UINT64_MAX) const;
  // A service (run_data.h) has made it for itself.
  bool is_own_topic(std::string_view name) const;

  // The request at which that start of a program crashed, or else was first rejected; null: none.
  const Fact* fault_of(int incarnation) const;
  Message fault_of_sender(const Fact& fact) const;  // its fault_line(); empty: none

  // Of the learner's programs:
  std::vector<Record> sent(std::string_view topic) const;    // every attempt
  std::vector<Record> output(std::string_view topic) const;  // committed, by partition and offset
  std::vector<Fetch> fetches_from(std::string_view topic) const;
  std::vector<Commit> commits_for(std::string_view topic) const;  // also those without effect

  // As output(), with the grader's records.
  std::vector<Record> log(std::string_view topic) const;
  // The commit that counts when the broker reads that frame; null: none.
  const Commit* committed(std::string_view group, std::string_view topic, int32_t partition,
                          uint64_t frame = UINT64_MAX) const;
};

Model model_of(History history);

std::optional<StalledCommit> stalled_commit(const Model& model);  // the first

// Whether the broker had completed one step when the other arrived, or both are one transaction.
bool is_done_before(const Model& model, const auto& first, const auto& second) {
  if (first.transaction >= 0) {
    return first.transaction == second.transaction ||
           model.transactions.at(static_cast<size_t>(first.transaction)).ended.frame < second.frame;
  }
  return first.handled_us != 0 && first.handled_us <= second.arrived_us;
}

}  // namespace kraftlab
