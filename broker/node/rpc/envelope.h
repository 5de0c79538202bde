// What an Envelope holds: a client's request, who asked, and the controller's answer (KIP-590).
//
// The principal is int16 version 0, then compact strings type and name, a flag for delegation
// tokens, tags: what Apache Kafka's default principal builder writes.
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
