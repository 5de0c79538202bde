#include "broker/client/consumer/fetcher.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/api/02_list_offsets.h"
#include "protocol/api/23_offset_for_leader_epoch.h"

namespace kafka {

namespace {

constexpr int16_t last_fetch_version_with_names = 12;
// The tool prints one response while the next one waits.
constexpr size_t buffered_responses_max = 2;

// Returns a topic's entry in a request, adding it if needed. Partitions must come grouped by topic.
template <class Topic>
Topic& entry_of(std::vector<Topic>& topics, std::string Topic::* name, const std::string& topic) {
  if (topics.empty() || topics.back().*name != topic) {
    topics.emplace_back().*name = topic;
  }
  return topics.back();
}

}  // namespace

Fetcher::Fetcher(ConsumerState& state, int32_t broker)
    : state_(state), broker_(broker), channel_(state.config.network, worker_, state.metadata) {
  state_.workers.push_back(&worker_);
  worker_.start([this] { step(); });
}

void Fetcher::step() {
  const Plan plan = make_plan();
  if (plan.resets.empty() && plan.validations.empty() && plan.fetches.empty()) {
    channel_.close_if_stale();
    worker_.wait_until(plan.retry_ms);
    return;
  }
  const auto done = !plan.resets.empty()        ? reset_positions(plan.resets)
                    : !plan.validations.empty() ? validate_positions(plan.validations)
                                                : fetch(plan.fetches, plan.retry_ms);
  if (done) {
    return;
  }
  state_.metadata.request_update();
  const std::scoped_lock lock(state_.mutex);
  if (!is_retriable(done.error())) {
    state_.fail(done.error());
  }
  for (const Tasks* tasks : {&plan.resets, &plan.validations, &plan.fetches}) {
    for (const auto& [name, task] : *tasks) {
      back_off(*task.partition);
    }
  }
}

Fetcher::Plan Fetcher::make_plan() {
  using enum AssignedPartition::Stage;
  const std::scoped_lock lock(state_.mutex);
  Plan plan;
  if (state_.error || !state_.view.brokers.contains(broker_)) {
    return plan;
  }
  address_ = state_.view.brokers.at(broker_);
  const int64_t now_ms = steady_clock_ms();
  bool is_full = false;
  for (const auto& [name, partition] : state_.partitions) {
    const PartitionLeader leader = state_.view.leader_of(name);
    const bool needs_validation =
        partition->fetch_position.epoch != no_epoch && leader.epoch > partition->validated_epoch;
    const bool uses_replica = partition->stage == Fetching && !needs_validation &&
                              now_ms < partition->preferred_until_ms &&
                              state_.view.brokers.contains(partition->preferred_replica);
    if (partition->stage == NeedsCommitted ||
        (uses_replica ? partition->preferred_replica : leader.id) != broker_) {
      continue;
    }
    if (partition->retry_ms > now_ms) {
      plan.retry_ms = std::min(plan.retry_ms, partition->retry_ms);
      continue;
    }
    is_full = is_full || partition->buffered.size() >= buffered_responses_max;
    Tasks& tasks = partition->stage == NeedsReset ? plan.resets
                   : needs_validation             ? plan.validations
                                                  : plan.fetches;
    tasks[name] = {partition, partition->fetch_position, partition->reset_timestamp, leader.epoch};
  }
  // Fetch nothing while one partition's buffer is full. A fetch for the others could wait at the
  // broker while that partition has more records.
  if (is_full) {
    plan.fetches.clear();
  }
  return plan;
}

ToolResult<> Fetcher::reset_positions(const Tasks& tasks) {
  ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = state_.config.reads_committed ? 1 : 0;
  request.timeout_ms = state_.config.network.request_timeout_ms;
  for (const auto& [name, task] : tasks) {
    entry_of(request.topics, &ListOffsetsRequest::ListOffsetsTopic::name, name.topic)
        .partitions.push_back({name.partition, task.leader_epoch, task.reset_timestamp});
  }
  const auto response = TRY(channel_.ask<ListOffsetsResponse>(address_, request));
  const std::scoped_lock lock(state_.mutex);
  for (const auto& topic : response.topics) {
    for (const auto& found : topic.partitions) {
      const TopicPartition name{topic.name, found.partition_index};
      AssignedPartition* partition = if_unchanged(name, tasks);
      if (partition == nullptr) {
        continue;
      }
      if (found.error_code != 0) {
        handle_error(name, *partition, found.error_code);
      } else if (found.offset >= 0) {
        partition->seek({found.offset, no_epoch});
      } else {
        back_off(*partition);  // With by_duration, no record may be recent enough yet.
      }
    }
  }
  state_.changed.notify_all();
  return {};
}

ToolResult<> Fetcher::validate_positions(const Tasks& tasks) {
  OffsetForLeaderEpochRequest request;
  request.replica_id = -1;
  for (const auto& [name, task] : tasks) {
    entry_of(request.topics, &OffsetForLeaderEpochRequest::OffsetForLeaderTopic::topic, name.topic)
        .partitions.push_back({name.partition, task.leader_epoch, task.position.epoch});
  }
  const auto response = TRY(channel_.ask<OffsetForLeaderEpochResponse>(address_, request));
  const std::scoped_lock lock(state_.mutex);
  for (const auto& topic : response.topics) {
    for (const auto& found : topic.partitions) {
      const TopicPartition name{topic.topic, found.partition};
      AssignedPartition* partition = if_unchanged(name, tasks);
      if (partition == nullptr) {
        continue;
      }
      if (found.error_code != 0) {
        handle_error(name, *partition, found.error_code);
      } else if (found.end_offset < partition->fetch_position.offset) {
        handle_lost_position(name, *partition, {found.end_offset, found.leader_epoch});
      } else {
        partition->validated_epoch = tasks.at(name).leader_epoch;
      }
    }
  }
  return {};
}

ToolResult<> Fetcher::fetch(const Tasks& tasks, int64_t retry_ms) {
  const ConsumerConfig& config = state_.config;
  FetchRequest request;
  // The broker must respond before another partition's retry is due.
  request.max_wait_ms = static_cast<int32_t>(
      std::clamp<int64_t>(retry_ms - steady_clock_ms(), 0, config.fetch_wait_max_ms));
  request.min_bytes = config.fetch_bytes_min;
  request.max_bytes = config.fetch_bytes_max;
  request.isolation_level = config.reads_committed ? 1 : 0;
  request.rack_id = config.rack.value_or("");
  // Rotate the partitions, because the broker fills fetch.max.bytes in the order of the request.
  auto next = std::next(tasks.begin(), static_cast<ptrdiff_t>(fetch_turn_++ % tasks.size()));
  for (size_t i = 0; i < tasks.size(); ++i, next = ++next == tasks.end() ? tasks.begin() : next) {
    const auto& [name, task] = *next;
    entry_of(request.topics, &FetchRequest::FetchTopic::topic, name.topic)
        .partitions.push_back({.partition = name.partition,
                               .current_leader_epoch = task.leader_epoch,
                               .fetch_offset = task.position.offset,
                               .partition_max_bytes = config.partition_bytes_max});
  }
  const auto response = TRY(channel_.ask<FetchResponse>(
      address_, request, last_fetch_version_with_names, request.max_wait_ms));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code));
  }
  for (const auto& topic : response.responses) {
    for (const auto& data : topic.partitions) {
      take({topic.topic, data.partition_index}, tasks, data);
    }
  }
  worker_.pause(response.throttle_time_ms);
  return {};
}

void Fetcher::take(const TopicPartition& name, const Tasks& tasks,
                   const FetchResponse::PartitionData& data) {
  const auto fetched = std::make_shared<FetchedRecords>();
  if (const auto task = tasks.find(name); task != tasks.end() && data.error_code == 0) {
    *fetched = {
        .partition = name, .next = task->second.position, .frame = channel_.link()->last_frame()};
    read_records(data, state_.config.checks_crcs, reader_, *fetched);
  }
  const std::scoped_lock lock(state_.mutex);
  AssignedPartition* partition = if_unchanged(name, tasks);
  if (partition == nullptr) {
    return;
  }
  if (data.error_code != 0) {
    handle_error(name, *partition, data.error_code);
    return;
  }
  if (fetched->next != partition->fetch_position || fetched->error) {
    partition->fetch_position = fetched->next;
    partition->validated_epoch = tasks.at(name).leader_epoch;
    partition->buffered.push_back(fetched);
    state_.changed.notify_all();
  }
  if (data.preferred_read_replica >= 0) {
    partition->preferred_replica = data.preferred_read_replica;
    partition->preferred_until_ms =
        add_sat(steady_clock_ms(), state_.config.network.metadata_age_max_ms);
    state_.notify_all();
  }
}

AssignedPartition* Fetcher::if_unchanged(const TopicPartition& name, const Tasks& tasks) {
  const auto task = tasks.find(name);
  const auto current = state_.partitions.find(name);
  const bool is_unchanged = task != tasks.end() && current != state_.partitions.end() &&
                            current->second == task->second.partition &&
                            current->second->fetch_position == task->second.position;
  return is_unchanged ? current->second.get() : nullptr;
}

void Fetcher::handle_error(const TopicPartition& name, AssignedPartition& partition, int16_t code) {
  const auto error = static_cast<ErrorCode>(code);
  if (error == ErrorCode::OffsetOutOfRange && state_.view.leader_of(name).id == broker_) {
    handle_lost_position(name, partition, {});
  } else if (error == ErrorCode::OffsetOutOfRange || error == ErrorCode::UnknownServerError ||
             (is_retriable(error) && error != ErrorCode::CorruptMessage)) {
    state_.metadata.request_update();
    back_off(partition);
  } else {
    state_.fail(topic_error(code, name.topic));
  }
}

// `log_end` is where the new leader's log diverges from what was read, if the leader knows that.
void Fetcher::handle_lost_position(const TopicPartition& name, AssignedPartition& partition,
                                   OffsetAndEpoch log_end) {
  if (!partition.buffered.empty()) {
    back_off(partition);  // The tool must consume the buffered records first.
    return;
  }
  const bool is_truncated = log_end.offset >= 0;
  const std::string what =
      is_truncated
          ? fmt::format(
                "Truncation detected for partition {} at offset {}: the first offset known "
                "to diverge is {}",
                to_string(name), partition.position.offset, log_end.offset)
          : fmt::format("Fetch position {} is out of range for partition {}",
                        partition.position.offset, to_string(name));
  if (state_.config.reset.kind == ResetPolicy::Kind::None) {
    state_.fail({is_truncated ? "org.apache.kafka.clients.consumer.LogTruncationException"
                              : "org.apache.kafka.clients.consumer.OffsetOutOfRangeException",
                 what,
                 {}});
    return;
  }
  warn_from_consumer(what + ", resetting offset");
  is_truncated ? partition.seek(log_end)
               : partition.reset(state_.config.reset.timestamp(wall_clock_ms()));
}

void Fetcher::back_off(AssignedPartition& partition) const {
  partition.retry_ms = add_sat(steady_clock_ms(), state_.config.network.retry_backoff.first_ms);
  if (std::exchange(partition.preferred_until_ms, 0) != 0) {
    state_.notify_all();  // Wake the leader's fetcher, which replaces the preferred replica's.
  }
}

}  // namespace kafka
