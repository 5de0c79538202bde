#include "broker/node/storage/log_cleaner.h"

#include <algorithm>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/core/log/cleaning.h"
#include "broker/io/log_format.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr int32_t portion_bytes_min = 64 << 10;
constexpr int32_t portion_bytes_max = 1 << 20;  // a larger one would delay the clients' work
constexpr int32_t pieces_per_second_min = 10;

}  // namespace

void LogCleaner::start() {
  if (config_.log_cleaner_enable) {
    started_with_ = settings();
    look_after(0);
  } else {
    idle_ms_ = INT64_MAX;
  }
}

LogCleaner::Settings LogCleaner::settings() const {
  return {.threads = config_.log_cleaner_threads,
          .backoff_ms = config_.log_cleaner_backoff_ms,
          .dedupe_buffer_size = config_.log_cleaner_dedupe_buffer_size,
          .io_buffer_size = config_.log_cleaner_io_buffer_size,
          .io_buffer_load_factor = config_.log_cleaner_io_buffer_load_factor,
          .io_max_bytes_per_second = config_.log_cleaner_io_max_bytes_per_second};
}

void LogCleaner::reconfigure() {
  if (!started_with_ || *started_with_ == settings()) {
    return;
  }
  started_with_ = settings();
  if (Partition* partition = replicas_.find(current_.topic_id, current_.partition)) {
    partition->log().stop_cleaning();
  }
  moved_bytes_ = 0;
  is_out_of_turn_ = false;
  if (timer_) {
    timers_.cancel(*timer_);
    look_after(0);
  }
}

// ---- Which log ----

void LogCleaner::end_round(int64_t delay_ms) {
  if (std::exchange(is_out_of_turn_, false)) {
    if (Partition* partition = replicas_.find(current_.topic_id, current_.partition)) {
      Storage::apply_retention(*partition, now_ms_);
    }
    look_after(std::max<int64_t>(next_look_ms_ - now_ms_, 0));
    return;
  }
  storage_.apply_retention(now_ms_, Storage::Retained::Compacted);
  look_after(delay_ms);
}

void LogCleaner::look_after(int64_t delay_ms) {
  next_look_ms_ = add_sat(now_ms_, delay_ms);
  is_waiting_ = true;
  timer_ = timers_.run_at(next_look_ms_, now_ms_, [this] { look(); });
}

void LogCleaner::look_at(Partition& partition) {
  if (!started_with_ || stopped_) {
    return;
  }
  Candidate own;
  if (config_.log_cleaner_threads > 0) {
    consider(partition, own);
  }
  if (own.partition == nullptr) {
    Storage::apply_retention(partition, now_ms_);
  } else if (is_waiting_ && timer_) {
    timers_.cancel(*timer_);
    is_out_of_turn_ = true;
    clean(partition);
  }
}

void LogCleaner::look() {
  if (stopped_) {
    return;
  }
  Candidate dirtiest;
  if (config_.log_cleaner_threads > 0) {
    replicas_.for_each([&](Partition& partition) { consider(partition, dirtiest); });
  }
  if (!dirtiest.is_waiting) {
    cleaned_in_cycle_.clear();
  }
  if (dirtiest.partition == nullptr) {
    idle_ms_ = now_ms_;
    end_round(std::max<int64_t>(config_.log_cleaner_backoff_ms, 1));
    return;
  }
  cleaned_in_cycle_.insert(dirtiest.partition->key());
  clean(*dirtiest.partition);
}

void LogCleaner::clean(Partition& partition) {
  is_waiting_ = false;
  if (const Result<> begun = begin(partition); !begun) {
    give_up(partition, begun.error());
    return;
  }
  step();
}

void LogCleaner::consider(Partition& partition, Candidate& dirtiest) {
  Log& log = partition.log();
  if (!log.may_be_cleaned()) {
    return;
  }
  const auto part = find_due(partition);
  if (!part) {
    log_error(log_cleaner_logger, "Cannot find out what to compact in {}: {}", log.directory(),
              part.error().message);
    log.mark_uncleanable();
    return;
  }
  const Candidate own{&partition, !cleaned_in_cycle_.contains(partition.key()), part->ratio()};
  if (part->dirty_bytes > 0 &&
      std::pair(own.is_waiting, own.ratio) > std::pair(dirtiest.is_waiting, dirtiest.ratio)) {
    dirtiest = own;
  }
}

// Without dirty bytes if nothing has to be done now. The last stable offset costs more than the high
// watermark: a log at rest would have to read what it knows of its producers.
Result<DirtyPart> LogCleaner::find_due(Partition& partition) {
  Log& log = partition.log();
  const double ratio_min = log.config().min_cleanable_dirty_ratio;
  const auto committed =
      TRY(Cleaning::find_dirty_part(log, partition.high_watermark(), now_ms_.wall));
  if (!committed.is_due(ratio_min)) {
    return DirtyPart{};
  }
  const auto stable_offset = TRY(partition.last_stable_offset());
  const auto stable = TRY(Cleaning::find_dirty_part(log, stable_offset, now_ms_.wall));
  return stable.is_due(ratio_min) ? stable : DirtyPart{};
}

Result<> LogCleaner::begin(Partition& partition) {
  Log& log = partition.log();
  current_ = partition.key();
  const auto part = TRY(find_due(partition));
  const CleaningSettings settings{
      .key_map_bytes_max = config_.log_cleaner_dedupe_buffer_size,
      .key_map_load_factor = config_.log_cleaner_io_buffer_load_factor,
      .portion_bytes =
          std::clamp(config_.log_cleaner_io_buffer_size / 2, portion_bytes_min, portion_bytes_max),
      .piece_bytes = static_cast<int32_t>(
          std::clamp<double>(config_.log_cleaner_io_max_bytes_per_second / pieces_per_second_min,
                             portion_bytes_min, CleaningSettings::piece_bytes_max)),
      .seed = {random_.next(), random_.next()}};
  began_ms_ = now_ms_;
  moved_bytes_ = 0;
  return Cleaning::begin(log, part, settings, now_ms_);
}

// ---- One piece after the other ----

void LogCleaner::step() {
  Partition* partition = replicas_.find(current_.topic_id, current_.partition);
  if (stopped_) {
    return;
  }
  if (partition == nullptr || partition->log().cleaning() == nullptr) {
    end_round(0);  // the log has ended the cleaning
    return;
  }
  const Result<bool> more = run_next(*partition);
  if (!more) {
    give_up(*partition, more.error());
  } else if (!*more) {
    finish(*partition);
  }
}

// False: all is done.
Result<bool> LogCleaner::run_next(Partition& partition) {
  const auto work = TRY(partition.log().cleaning()->next(now_ms_));
  if (work == nullptr) {
    return false;
  }
  timer_.reset();
  background_.run([this, work] { work->run(files_); }, [this, work] { on_done(*work); });
  return true;
}

void LogCleaner::on_done(CleaningWork& work) {
  Partition* partition = replicas_.find(current_.topic_id, current_.partition);
  Cleaning* cleaning = partition == nullptr ? nullptr : partition->log().cleaning();
  if (!stopped_ && cleaning != nullptr && cleaning->has_given(work)) {
    moved_bytes_ += work.read_bytes + work.written_bytes();
    if (const Result<> taken = cleaning->take(work); !taken) {
      give_up(*partition, taken.error());
      return;
    }
  }
  timer_ = timers_.run_at(now_ms_ + pause_ms(), now_ms_, [this] { step(); });
}

// How long to wait until no more than log.cleaner.io.max.bytes.per.second were moved.
int64_t LogCleaner::pause_ms() const {
  const double allowed_ms = static_cast<double>(moved_bytes_) * 1000 /
                            std::max(config_.log_cleaner_io_max_bytes_per_second, 1.0);
  constexpr double pause_ms_max = 60'000;  // the log may have ended the cleaning meanwhile
  return static_cast<int64_t>(
      std::clamp(allowed_ms - static_cast<double>(now_ms_ - began_ms_), 0.0, pause_ms_max));
}

// ---- The end ----

void LogCleaner::finish(Partition& partition) {
  Log& log = partition.log();
  const Cleaning& cleaning = *log.cleaning();
  const int64_t before = cleaning.bytes_before();
  const int64_t after = cleaning.bytes_after();
  const int64_t first_dirty = cleaning.first_dirty();
  Cleaning::finish(log);
  log_info(log_cleaner_logger, "Compacted {}: {} bytes became {} (dirty section = [{}, {}))",
           to_string(partition.name()), before, after, first_dirty, log.cleaned_to());
  if (const Result<> written = storage_.write_cleaner_offsets(); !written) {
    log_error(log_cleaner_logger, "Cannot write cleaner-offset-checkpoint: {}",
              written.error().message);
  }
  partition.note_moved();
  end_round(0);
}

// A full disk may have space later. What is wrong with the records stays wrong.
void LogCleaner::give_up(Partition& partition, const Error& why) {
  const bool may_pass = why.code == ErrorCode::KafkaStorageError;
  log_warn(log_cleaner_logger, "{} was not compacted{}: {}", to_string(partition.name()),
           may_pass ? ", and the cleaner will retry" : " and will not be until the broker restarts",
           why.message);
  partition.log().stop_cleaning();
  if (!may_pass) {
    partition.log().mark_uncleanable();
  }
  end_round(std::max<int64_t>(config_.log_cleaner_backoff_ms, 1));
}

}  // namespace kafka
