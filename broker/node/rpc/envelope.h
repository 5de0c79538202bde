// The contents of an Envelope (KIP-590): a client's request, its principal, and the controller's
// response.
//
// The principal has the format of Apache Kafka's default principal builder: an int16 version of 0,
// the type and the name as compact strings, a flag for delegation tokens, and tagged fields.
#pragma once

#include <cstdint>
#include <span>

#include "broker/io/request.h"
#include "protocol/api/58_envelope.h"
#include "protocol/frame.h"
#include "protocol/message.h"

namespace kafka {

// `frame` is a request's header and body.
EnvelopeRequest envelope_of(Bytes frame, const Caller& client);

Result<> deserialize_principal(std::span<const uint8_t> bytes, Caller& client);

// `answer` is a response's header and body.
template <class Response>
Result<Response> decode_answer(int16_t api_version, std::span<const uint8_t> answer) {
  const auto frame = TRY(decode_response_frame(answer, Response::key, api_version));
  return decode<Response>(frame.body, api_version);
}

}  // namespace kafka
