// The schemas of a cluster's registry. The console reads them from the topic `_schemas`, so it
// needs no registry's address, and no registry has to run.
//
// Thread: any but the server's; one for each object, which serves one request.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "labs/console/server/http.h"
#include "labs/local/os/descriptor.h"
#include "labs/local/os/process.h"
#include "labs/schema_registry/service/codec_protocol.h"
#include "labs/schema_registry/service/replica.h"
#include "protocol/record_batch.h"

namespace kraftlab::console {

class Schemas {
 public:
  struct Decoded {
    json schema;  // The schema's id, and its type, subject and version as far as they are known.
    schemas::Checked<std::string> text;
  };

  // If several subjects share a schema, decode() names the subject of `topic`.
  explicit Schemas(schemas::Replica& replica, std::string topic = {})
      : replica_(replica), topic_(std::move(topic)) {}

  json list();
  // Describes the subject, with the texts of one version and of the version before it. Version 0
  // means the latest.
  json describe(const std::string& subject, int32_t version);

  // Decodes a key or a value. Returns nothing unless the bytes begin with the id of a schema.
  std::optional<Decoded> decode(std::optional<kafka::BytesView> bytes);
  // Encodes a value. `wanted` has "subject" and "json", and optionally "version" and "message".
  std::string encode(const json& wanted);

 private:
  struct Known {
    json about;
    schemas::Checked<std::string> parsed;  // The result of parsing the schema in the codec process.
    bool is_legacy = false;
  };
  struct Codec {
    Descriptor socket;
    Process process;
  };

  // Reads the topic `_schemas` once. The result is false if that topic does not exist.
  const schemas::Checked<bool>& read_topic();
  bool has_topic();  // Like read_topic(), but throws a Refusal on an error.
  const Known* known(int32_t id);
  schemas::Checked<> start_codec();
  schemas::Checked<std::string> ask_codec(const schemas::CodecMessage& request);

  schemas::Replica& replica_;
  std::string topic_;
  std::optional<schemas::Checked<bool>> has_topic_;
  std::map<int32_t, Known> known_;
  std::optional<Codec> codec_;  // The codec process starts when the first schema is needed.
};

}  // namespace kraftlab::console
