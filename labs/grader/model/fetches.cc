// The model's fetches: who got which offsets, and when.
#include <algorithm>
#include <tuple>

#include "labs/grader/model/parts.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

void take_fetched(Fetch& fetch, const kafka::FetchResponse::PartitionData& answer) {
  fetch.error = answer.error_code;
  fetch.high_watermark = answer.high_watermark;
  fetch.bytes = std::ssize(answer.records.bytes);
  const auto walked =
      kafka::for_each_batch(answer.records.bytes, [&](const kafka::BatchView& batch) {
        fetch.first = fetch.next == 0 ? std::max(batch.base_offset(), fetch.offset) : fetch.first;
        fetch.next = std::max(fetch.next, batch.next_offset());
      });
  // The evidence has only the beginning of a long response, so use an upper bound for its end.
  if (!walked) {
    fetch.next = std::max(
        fetch.next, fetch.is_read_committed ? answer.last_stable_offset : answer.high_watermark);
  }
}

}  // namespace

void read_fetches(Model& model) {
  using Place = std::pair<std::string, int32_t>;
  // A request of a fetch session names only the partitions whose offset has changed.
  std::map<uint64_t, std::map<Place, int64_t>> positions;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const kafka::FetchRequest& request,
                 const kafka::FetchResponse* response) {
        Fetch like{model.fact_of(exchange)};
        like.replica = std::max(request.replica_id, request.replica_state.replica_id);
        like.is_read_committed = request.isolation_level == 1;
        like.error = response != nullptr ? response->error_code : no_answer;
        like.throttle_ms = response != nullptr ? response->throttle_time_ms : 0;
        auto& position = positions[exchange.connection];
        std::map<Place, Fetch> found;
        const auto fetch_at = [&](const Place& place) -> Fetch& {
          std::tie(like.topic, like.partition) = place;
          like.offset = position[place];
          return found.try_emplace(place, like).first->second;
        };
        for (const auto& topic : request.topics) {
          for (const auto& asked : topic.partitions) {
            const Place place{model.topic_named(topic.topic, topic.topic_id), asked.partition};
            position[place] = asked.fetch_offset;
            fetch_at(place);
          }
        }
        for (size_t i = 0; response != nullptr && i < response->responses.size(); ++i) {
          const auto& topic = response->responses[i];
          const std::string name = model.topic_named(topic.topic, topic.topic_id);
          for (const auto& answer : topic.partitions) {
            take_fetched(fetch_at({name, answer.partition_index}), answer);
          }
        }
        if (found.empty() && like.throttle_ms > 0 && !position.empty()) {
          // A throttled response names no partition, so the first known one stands in.
          fetch_at(position.begin()->first);
        }
        for (auto& [place, fetch] : found) {
          model.fetches.push_back(std::move(fetch));
        }
      });
}

}  // namespace kraftlab
