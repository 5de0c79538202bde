#include "labs/testing/stored_records.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/core/log/transaction_marker.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

// Reads all segments, and repeats that if the cleaner or retention replaced some meanwhile.
Result<std::string> whole_log_of(const std::filesystem::path& partition) {
  constexpr int tries_max = 20;
  for (int tries = 0; tries < tries_max; ++tries) {
    const auto segments = segments_in(partition);
    std::string log;
    for (const auto& segment : segments) {
      log += read_file(segment);
    }
    if (segments == segments_in(partition)) {
      return log;
    }
  }
  return refusal("the topic's segments change faster than they can be read", "ask again later");
}

}  // namespace

std::set<std::filesystem::path> segments_in(const std::filesystem::path& partition) {
  std::set<std::filesystem::path> segments;
  std::error_code error;  // its node may not have made the folder yet
  for (const auto& entry : std::filesystem::directory_iterator(partition, error)) {
    if (entry.path().extension() == ".log") {
      segments.insert(entry.path());
    }
  }
  return segments;
}

Result<> visit_stored_records(const std::filesystem::path& partition, int64_t start_offset,
                              const std::function<bool(int64_t offset)>& is_committed,
                              const StoredVisitor& visit) {
  const std::string log = TRY(whole_log_of(partition));
  // The batches that a consumer would read, by base offset.
  std::map<int64_t, kafka::BatchView> kept;
  // The batches of open transactions, by producer id.
  std::map<int64_t, std::vector<kafka::BatchView>> undecided;
  TRY(kafka::for_each_batch(kafka::bytes_of(log), [&](const kafka::BatchView& batch) {
    if (batch.is_control()) {
      const auto ended = undecided.extract(batch.producer_id());
      if (const auto marker = kafka::marker_in(batch); ended && marker && marker->commits) {
        for (const kafka::BatchView& one : ended.mapped()) {
          kept.emplace(one.base_offset(), one);
        }
      }
    } else if (batch.is_transactional()) {
      undecided[batch.producer_id()].push_back(batch);
    } else {
      kept.emplace(batch.base_offset(), batch);
    }
  }));
  for (const auto& [producer, batches] : undecided) {
    const bool commits = std::ranges::any_of(batches, is_committed, &kafka::BatchView::base_offset);
    for (size_t i = 0; commits && i < batches.size(); ++i) {
      kept.emplace(batches[i].base_offset(), batches[i]);
    }
  }
  for (const auto& [offset, batch] : kept) {
    TRY(kafka::for_each_record(batch.bytes(), [&](const kafka::RecordView& record) {
      if (record.offset >= start_offset) {
        visit(batch, record);
      }
    }));
  }
  return {};
}

}  // namespace kraftlab
