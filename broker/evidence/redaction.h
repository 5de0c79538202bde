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
// A field becomes "[hidden]", also inside an Envelope. Records become zeros. So does a frame that
// could hold a credential, if it cannot be decoded or is longer than whole_bytes_max. Records of
// other topics stay as they are.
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
  // A response that may hold a credential.
  struct Awaited {
    ApiKey key{};
    int16_t version = 0;
    bool is_enveloped = false;
    bool is_bare_token = false;
  };

  // The frame to record instead; nothing if `frame` has no credential.
  std::optional<Bytes> on_request(uint64_t connection, uint64_t sequence,
                                  std::span<const uint8_t> frame);
  void on_response(Entry& response);
  void on_close(uint64_t connection);

 private:
  std::map<std::pair<uint64_t, uint64_t>, Awaited> awaited_;  // by connection and sequence
  std::map<uint64_t, int> bare_tokens_;  // by connection: how many are still to come
};

}  // namespace kafka::evidence
