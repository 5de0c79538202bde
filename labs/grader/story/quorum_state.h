// QuorumReplay: the state of the metadata quorum after the entries of a recording so far. It keeps
// what the nodes have recorded (broker/evidence/quorum_events.h) and what was done to them. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/evidence/quorum_events.h"
#include "labs/grader/model/action.h"
#include "labs/grader/story/phrase.h"

namespace kraftlab {

// Consecutive records of one epoch.
struct MetadataSpan {
  enum class Weight : uint8_t { NoOps, Routine, Change, Decision };  // the first two fold

  int64_t from = 0;
  int64_t to = 0;  // exclusive
  int32_t epoch = 0;
  Weight weight = Weight::NoOps;
  Phrase words;  // "create refunds"; empty for the records that fold

  static MetadataSpan of(const kafka::evidence::RaftAppend& append);
};

struct QuorumMember {
  kafka::evidence::RaftRole role;
  std::vector<MetadataSpan> log;      // its newest records
  std::vector<MetadataSpan> removed;  // by its last truncation, for a while
  int64_t removed_us = 0;
  int64_t log_end = 0;
  int64_t high_watermark = -1;
  int64_t recorded_us = 0;    // its last event
  bool is_log_known = false;  // a node records its role before its log
  std::string condition;      // "dead" or "paused"; empty: it runs, as far as the recording says

  // Whether its log has the record that begins the span.
  bool has(const MetadataSpan& span) const;
};

class QuorumReplay {
 public:
  void apply(int node, int64_t time_us, const kafka::evidence::QuorumEvent& event);
  // False if the action does nothing to a node.
  bool apply(int64_t time_us, const Action& action);

  const std::map<int, QuorumMember>& members() const { return members_; }
  const std::vector<int32_t>& voters() const { return voters_; }
  size_t majority() const { return voters_.size() / 2 + 1; }
  int64_t high_watermark() const { return high_watermark_; }  // -1: not known
  int64_t time_us() const { return time_us_; }
  // The records of this epoch are committed below the returned offset.
  int64_t committed_end(int32_t epoch) const;
  bool is_cut(int node, int other) const;

 private:
  void append(QuorumMember& member, MetadataSpan span);
  void commit(QuorumMember& member, int64_t high_watermark);
  void heal(int node);

  std::map<int, QuorumMember> members_;
  std::vector<int32_t> voters_;
  int32_t voters_epoch_ = -1;
  std::set<std::pair<int, int>> cuts_;  // the lower node first
  std::map<int32_t, int64_t> committed_ends_;
  int64_t high_watermark_ = -1;
  int64_t time_us_ = 0;
};

}  // namespace kraftlab
