#include "labs/grader/story/packer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

// The batches of one partition, taken together.
struct BatchSum {
  explicit BatchSum(const kafka::Records& records) {
    (void)kafka::for_each_batch(records.bytes, [&](const kafka::BatchView& batch) {
      first = first.value_or(batch);
      count += batch.count();
    });
  }

  std::optional<kafka::BatchView> first;
  int64_t count = 0;
};

// Writes what the page draws of one message.
class BriefMessage {
 public:
  explicit BriefMessage(const MessageJson& messages) : messages_(messages) {}

  Json of(const kafka::ProduceRequest& request) {
    const auto& id = request.transactional_id;
    put(request.acks, id ? Json(*id) : Json());
    for (const auto& topic : request.topic_data) {
      add_topic(topic.name, topic.topic_id, topic.partition_data);
    }
    return std::move(list_);
  }

  Json of(const kafka::ProduceResponse& response) {
    for (const auto& topic : response.responses) {
      add_topic(topic.name, topic.topic_id, topic.partition_responses);
    }
    return std::move(list_);
  }

  Json of(const kafka::FetchRequest& request) {
    put(std::max(request.replica_id, request.replica_state.replica_id), request.max_wait_ms,
        request.min_bytes, request.max_bytes, request.isolation_level, request.session_id);
    for (const auto& topic : request.topics) {
      add_topic(topic.topic, topic.topic_id, topic.partitions);
    }
    return std::move(list_);
  }

  Json of(const kafka::FetchResponse& response) {
    put(response.error_code);
    for (const auto& topic : response.responses) {
      add_topic(topic.topic, topic.topic_id, topic.partitions);
    }
    return std::move(list_);
  }

 private:
  template <class... Items>
  void put(Items&&... items) {
    list_ = appended(std::move(list_), std::forward<Items>(items)...);
  }

  template <class Partitions>
  void add_topic(const std::string& name, const kafka::Uuid& id, const Partitions& partitions) {
    const std::string* known = name.empty() ? messages_.name_of(id.to_string()) : &name;
    const Json topic = known != nullptr ? Json(*known) : Json{{"topic_id", id.to_string()}};
    for (const auto& partition : partitions) {
      add(topic, partition);
    }
  }

  void add(const Json& topic, const kafka::ProduceRequest::PartitionProduceData& data) {
    const auto [batch, count] = BatchSum(data.records);
    put(topic, data.index, count);
    if (!batch) {
      put(-1, -1, -1, -1, nullptr, Json::array());
      return;
    }
    const auto codec = batch->codec();
    put(batch->producer_id(), batch->producer_epoch(), batch->base_sequence(),
        batch->base_timestamp(), codec ? kafka::name(*codec) : "unknown", records_json(*batch));
  }

  void add(const Json& topic, const kafka::ProduceResponse::PartitionProduceResponse& told) {
    put(topic, told.index, told.error_code, told.base_offset);
  }

  void add(const Json& topic, const kafka::FetchRequest::FetchPartition& wanted) {
    put(topic, wanted.partition, wanted.fetch_offset);
  }

  void add(const Json& topic, const kafka::FetchResponse::PartitionData& data) {
    if (data.records.bytes.empty() && data.error_code == 0) {
      return;
    }
    const auto [batch, count] = BatchSum(data.records);
    put(topic, data.partition_index, data.error_code, data.high_watermark,
        batch ? batch->base_offset() : 0, count);
  }

  const MessageJson& messages_;
  Json list_ = Json::array();
};

// Null if the body is not such a message.
template <class Message>
Json brief(const MessageJson& messages, const kafka::RequestHeader& header,
           std::span<const uint8_t> body) {
  if (header.api_key != static_cast<int16_t>(Message::key)) {
    return nullptr;
  }
  const auto message = kafka::decode<Message>(body, header.api_version);
  return message ? BriefMessage(messages).of(*message) : Json();
}

}  // namespace

Json Packer::gets(int64_t after_us, Json response) {
  return appended(Json::array(), after_us, std::move(response));
}

Json Packer::log(const kafka::evidence::Entry& entry, const kafka::evidence::LogState& state) {
  return appended(Json::array(), advance_to(entry.time_us),
                  kafka::evidence::node_of(entry.connection), state.partition.topic,
                  state.partition.partition, state.log_end_offset, state.high_watermark,
                  state.log_start_offset);
}

void Packer::forget(uint64_t connection) {
  auto sender = senders_.lower_bound({connection, INT16_MIN, INT16_MIN, ""});
  while (sender != senders_.end() && std::get<0>(sender->first) == connection) {
    sender = senders_.erase(sender);
  }
}

Json packed_request(const MessageJson& messages, const kafka::RequestHeader& header,
                    std::span<const uint8_t> body) {
  Json list = brief<kafka::ProduceRequest>(messages, header, body);
  if (list.is_null()) {
    list = brief<kafka::FetchRequest>(messages, header, body);
  }
  return list.is_null() ? messages.request(header, body) : std::move(list);
}

Json packed_response(const MessageJson& messages, const kafka::RequestHeader& header,
                     std::span<const uint8_t> body) {
  Json list = brief<kafka::ProduceResponse>(messages, header, body);
  if (list.is_null()) {
    list = brief<kafka::FetchResponse>(messages, header, body);
  }
  return list.is_null() ? messages.response(header, body) : std::move(list);
}

}  // namespace kraftlab
