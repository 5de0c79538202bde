#include "broker/evidence/events.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/core/log/segment_sizes.h"

namespace kafka {

EvidenceEvents::Written& EvidenceEvents::written_of(const Partition& partition) {
  auto [found, is_new] = written_.try_emplace(partition.key());
  if (is_new) {
    found->second.log.partition = found->second.leader.partition = partition.name();
  }
  return found->second;
}

void EvidenceEvents::note_layout(const Partition& partition, Written& written) {
  evidence::PartitionLayout& layout = written.layout;
  const Log& log = partition.log();
  if (written.log.partition.topic.starts_with("__") || partition.replicas().empty() ||
      (layout.replicas == partition.replicas() && written.segment_count == log.segment_count() &&
       layout.segments.back() == log.active_segment_base())) {
    return;
  }
  const std::vector<SegmentSize> segments = log.segment_sizes();
  written.segment_count = segments.size();
  layout = {partition.name(), partition.key().topic_id, partition.replicas(), {}};
  const size_t shown = std::min(segments.size(), evidence::PartitionLayout::segments_max);
  for (const SegmentSize& segment : std::span(segments).last(shown)) {
    layout.segments.push_back(segment.base_offset);
  }
  recorder_.on_state(layout);
}

void EvidenceEvents::on_moved(const Partition& partition) {
  Written& known = written_of(partition);
  note_layout(partition, known);
  evidence::LogState& state = known.log;
  const Log& log = partition.log();
  const std::tuple now(log.log_end_offset(), partition.high_watermark(), log.log_start_offset(),
                       log.cleaned_to());
  auto written = std::tie(state.log_end_offset, state.high_watermark, state.log_start_offset,
                          state.compacted_to);
  if (written == now) {
    return;
  }
  written = now;
  recorder_.on_state(state);
}

void EvidenceEvents::on_role(const Partition& partition, const std::vector<int32_t>& eligible) {
  Written& known = written_of(partition);
  note_layout(partition, known);
  evidence::LeaderState& leader = known.leader;
  const std::vector<int32_t>& isr = partition.isr().committed();
  if (partition.leader() == leader.leader && partition.leader_epoch() == leader.leader_epoch &&
      isr == leader.isr && eligible == leader.eligible) {
    return;
  }
  leader.leader = partition.leader();
  leader.leader_epoch = partition.leader_epoch();
  leader.isr = isr;
  leader.eligible = eligible;
  recorder_.on_state(leader);
}

void EvidenceEvents::on_duplicate(const Partition& partition, const BatchView& batch,
                                  const AppendInfo& original) {
  recorder_.on_state(evidence::DuplicateBatch{.partition = partition.name(),
                                              .base_offset = original.first_offset,
                                              .last_offset = original.last_offset,
                                              .producer_id = batch.producer_id(),
                                              .producer_epoch = batch.producer_epoch(),
                                              .sequence = batch.base_sequence()});
}

void EvidenceEvents::on_truncated(const Partition& partition, int64_t before,
                                  const OffsetAndEpoch& leader_end) {
  recorder_.on_state(evidence::Truncation{.partition = partition.name(),
                                          .from = before,
                                          .to = partition.log().log_end_offset(),
                                          .leader_epoch = leader_end.epoch,
                                          .leader_end = leader_end.offset});
}

void EvidenceEvents::on_quorum(int32_t leader, int32_t epoch) {
  if (const evidence::QuorumState now{leader, epoch}; now != quorum_) {
    quorum_ = now;
    recorder_.on_state(quorum_);
  }
}

void EvidenceEvents::on_unanswered(const std::string& client_id, int32_t correlation_id) {
  recorder_.on_state(evidence::UnansweredCall{client_id, correlation_id});
}

void EvidenceEvents::on_groups(const std::vector<evidence::GroupState>& changed) {
  for (const evidence::GroupState& group : changed) {
    evidence::GroupState& written = written_of_groups_[group.group];
    if (written == group) {
      continue;
    }
    written = group;
    if (!group.exists) {
      written_of_groups_.erase(group.group);
    }
    recorder_.on_state(group);  // may call repeat()
  }
}

void EvidenceEvents::repeat(const std::function<bool(const std::string& group)>& is_coordinated) {
  for (const auto& [partition, written] : written_) {
    if (!written.layout.replicas.empty()) {
      recorder_.on_state(written.layout);
    }
    if (written.leader.leader_epoch >= 0) {
      recorder_.on_state(written.leader);
    }
    recorder_.on_state(written.log);
  }
  std::erase_if(written_of_groups_,
                [&](const auto& written) { return !is_coordinated(written.first); });
  for (const auto& [name, group] : written_of_groups_) {
    recorder_.on_state(group);
  }
  recorder_.on_state(quorum_);
}

}  // namespace kafka
