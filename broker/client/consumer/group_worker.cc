#include "broker/client/consumer/group_worker.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"

namespace kafka {

namespace {

constexpr int16_t last_commit_version_with_names = 9;
constexpr int16_t last_offset_fetch_version_with_one_group = 7;
// How long the last commit before a revocation or a close is retried.
constexpr int64_t last_commit_ms_max = 5000;

bool is_about_identity(const ToolError& error) {
  return error.code == ErrorCode::StaleMemberEpoch || error.code == ErrorCode::UnknownMemberId ||
         error.code == ErrorCode::IllegalGeneration || error.code == ErrorCode::RebalanceInProgress;
}

}  // namespace

GroupWorker::GroupWorker(ConsumerState& state)
    : state_(state),
      coordinator_(state.config.network, worker_, state.metadata, CoordinatorType::Group,
                   state.config.group_id),
      next_commit_ms_(steady_clock_ms() + state.config.commit_interval_ms) {
  if (!state.subscription.partition) {
    membership_ =
        state.config.is_classic ? make_classic_membership(*this) : make_consumer_membership(*this);
  }
  state_.workers.push_back(&worker_);
  worker_.start([this] { step(); });
}

void GroupWorker::step() {
  coordinator_.channel().close_if_stale();
  const auto due_ms = keep_membership();
  const auto done = due_ms ? fetch_committed() : std::unexpected(due_ms.error());
  serve_commits();
  if (done) {
    failures_ = 0;
    worker_.wait_until(state_.config.commits_automatically ? std::min(*due_ms, next_commit_ms_)
                                                           : *due_ms);
    return;
  }
  if (!is_retriable(done.error())) {
    const std::scoped_lock lock(state_.mutex);
    state_.fail(done.error());
  }
  // The first pauses are short: a new cluster creates __consumer_offsets in milliseconds.
  const Backoff& backoff = state_.config.network.retry_backoff;
  worker_.pause(Backoff{backoff.first_ms / 4 + 1, backoff.max_ms}.after(failures_++ / 2));
}

// --- membership ----------------------------------------------------------------------------------

ToolResult<int64_t> GroupWorker::keep_membership() {
  std::unique_lock lock(state_.mutex);
  if (membership_ == nullptr || state_.error || state_.view.brokers.empty()) {
    return INT64_MAX;
  }
  const int64_t poll_deadline_ms = (state_.is_polling ? steady_clock_ms() : state_.last_poll_ms) +
                                   state_.config.poll_interval_max_ms;
  lock.unlock();
  if (steady_clock_ms() < poll_deadline_ms) {
    has_timed_out_ = false;
    const int64_t due_ms = TRY(membership_->step());
    return std::min(due_ms, poll_deadline_ms);
  }
  if (!std::exchange(has_timed_out_, true)) {
    warn_from_consumer(
        "consumer poll timeout has expired: the tool's output was blocked for longer than "
        "max.poll.interval.ms. The consumer leaves its group until the output is read again.");
    lose_partitions();
    TRY(membership_->leave("consumer poll timeout has expired."));
  }
  return INT64_MAX;
}

PartitionSet GroupWorker::assigned() {
  const std::scoped_lock lock(state_.mutex);
  return state_.assigned();
}

void GroupWorker::assign(const PartitionSet& added) {
  const std::scoped_lock lock(state_.mutex);
  for (const TopicPartition& name : added) {
    state_.partitions[name] = std::make_shared<AssignedPartition>();
    if (state_.view.leader_of(name).id < 0) {
      state_.metadata.request_update();
    }
  }
  state_.events.push_back({RebalanceEvent::Kind::Assigned, added});
  state_.notify_all();
}

bool GroupWorker::revoke(const PartitionSet& revoked) {
  std::unique_lock lock(state_.mutex);
  if (std::ranges::count(state_.events, RebalanceEvent::Kind::Revoking, &RebalanceEvent::kind) >
      0) {
    return false;
  }
  const PartitionSet owned = without(revoked, without(revoked, state_.assigned()));
  if (!owned.empty()) {
    state_.events.push_back({RebalanceEvent::Kind::Revoking, owned});
    state_.changed.notify_all();
    return false;
  }
  const PartitionOffsets offsets = state_.revoked_offsets;
  lock.unlock();
  auto_commit(offsets, last_commit_ms_max);
  if (worker_.is_stopping()) {
    return false;  // close() commits the revoked offsets.
  }
  lock.lock();
  state_.revoked_offsets.clear();
  return true;
}

void GroupWorker::lose_partitions() {
  const std::scoped_lock lock(state_.mutex);
  std::erase_if(state_.events, [](const RebalanceEvent& event) {
    return event.kind == RebalanceEvent::Kind::Revoking;
  });
  if (!state_.partitions.empty()) {
    state_.events.push_back({RebalanceEvent::Kind::Lost, state_.assigned()});
  }
  state_.partitions.clear();
  state_.revoked_offsets.clear();
  state_.changed.notify_all();
}

void GroupWorker::close() {
  worker_.stop();
  auto_commit(processed_offsets(), last_commit_ms_max);
  if (membership_ == nullptr) {
    return;
  }
  if (const auto left = membership_->leave("the consumer is being closed"); !left) {
    warn_from_consumer("Could not leave the group: " + left.error().message);
  }
}

// --- offsets -------------------------------------------------------------------------------------

ToolResult<> GroupWorker::fetch_committed() {
  using enum AssignedPartition::Stage;
  std::unique_lock lock(state_.mutex);
  PartitionSet wanted = state_.error ? PartitionSet() : state_.assigned();
  std::erase_if(wanted, [&](const auto& name) {
    return state_.partitions.at(name)->stage != NeedsCommitted;
  });
  lock.unlock();
  if (wanted.empty()) {
    return {};
  }
  const BrokerLink* link = TRY(coordinator_.connect());
  const OffsetFetchRequest request{
      .group_id = state_.config.group_id,
      .topics = by_topic<OffsetFetchRequest::OffsetFetchRequestTopic>(wanted),
      .require_stable = link->offers(ApiKey::OffsetFetch, 7)};
  const auto response =
      TRY(coordinator_.ask<OffsetFetchResponse>(request, last_offset_fetch_version_with_one_group));
  TRY(coordinator_.check(response.error_code));
  lock.lock();
  state_.notify_all();
  for (const auto& topic : response.topics) {
    for (const auto& found : topic.partitions) {
      TRY(coordinator_.check(found.error_code));
      const TopicPartition name{topic.name, found.partition_index};
      if (!wanted.contains(name) || !state_.partitions.contains(name)) {
        continue;
      }
      AssignedPartition& partition = *state_.partitions.at(name);
      if (found.committed_offset >= 0) {
        partition.seek({found.committed_offset, found.committed_leader_epoch});
      } else if (state_.config.reset.kind != ResetPolicy::Kind::None) {
        partition.reset(state_.config.reset.timestamp(wall_clock_ms()));
      } else {
        return tool_failure(
            "org.apache.kafka.clients.consumer.NoOffsetForPartitionException",
            fmt::format("Undefined offset with no reset policy for partitions: [{}]",
                        to_string(name)));
      }
    }
  }
  return {};
}

ToolResult<> GroupWorker::commit_and_wait(PartitionOffsets offsets) {
  std::unique_lock lock(state_.mutex);
  wanted_commit_ = std::move(offsets);
  commit_result_.reset();
  worker_.wake();
  const auto limit = std::chrono::milliseconds(state_.config.api_timeout_ms);
  state_.changed.wait_for(lock, limit, [&] { return commit_result_.has_value(); });
  wanted_commit_.reset();
  return commit_result_.value_or(
      tool_failure(exception_of(ErrorCode::RequestTimedOut),
                   fmt::format("Timeout of {}ms expired before successfully committing offsets",
                               limit.count())));
}

void GroupWorker::serve_commits() {
  std::unique_lock lock(state_.mutex);
  const auto wanted = wanted_commit_;
  lock.unlock();
  if (wanted) {
    const auto done = commit(*wanted, 0);
    const bool retries = !done && is_retriable(done.error());
    lock.lock();
    if (!retries && wanted_commit_ == wanted) {
      wanted_commit_.reset();
      commit_result_ = done;
      state_.changed.notify_all();
    }
    lock.unlock();
    if (retries) {  // Retry in the next step, so that heartbeats continue.
      worker_.pause(state_.config.network.retry_backoff.first_ms);
      worker_.wake();
    }
  }
  if (steady_clock_ms() >= next_commit_ms_) {
    auto_commit(processed_offsets(), 0);
    next_commit_ms_ = steady_clock_ms() + std::max(1, state_.config.commit_interval_ms);
  }
}

PartitionOffsets GroupWorker::processed_offsets() {
  const std::scoped_lock lock(state_.mutex);
  PartitionOffsets offsets = state_.revoked_offsets;
  for (const auto& [name, partition] : state_.partitions) {
    if (partition->processed.offset >= 0) {
      offsets[name] = partition->processed;
    }
  }
  return offsets;
}

void GroupWorker::auto_commit(const PartitionOffsets& offsets, int64_t retry_for_ms) {
  if (!state_.config.commits_automatically || offsets.empty()) {
    return;
  }
  const auto done = commit(offsets, retry_for_ms);
  if (!done && !worker_.is_stopping() && (retry_for_ms > 0 || !is_retriable(done.error()))) {
    warn_from_consumer(fmt::format("Auto-commit of offsets failed for group {}: {}",
                                   state_.config.group_id, done.error().message));
  }
}

ToolResult<> GroupWorker::commit(const PartitionOffsets& offsets, int64_t retry_for_ms) {
  const int64_t deadline_ms = steady_clock_ms() + retry_for_ms;
  for (;;) {
    auto done = send_commit(offsets);
    if (!done && is_about_identity(done.error()) && membership_ != nullptr &&
        membership_->refresh_identity()) {
      done = send_commit(offsets);
    }
    if (done || !is_retriable(done.error()) || steady_clock_ms() >= deadline_ms ||
        worker_.is_stopping()) {
      return done;
    }
    worker_.pause(state_.config.network.retry_backoff.first_ms);
  }
}

ToolResult<> GroupWorker::send_commit(const PartitionOffsets& offsets) {
  OffsetCommitRequest request;
  request.group_id = state_.config.group_id;
  if (membership_ != nullptr) {
    const MemberIdentity identity = membership_->identity();
    if (identity.epoch <= 0) {
      return tool_failure("org.apache.kafka.clients.consumer.CommitFailedException",
                          "The consumer is not part of an active group.");
    }
    request.member_id = identity.member_id;
    request.generation_id_or_member_epoch = identity.epoch;
    request.group_instance_id = state_.config.instance_id;
  }
  for (const auto& [name, position] : offsets) {
    if (request.topics.empty() || request.topics.back().name != name.topic) {
      request.topics.push_back({name.topic, {}, {}});
    }
    request.topics.back().partitions.push_back({name.partition, position.offset, position.epoch});
  }
  const auto response =
      TRY(coordinator_.ask<OffsetCommitResponse>(request, last_commit_version_with_names));
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      TRY(coordinator_.check(partition.error_code));
    }
  }
  return {};
}

}  // namespace kafka
