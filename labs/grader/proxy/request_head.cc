#include "labs/grader/proxy/request_head.h"

#include <utility>

#include "protocol/frame.h"

namespace kraftlab {
namespace {

// Returns whether a Produce request has acks=0. Reads only as far as `acks`, because a newer
// version may have changed the fields after it.
bool asks_for_no_acks(std::span<const uint8_t> frame) {
  constexpr int16_t transactional_id_since = 3;
  const auto request = kafka::decode_request_frame(frame);
  if (!request) {
    return false;
  }
  const int16_t version = request->header.api_version;
  kafka::Reader body(request->body);
  if (version >= transactional_id_since) {
    const int32_t length =
        body.string_length(kafka::api_info(kafka::ApiKey::Produce).flexible_in(version));
    body.take(length < 0 ? 0 : static_cast<size_t>(length));
  }
  const int16_t acks = body.int16();
  return body.ok() && acks == 0;
}

}  // namespace

kafka::Result<RequestHead> read_request_head(std::span<const uint8_t> frame) {
  kafka::Reader in(frame);
  RequestHead head;
  head.key = static_cast<kafka::ApiKey>(in.int16());
  head.version = in.int16();
  head.correlation_id = in.int32();
  if (!in.ok()) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest, "a request is shorter than its header");
  }
  head.has_response = head.key != kafka::ApiKey::Produce || !asks_for_no_acks(frame);
  return head;
}

bool is_newer_than_known(kafka::ApiKey key, int16_t version) {
  const kafka::ApiInfo* known = kafka::find_api(std::to_underlying(key));
  return known == nullptr || version > known->described.max;
}

}  // namespace kraftlab
