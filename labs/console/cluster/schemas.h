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
    json schema;  // id, and as far as they are known: type, subject, version
    schemas::Checked<std::string> text;
  };

  // Of several subjects with one schema, decode() names that of `topic`.
  explicit Schemas(schemas::Replica& replica, std::string topic = {})
      : replica_(replica), topic_(std::move(topic)) {}

  json list();
  // With the text of one version, 0 for the latest, and of the one before it.
  json describe(const std::string& subject, int32_t version);

  // None unless the bytes begin with the id of a schema.
  std::optional<Decoded> decode(std::optional<kafka::BytesView> bytes);
  // {"subject", "json"}, and perhaps "version" and "message".
  std::string encode(const json& wanted);

 private:
  struct Known {
    json about;
    schemas::Checked<std::string> parsed;  // by the codec
    bool is_legacy = false;
  };
  struct Codec {
    Descriptor socket;
    Process process;
  };

  // False if there is no such topic.
  const schemas::Checked<bool>& read_topic();
  bool has_topic();  // throws the Refusal
  const Known* known(int32_t id);
  schemas::Checked<> start_codec();
  schemas::Checked<std::string> ask_codec(const schemas::CodecMessage& request);

  schemas::Replica& replica_;
  std::string topic_;
  std::optional<schemas::Checked<bool>> has_topic_;
  std::map<int32_t, Known> known_;
  std::optional<Codec> codec_;  // started for the first schema
};

}  // namespace kraftlab::console
