// Packer: the entries that a long run consists of, in a fraction of their JSON. The console's page makes
// them objects again (labs/console/page/model/unpack.mjs), as run_entries.h describes them.
//
//   "asks": [time, frame, sender, correlation_id, request]     an exchange
//   "gets": [microseconds after its request, response]         its answer
//   "log":  [time, node, topic, partition, log_end, high_watermark, log_start]
//
// A time counts the microseconds since the time before it. A sender is what many exchanges have in
// common, from node to version: an object the first time, and then its number, from 0.
//
// A message is an object if it is whole. Of Produce and Fetch it is a list of what the page draws:
//
//   Produce  request   [acks, transactional_id, and for each partition: topic, index, count,
//                       producer_id, producer_epoch, sequence, time_ms, codec, records]
//            response  [for each partition: topic, index, error_code, base_offset]
//   Fetch    request   [replica_id, max_wait_ms, min_bytes, max_bytes, isolation_level, session_id,
//                       and for each partition: topic, index, fetch_offset]
//            response  [error_code, and for each partition with records or an error: topic, index,
//                       error_code, high_watermark, base_offset, count]
//
// A topic is its name, or {"topic_id"} where the name is unknown. The lists are flat because a browser
// pays for each list that it makes.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "broker/evidence/format.h"
#include "broker/evidence/state.h"
#include "labs/grader/story/message_json.h"

namespace kraftlab {

class Packer {
 public:
  // Each returns the list of its name. `sender()` makes the object of a sender that is new.
  template <class Sender>
  Json asks(const kafka::evidence::Entry& entry, uint64_t frame, const kafka::RequestHeader& header,
            Sender sender, Json request) {
    const auto [known, is_new] = senders_.try_emplace(
        {entry.connection, header.api_key, header.api_version, header.client_id.value_or("")},
        next_sender_);
    next_sender_ += is_new ? 1 : 0;
    return appended(Json::array(), advance_to(entry.time_us), frame,
                    is_new ? sender() : Json(known->second), header.correlation_id,
                    std::move(request));
  }
  static Json gets(int64_t after_us, Json response);
  Json log(const kafka::evidence::Entry& entry, const kafka::evidence::LogState& state);

  // A restarted broker gives the number of this connection to another peer.
  void forget(uint64_t connection);

 private:
  using SenderKey = std::tuple<uint64_t, int16_t, int16_t, std::string>;

  int64_t advance_to(int64_t time_us) { return time_us - std::exchange(time_us_, time_us); }

  std::map<SenderKey, size_t> senders_;
  size_t next_sender_ = 0;
  int64_t time_us_ = 0;
};

// A message as above: a list if it has one and can be read, else the whole object.
Json packed_request(const MessageJson& messages, const kafka::RequestHeader& header,
                    std::span<const uint8_t> body);
Json packed_response(const MessageJson& messages, const kafka::RequestHeader& header,
                     std::span<const uint8_t> body);

}  // namespace kraftlab
