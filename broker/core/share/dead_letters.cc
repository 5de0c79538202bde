#include "broker/core/share/dead_letters.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "protocol/error.h"

namespace kafka {

namespace {

constexpr int dead_letter_attempts_max = 5;
constexpr int64_t dead_letter_first_backoff_ms = 1'000;

constexpr std::array<std::string_view, 6> dead_letter_header_names = {
    "__dlq.errors.topic", "__dlq.errors.partition",      "__dlq.errors.offset",
    "__dlq.errors.group", "__dlq.errors.delivery.count", "__dlq.errors.message"};

// Programs compare these texts, so they are Apache Kafka's.
std::string dead_letter_message(DeadLetter::Cause cause) {
  return cause == DeadLetter::Cause::Rejected ? "Offset rejected by client."
                                              : "Offset delivery count exceeded the threshold.";
}

// An upper bound of what a record adds to a batch.
size_t dead_letter_bytes_max(const RecordView& record, std::span<const RecordHeader> headers) {
  constexpr size_t varint_bytes_max = 5;
  size_t bytes = 7 * varint_bytes_max + record.key.value_or(BytesView()).size() +
                 record.value.value_or(BytesView()).size();
  for (const RecordHeader& header : headers) {
    bytes += 2 * varint_bytes_max + header.key.size() + header.value.value_or(BytesView()).size();
  }
  return bytes;
}

class DeadLetterPacker {
 public:
  DeadLetterPacker(std::span<const DeadLetter> letters, const DeadLetterTerms& terms)
      : left_(letters), terms_(terms) {}

  void add_copies_from(const BatchView& batch) {
    if (has_letter_below(batch.next_offset()) && !batch.is_control() &&
        reader_.open(batch, terms_.batch_bytes_max)) {
      RecordView record;
      while (has_letter_below(batch.next_offset()) && reader_.next(record).value_or(false)) {
        add_without_copies_below(record.offset);
        if (has_letter_below(record.offset + 1)) {
          add(record);
        }
      }
    }
    add_without_copies_below(batch.next_offset());
  }

  void add_without_copies_below(int64_t end) {
    while (has_letter_below(end)) {
      add({});
    }
  }

  bool empty() const { return builder_.empty(); }

  DeadLetterBatch finish() {
    const auto count = static_cast<size_t>(builder_.count());
    return {builder_.build(), count};
  }

 private:
  bool has_letter_below(int64_t end) const { return !left_.empty() && left_.front().offset < end; }

  // Adds the next letter with a copy of `record`, or ends the batch if it is full.
  void add(const RecordView& record) {
    const DeadLetter& letter = left_.front();
    const std::array<std::string, 6> values = {
        std::string(terms_.source_topic),      std::to_string(terms_.source_partition),
        std::to_string(letter.offset),         std::string(terms_.group_id),
        std::to_string(letter.delivery_count), dead_letter_message(letter.cause)};
    // A record that was a dead letter before loses the headers of that time.
    std::vector<RecordHeader> headers = record.headers.to_vector();
    std::erase_if(headers, [](const RecordHeader& header) {
      return std::ranges::count(dead_letter_header_names, header.key) > 0;
    });
    for (size_t i = 0; i < values.size(); ++i) {
      headers.push_back({dead_letter_header_names[i], kafka::bytes_of(values[i])});
    }
    if (!empty() &&
        builder_.size() + dead_letter_bytes_max(record, headers) > terms_.batch_bytes_max) {
      left_ = {};
      return;
    }
    builder_.add(terms_.timestamp_ms, record.key, record.value, headers);
    if (builder_.size() > terms_.batch_bytes_max) {  // Only the first letter can be this large.
      builder_.build();
      builder_.add(terms_.timestamp_ms, std::nullopt, std::nullopt,
                   std::span(headers).last(values.size()));
    }
    left_ = left_.subspan(1);
  }

  std::span<const DeadLetter> left_;
  const DeadLetterTerms& terms_;
  RecordReader reader_;
  BatchBuilder builder_;
};

}  // namespace

DeadLetterBatch build_dead_letters(std::span<const DeadLetter> letters, BytesView source,
                                   const DeadLetterTerms& terms) {
  DeadLetterPacker packer(letters, terms);
  const auto read =
      for_each_batch(source, [&](const BatchView& batch) { packer.add_copies_from(batch); });
  if (!read || packer.empty()) {
    packer.add_without_copies_below(INT64_MAX);
  }
  return packer.finish();
}

// BROKER_NOT_AVAILABLE means that the dead-letter partition has no leader at the moment.
std::optional<int64_t> dead_letter_backoff_ms(ErrorCode error, int failed_attempts) {
  const bool is_temporary = is_retriable(error) || error == ErrorCode::BrokerNotAvailable;
  if (!is_temporary || failed_attempts >= dead_letter_attempts_max) {
    return std::nullopt;
  }
  return dead_letter_first_backoff_ms << (failed_attempts - 1);
}

}  // namespace kafka
