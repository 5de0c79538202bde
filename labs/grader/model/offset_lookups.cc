#include "labs/grader/model/offset_lookups.h"

#include "labs/grader/model/history.h"
#include "protocol/api/02_list_offsets.h"

namespace kraftlab {

std::vector<OffsetLookup> offset_lookups(const Model& model) {
  std::vector<OffsetLookup> lookups;
  for (const Exchange& exchange : model.exchanges) {
    const auto response = response_in<kafka::ListOffsetsResponse>(exchange);
    if (!response) {
      continue;
    }
    for (const auto& topic : response->topics) {
      for (const auto& answer : topic.partitions) {
        lookups.push_back(
            {model.fact_of(exchange), topic.name, answer.partition_index, answer.offset});
        lookups.back().error = answer.error_code;
      }
    }
  }
  return lookups;
}

}  // namespace kraftlab
