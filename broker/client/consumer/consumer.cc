#include "broker/client/consumer/consumer.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kafka {

namespace {

// poll() waits this long at most, so that a tool notices a signal soon.
constexpr std::chrono::milliseconds poll_wait{100};
constexpr std::chrono::milliseconds first_positions_wait{1000};

}  // namespace

Consumer::Consumer(ConsumerConfig config, ConsumerSubscription subscription,
                   OnRebalance on_rebalance)
    : state_(std::move(config), std::move(subscription)),
      on_rebalance_(std::move(on_rebalance)),
      group_(state_) {
  const std::scoped_lock lock(state_.mutex);
  const ConsumerSubscription& wanted = state_.subscription;
  if (wanted.partition) {
    const auto partition = std::make_shared<AssignedPartition>();
    wanted.offset < 0 ? partition->reset(wanted.offset)
                      : partition->seek({wanted.offset, no_epoch});
    state_.partitions[{wanted.topic, *wanted.partition}] = partition;
  }
  state_.metadata.start(wanted.pattern ? std::nullopt : std::optional(wanted.topic),
                        state_.config.creates_topics || wanted.pattern,
                        [this](const auto& view) { update_view(view); });
}

Consumer::~Consumer() {
  state_.metadata.stop();  // Stop the metadata thread first, because it adds fetchers.
  group_.stop();
  for (const auto& [id, fetcher] : fetchers_) {
    fetcher->stop();
  }
}

void Consumer::update_view(const ToolResult<ClusterView>& view) {
  const std::scoped_lock lock(state_.mutex);
  const auto usable =
      view ? view->check_access(state_.subscription.topic) : std::unexpected(view.error());
  if (!usable) {
    state_.fail(usable.error());
    return;
  }
  state_.view = *view;
  for (const auto& [id, address] : view->brokers) {
    if (!fetchers_.contains(id)) {
      fetchers_[id] = std::make_unique<Fetcher>(state_, id);
    }
  }
  for (const auto& [name, partition] : state_.partitions) {
    if (view->leader_of(name).id < 0) {
      state_.metadata.request_update();
    }
  }
  state_.notify_all();
}

ToolResult<std::span<const ConsumedRecord>> Consumer::poll(int64_t records_max) {
  const auto deadline = std::chrono::steady_clock::now() + poll_wait;
  const auto count =
      static_cast<size_t>(std::min<int64_t>(records_max, state_.config.poll_records_max));
  Lock lock(state_.mutex);
  if (steady_clock_ms() - state_.last_poll_ms >= state_.config.poll_interval_max_ms) {
    state_.notify_all();  // A member that left after a poll timeout may now join again.
  }
  std::span<const ConsumedRecord> records;
  do {
    mark_processed();
    deliver_events(lock);
    state_.is_polling = true;
    records = state_.error ? records : take_records(count);
  } while (records.empty() && !state_.error &&
           state_.changed.wait_until(lock, deadline) != std::cv_status::timeout);
  state_.is_polling = false;
  state_.last_poll_ms = steady_clock_ms();
  if (records.empty() && state_.error) {
    return std::unexpected(*state_.error);
  }
  return records;
}

void Consumer::mark_processed() {
  for (const auto& [name, partition] : state_.partitions) {
    partition->processed = partition->position;
  }
}

void Consumer::deliver_events(Lock& lock) {
  while (!state_.events.empty()) {
    const RebalanceEvent event = std::move(state_.events.front());
    state_.events.pop_front();
    if (event.kind == RebalanceEvent::Kind::Revoking) {
      for (const TopicPartition& name : event.partitions) {
        const auto removed = state_.partitions.extract(name);
        if (removed && removed.mapped()->processed.offset >= 0) {
          state_.revoked_offsets[name] = removed.mapped()->processed;
        }
      }
      state_.notify_all();
    }
    if (on_rebalance_) {
      state_.is_polling = false;
      state_.last_poll_ms = steady_clock_ms();
      lock.unlock();  // The callback may block on stdout.
      on_rebalance_(event.kind == RebalanceEvent::Kind::Assigned, event.partitions);
      lock.lock();
    }
  }
}

// Returns the rest of the current partition's response, or else records of the next partition.
std::span<const ConsumedRecord> Consumer::take_records(size_t records_max) {
  auto& partitions = state_.partitions;
  auto next = partitions.begin();
  if (returned_ != nullptr) {
    next = returned_->taken < returned_->records.size()
               ? partitions.lower_bound(returned_->partition)
               : partitions.upper_bound(returned_->partition);
  }
  for (size_t i = 0; i < partitions.size(); ++i, ++next) {
    next = next == partitions.end() ? partitions.begin() : next;
    if (const auto records = take_from(*next->second, records_max); !records.empty()) {
      return records;
    }
  }
  return {};
}

std::span<const ConsumedRecord> Consumer::take_from(AssignedPartition& partition,
                                                    size_t records_max) {
  std::span<const ConsumedRecord> records;
  while (records.empty() && !partition.buffered.empty()) {
    returned_ = partition.buffered.front();
    records = std::span(returned_->records).subspan(returned_->taken);
    if (records.size() > records_max) {
      records = records.first(records_max);
      returned_->taken += records_max;
      // Apache Kafka's tools poll more records than they need and seek back, which drops the leader
      // epoch. This code imitates that.
      const bool seeks = std::cmp_less(records_max, state_.config.poll_records_max);
      partition.position = {records.back().offset + 1,
                            seeks ? no_epoch : records.back().leader_epoch};
      break;
    }
    returned_->taken += records.size();
    partition.position = returned_->next;
    partition.buffered.pop_front();
    state_.notify_all();
    if (returned_->error) {
      state_.fail(*returned_->error);
    }
  }
  return records;
}

void Consumer::give_back(const ConsumedRecord& record) {
  const std::scoped_lock lock(state_.mutex);
  const auto found = state_.partitions.find({std::string(record.topic), record.partition});
  if (found != state_.partitions.end() && found->second->position.offset > record.offset) {
    found->second->position = {record.offset, no_epoch};
  }
}

ToolResult<> Consumer::commit_after(const ConsumedRecord& record) {
  return group_.commit_and_wait(
      {{{std::string(record.topic), record.partition}, {record.offset + 1, record.leader_epoch}}});
}

void Consumer::close() {
  Lock lock(state_.mutex);
  // Wait for the first positions, so that the commit also covers partitions that were not read.
  state_.changed.wait_for(lock, first_positions_wait, [&] {
    return !state_.config.commits_automatically || state_.error ||
           std::ranges::all_of(state_.partitions, [](const auto& entry) {
             return entry.second->stage == AssignedPartition::Stage::Fetching;
           });
  });
  lock.unlock();
  group_.stop();
  lock.lock();
  mark_processed();
  deliver_events(lock);
  const PartitionSet owned = state_.assigned();
  lock.unlock();
  if (on_rebalance_ && !owned.empty()) {
    on_rebalance_(false, owned);
  }
  group_.close();
}

}  // namespace kafka
