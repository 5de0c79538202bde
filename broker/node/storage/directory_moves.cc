#include "broker/node/storage/directory_moves.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"

namespace kafka {

struct DirectoryMoves::Copied {
  FutureReplica::Portion portion;
  Bytes bytes;
  Result<size_t> read = 0;
};

// --- which replicas move

Result<> DirectoryMoves::move(Partition& partition, Storage::Directory& to) {
  if (partition.log().broken()) {
    return fail(ErrorCode::KafkaStorageError,
                fmt::format("Partition {} is offline", to_string(partition.name())));
  }
  if (FutureReplica* future = partition.future()) {
    if (storage_.directory_of(future->log()) == &to) {
      return {};
    }
    log_info(log_manager_logger, "{} does not move to {} any more", to_string(partition.name()),
             future->log().directory());
    storage_.cancel_move(partition, now_ms_);
    end(partition);
  }
  const Storage::Directory* from = storage_.directory_of(partition);
  if (from == &to) {
    return {};
  }
  TRY(storage_.begin_move(partition, to, now_ms_));
  log_info(log_manager_logger, "{} moves from {} to {}", to_string(partition.name()),
           from == nullptr ? "" : from->files->path(), to.files->path());
  begin(partition);
  return {};
}

void DirectoryMoves::resume() {
  replicas_.for_each([&](const Partition& partition) {
    const FutureReplica* future = partition.future();
    if (future == nullptr) {
      return;
    }
    begin(partition);
    log_info(log_manager_logger, "{} continues its move to {}, {} records are left to copy",
             to_string(partition.name()), future->log().directory(), future->lag(partition.log()));
  });
}

void DirectoryMoves::begin(const Partition& partition) {
  moves_[partition.key()] = {.number = ++last_number_};
  make_ready(partition.key());
}

void DirectoryMoves::make_ready(const TopicIdPartition& partition) {
  if (const auto move = moves_.find(partition);
      move != moves_.end() && !std::exchange(move->second.is_ready, true)) {
    ready_.push_back(partition);
  }
}

// There is no future replica any more. The controller may have heard of it.
void DirectoryMoves::end(Partition& partition) {
  forget(partition.key());
  controller_.announce(partition);
}

void DirectoryMoves::on_assigned(const Partition& partition) {
  if (partition.future() != nullptr && partition.future()->announced &&
      controller_.knows(partition)) {
    make_ready(partition.key());
  }
}

void DirectoryMoves::on_failed_directory() {
  replicas_.for_each([&](Partition& partition) {
    const FutureReplica* future = partition.future();
    if (future == nullptr || (!partition.log().broken() && !future->log().broken())) {
      return;
    }
    log_warn(log_manager_logger, "{} does not move to {} any more: a log directory is offline",
             to_string(partition.name()), future->log().directory());
    partition.end_move();  // what is there may be of use when the original is not
    end(partition);
  });
}

// --- one step

void DirectoryMoves::finish_event() {
  while (!busy_ && !stopped_ && !ready_.empty()) {
    const TopicIdPartition key = ready_.front();
    ready_.pop_front();
    Partition* partition = replicas_.find(key.topic_id, key.partition);
    const auto move = moves_.find(key);
    if (partition == nullptr || partition->future() == nullptr || move == moves_.end()) {
      continue;
    }
    move->second.is_ready = false;
    note_outcome(*partition, step(*partition));
    if (!busy_ && !ready_.empty()) {
      timers_.run_at(now_ms_, now_ms_, [] {});  // the next step is an event of its own
    }
    return;
  }
}

void DirectoryMoves::note_outcome(const Partition& partition, const Result<>& outcome) {
  const auto move = moves_.find(partition.key());
  if (move == moves_.end()) {
    return;
  }
  const bool said = std::exchange(move->second.failing, !outcome);
  if (outcome) {
    return;
  }
  if (!said) {
    log_warn(log_manager_logger, "{} cannot be copied to another directory, retrying: {}",
             to_string(partition.name()), outcome.error().message);
  }
  wait(partition.key(), retry_ms);
}

void DirectoryMoves::wait(const TopicIdPartition& partition, int64_t for_ms) {
  timers_.run_at(now_ms_ + for_ms, now_ms_, [this, partition] { make_ready(partition); });
}

Result<> DirectoryMoves::step(Partition& partition) {
  FutureReplica& future = *partition.future();
  TRY(future.follow(partition.log(), now_ms_));
  if (future.unsynced_bytes() >= unsynced_bytes_max) {
    return sync(partition);
  }
  const auto has_everything = TRY(copy_rest(partition));
  if (!has_everything) {
    return copy(partition);
  }
  if (!std::exchange(future.was_synced, true)) {
    return sync(partition);
  }
  if (!std::exchange(future.announced, true)) {
    controller_.announce(partition);
    on_assigned(partition);  // in a cluster whose metadata has no directories
    return {};
  }
  return controller_.knows(partition) ? finish(partition) : Result<>{};
}

// What came since the last portion is copied in this event, so that nothing can come in between.
// True when the copy has everything now.
Result<bool> DirectoryMoves::copy_rest(Partition& partition) {
  Log& original = partition.log();
  FutureReplica& future = *partition.future();
  if (future.lag(original) == 0 || !future.was_at_end) {
    return future.lag(original) == 0;
  }
  auto rest = TRY(future.next(original, portion_bytes));
  if (rest.records.length >= portion_bytes) {
    return false;  // it had to wait for too long
  }
  Copied copied{.portion = std::move(rest), .bytes = {}};
  copied.bytes.resize(static_cast<size_t>(copied.portion.records.length));
  copied.read = files_.read_slice(copied.portion.records, copied.bytes);
  const Result<> appended = on_copied(partition, copied);
  const Result<> followed = appended ? future.follow(original, now_ms_) : appended;
  return followed ? Result<bool>(future.lag(original) == 0) : std::unexpected(followed.error());
}

void DirectoryMoves::run_on_disk(const Partition& partition, std::function<void()> job,
                                 std::function<Result<>(Partition&)> done) {
  busy_ = true;
  const TopicIdPartition key = partition.key();
  disk_.run(std::move(job), [this, key, number = moves_.at(key).number, done = std::move(done)] {
    busy_ = false;
    const auto move = moves_.find(key);
    Partition* same = replicas_.find(key.topic_id, key.partition);
    if (same == nullptr || move == moves_.end() || move->second.number != number) {
      return;
    }
    const Result<> outcome = done(*same);
    note_outcome(*same, outcome);
    if (outcome && !std::exchange(move->second.is_ready, true)) {
      ready_.push_front(key);  // it goes on until it has everything
    }
  });
}

Result<> DirectoryMoves::copy(Partition& partition) {
  if (replicas_.directory_quota().exceeded(now_ms_)) {
    wait(partition.key(), throttled_ms);
    return {};
  }
  auto portion = TRY(partition.future()->next(partition.log(), portion_bytes));
  auto copied = std::make_shared<Copied>(Copied{.portion = std::move(portion), .bytes = {}});
  const auto read = [this, copied] {
    copied->bytes.resize(static_cast<size_t>(copied->portion.records.length));
    copied->read = files_.read_slice(copied->portion.records, copied->bytes);
  };
  run_on_disk(partition, read,
              [this, copied](Partition& same) { return on_copied(same, *copied); });
  return {};
}

Result<> DirectoryMoves::on_copied(Partition& partition, const Copied& copied) {
  if (!copied.read) {
    return std::unexpected(copied.read.error());
  }
  if (!partition.future()->fits(copied.portion, partition.log())) {
    return {};  // one of the logs was cut meanwhile
  }
  FutureReplica& future = *partition.future();
  replicas_.directory_quota().record(static_cast<int64_t>(*copied.read), now_ms_);
  const Result<> appended = future.append(std::span(copied.bytes).first(*copied.read), now_ms_);
  future.was_at_end = appended && future.log().log_end_offset() >= copied.portion.log_end_offset;
  return appended;
}

Result<> DirectoryMoves::sync(Partition& partition) {
  auto flush = TRY(partition.future()->prepare_flush());
  auto job = std::make_shared<FlushJob>(std::move(flush));
  auto outcome = std::make_shared<Result<>>();
  run_on_disk(
      partition, [job, outcome] { *outcome = job->run(); },
      [job, outcome](Partition& same) {
        return same.future()->log().finish_flush(*job, *outcome);
      });
  return {};
}

// What the original had synced is synced in the copy before it goes.
Result<> DirectoryMoves::finish(Partition& partition) {
  Log& original = partition.log();
  FutureReplica& future = *partition.future();
  if (future.unsynced_bytes() > portion_bytes) {
    return sync(partition);
  }
  if (future.log().recovery_point() < original.recovery_point()) {
    TRY(future.log().flush());
  }
  TRY(storage_.finish_move(partition, now_ms_));
  forget(partition.key());
  log_info(log_manager_logger, "{} has moved to {}", to_string(partition.name()),
           partition.log().directory());
  return {};
}

}  // namespace kafka
