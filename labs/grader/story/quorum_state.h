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

// Consecutive records of one epoch in the metadata log.
struct MetadataSpan {
  // How important the records are. Adjacent NoOps and Routine spans are merged.
  enum class Weight : uint8_t { NoOps, Routine, Change, Decision };

  int64_t from = 0;
  int64_t to = 0;  // The offset after the span's last record.
  int32_t epoch = 0;
  Weight weight = Weight::NoOps;
  Phrase words;  // A description such as "create refunds". It is empty for NoOps and Routine spans.

  static MetadataSpan of(const kafka::evidence::RaftAppend& append);
};

struct QuorumMember {
  kafka::evidence::RaftRole role;
  std::vector<MetadataSpan> log;  // The newest records of the node's metadata log.
  // The records that the node's last truncation removed. They are shown for up to a minute.
  std::vector<MetadataSpan> removed;
  int64_t removed_us = 0;
  int64_t log_end = 0;
  int64_t high_watermark = -1;
  int64_t recorded_us = 0;  // The time of the node's last event.
  // False at first, because a node records its role before it records its log.
  bool is_log_known = false;
  // "dead" or "paused", or empty if the node runs as far as the recording shows.
  std::string condition;

  // Returns whether the node's log has the first record of the span.
  bool has(const MetadataSpan& span) const;
};

class QuorumReplay {
 public:
  void apply(int node, int64_t time_us, const kafka::evidence::QuorumEvent& event);
  // Applies a kill, stop, pause, cut or heal. Returns false for any other action.
  bool apply(int64_t time_us, const Action& action);

  const std::map<int, QuorumMember>& members() const { return members_; }
  const std::vector<int32_t>& voters() const { return voters_; }
  size_t majority() const { return voters_.size() / 2 + 1; }
  // Returns the highest high watermark that any node has reported, or -1 if none has.
  int64_t high_watermark() const { return high_watermark_; }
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
  // The pairs of nodes whose link is cut, each with the lower id first.
  std::set<std::pair<int, int>> cuts_;
  std::map<int32_t, int64_t> committed_ends_;
  int64_t high_watermark_ = -1;
  int64_t time_us_ = 0;
};

}  // namespace kraftlab
