#include "tests/unit/core/log/cleaning_fixture.h"

#include <algorithm>
#include <set>

namespace kafka {

CleaningFixture::CleaningFixture() {
  config_->compact = true;
  config_->retention_ms = -1;
}

void CleaningFixture::put(const std::vector<KeyedText>& records, Codec codec) {
  BatchBuilder builder(BatchFields{.codec = codec});
  for (const auto& [key, value] : records) {
    builder.add(now, bytes_of(key), value ? std::optional(bytes_of(*value)) : std::nullopt);
  }
  append(builder.build());
}

void CleaningFixture::begin_cleaning(int64_t wall_ms) {
  const int64_t stable_offset = value_of(log_->last_stable_offset(log_->log_end_offset()));
  const auto part = value_of(Cleaning::find_dirty_part(*log_, stable_offset, wall_ms));
  value_of(Cleaning::begin(*log_, part, settings_, {.steady = now, .wall = wall_ms}));
}

bool CleaningFixture::step(int64_t wall_ms) {
  const auto work = value_of(log_->cleaning()->next(wall_ms));
  if (work == nullptr) {
    Cleaning::finish(*log_);
    return false;
  }
  work->run(files_);
  value_of(log_->cleaning()->take(*work));
  return true;
}

void CleaningFixture::clean(int64_t wall_ms) {
  begin_cleaning(wall_ms);
  while (step(wall_ms)) {
  }
}

std::vector<std::string> CleaningFixture::records() {
  std::vector<std::string> found;
  const Bytes all = read_all();
  value_of(for_each_record(all, [&](const RecordView& record) {
    const std::string key(text_of(record.key.value_or(BytesView{})));
    found.push_back(record.value
                        ? fmt::format("{} {}={}", record.offset, key, text_of(*record.value))
                        : fmt::format("{} {}", record.offset, key));
  }));
  return found;
}

std::vector<int64_t> CleaningFixture::empty_batches() {
  std::vector<int64_t> found;
  const Bytes all = read_all();
  value_of(for_each_batch(all, [&](const BatchView& batch) {
    if (batch.count() == 0) {
      found.push_back(batch.base_offset());
    }
  }));
  return found;
}

std::map<std::string, std::string> CleaningFixture::table() {
  const int64_t end = value_of(log_->last_stable_offset(log_->log_end_offset()));
  auto aborted = value_of(log_->aborted_transactions(log_->log_start_offset(), end));
  std::ranges::sort(aborted, {}, &AbortedTransaction::first_offset);
  auto next_aborted = aborted.begin();
  std::set<int64_t> aborting;  // producers
  std::map<std::string, std::string> values;
  const Bytes all = read_all();
  value_of(for_each_batch(all, [&](const BatchView& batch) {
    for (; next_aborted != aborted.end() && next_aborted->first_offset <= batch.last_offset();
         ++next_aborted) {
      aborting.insert(next_aborted->producer_id);
    }
    if (batch.is_control()) {
      aborting.erase(batch.producer_id());
    } else if (batch.last_offset() < end &&
               !(batch.is_transactional() && aborting.contains(batch.producer_id()))) {
      apply(batch, values);
    }
  }));
  return values;
}

void CleaningFixture::apply(const BatchView& batch, std::map<std::string, std::string>& values) {
  value_of(for_each_record(batch.bytes(), [&](const RecordView& record) {
    const std::string key(text_of(record.key.value_or(BytesView{})));
    if (record.value) {
      values[key] = text_of(*record.value);
    } else {
      values.erase(key);
    }
  }));
}

}  // namespace kafka
