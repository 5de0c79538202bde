#include "labs/console/cluster/partition_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "labs/console/server/http.h"

namespace kraftlab::console {
namespace {

constexpr int16_t fetch_by_name = 12;  // later versions know a topic by its id
constexpr int32_t fetch_bytes_max = 1 << 20;

using Aborted = kafka::FetchResponse::AbortedTransaction;

// Walks over what one Fetch returned.
class FetchedRecords {
 public:
  explicit FetchedRecords(const kafka::FetchResponse::PartitionData& data) : data_(data) {
    if (data.aborted_transactions) {
      aborted_ = *data.aborted_transactions;
    }
    std::ranges::sort(aborted_, std::greater{}, &Aborted::first_offset);  // the next one is last
  }

  // Returns the offset to go on from; false in `wants_more` if visit() had enough.
  int64_t visit(int64_t from, int64_t to, const PartitionReader::Visit& visit, bool& wants_more) {
    int64_t next = from;
    const auto walked =
        kafka::for_each_batch(data_.records.bytes, [&](const kafka::BatchView& batch) {
          note_aborted(batch);
          wants_more = visit_batch(batch, from, to, visit);
          next = batch.next_offset();
          return wants_more && next < to;
        });
    if (!walked) {
      throw Refusal(502, "the records cannot be read: " + walked.error().message);
    }
    return next;
  }

 private:
  // A transaction is aborted from its first offset to its marker.
  void note_aborted(const kafka::BatchView& batch) {
    while (!aborted_.empty() && aborted_.back().first_offset <= batch.last_offset()) {
      producers_.insert(aborted_.back().producer_id);
      aborted_.pop_back();
    }
    if (batch.is_control()) {
      producers_.erase(batch.producer_id());
    }
  }

  bool visit_batch(const kafka::BatchView& batch, int64_t from, int64_t to,
                   const PartitionReader::Visit& visit) {
    FoundRecord found{
        .producer_id = batch.producer_id(),
        .transactional = batch.is_transactional(),
        .aborted = batch.is_transactional() && producers_.contains(batch.producer_id()),
        .is_marker = batch.is_control()};
    kafka::Result<> opened = reader_.open(batch);
    while (opened) {
      const auto more = reader_.next(found.record);
      if (!more) {
        opened = std::unexpected(more.error());
        break;
      }
      if (!*more || found.record.offset >= to) {
        return true;
      }
      if (found.record.offset >= from && !visit(found)) {
        return false;
      }
    }
    throw Refusal(502, fmt::format("the batch at offset {} cannot be read: {}", batch.base_offset(),
                                   opened.error().message));
  }

  const kafka::FetchResponse::PartitionData& data_;
  std::vector<Aborted> aborted_;
  std::set<int64_t> producers_;  // whose transaction here was aborted
  kafka::RecordReader reader_;
};

}  // namespace

Reply<kafka::FetchResponse> PartitionReader::fetch(int64_t from) {
  kafka::FetchRequest request{.max_bytes = fetch_bytes_max};
  request.isolation_level = from < bounds_.stable ? 1 : 0;
  auto& topic = request.topics.emplace_back();
  topic.topic = topic_;
  auto& partition = topic.partitions.emplace_back();
  partition.partition = partition_;
  partition.fetch_offset = from;
  partition.partition_max_bytes = fetch_bytes_max;
  auto reply = client_.ask<kafka::FetchResponse>(leader_, request, fetch_by_name);
  check(reply.message.error_code, "fetch");
  if (reply.message.responses.empty() || reply.message.responses[0].partitions.empty()) {
    throw Refusal(502, "the broker answered a fetch without the partition");
  }
  check(reply.message.responses[0].partitions[0].error_code,
        fmt::format("{}-{} at offset {}", topic_, partition_, from));
  return reply;
}

void PartitionReader::read(int64_t from, int64_t to, const Visit& visit) {
  const Visit wanted = [&](const FoundRecord& found) {
    return (found.is_marker && !has_markers_) || visit(found);
  };
  bool wants_more = true;
  while (wants_more && from < to) {
    const auto reply = fetch(from);
    FetchedRecords records(reply.message.responses[0].partitions[0]);
    const int64_t next = records.visit(from, to, wanted, wants_more);
    if (next <= from) {  // nothing is there now
      return;
    }
    from = next;
  }
}

}  // namespace kraftlab::console
