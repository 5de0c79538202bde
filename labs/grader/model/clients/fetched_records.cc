#include "labs/grader/model/clients/fetched_records.h"

#include <algorithm>

#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

// The next Fetch shows how far a long response reached at least: a consumer may discard its rest.
void settle_long_response(const Fetch& next, const Position& at, Fetched& got) {
  if (at.offset <= next.offset && next.offset <= at.unrecorded_to) {
    got.records.low += got.has_gaps ? 0 : next.offset - at.offset;
  }
}

void count_batches(const Fetch& fetch, const kafka::FetchResponse::PartitionData& response,
                   Position& at, Fetched& got) {
  // The producer id and the first offset of each aborted transaction.
  std::set<std::pair<int64_t, int64_t>> aborted;
  for (size_t i = 0; response.aborted_transactions && i < response.aborted_transactions->size();
       ++i) {
    const auto& one = (*response.aborted_transactions)[i];
    aborted.emplace(one.producer_id, one.first_offset);
  }
  bool is_cut = false;  // True if the recorded bytes end within the header of a batch.
  const auto walked = kafka::for_each_batch(response.records.bytes, [&](const auto& batch) {
    is_cut = batch.count() == 0 && fetch.bytes > int64_t{kafka::evidence::hole_head_bytes};
    if (is_cut || batch.next_offset() <= at.offset) {
      return;
    }
    const auto open = aborted.lower_bound({batch.producer_id(), 0});
    const bool is_aborted = open != aborted.end() && open->first == batch.producer_id() &&
                            open->second <= batch.last_offset();
    // A response begins with the whole batch that has the wanted offset.
    const int64_t first = std::max(batch.base_offset(), at.offset);
    const int64_t most = std::clamp<int64_t>(batch.count(), 0, batch.next_offset() - first);
    const int64_t least =
        std::clamp<int64_t>(batch.count() - (first - batch.base_offset()), 0, most);
    got.has_gaps |= batch.is_transactional() || least < batch.next_offset() - at.offset;
    at.offset = batch.next_offset();
    if (batch.is_control() && is_aborted) {
      aborted.erase(open);
    }
    got.markers += batch.is_control() ? 1 : 0;
    got.aborted += !batch.is_control() && is_aborted ? most : 0;
    got.records.low += batch.is_control() || is_aborted ? 0 : least;
    got.records.high += batch.is_control() || is_aborted ? 0 : most;
  });
  if (!walked || is_cut) {
    at.unrecorded_to = std::max({fetch.next, at.offset, is_cut ? fetch.high_watermark : 0});
    got.records.high += at.unrecorded_to - at.offset;
  }
}

}  // namespace

void Fetched::add(const Fetch& fetch, const kafka::FetchResponse::PartitionData& response,
                  int64_t whole_from_us) {
  first = first != nullptr ? first : &fetch;
  Position& at = positions[fetch.partition];
  if (at.unrecorded_to > 0 && at.last->arrived_us >= whole_from_us) {
    settle_long_response(fetch, at, *this);
  }
  at = {&fetch, fetch.offset};
  if (fetch.is_delivery()) {
    first_delivery = first_delivery != nullptr ? first_delivery : &fetch;
    delivery = &fetch;

    count_batches(fetch, response, at, *this);
  }
}

}  // namespace kraftlab
