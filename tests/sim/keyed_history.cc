#include "tests/sim/keyed_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/core/log/transaction_marker.h"

namespace kafka::sim {

namespace {

// Of records and markers.
std::set<int64_t> offsets_in(BytesView batches) {
  std::set<int64_t> offsets;
  (void)for_each_record(batches, [&](const RecordView& record) { offsets.insert(record.offset); });
  (void)for_each_batch(batches, [&](const BatchView& batch) {
    if (marker_in(batch)) {
      offsets.insert(batch.base_offset());
    }
  });
  return offsets;
}

}  // namespace

KeyedHistory::Record KeyedHistory::record_of(const RecordView& record) {
  Record copy{.key = std::string(text_of(record.key.value_or(BytesView{}))), .value = {}};
  if (record.value) {
    copy.value = text_of(*record.value);
  }
  return copy;
}

void KeyedHistory::add(const BatchView& committed) {
  if (const auto marker = marker_in(committed)) {
    std::vector<int64_t>& offsets = ended_[committed.base_offset()];
    offsets.swap(open_[committed.producer_id()]);
    for (const int64_t offset : offsets) {
      settle(offset, marker->commits ? State::Committed : State::Aborted);
    }
  }
  (void)for_each_record(committed.bytes(), [&](const RecordView& record) {
    records_[record.offset] = record_of(record);
    if (committed.is_transactional()) {
      open_[committed.producer_id()].push_back(record.offset);
    } else {
      settle(record.offset, State::Committed);
    }
  });
}

void KeyedHistory::settle(int64_t offset, State state) {
  Record& record = records_.at(offset);
  record.state = state;
  Key& key = keys_[record.key];
  if (state == State::Committed) {
    key.last = std::max(key.last, offset);
  }
}

std::string KeyedHistory::find_changed(BytesView batches) const {
  std::string wrong;
  (void)for_each_record(batches, [&](const RecordView& view) {
    const Record found = record_of(view);
    const auto known = records_.find(view.offset);
    if (known == records_.end() || known->second.key != found.key ||
        known->second.value != found.value) {
      wrong = fmt::format("the record at {} was another one", view.offset);
    }
  });
  return wrong;
}

std::string KeyedHistory::find_missing(BytesView batches, int64_t from, int64_t to) const {
  const std::set<int64_t> present = offsets_in(batches);
  for (const auto& [name, key] : keys_) {
    if (key.is_certain() && from <= key.last && key.last < to && records_.at(key.last).value &&
        !present.contains(key.last)) {
      return fmt::format("the one at {} is missing", key.last);
    }
  }
  return {};
}

// A key whose last record is not below `end` may have any earlier value, or none.
std::string KeyedHistory::find_wrong_value(BytesView batches, int64_t end) const {
  std::vector<int64_t> delivered;
  (void)for_each_record(batches, [&](const RecordView& view) { delivered.push_back(view.offset); });
  std::map<std::string, int64_t> values;  // the offset of each key's value
  for (const int64_t offset : delivered) {
    const Record& record = records_.at(offset);
    if (record.state == State::Aborted && offset > keys_.at(record.key).uncertain_to) {
      return fmt::format("it delivers the aborted record at {}", offset);
    }
    if (record.state == State::Committed) {
      values[record.key] = record.value ? offset : -1;
    }
  }
  for (const auto& [name, key] : keys_) {
    if (!key.is_certain() || key.last >= end) {
      continue;
    }
    const int64_t read = values.contains(name) ? values.at(name) : -1;
    const bool is_deleted = !records_.at(key.last).value;
    if (read != (is_deleted ? -1 : key.last)) {
      return fmt::format("the key that was {} at {} has {}", is_deleted ? "deleted" : "written",
                         key.last, read < 0 ? "no value" : fmt::format("the value of {}", read));
    }
  }
  return {};
}

bool KeyedHistory::note_missed(BytesView batches, int64_t from, int64_t to) {
  const std::set<int64_t> present = offsets_in(batches);
  const auto is_missed = [&](int64_t offset) {
    return from <= offset && offset < to && !present.contains(offset);
  };
  bool has_missed = false;
  const auto doubt = [&](int64_t offset) {
    Key& key = keys_.at(records_.at(offset).key);
    key.uncertain_to = std::max(key.uncertain_to, offset);
    has_missed = true;
  };
  for (const int64_t offset : present) {
    const auto record = records_.find(offset);
    const auto key = record == records_.end() ? keys_.end() : keys_.find(record->second.key);
    if (key != keys_.end() && offset < key->second.last && is_missed(key->second.last) &&
        !records_.at(key->second.last).value) {
      doubt(key->second.last);
    }
  }
  for (const auto& [marker, offsets] : ended_) {
    if (is_missed(marker) &&
        std::ranges::any_of(offsets, [&](int64_t offset) { return present.contains(offset); })) {
      std::ranges::for_each(offsets, doubt);
    }
  }
  return has_missed;
}

}  // namespace kafka::sim
