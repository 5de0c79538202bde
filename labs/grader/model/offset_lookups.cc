#include "labs/grader/model/offset_lookups.h"

#include "labs/grader/model/history.h"
#include "protocol/api/02_list_offsets.h"

namespace kraftlab {
namespace {

bool asks_for_end(const kafka::ListOffsetsRequest& request, const OffsetLookup& lookup) {
  constexpr int64_t latest_timestamp = -1;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions) {
      if (topic.name == lookup.topic && asked.partition_index == lookup.partition) {
        return asked.timestamp == latest_timestamp;
      }
    }
  }
  return false;
}

}  // namespace

std::vector<OffsetLookup> offset_lookups(const Model& model) {
  std::vector<OffsetLookup> lookups;
  for (const Exchange& exchange : model.exchanges) {
    const auto response = response_in<kafka::ListOffsetsResponse>(exchange);
    const auto request = request_in<kafka::ListOffsetsRequest>(exchange);
    if (!response) {
      continue;
    }
    for (const auto& topic : response->topics) {
      for (const auto& answer : topic.partitions) {
        lookups.push_back(
            {model.fact_of(exchange), topic.name, answer.partition_index, answer.offset});
        lookups.back().error = answer.error_code;
        lookups.back().is_for_end = request && asks_for_end(*request, lookups.back());
        lookups.back().is_read_committed = request && request->isolation_level != 0;
      }
    }
  }
  return lookups;
}

}  // namespace kraftlab
