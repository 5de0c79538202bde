#include "broker/evidence/quorum_recorder.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/core/raft/raft.h"

namespace kafka {
namespace {

evidence::RaftRole recorded_role(const Raft& raft) {
  evidence::RaftRole role{.is = std::string(name(raft.role())),
                          .epoch = raft.epoch(),
                          .leader = raft.leader_id(),
                          .vote = raft.voted_id(),
                          .granted = raft.granting_voters()};
  role.is.front() = static_cast<char>(role.is.front() - 'A' + 'a');
  for (const auto& [id, voter] : raft.voters()) {
    role.voters.push_back(id);
  }
  if (raft.is_stopping()) {
    role.cause = "stopping";
  } else if (raft.role() == QuorumRole::Prospective && raft.is_leader_gone()) {
    role.cause = "leader-gone";
  }
  return role;
}

// Returns why a vote was refused. If several reasons apply, it prefers one that waiting cannot
// change.
const char* reason_of_refusal(const Raft& raft, const evidence::RaftVote& vote, ErrorCode error) {
  if (error != ErrorCode::None) {
    return error == ErrorCode::FencedLeaderEpoch ? "old-epoch" : "invalid";
  }
  if (std::tie(vote.candidate_epoch, vote.candidate_end) < std::tie(vote.own_epoch, vote.own_end)) {
    return "log-behind";
  }
  return !vote.pre_vote && raft.voted_id() >= 0 ? "voted" : "has-leader";
}

void note_subject(const MetadataRecord& record, const MetadataImage& image,
                  evidence::RaftAppend& append) {
  const auto topic_name = [&](const Uuid& id) {
    const TopicImage* topic = image.topic(id);
    return topic != nullptr ? topic->name : std::string();
  };
  if (const auto* topic = std::get_if<TopicRecord>(&record)) {
    append.subject = topic->name;
  } else if (const auto* removed = std::get_if<RemoveTopicRecord>(&record)) {
    append.subject = topic_name(removed->topic_id);
  } else if (const auto* added = std::get_if<PartitionRecord>(&record)) {
    append.subject = topic_name(added->topic_id);
  } else if (const auto* changed = std::get_if<PartitionChangeRecord>(&record)) {
    append.subject = topic_name(changed->topic_id);
  } else if (const auto* config = std::get_if<ConfigRecord>(&record)) {
    append.subject = config->resource_name;
  } else if (const auto* broker = std::get_if<RegisterBrokerRecord>(&record)) {
    append.subject = std::to_string(broker->broker_id);
  } else if (const auto* controller = std::get_if<RegisterControllerRecord>(&record)) {
    append.subject = std::to_string(controller->controller_id);
  } else if (const auto* change = std::get_if<BrokerRegistrationChangeRecord>(&record)) {
    append.subject = std::to_string(change->broker_id);
    append.change = change->fenced > 0                    ? "fence"
                    : change->fenced < 0                  ? "unfence"
                    : change->in_controlled_shutdown != 0 ? "shutdown"
                                                          : "";
  }
}

// Describes a batch by its main record: the first one that is not a side effect of another.
// `record` stays empty if the batch is unreadable. The node stops when such a batch is committed.
void note_main_record(const BatchView& batch, RecordReader& reader, const MetadataImage& image,
                      evidence::RaftAppend& append) {
  RecordView view;
  for (bool is_open = reader.open(batch).has_value();
       is_open && reader.next(view).value_or(false);) {
    if (batch.is_control()) {
      const auto control = decode_control_record(view).value_or(std::nullopt);
      const auto* change = control ? std::get_if<LeaderChangeMessage>(&*control) : nullptr;
      append.record = change != nullptr ? "LeaderChangeMessage" : "VotersRecord";
      append.subject = change != nullptr ? std::to_string(change->leader_id) : "";
      return;
    }
    const auto record = decode_metadata_record(view.value.value_or(BytesView()));
    if (!record) {
      return;
    }
    append.record = name(*record);
    append.subject.clear();
    note_subject(*record, image, append);
    if (!std::holds_alternative<PartitionChangeRecord>(*record) &&
        !std::holds_alternative<BeginTransactionRecord>(*record)) {
      return;
    }
  }
}

// Merges `next` into `last` if they are consecutive no-ops of one epoch. Returns whether it did.
bool extend_no_ops(evidence::RaftAppend& last, const evidence::RaftAppend& next) {
  const bool extends = last.record == "NoOpRecord" && next.record == last.record &&
                       next.epoch == last.epoch && next.from == last.to;
  last.to = extends ? next.to : last.to;
  return extends;
}

}  // namespace

Result<> QuorumRecorder::start(const Raft& raft, MetadataLog& log) {
  range_.start = log.start_offset();
  range_.end = std::max(log.start_offset(), log.end_offset() - offsets_read_at_start);
  while (range_.end < log.end_offset()) {
    const Bytes batches = TRY(log.read(range_.end, log.end_offset()));
    if (batches.empty()) {
      break;
    }
    for (const evidence::RaftAppend& append : appends_in(batches)) {
      hold(append);
    }
  }
  range_.end = log.end_offset();
  role_ = recorded_role(raft);
  role_.cause = "start";
  repeat();
  role_.cause.clear();
  return {};
}

void QuorumRecorder::repeat() {
  deferred_.reset();
  record(role_);
  record(range_);
  for (const evidence::RaftAppend& append : held_) {
    record(append);
  }
  if (high_watermark_ >= 0) {
    record(evidence::RaftCommit{high_watermark_});
  }
}

void QuorumRecorder::on_role(const Raft& raft) {
  is_alone_ = raft.is_only_voter() && raft.replicas(0).size() == 1;
  if (evidence::RaftRole now = recorded_role(raft); now != role_) {
    record_deferred();
    role_ = std::move(now);
    record(role_);
  }
}

void QuorumRecorder::on_vote(const Raft& raft, const VoteRequest& request,
                             const VoteResponse& response) {
  const auto* asked = metadata_partition(request.topics);
  const auto* answer = metadata_partition(response.topics);
  if (asked == nullptr || answer == nullptr) {
    return;  // The request was not about the metadata partition.
  }
  evidence::RaftVote vote{.candidate = asked->replica_id,
                          .epoch = asked->replica_epoch,
                          .pre_vote = asked->pre_vote,
                          .candidate_epoch = asked->last_offset_epoch,
                          .candidate_end = asked->last_offset,
                          .own_epoch = raft.history().last_epoch(),
                          .own_end = raft.end_offset()};
  if (!answer->vote_granted) {
    vote.refusal = reason_of_refusal(raft, vote, ErrorCode{answer->error_code});
  }
  on_role(raft);
  record(vote);
}

void QuorumRecorder::on_append(std::span<const uint8_t> batches) {
  for (const evidence::RaftAppend& append : appends_in(batches)) {
    if (!deferred_ || !extend_no_ops(*deferred_, append)) {
      record_deferred();
      deferred_ = append;
    }
    hold(append);
    if (!is_alone_ || append.record != "NoOpRecord" ||
        deferred_->to - deferred_->from >= deferred_no_ops_max) {
      record_deferred();
    }
  }
}

void QuorumRecorder::on_commit(int64_t high_watermark) {
  const int64_t before = std::exchange(high_watermark_, high_watermark);
  const int64_t recorded_end = deferred_ ? deferred_->from : range_.end;
  if (before < recorded_end) {
    record(evidence::RaftCommit{std::min(high_watermark, recorded_end)});
  }
}

void QuorumRecorder::on_truncate(int64_t end_offset) {
  std::erase_if(held_, [&](const auto& append) { return append.from >= end_offset; });
  if (!held_.empty()) {
    held_.back().to = std::min(held_.back().to, end_offset);
  }
  const int64_t end_before = std::exchange(range_.end, end_offset);
  record(evidence::RaftTruncate{end_before, end_offset});
}

void QuorumRecorder::on_snapshot(int64_t end_offset) {
  held_.clear();
  range_ = {end_offset, end_offset};
  record(range_);
}

std::vector<evidence::RaftAppend> QuorumRecorder::appends_in(std::span<const uint8_t> batches) {
  std::vector<evidence::RaftAppend> appends;
  // The log has accepted these batches, so they are whole.
  std::ignore = for_each_batch(batches, [&](const BatchView& batch) {
    evidence::RaftAppend append{.from = batch.base_offset(),
                                .to = batch.next_offset(),
                                .epoch = batch.partition_leader_epoch()};
    note_main_record(batch, reader_, image_, append);
    if (appends.empty() || !extend_no_ops(appends.back(), append)) {
      appends.push_back(std::move(append));
    }
  });
  return appends;
}

void QuorumRecorder::hold(const evidence::RaftAppend& append) {
  range_.end = append.to;
  if (held_.empty() || !extend_no_ops(held_.back(), append)) {
    held_.emplace_back(append).held = true;
  }
  if (held_.size() > held_max) {
    held_.pop_front();
  }
}

void QuorumRecorder::record_deferred() {
  if (const auto append = std::exchange(deferred_, std::nullopt)) {
    record(*append);
  }
}

// The recorder may begin a new part and call repeat(), so callers must update the members first.
void QuorumRecorder::record(const evidence::QuorumEvent& event) {
  recorder_.on_event(evidence::encode_quorum_event(event));
  recorder_.flush();
}

}  // namespace kafka
