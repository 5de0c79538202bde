// CoordinatorRuntime: what all coordinators have in common. A coordinator answers for some keys (group
// ids, transactional ids): those in the partitions of an internal topic that this broker leads. It
// has one shard for each of these partitions.
//
// When a coordinator moves, the leadership of a partition has moved:
//
//   old leader   unload()            clients that wait are told NOT_COORDINATOR; the shard is gone
//   new leader   begin_loading()     an empty shard; clients are told COORDINATOR_LOAD_IN_PROGRESS
//                CoordinatorLoader   applies every record of the partition to the shard
//                allow_reads()       only if its last records cannot be committed for now
//                finish_loading()    the shard answers
//
// A request that changes something:
//
//   a rule of the shard  --records-->  append to the partition  --high watermark-->  appended():
//   decides                                                                          apply, reply
//
// No client is told of a change that the next leader could not read: the reply waits for the high
// watermark. Apache Kafka's CoordinatorRuntime applies records before they are committed, and goes
// back to a snapshot if they are lost.
//
// Pure: node/coordinators/coordinator_driver.h appends, sends and keeps the time. Thread: the core
// thread.
// Note: notes/coordinators.md
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/check.h"
#include "broker/core/coordinator/partition_of_key.h"
#include "broker/core/coordinator/shard.h"
#include "protocol/result.h"

namespace kafka {

// What a request does with a shard. A request that needs the latest state counts as a write.
enum class ShardAccess { Write, Read };

template <class Shard>
class CoordinatorRuntime {
 public:
  using Output = typename Shard::Output;
  using Append = CoordinatorAppend<typename Shard::Record>;
  using Reply = typename Shard::Reply;
  using Decision = typename Shard::Decision;
  using NewShard = std::function<std::unique_ptr<Shard>()>;

  // `bytes_max` limits the state of all shards together (state_limit.h).
  explicit CoordinatorRuntime(
      size_t bytes_max, NewShard new_shard = [] { return std::make_unique<Shard>(); })
      : new_shard_(std::move(new_shard)), limit_(bytes_max) {}
  CoordinatorRuntime(const CoordinatorRuntime&) = delete;
  CoordinatorRuntime& operator=(const CoordinatorRuntime&) = delete;

  // ---- which partitions this broker leads
  // The internal topic's partition count, which decides the partition of each key.
  void set_partition_count(int32_t partitions) { partition_count_ = partitions; }
  int32_t partition_count() const { return partition_count_; }
  // Unloads the shard of an earlier leader epoch. Give the new shard to a CoordinatorLoader.
  Shard& begin_loading(int32_t partition, int32_t leader_epoch, Output& out);
  // The shard has every record below the high watermark. From now on it answers reads.
  void allow_reads(int32_t partition) { shards_.at(partition)->readable_ = true; }
  void finish_loading(int32_t partition, int64_t now_ms);
  void unload(int32_t partition, Output& out);
  // The epoch that a partition is loaded or loading for; -1: this broker does not lead it.
  int32_t leader_epoch(int32_t partition) const;
  const Shard* shard(int32_t partition) const;
  StateLimit& limit() { return limit_; }

  // ---- requests
  // The shard that answers for a key. NOT_COORDINATOR: this broker does not lead its partition.
  // COORDINATOR_LOAD_IN_PROGRESS: the partition is being read.
  Result<Shard*> shard_for(std::string_view key, ShardAccess access = ShardAccess::Write) const;
  // Appends the Decision that `rule(shard)` returns. Without a shard, it sends `refusal` with the
  // error in its response.
  template <class Rule>
  static Output decide(const Result<Shard*>& shard, Reply refusal, Rule&& rule);

  // ---- events
  // An append has passed the high watermark, or `error` says why it never will.
  void appended(const Append& append, ErrorCode error, TimeMs now_ms, Output& out);
  bool is_under_way(int32_t partition, uint64_t token) const;
  // An append has waited for too long. Its clients are told COORDINATOR_NOT_AVAILABLE; its records
  // stay in the log, and appended() still follows.
  void timed_out(int32_t partition, uint64_t token, TimeMs now_ms, Output& out);
  // The marker that ends a producer's transaction has passed the high watermark of a partition.
  void transaction_ended(int32_t partition, int64_t producer_id, bool committed, TimeMs now_ms);
  void topics_deleted(const std::vector<DeletedTopicId>& topics, Output& out);
  void advance(TimeMs now_ms, Output& out);
  // When to call advance(); INT64_MAX: never.
  int64_t next_deadline_ms() const;

 protected:
  const std::map<int32_t, std::unique_ptr<Shard>>& shards() const { return shards_; }
  template <class Function>
  void for_each_active(Function&& visit) const;

 private:
  const NewShard new_shard_;
  StateLimit limit_;
  std::map<int32_t, std::unique_ptr<Shard>> shards_;  // by partition
  int32_t partition_count_ = 0;
  uint64_t last_token_ = 0;
};

// ---- which partitions this broker leads

template <class Shard>
Shard& CoordinatorRuntime<Shard>::begin_loading(int32_t partition, int32_t leader_epoch,
                                                Output& out) {
  unload(partition, out);
  auto& shard = shards_[partition];
  shard = new_shard_();
  shard->partition_ = partition;
  shard->leader_epoch_ = leader_epoch;
  shard->last_token_ = &last_token_;
  shard->limit_ = &limit_;
  return *shard;
}

template <class Shard>
void CoordinatorRuntime<Shard>::finish_loading(int32_t partition, int64_t now_ms) {
  const auto at = shards_.find(partition);
  CHECK(at != shards_.end(), "partition {} is not being loaded", partition);
  at->second->active_ = true;
  at->second->activate(now_ms);
}

template <class Shard>
void CoordinatorRuntime<Shard>::unload(int32_t partition, Output& out) {
  const auto node = shards_.extract(partition);
  if (node.empty()) {
    return;
  }
  constexpr ErrorCode error = ErrorCode::NotCoordinator;
  Shard& shard = *node.mapped();
  shard.abandon(error, out);
  for (auto& [token, decision] : shard.under_way_) {
    if (decision.reply) {
      Shard::set_error(decision.reply->response, error);
      out.reply(std::move(*decision.reply));
    }
  }
}

template <class Shard>
int32_t CoordinatorRuntime<Shard>::leader_epoch(int32_t partition) const {
  const Shard* found = shard(partition);
  return found == nullptr ? -1 : found->leader_epoch();
}

template <class Shard>
const Shard* CoordinatorRuntime<Shard>::shard(int32_t partition) const {
  const auto at = shards_.find(partition);
  return at == shards_.end() ? nullptr : at->second.get();
}

// ---- requests

template <class Shard>
Result<Shard*> CoordinatorRuntime<Shard>::shard_for(std::string_view key,
                                                    ShardAccess access) const {
  const auto at =
      partition_count_ > 0 ? shards_.find(partition_of_key(key, partition_count_)) : shards_.end();
  if (at == shards_.end()) {
    return fail(ErrorCode::NotCoordinator);
  }
  if (!(access == ShardAccess::Read ? at->second->is_readable() : at->second->active())) {
    return fail(ErrorCode::CoordinatorLoadInProgress);
  }
  return at->second.get();
}

template <class Shard>
template <class Rule>
typename Shard::Output CoordinatorRuntime<Shard>::decide(const Result<Shard*>& shard, Reply refusal,
                                                         Rule&& rule) {
  Output out;
  if (shard) {
    (*shard)->append(rule(std::as_const(**shard)), out);
  } else {
    Shard::set_error(refusal.response, shard.error().code);
    out.reply(std::move(refusal));
  }
  return out;
}

// ---- events

template <class Shard>
void CoordinatorRuntime<Shard>::appended(const Append& append, ErrorCode error, TimeMs now_ms,
                                         Output& out) {
  const auto at = shards_.find(append.partition);
  if (at == shards_.end() || !at->second->under_way_.contains(append.token)) {
    return;  // unloaded in the meantime, and the client was told so
  }
  Shard& shard = *at->second;
  auto decision = std::move(shard.under_way_.extract(append.token).mapped());
  error = append_error_for_client(error, decision.too_large_error);
  if (error == ErrorCode::None) {
    for (const auto& record : *decision.records) {
      if (decision.transaction) {
        shard.apply_in_transaction(record, decision.transaction->producer_id, now_ms,
                                   decision.purpose);
      } else {
        shard.apply(record, now_ms, decision.purpose);
      }
    }
  }
  if (decision.reply) {
    if (error != ErrorCode::None) {
      Shard::set_error(decision.reply->response, error);
    }
    out.reply(std::move(*decision.reply));
  }
  shard.stored(decision.purpose, error, now_ms, out);
}

template <class Shard>
bool CoordinatorRuntime<Shard>::is_under_way(int32_t partition, uint64_t token) const {
  const Shard* found = shard(partition);
  return found != nullptr && found->under_way_.contains(token);
}

template <class Shard>
void CoordinatorRuntime<Shard>::timed_out(int32_t partition, uint64_t token, TimeMs now_ms,
                                          Output& out) {
  if (!is_under_way(partition, token)) {
    return;
  }
  Shard& shard = *shards_.at(partition);
  auto& decision = shard.under_way_.at(token);
  const ErrorCode error =
      append_error_for_client(ErrorCode::RequestTimedOut, decision.too_large_error);
  if (auto reply = std::exchange(decision.reply, std::nullopt)) {
    Shard::set_error(reply->response, error);
    out.reply(std::move(*reply));
  }
  shard.timed_out(decision.purpose, error, now_ms, out);
}

template <class Shard>
void CoordinatorRuntime<Shard>::transaction_ended(int32_t partition, int64_t producer_id,
                                                  bool committed, TimeMs now_ms) {
  const auto at = shards_.find(partition);
  if (at != shards_.end() && at->second->active()) {  // the loader reads the marker itself
    at->second->transaction_ended(producer_id, committed, now_ms);
  }
}

template <class Shard>
template <class Function>
void CoordinatorRuntime<Shard>::for_each_active(Function&& visit) const {
  for (const auto& [partition, shard] : shards_) {
    if (shard->active()) {
      visit(*shard);
    }
  }
}

template <class Shard>
void CoordinatorRuntime<Shard>::topics_deleted(const std::vector<DeletedTopicId>& topics,
                                               Output& out) {
  for_each_active([&](Shard& shard) { shard.topics_deleted(topics, out); });
}

template <class Shard>
void CoordinatorRuntime<Shard>::advance(TimeMs now_ms, Output& out) {
  for_each_active([&](Shard& shard) {
    if (shard.next_deadline_ms() <= now_ms) {
      shard.advance(now_ms, out);
    }
  });
}

template <class Shard>
int64_t CoordinatorRuntime<Shard>::next_deadline_ms() const {
  int64_t next = no_deadline;
  for_each_active([&](const Shard& shard) { next = std::min(next, shard.next_deadline_ms()); });
  return next;
}

}  // namespace kafka
