// Redaction: removes credentials from frames before they are recorded.
//
//   secret settings, and errors that may quote them   AlterConfigs, IncrementalAlterConfigs,
//                                                     CreateTopics
//   SASL messages                                     SaslAuthenticate, and the bare frames after
//                                                     SaslHandshake v0
//   salts and salted passwords                        AlterUserScramCredentials
//   HMACs                                             the four requests for delegation tokens
//   metadata records with any of these; snapshots     Fetch, FetchSnapshot
//
// A secret field is replaced with "[hidden]", also inside an Envelope. Secret records are replaced
// with zeros. A frame that could hold a credential is zeroed entirely if it cannot be decoded or is
// longer than whole_bytes_max. Records of other topics stay unchanged.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "broker/evidence/format.h"
#include "protocol/api_keys.h"
#include "protocol/wire.h"

namespace kafka::evidence {

class Redaction {
 public:
  // Describes an expected response that may hold a credential.
  struct Awaited {
    ApiKey key{};
    int16_t version = 0;
    bool is_enveloped = false;
    bool is_bare_token = false;
  };

  // Returns the redacted frame to record, or nullopt if `frame` has no credential.
  std::optional<Bytes> on_request(uint64_t connection, uint64_t sequence,
                                  std::span<const uint8_t> frame);
  void on_response(Entry& response);
  void on_close(uint64_t connection);

 private:
  // The key is the request's connection id and sequence number.
  std::map<std::pair<uint64_t, uint64_t>, Awaited> awaited_;
  // For each connection, the number of SASL tokens without a header that are still expected.
  std::map<uint64_t, int> bare_tokens_;
};

}  // namespace kafka::evidence
