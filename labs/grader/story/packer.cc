#include "labs/grader/story/packer.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <utility>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

// A JSON list while it is written. Texts are JSON already.
class JsonList {
 public:
  explicit JsonList(std::string_view before = "") {
    text_.reserve(usual_bytes);
    text_.append(before) += '[';
  }

  template <class... Items>
  JsonList& add(const Items&... items) {
    ((separate(), put(items)), ...);
    return *this;
  }
  std::string finish() { return std::move(text_ += ']'); }

 private:
  static constexpr size_t usual_bytes = 128;

  void separate() {
    if (text_.back() != '[') {
      text_ += ',';
    }
  }
  void put(std::string_view json) { text_ += json; }
  void put(std::integral auto number) {
    std::array<char, 24> digits;
    text_.append(digits.begin(), std::to_chars(digits.begin(), digits.end(), number).ptr);
  }

  std::string text_;
};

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

  std::string of(const kafka::ProduceRequest& request) {
    const auto& id = request.transactional_id;
    list_.add(request.acks, id ? json_string(*id) : "null");
    for (const auto& topic : request.topic_data) {
      add_topic(topic.name, topic.topic_id, topic.partition_data);
    }
    return list_.finish();
  }

  std::string of(const kafka::ProduceResponse& response) {
    for (const auto& topic : response.responses) {
      add_topic(topic.name, topic.topic_id, topic.partition_responses);
    }
    return list_.finish();
  }

  std::string of(const kafka::FetchRequest& request) {
    list_.add(std::max(request.replica_id, request.replica_state.replica_id), request.max_wait_ms,
              request.min_bytes, request.max_bytes, request.isolation_level, request.session_id);
    for (const auto& topic : request.topics) {
      add_topic(topic.topic, topic.topic_id, topic.partitions);
    }
    return list_.finish();
  }

  std::string of(const kafka::FetchResponse& response) {
    list_.add(response.error_code);
    for (const auto& topic : response.responses) {
      add_topic(topic.topic, topic.topic_id, topic.partitions);
    }
    return list_.finish();
  }

 private:
  template <class Partitions>
  void add_topic(const std::string& name, const kafka::Uuid& id, const Partitions& partitions) {
    std::string topic = name.empty() ? messages_.name_of(id) : json_string(name);
    if (topic.empty()) {
      topic = R"({"topic_id":)" + json_string(id.to_string()) + "}";
    }
    for (const auto& partition : partitions) {
      add(topic, partition);
    }
  }

  void add(const std::string& topic, const kafka::ProduceRequest::PartitionProduceData& data) {
    const auto [batch, count] = BatchSum(data.records);
    list_.add(topic, data.index, count);
    if (!batch) {
      list_.add(-1, -1, -1, -1, "null", "[]");
      return;
    }
    const auto codec = batch->codec();
    list_.add(batch->producer_id(), batch->producer_epoch(), batch->base_sequence(),
              batch->base_timestamp(), json_string(codec ? kafka::name(*codec) : "unknown"),
              records_json(*batch));
  }

  void add(const std::string& topic, const kafka::ProduceResponse::PartitionProduceResponse& told) {
    list_.add(topic, told.index, told.error_code, told.base_offset);
  }

  void add(const std::string& topic, const kafka::FetchRequest::FetchPartition& wanted) {
    list_.add(topic, wanted.partition, wanted.fetch_offset);
  }

  void add(const std::string& topic, const kafka::FetchResponse::PartitionData& data) {
    if (data.records.bytes.empty() && data.error_code == 0) {
      return;
    }
    const auto [batch, count] = BatchSum(data.records);
    list_.add(topic, data.partition_index, data.error_code, data.high_watermark,
              batch ? batch->base_offset() : 0, count);
  }

  const MessageJson& messages_;
  JsonList list_;
};

// Empty if the body is not such a message.
template <class Message>
std::string brief(const MessageJson& messages, const kafka::RequestHeader& header,
                  std::span<const uint8_t> body) {
  if (header.api_key != static_cast<int16_t>(Message::key)) {
    return {};
  }
  const auto message = kafka::decode<Message>(body, header.api_version);
  return message ? BriefMessage(messages).of(*message) : std::string();
}

}  // namespace

std::string Packer::asks(int64_t time_us, uint64_t frame, const std::string& sender,
                         int32_t correlation_id, const std::string& request) {
  const int64_t since_us = time_us - std::exchange(time_us_, time_us);
  return JsonList(R"("asks":)").add(since_us, frame, sender, correlation_id, request).finish();
}

std::string Packer::gets(int64_t after_us, const std::string& response) {
  return JsonList(R"("gets":)").add(after_us, response).finish();
}

std::string Packer::log(const kafka::evidence::Entry& entry,
                        const kafka::evidence::LogState& state) {
  const int64_t since_us = entry.time_us - std::exchange(time_us_, entry.time_us);
  return JsonList(R"("log":)")
      .add(since_us, kafka::evidence::node_of(entry.connection), json_string(state.partition.topic),
           state.partition.partition, state.log_end_offset, state.high_watermark,
           state.log_start_offset)
      .finish();
}

void Packer::forget(uint64_t connection) {
  auto sender = senders_.lower_bound({connection, INT16_MIN, INT16_MIN, ""});
  while (sender != senders_.end() && std::get<0>(sender->first) == connection) {
    sender = senders_.erase(sender);
  }
}

std::string packed_request(const MessageJson& messages, const kafka::RequestHeader& header,
                           std::span<const uint8_t> body) {
  std::string list = brief<kafka::ProduceRequest>(messages, header, body);
  list += brief<kafka::FetchRequest>(messages, header, body);
  return list.empty() ? messages.request(header, body) : std::move(list);
}

std::string packed_response(const MessageJson& messages, const kafka::RequestHeader& header,
                            std::span<const uint8_t> body) {
  std::string list = brief<kafka::ProduceResponse>(messages, header, body);
  list += brief<kafka::FetchResponse>(messages, header, body);
  return list.empty() ? messages.response(header, body) : std::move(list);
}

}  // namespace kraftlab
