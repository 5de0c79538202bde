#include "labs/grader/story/traffic_model.h"

#include <map>
#include <string>
#include <utility>

#include "protocol/api/00_produce.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

bool fits_traffic_model(const kafka::ProduceRequest& request) {
  constexpr size_t bytes_max = kafka::evidence::whole_bytes_max;
  size_t bytes = 0;
  const auto count = [&](const kafka::RecordView& record) {
    bytes += sizeof(Record) + (record.key ? record.key->size() : 0) +
             (record.value ? record.value->size() : 0);
    return bytes <= bytes_max;
  };
  for (const auto& topic : request.topic_data) {
    for (const auto& data : topic.partition_data) {
      if (!kafka::for_each_record(data.records.bytes, count) || bytes > bytes_max) {
        return false;
      }
    }
  }
  return true;
}

}  // namespace

Model model_of_traffic(kafka::evidence::History seen) {
  // The bodies of large Produce requests by frame, which are set aside while the model is built.
  std::map<uint64_t, std::string> withheld;
  for (Exchange& exchange : seen.exchanges) {
    const auto request = request_in<kafka::ProduceRequest>(exchange);
    if (request && !fits_traffic_model(*request)) {
      withheld[exchange.frame].swap(exchange.request);
    }
  }
  Model model = model_of({std::move(seen)});
  for (auto& [frame, request] : withheld) {
    model.exchanges[frame - 1].request.swap(request);
  }
  return model;
}

}  // namespace kraftlab
