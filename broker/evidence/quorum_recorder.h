// QuorumRecorder: records a node's roles, its votes and its metadata log (quorum_events.h).
//
// It writes each event to the file at once. So the event is recorded before any message that
// results from it leaves the node, and a killed node loses at most one event. Only a node without
// peers batches its no-ops, so that they do not displace its clients' requests from a live
// recording.
//
// Thread: the core thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "broker/core/controller/image.h"
#include "broker/core/raft/metadata_log.h"
#include "broker/core/raft/raft_observer.h"
#include "broker/evidence/quorum_events.h"
#include "broker/evidence/recorder.h"

namespace kafka {

class QuorumRecorder final : public RaftObserver {
 public:
  // `image` is used to look up the names of topics.
  QuorumRecorder(EvidenceRecorder& recorder, const MetadataImage& image)
      : recorder_(recorder), image_(image) {}

  // Records the state that the node has found on its disk.
  Result<> start(const Raft& raft, MetadataLog& log);
  // Records the present state again, for the next part of a live recording.
  void repeat();

  void on_role(const Raft& raft) override;
  void on_vote(const Raft& raft, const VoteRequest& request, const VoteResponse& response) override;
  void on_append(std::span<const uint8_t> batches) override;
  void on_commit(int64_t high_watermark) override;
  void on_truncate(int64_t end_offset) override;
  void on_snapshot(int64_t end_offset) override;

 private:
  static constexpr size_t held_max = 24;
  static constexpr int64_t deferred_no_ops_max = 20;
  static constexpr int64_t offsets_read_at_start = 500;

  std::vector<evidence::RaftAppend> appends_in(std::span<const uint8_t> batches);
  void hold(const evidence::RaftAppend& append);
  void record_deferred();
  void record(const evidence::QuorumEvent& event);

  EvidenceRecorder& recorder_;
  const MetadataImage& image_;
  RecordReader reader_;
  evidence::RaftRole role_;
  evidence::RaftRange range_;
  // The newest appends, at most held_max, which repeat() records again.
  std::deque<evidence::RaftAppend> held_;
  int64_t high_watermark_ = -1;
  bool is_alone_ = false;
  // An append that is in held_, but has not been recorded yet.
  std::optional<evidence::RaftAppend> deferred_;
};

}  // namespace kafka
