#include "broker/node/coordinators/coordinator_driver.h"

#include <algorithm>
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/share/state_shard.h"
#include "broker/core/txn/coordinator.h"
#include "broker/io/log_format.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/node/node.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

constexpr int32_t load_bytes = 4 << 20;  // read at one event while loading
constexpr size_t lingering_appends_max = 1'000;
constexpr size_t bytes_to_compress_max = 16 << 20;  // unless a batch may be larger

BatchFields fields_in(const std::optional<OpenTransaction>& transaction) {
  BatchFields fields;
  if (transaction) {
    fields.transactional = true;
    fields.producer_id = transaction->producer_id;
    fields.producer_epoch = transaction->producer_epoch;
    fields.base_sequence = 0;
  }
  return fields;
}

AppendTerms terms_of(const std::optional<OpenTransaction>& transaction) {
  return {.by_coordinator = true,
          .verified_only = transaction && transaction->verified_only,
          .verification = transaction ? transaction->verification : 0};
}

std::optional<int32_t> own_timeout_ms(const auto& /*record*/) {
  return std::nullopt;
}

// As in Apache Kafka, the write of a transaction's state has that transaction's timeout.
std::optional<int32_t> own_timeout_ms(const TransactionRecord& record) {
  return record.transaction ? std::optional(record.transaction->timeout_ms) : std::nullopt;
}

}  // namespace

template <class Shard>
void CoordinatorDriver<Shard>::run(Output output) {
  // An append that is committed at once leads to replies, and perhaps to further appends.
  while (!output.appends.empty() || !output.replies.empty()) {
    Output next;
    for (auto& reply : output.replies) {
      std::visit([&](auto& response) { node_.reply(reply.to, response); }, reply.response);
    }
    for (Append& append_wanted : output.appends) {
      append(std::move(append_wanted), next);
    }
    if constexpr (requires { output.topics_to_create; }) {
      create_internal_topics(node_, output.topics_to_create);
    }
    output = std::move(next);
  }
  if (StateLimit& limit = coordinator_.limit(); limit.take_warning()) {
    log_warn(Shard::logger,
             "The state of {} takes {} bytes, and its limit is {}. Requests that would add to it "
             "get COORDINATOR_NOT_AVAILABLE if their client has added much ({} so far). Nothing is "
             "deleted; delete the groups or stop the clients that you do not need.",
             Shard::internal_topic, limit.total_bytes(), limit.bytes_max(), limit.refusals());
  }
  arm();
}

// The records of a transaction need a batch of their own, so they do not linger.
template <class Shard>
void CoordinatorDriver<Shard>::append(Append append, Output& next) {
  const int32_t index = append.partition;
  const int64_t at_ms =
      now_ms_ + own_timeout_ms(append.records->front()).value_or(writes_.timeout_ms);
  deadlines_.insert(std::ranges::upper_bound(deadlines_, at_ms, {}, &WriteDeadline::at_ms),
                    {at_ms, index, append.token});
  if (writes_.linger_ms <= 0 || append.transaction) {
    write_lingering(index, next);
    write({&append, 1}, next);
    return;
  }
  Lingering& lingering =
      lingering_.try_emplace(index, Lingering{now_ms_ + writes_.linger_ms, {}}).first->second;
  lingering.appends.push_back(std::move(append));
  if (lingering.appends.size() == lingering_appends_max) {
    write_lingering(index, next);
  }
}

template <class Shard>
void CoordinatorDriver<Shard>::write_lingering(int32_t partition, Output& next) {
  if (auto lingering = lingering_.extract(partition)) {
    write(lingering.mapped().appends, next);
  }
}

// Appends of one partition and leader epoch, as one batch if they fit.
template <class Shard>
void CoordinatorDriver<Shard>::write(std::span<Append> appends, Output& next) {
  const Append& first = appends.front();
  const auto fail_all = [&](ErrorCode error) {
    for (const Append& append : appends) {
      coordinator_.appended(append, error, now_ms_, next);
    }
  };
  Partition* partition = replicas_.find(Shard::internal_topic, first.partition);
  if (partition == nullptr || !partition->is_leader() ||
      partition->leader_epoch() != first.leader_epoch) {
    return fail_all(ErrorCode::NotLeaderOrFollower);
  }
  std::vector<const Record*> records;
  for (const Append& append : appends) {
    for (const Record& record : *append.records) {
      records.push_back(&record);
    }
  }
  // All batches are encoded before the first is written, so a record that is too large writes none.
  std::vector<Bytes> batches;
  const auto bytes_max = static_cast<size_t>(partition->topic().config->max_message_bytes);
  if (!add_batches(first, records, appends.size() == 1 && first.is_divisible, bytes_max, batches)) {
    if (appends.size() == 1) {
      return fail_all(ErrorCode::MessageTooLarge);
    }
    write(appends.first(appends.size() / 2), next);
    return write(appends.subspan(appends.size() / 2), next);
  }
  int64_t end_offset = 0;
  for (Bytes& batch : batches) {
    const Result<AppendInfo> appended =
        partition->append_as_leader(batch, acks_all, now_ms_, terms_of(first.transaction));
    if (!appended) {
      log_error(Shard::logger, "Cannot append to {}: {}", to_string(partition->name()),
                appended.error().message);
      return fail_all(appended.error().code);
    }
    end_offset = appended->last_offset + 1;
  }
  for (Append& append : appends) {
    await_commit(std::move(append), *partition, end_offset, next);
  }
}

// Returns false if the records do not fit.
template <class Shard>
bool CoordinatorDriver<Shard>::add_batches(const Append& like,
                                           std::span<const Record* const> records, bool may_divide,
                                           size_t bytes_max, std::vector<Bytes>& batches) const {
  if (std::optional<Bytes> batch = batch_of(like, records, bytes_max)) {
    batches.push_back(std::move(*batch));
    return true;
  }
  const size_t half = records.size() / 2;
  return may_divide && half > 0 &&
         add_batches(like, records.first(half), true, bytes_max, batches) &&
         add_batches(like, records.subspan(half), true, bytes_max, batches);
}

// nullopt if the batch would be too large.
template <class Shard>
std::optional<Bytes> CoordinatorDriver<Shard>::batch_of(const Append& like,
                                                        std::span<const Record* const> records,
                                                        size_t bytes_max) const {
  BatchFields fields = fields_in(like.transaction);
  fields.codec = writes_.codec;
  const size_t plain_bytes_max =
      fields.codec == Codec::None ? bytes_max : std::max(bytes_max, bytes_to_compress_max);
  BatchBuilder builder(fields);
  for (const Record* record : records) {
    if (builder.size() > plain_bytes_max) {
      return std::nullopt;  // however many more there are
    }
    const KeyAndValue bytes = Shard::encode(*record);
    builder.add(now_ms_.wall, bytes.key,
                bytes.value ? std::optional<BytesView>(*bytes.value) : std::nullopt);
  }
  Bytes batch = builder.build();
  return batch.size() > bytes_max ? std::nullopt : std::optional(std::move(batch));
}

template <class Shard>
void CoordinatorDriver<Shard>::await_commit(Append append, const Partition& partition,
                                            int64_t end_offset, Output& next) {
  if (look_) {
    look_(append);
  }
  if (partition.high_watermark() >= end_offset) {
    coordinator_.appended(append, ErrorCode::None, now_ms_, next);
    return;
  }
  waiting_.push_back({std::move(append), end_offset});
}

template <class Shard>
void CoordinatorDriver<Shard>::advance_writes(Output& next) {
  for (auto each = lingering_.begin(); each != lingering_.end();) {
    const auto& [partition, lingering] = *each++;
    if (lingering.until_ms <= now_ms_) {
      write_lingering(partition, next);
    }
  }
  for (; !deadlines_.empty() && deadlines_.front().at_ms <= now_ms_; deadlines_.pop_front()) {
    coordinator_.timed_out(deadlines_.front().partition, deadlines_.front().token, now_ms_, next);
  }
}

template <class Shard>
void CoordinatorDriver<Shard>::on_marker(Partition& partition, int64_t marker_offset,
                                         int64_t producer_id, bool committed) {
  if (partition.topic().name != Shard::internal_topic) {
    return;
  }
  Append marker{.partition = partition.index(), .leader_epoch = partition.leader_epoch()};
  waiting_.push_back(
      {std::move(marker), marker_offset + 1, EndedTransaction{producer_id, committed}});
  on_moved(partition);
}

template <class Shard>
void CoordinatorDriver<Shard>::on_moved(Partition& partition) {
  if (partition.topic().name != Shard::internal_topic) {
    return;
  }
  const auto loading = loading_.find(partition.index());
  if (loading != loading_.end() && loading->second.is_read) {
    load_some(partition.index(), partition.leader_epoch());
  }
  if (waiting_.empty()) {
    return;
  }
  std::vector<Waiting> ready;
  std::erase_if(waiting_, [&](Waiting& waiting) {
    const bool over = waiting.append.partition == partition.index() &&
                      (partition.high_watermark() >= waiting.end_offset ||
                       partition.leader_epoch() != waiting.append.leader_epoch);
    if (over) {
      ready.push_back(std::move(waiting));
    }
    return over;
  });
  Output output;
  for (const Waiting& waiting : ready) {
    const bool committed = partition.leader_epoch() == waiting.append.leader_epoch &&
                           partition.high_watermark() >= waiting.end_offset;
    if (waiting.ended) {
      if (committed) {
        coordinator_.transaction_ended(partition.index(), waiting.ended->producer_id,
                                       waiting.ended->committed, now_ms_);
      }
      continue;
    }
    coordinator_.appended(waiting.append,
                          committed ? ErrorCode::None : ErrorCode::NotLeaderOrFollower, now_ms_,
                          output);
  }
  run(std::move(output));
}

template <class Shard>
void CoordinatorDriver<Shard>::on_role(Partition& partition) {
  if (partition.topic().name != Shard::internal_topic) {
    return;
  }
  if (!partition.is_leader()) {
    unload(partition.index());
  } else if (coordinator_.leader_epoch(partition.index()) != partition.leader_epoch()) {
    load(partition);
  }
}

template <class Shard>
void CoordinatorDriver<Shard>::on_removed(std::string_view topic, int32_t partition) {
  if (topic == Shard::internal_topic) {
    unload(partition);
  }
}

template <class Shard>
void CoordinatorDriver<Shard>::unload(int32_t partition) {
  loading_.erase(partition);
  lingering_.erase(partition);
  if (coordinator_.leader_epoch(partition) != -1) {
    Output output;
    coordinator_.unload(partition, output);
    run(std::move(output));
  }
}

// The coordinator reads its partition as the high watermark advances, and decides nothing before all
// of it is committed. The next leader may lack the last records of this log. So no client may learn
// of them yet, and no transaction may end because of them. (Apache Kafka's transaction coordinator
// sends the markers at once.)
//
// A new leader's high watermark may be behind an acknowledged commit until its followers have
// fetched, so reads wait, too. Below min.insync.replicas that wait has no end. The coordinator then
// answers reads from the records below the high watermark, as Apache Kafka's group coordinator does.
template <class Shard>
void CoordinatorDriver<Shard>::load(Partition& partition) {
  Output output;
  const int32_t epoch = partition.leader_epoch();
  lingering_.erase(partition.index());
  Shard& shard = coordinator_.begin_loading(partition.index(), epoch, output);
  loading_.insert_or_assign(
      partition.index(),
      Loading{.leader_epoch = epoch,
              .offset = partition.log().log_start_offset(),
              .loader = std::make_unique<CoordinatorLoader<Shard>>(shard, now_ms_)});
  run(std::move(output));
  load_some(partition.index(), epoch);
}

template <class Shard>
void CoordinatorDriver<Shard>::load_some(int32_t index, int32_t leader_epoch) {
  const auto found = loading_.find(index);
  Partition* partition = replicas_.find(Shard::internal_topic, index);
  if (found == loading_.end() || found->second.leader_epoch != leader_epoch ||
      partition == nullptr || !partition->is_leader()) {
    return;  // the leadership is over, or another one has begun
  }
  const Result<bool> more = load_step(*partition, found->second);
  if (!more) {
    log_error(Shard::logger, "Cannot load {}: {}; clients are told COORDINATOR_LOAD_IN_PROGRESS",
              to_string(partition->name()), more.error().message);
    loading_.erase(found);
    return;
  }
  found->second.is_read = !*more;
  if (*more) {
    timers_.run_at(now_ms_, now_ms_,
                   [this, index, leader_epoch] { load_some(index, leader_epoch); });
    return;
  }
  if (partition->high_watermark() < partition->log().log_end_offset()) {
    if (!partition->has_enough_replicas()) {
      coordinator_.allow_reads(index);
    }
    return;  // on_moved() continues
  }
  if (const auto unreadable = found->second.loader->counts().unreadable; unreadable > 0) {
    log_warn(Shard::logger, "{} records of {} cannot be read and were skipped", unreadable,
             to_string(partition->name()));
  }
  loading_.erase(found);
  coordinator_.finish_loading(index, now_ms_);
  arm();
}

// Reads the next part below the high watermark; true when there is more.
template <class Shard>
Result<bool> CoordinatorDriver<Shard>::load_step(Partition& partition, Loading& loading) {
  Log& log = partition.log();
  const int64_t end = partition.high_watermark();
  const auto bytes = TRY(log.read_bytes(loading.offset, load_bytes, end));
  if (bytes.empty()) {
    return false;
  }
  TRY(loading.loader->load(bytes));
  const auto walked = for_each_batch(bytes, [&](const BatchView& batch) {
    loading.offset = std::max(loading.offset, batch.next_offset());
  });
  if (!walked) {
    return std::unexpected(walked.error());
  }
  return loading.offset < end;
}

template <class Shard>
void CoordinatorDriver<Shard>::on_topics_deleted(const std::vector<DeletedTopicId>& topics) {
  Output output;
  coordinator_.topics_deleted(topics, output);
  run(std::move(output));
}

template <class Shard>
int64_t CoordinatorDriver<Shard>::next_deadline_ms() {
  while (!deadlines_.empty() &&
         !coordinator_.is_under_way(deadlines_.front().partition, deadlines_.front().token)) {
    deadlines_.pop_front();
  }
  int64_t next = deadlines_.empty() ? no_deadline : deadlines_.front().at_ms;
  for (const auto& [partition, lingering] : lingering_) {
    next = std::min(next, lingering.until_ms);
  }
  return std::min(next, coordinator_.next_deadline_ms());
}

// The timer moves only when an earlier deadline appears; a later one is found when it fires.
template <class Shard>
void CoordinatorDriver<Shard>::arm() {
  const int64_t next = next_deadline_ms();
  if (next >= timer_ms_) {
    return;
  }
  timers_.cancel(timer_);
  timer_ms_ = next;
  timer_ = timers_.run_at(next, now_ms_, [this] {
    timer_ms_ = INT64_MAX;
    Output output;
    coordinator_.advance(now_ms_, output);
    advance_writes(output);
    run(std::move(output));
  });
}

// Every coordinator of this broker.
template class CoordinatorDriver<GroupShard>;
template class CoordinatorDriver<TransactionShard>;
template class CoordinatorDriver<ShareStateShard>;

}  // namespace kafka
