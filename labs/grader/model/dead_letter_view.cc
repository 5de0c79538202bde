#include "labs/grader/model/dead_letter_view.h"

#include <map>
#include <string_view>
#include <tuple>

#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab {

std::vector<QueueLetter> queue_letters_in(const kafka::FetchResponse& response) {
  std::vector<QueueLetter> letters;
  const auto take = [&](const kafka::RecordView& record) {
    std::map<std::string_view, std::string> headers;
    for (const kafka::RecordHeader& header : record.headers.to_vector()) {
      headers[header.key] = kafka::text_of(header.value.value_or(kafka::BytesView()));
    }
    letters.push_back({headers["__dlq.errors.offset"], headers["__dlq.errors.delivery.count"],
                       std::string(kafka::text_of(record.value.value_or(kafka::BytesView())))});
  };
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      // A response may end inside a batch. The batches before that one count.
      std::ignore = kafka::for_each_record(partition.records.bytes, take);
    }
  }
  return letters;
}

std::vector<QueueLetter> queue_letters_of(const Model& model, const Fetch& fetch) {
  const auto response = response_in<kafka::FetchResponse>(model.exchanges.at(fetch.frame - 1));
  return response ? queue_letters_in(*response) : std::vector<QueueLetter>();
}

}  // namespace kraftlab
