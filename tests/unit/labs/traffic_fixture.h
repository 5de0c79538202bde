// The evidence of chosen requests, entry by entry, as a broker records it.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/record_batch.h"

namespace kraftlab {

// Clients with one client id, and the topic `orders`, which a Fetch names by its id.
class RecordedTraffic {
 public:
  using Entry = kafka::evidence::Entry;
  using Type = kafka::evidence::Type;

  std::vector<Entry> entries;
  int64_t now_us = 1000;
  uint64_t client = 1;  // its connection and its process
  int16_t error = 0;    // of the next requests
  int64_t timestamp_ms = 0;
  std::string client_id = "shop";
  std::map<int32_t, int64_t> log_ends;

  RecordedTraffic() { event(kafka::evidence::PartitionLayout{{"orders", 0}, id_, {1}, {0}}); }

  Entry& add(Type type, const std::string& text = "") {
    const auto process = static_cast<int32_t>(client);
    return entries.emplace_back(Entry{.type = type,
                                      .time_us = now_us += 10,
                                      .connection = client,
                                      .sequence = sent_[client] - 1,
                                      .text = text,
                                      .process = {process, process}});
  }
  void event(const kafka::evidence::State& state) {
    add(Type::Event, kafka::evidence::to_string(state));
  }

  void produce(const std::map<int32_t, int>& counts) {
    kafka::ProduceRequest request{.acks = -1, .topic_data = {{.name = "orders"}}};
    kafka::ProduceResponse response{.responses = {{.name = "orders"}}};
    for (const auto& [partition, count] : counts) {
      request.topic_data[0].partition_data.push_back({partition, batch(0, count)});
      auto& answers = response.responses[0].partition_responses;  // in another order
      answers.insert(answers.begin(), {partition, error, error == 0 ? log_ends[partition] : -1});
      log_ends[partition] += error == 0 ? count : 0;
    }
    exchange(request, response, 9);
  }

  void fetch(int32_t partition, int64_t offset, int count) {
    kafka::FetchRequest request{.topics = {{.topic_id = id_}}};
    request.topics[0].partitions.push_back({.partition = partition, .fetch_offset = offset});
    kafka::FetchResponse response{.responses = {{.topic_id = id_}}};
    response.responses[0].partitions.push_back({.partition_index = partition, .error_code = error});
    if (count > 0 && error == 0) {
      response.responses[0].partitions[0].records = batch(offset, count);
    }
    exchange(request, response, 13);
  }

  void commit(const std::string& group, int32_t partition, int64_t offset) {
    kafka::OffsetCommitRequest request{.group_id = group, .topics = {{.name = "orders"}}};
    request.topics[0].partitions.push_back({partition, offset});
    kafka::OffsetCommitResponse response{.topics = {{.name = "orders"}}};
    response.topics[0].partitions.push_back({partition, error});
    exchange(request, response, 7);
  }

  void look_up(const std::string& topic) {
    exchange(kafka::MetadataRequest{},
             kafka::MetadataResponse{.topics = {{.error_code = error, .name = topic}}}, 5);
  }

  Model model() const { return model_of({kafka::evidence::history_of(entries).value()}); }

 private:
  kafka::Records batch(int64_t base_offset, int count) {
    kafka::BatchBuilder builder;
    builder.fields().base_offset = base_offset;
    for (int i = 0; i < count; ++i) {
      builder.add(++timestamp_ms, std::nullopt, kafka::bytes_of("an order"));
    }
    return kafka::Records::of(builder.build());
  }

  template <class Request, class Response>
  void exchange(const Request& request, const Response& response, int16_t version) {
    if (sent_[client]++ == 0) {
      add(Type::Connection, "PLAINTEXT");
    }
    kafka::Writer asked;
    kafka::Writer answered;
    EXPECT_TRUE(kafka::encode_request_frame(
        {static_cast<int16_t>(Request::key), version, 1, client_id}, request, asked));
    EXPECT_TRUE(kafka::encode_response_frame(version, 1, response, answered));
    kafka::evidence::set_request(add(Type::Request),
                                 kafka::text_of(asked.bytes()).substr(kafka::frame_size_bytes));
    add(Type::Response).frame = kafka::text_of(answered.bytes()).substr(kafka::frame_size_bytes);
  }

  kafka::Uuid id_ = kafka::Uuid::parse("dGhpcyBpcyBhbiBpZCAhIQ").value();
  std::map<uint64_t, uint64_t> sent_;
};

}  // namespace kraftlab
