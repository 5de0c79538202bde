#include "broker/core/share/share_partition.h"

#include <algorithm>
#include <iterator>

#include "broker/core/share/limits.h"

namespace kafka {

namespace {

// Whether a fetch may add records that were delivered `count` times. It lowers fetch.records_left if
// they failed often: each further failure halves the portion.
bool make_portion(int16_t count, int64_t first_portion, int32_t limit, Acquisition& fetch) {
  const int32_t often = std::max(2, (limit + 1) / 2);
  if (count < often) {
    return !fetch.retrying;
  }
  const bool last_delivery = count >= limit - 1;
  if (!fetch.acquired.empty()) {
    return fetch.retrying && !last_delivery;
  }
  const int64_t portion =
      last_delivery ? 1 : std::max<int64_t>(1, first_portion >> (count - often + 1));
  fetch.records_left = fetch.exact ? std::min(fetch.records_left, portion) : portion;
  fetch.retrying = fetch.exact = true;
  return true;
}

bool renews(const Acknowledgement& range) {
  return std::ranges::count(range.acknowledge_types, static_cast<int8_t>(AcknowledgeType::Renew)) >
         0;
}

}  // namespace

SharePartition::SharePartition(int64_t start_offset, std::span<const StateBatch> stored)
    : start_offset_(start_offset), end_offset_(start_offset) {
  for (const StateBatch& range : combine(stored, start_offset)) {
    extend_to(range.first_offset);
    Run& run = runs_[range.first_offset];
    run.state = static_cast<DeliveryState>(range.delivery_state);
    if (!run.is_finished() && run.state != DeliveryState::Archiving) {
      run.state = DeliveryState::Available;
    }
    run.delivery_count = range.delivery_count;
    run.portion = range.last_offset - range.first_offset + 1;
    end_offset_ = range.last_offset + 1;
  }
  tidy();
}

// ---- delivering

std::optional<int64_t> SharePartition::next_available(int64_t from,
                                                      const DeliverySettings& settings) const {
  for (auto run = run_at(from); run != runs_.end(); ++run) {
    if (run->second.state == DeliveryState::Available) {
      return std::max(from, run->first);
    }
  }
  const bool has_room = end_offset_ - start_offset_ < settings.record_locks_max;
  return has_room && from <= end_offset_ ? std::optional(end_offset_) : std::nullopt;
}

bool SharePartition::acquire(int64_t first, int64_t end, Acquisition& fetch,
                             const DeliverySettings& settings) {
  admit(end, fetch, settings);
  bool any = false;
  for (auto run = split_at(first), stop = split_at(end); run != stop; ++run) {
    if (run->second.state != DeliveryState::Available) {
      continue;
    }
    if ((fetch.exact && fetch.records_left <= 0) ||
        !make_portion(run->second.delivery_count, run->second.portion,
                      settings.delivery_count_limit, fetch)) {
      fetch.records_left = 0;
      break;
    }
    if (fetch.exact && end_of(run) - run->first > fetch.records_left) {
      split_at(run->first + fetch.records_left);
    }
    lock(run, !any, fetch, settings.lock_duration_ms);
    any = true;
  }
  return any;
}

// Takes the records below `end` in flight, as far as there is room for them.
void SharePartition::admit(int64_t end, const Acquisition& fetch,
                           const DeliverySettings& settings) {
  if (end_offset_ - start_offset_ < settings.record_locks_max) {
    const int64_t room = fetch.exact ? settings.record_locks_max : share_records_in_flight_max;
    extend_to(std::min(end, start_offset_ + room));
  }
}

void SharePartition::lock(Runs::iterator run, bool begins_batch, Acquisition& fetch,
                          int32_t duration_ms) {
  Run& records = run->second;
  records.state = DeliveryState::Acquired;
  records.delivery_count += 1;
  records.holder = fetch.member_id;
  records.locked_until_ms = fetch.now_ms + duration_ms;

  fetch.records_left -= end_of(run) - run->first;
  auto* last = fetch.acquired.empty() ? nullptr : &fetch.acquired.back();
  if (last != nullptr && last->last_offset + 1 == run->first &&
      last->delivery_count == records.delivery_count &&
      (fetch.exact || !begins_batch || run->first - last->first_offset < fetch.range_size)) {
    last->last_offset = end_of(run) - 1;
  } else {
    fetch.acquired.push_back({run->first, end_of(run) - 1, records.delivery_count});
  }
}

void SharePartition::finish(const Acquisition& fetch) {
  for (const auto& range : fetch.acquired) {
    if (range.delivery_count == 1) {
      const auto stop = split_at(range.last_offset + 1);
      for (auto run = split_at(range.first_offset); run != stop; ++run) {
        run->second.portion = range.last_offset - range.first_offset + 1;
      }
    }
  }
  tidy();
}

void SharePartition::archive(int64_t first, int64_t end) {
  if (first >= end) {
    return;
  }
  extend_to(end);
  for (auto run = split_at(first), stop = split_at(end); run != stop; ++run) {
    if (run->second.state == DeliveryState::Available) {
      settle(run->second, DeliveryState::Archived);
    }
  }
}

void SharePartition::advance_to(int64_t log_start_offset) {
  int64_t start = log_start_offset;
  for (auto run = runs_.begin(); run != runs_.end() && run->first < start; ++run) {
    start = run->second.state == DeliveryState::Archiving ? run->first : start;
  }
  if (start <= start_offset_) {
    return;
  }
  extend_to(start);
  const auto kept = split_at(start);
  runs_.erase(runs_.begin(), kept);
  changes_ += 1;
  tidy();
}

// ---- finishing

Result<> check_acknowledgements(std::span<const Acknowledgement> ranges, bool may_renew) {
  const auto highest =
      static_cast<int8_t>(may_renew ? AcknowledgeType::Renew : AcknowledgeType::Reject);
  int64_t last_offset = 0;
  for (const Acknowledgement& range : ranges) {
    const auto& types = range.acknowledge_types;
    if (range.first_offset < last_offset || range.first_offset > range.last_offset ||
        (types.size() != 1 && std::ssize(types) - 1 != range.last_offset - range.first_offset) ||
        std::ranges::any_of(types, [&](int8_t type) { return type < 0 || type > highest; })) {
      return fail(ErrorCode::InvalidRequest);
    }
    last_offset = range.last_offset;
  }
  return {};
}

Result<> SharePartition::acknowledge(std::string_view member_id,
                                     std::span<const Acknowledgement> ranges, int64_t now_ms,
                                     const DeliverySettings& settings) {
  int64_t last_offset = no_offset;
  for (const Acknowledgement& range : ranges) {
    TRY(check_holder(member_id, range));
    if (range.first_offset == last_offset && last_offset >= start_offset_) {
      return fail(ErrorCode::InvalidRecordState, "The request acknowledges an offset twice.");
    }
    if (!settings.may_renew && renews(range)) {
      return fail(ErrorCode::InvalidRecordState,
                  "Renewing acquisition locks is not enabled for the group.");
    }
    last_offset = range.last_offset;
  }
  for (const Acknowledgement& range : ranges) {
    const auto& types = range.acknowledge_types;
    for (int64_t offset = std::max(range.first_offset, start_offset_);
         offset <= range.last_offset;) {
      const bool one_type = types.size() == 1;
      const int64_t end = one_type ? range.last_offset + 1 : offset + 1;
      const int8_t type = types[one_type ? 0 : static_cast<size_t>(offset - range.first_offset)];
      apply(static_cast<AcknowledgeType>(type), offset, end, now_ms, settings);
      offset = end;
    }
  }
  tidy();
  return {};
}

// Offsets below the start offset are finished and forgotten. Anybody may acknowledge them again.
Result<> SharePartition::check_holder(std::string_view member_id,
                                      const Acknowledgement& range) const {
  if (range.last_offset >= end_offset_) {
    return fail(runs_.empty() ? ErrorCode::InvalidRecordState : ErrorCode::InvalidRequest,
                "The request acknowledges offsets that no member has acquired.");
  }
  for (auto run = run_at(range.first_offset); run != runs_.end() && run->first <= range.last_offset;
       ++run) {
    if (run->second.state != DeliveryState::Acquired) {
      return fail(ErrorCode::InvalidRecordState,
                  "The record is not acquired: it is finished, or its lock has expired.");
    }
    if (run->second.holder != member_id) {
      return fail(ErrorCode::InvalidRecordState, "Another member has acquired the record.");
    }
  }
  return {};
}

void SharePartition::apply(AcknowledgeType type, int64_t first, int64_t end, int64_t now_ms,
                           const DeliverySettings& settings) {
  for (auto run = split_at(first), stop = split_at(end); run != stop; ++run) {
    switch (type) {
      case AcknowledgeType::Accept:
        settle(run->second, DeliveryState::Acknowledged);
        break;
      case AcknowledgeType::Release:
        release(run->second, settings);
        break;
      case AcknowledgeType::Gap:
        settle(run->second, DeliveryState::Archived);
        break;
      case AcknowledgeType::Reject:
        give_up(run->second, DeadLetter::Cause::Rejected, settings);
        break;
      case AcknowledgeType::Renew:
        run->second.locked_until_ms = now_ms + settings.lock_duration_ms;
        break;
    }
  }
}

void SharePartition::release(Run& run, const DeliverySettings& settings) {
  const bool may_retry = run.delivery_count < settings.delivery_count_limit;
  if (may_retry) {
    settle(run, DeliveryState::Available);
  } else {
    give_up(run, DeadLetter::Cause::DeliveryLimit, settings);
  }
}

void SharePartition::give_up(Run& run, DeadLetter::Cause cause, const DeliverySettings& settings) {
  if (settings.dead_letter_topic.empty()) {
    return settle(run, DeliveryState::Archived);
  }
  settle(run, DeliveryState::Archiving);
  run.cause = cause;
}

void SharePartition::settle(Run& run, DeliveryState state) {
  run.state = state;
  run.cause.reset();
  run.holder.clear();
  run.locked_until_ms = no_deadline;
  run.change = changes_ + 1;  // tidy() counts it
}

void SharePartition::release_all_of(std::string_view member_id, const DeliverySettings& settings) {
  for (auto& [first, run] : runs_) {
    if (run.state == DeliveryState::Acquired && run.holder == member_id) {
      release(run, settings);
    }
  }
  tidy();
}

void SharePartition::expire_locks(int64_t now_ms, const DeliverySettings& settings) {
  for (auto& [first, run] : runs_) {
    if (run.locked_until_ms <= now_ms) {
      release(run, settings);
    }
  }
  tidy();
}

int64_t SharePartition::next_lock_expiry_ms() const {
  int64_t earliest = no_deadline;
  for (const auto& [first, run] : runs_) {
    earliest = std::min(earliest, run.locked_until_ms);
  }
  return earliest;
}

// ---- dead letters

std::vector<DeadLetter> SharePartition::due_dead_letters(const DeliverySettings& settings) const {
  std::vector<DeadLetter> due;
  for (auto at = runs_.begin(); at != runs_.end(); ++at) {
    const Run& run = at->second;
    if (run.state != DeliveryState::Archiving || run.change > stored_changes_) {
      continue;
    }
    // A new leader can only guess the cause.
    const DeadLetter::Cause cause = run.cause.value_or(
        run.delivery_count < settings.delivery_count_limit ? DeadLetter::Cause::Rejected
                                                           : DeadLetter::Cause::DeliveryLimit);
    for (int64_t offset = at->first; offset < end_of(at) && due.size() < dead_letters_at_once_max;
         ++offset) {
      due.push_back({offset, run.delivery_count, cause});
    }
  }
  return due;
}

void SharePartition::finish_archiving(std::span<const DeadLetter> letters) {
  for (const DeadLetter& letter : letters) {
    split_at(letter.offset + 1);
    settle(split_at(letter.offset)->second, DeliveryState::Archived);
  }
  tidy();
}

// ---- storing

SharePartition::Write SharePartition::next_write() const {
  Write write{.start_offset = start_offset_, .changes = changes_};
  int64_t finished = 0;
  for (auto at = runs_.begin(); at != runs_.end(); ++at) {
    const Run& run = at->second;
    finished += run.is_finished() ? end_of(at) - at->first : 0;
    if (run.change > stored_changes_) {
      const bool again = run.state == DeliveryState::Acquired;  // the change was its release
      write.batches.push_back({at->first, end_of(at) - 1,
                               static_cast<int8_t>(again ? DeliveryState::Available : run.state),
                               static_cast<int16_t>(run.delivery_count - (again ? 1 : 0))});
    }
  }
  write.finished_count = static_cast<int32_t>(std::min<int64_t>(finished, INT32_MAX));
  return write;
}

void SharePartition::stored(uint64_t changes_of_write) {
  stored_changes_ = changes_of_write;
  tidy();
}

// ---- runs

// Ends each operation: counts its change, joins equal neighbors, and moves the start offset.
void SharePartition::tidy() {
  for (auto at = runs_.begin(); at != runs_.end();) {
    Run& run = at->second;
    changes_ = std::max(changes_, run.change);
    run.change = run.change > stored_changes_ ? run.change : 0;
    const bool redundant =
        at == runs_.begin() ? run.is_finished() && run.change == 0 : run == std::prev(at)->second;
    at = redundant ? runs_.erase(at) : std::next(at);
  }
  start_offset_ = runs_.empty() ? end_offset_ : runs_.begin()->first;
}

int64_t SharePartition::end_of(Runs::const_iterator run) const {
  return ++run == runs_.end() ? end_offset_ : run->first;
}

// The run that contains `offset`, or the next one.
SharePartition::Runs::const_iterator SharePartition::run_at(int64_t offset) const {
  if (offset >= end_offset_) {
    return runs_.end();
  }
  return offset <= start_offset_ ? runs_.begin() : std::prev(runs_.upper_bound(offset));
}

// The same, after cutting off the part of the run below `offset`.
SharePartition::Runs::iterator SharePartition::split_at(int64_t offset) {
  const auto run = run_at(offset);
  return run == runs_.end() ? runs_.end()
                            : runs_.try_emplace(std::max(offset, run->first), run->second).first;
}

void SharePartition::extend_to(int64_t end) {
  if (end > end_offset_) {
    runs_.emplace(end_offset_, Run());
    end_offset_ = end;
  }
}

}  // namespace kafka
