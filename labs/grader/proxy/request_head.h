// What a proxy must know about a request to pass it on. A client and a broker may both be newer
// than kraftlab, so the API and its version may be unknown. Pure.
#pragma once

#include <cstdint>
#include <span>

#include "protocol/api_keys.h"
#include "protocol/result.h"

namespace kraftlab {

struct RequestHead {
  kafka::ApiKey key{};
  int16_t version = 0;
  int32_t correlation_id = 0;
  bool has_response = true;  // A Produce with acks=0 has no response.
};

// Decodes the start of a request. `frame` excludes the size prefix. Fails only if the frame is too
// short to be a request.
kafka::Result<RequestHead> read_request_head(std::span<const uint8_t> frame);

// True if protocol/api/ has no description of this API, or only of its earlier versions.
bool is_newer_than_known(kafka::ApiKey key, int16_t version);

}  // namespace kraftlab
