// Rewrite: what a proxy must change in a broker's answers so that clients stay on it: the addresses
// that they are told to dial next, and the versions of requests that it could not read.
//
// Pure: bytes in, bytes out.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "protocol/api_keys.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kraftlab {

struct Advertised {
  std::string host;
  int32_t port = 0;
};

// Where clients are to find a broker that has this address. Empty: the addresses stay.
using AddressBook = std::function<Advertised(int32_t node, const Advertised& theirs)>;

// The answer (header and body) with every broker's address replaced; nothing when it may pass as it
// is. Fails when the answer cannot be read, unless its version is newer than kraftlab.
kafka::Result<std::optional<kafka::Bytes>> rewrite_answer(kafka::ApiKey key, int16_t version,
                                                          std::span<const uint8_t> frame,
                                                          const AddressBook& told);

// The response (header and body) to an ApiVersions request that is newer than kraftlab. As from a
// broker of Kafka 4.4, it has the error UNSUPPORTED_VERSION and the versions to retry with.
kafka::Bytes api_versions_refusal(int32_t correlation_id);

}  // namespace kraftlab
