#include "tests/sim/committed_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/control_records.h"
#include "protocol/record_batch.h"
#include "tests/sim/aborted_filter.h"

namespace kafka::sim {

namespace {

constexpr int8_t read_committed = 1;

using AbortedTransactions = std::vector<FetchResponse::AbortedTransaction>;

}  // namespace

SimCommittedReader::SimCommittedReader(World& world, Wire& wire, Machine machine, std::string name,
                                       std::string topic, int32_t partitions,
                                       std::vector<int32_t> brokers, TransactionHistory& history)
    : SimClient(world, wire, machine, std::move(name), std::move(brokers)),
      topic_(std::move(topic)),
      history_(history) {
  for (int32_t index = 0; index < partitions; ++index) {
    readers_[index];
  }
}

void SimCommittedReader::start() {
  refresh([this] {
    for (const auto& [index, reader] : readers_) {
      poll(index);
    }
  });
}

bool SimCommittedReader::is_done() const {
  return std::ranges::all_of(readers_, [](const auto& entry) {
    return entry.second.high_watermark >= 0 && entry.second.position >= entry.second.high_watermark;
  });
}

std::string SimCommittedReader::state() const {
  std::string text;
  for (const auto& [index, reader] : readers_) {
    const PartitionView* view = partition(topic_, index);
    text +=
        fmt::format("{}-{} (leader {}) at {} of {}; ", topic_, index,
                    view == nullptr ? -1 : view->leader, reader.position, reader.high_watermark);
  }
  return text;
}

void SimCommittedReader::poll_later(int32_t index) {
  after(retry_ms, [this, index] { refresh([this, index] { poll(index); }); });
}

void SimCommittedReader::poll(int32_t index) {
  const PartitionView* view = partition(topic_, index);
  if (view == nullptr) {
    return poll_later(index);
  }
  FetchRequest request;
  request.max_wait_ms = 500;
  request.min_bytes = 1;
  request.max_bytes = 1 << 20;
  request.isolation_level = read_committed;
  FetchRequest::FetchTopic asked;
  asked.topic = topic_;
  asked.topic_id = topic(topic_)->id;
  FetchRequest::FetchPartition at;
  at.partition = index;
  at.current_leader_epoch = view->leader_epoch;
  at.fetch_offset = readers_[index].position;
  at.partition_max_bytes = static_cast<int32_t>(world_.between(200, 4096));
  asked.partitions.push_back(at);
  request.topics.push_back(std::move(asked));
  ask<FetchRequest, FetchResponse>(
      view->leader, request,
      [this, index](const Result<FetchResponse>& answer) { on_answer(index, answer); },
      fmt::format("fetch-{}", index));
}

void SimCommittedReader::on_answer(int32_t index, const Result<FetchResponse>& answer) {
  ErrorCode error = answer ? static_cast<ErrorCode>(answer->error_code) : answer.error().code;
  if (error == ErrorCode::None && answer->responses.empty()) {
    return poll(index);
  }
  if (error == ErrorCode::None) {
    const FetchResponse::PartitionData& data = answer->responses.front().partitions.front();
    error = static_cast<ErrorCode>(data.error_code);
    if (error == ErrorCode::None) {
      take(index, data);
      return poll(index);
    }
  }
  if (!is_retriable(error) || error == ErrorCode::OffsetOutOfRange) {
    unexpected_error("Fetch", error);
  }
  poll_later(index);
}

void SimCommittedReader::take(int32_t index, const FetchResponse::PartitionData& data) {
  Reader& reader = readers_[index];
  const PartitionId id{topic(topic_)->id, index};
  reader.high_watermark = std::max(reader.high_watermark, data.high_watermark);
  AbortedFilter aborted(data.aborted_transactions.value_or(AbortedTransactions{}));
  const int64_t asked = reader.position;
  const auto walked = for_each_batch(data.records.bytes, [&](const BatchView& batch) {
    if (batch.last_offset() >= data.last_stable_offset) {
      throw Violation(
          "reads end at the last stable offset",
          fmt::format("{}: {}-{} gave offset {} with the last stable offset at {}", name_, topic_,
                      index, batch.last_offset(), data.last_stable_offset));
    }
    if (!aborted.drops(batch)) {
      (void)for_each_record(batch.bytes(), [&](const RecordView& record) {
        if (record.offset >= asked) {
          history_.read(
              id, record.offset,
              {reinterpret_cast<const char*>(record.value->data()), record.value->size()});
        }
      });
    }
    reader.position = std::max(reader.position, batch.next_offset());
  });
  if (!walked) {
    throw Violation("records that can be read", fmt::format("{}: {}-{} at {}: {}", name_, topic_,
                                                            index, asked, walked.error().message));
  }
}

}  // namespace kafka::sim
