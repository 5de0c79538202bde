// The registry's properties, under the names of Confluent's. None is ignored in silence, except
// those that only its JVM or its election of a leader need.
#pragma once

#include "labs/schema_registry/service/schema_log.h"

namespace kraftlab::schemas {

// What web pages may do (CORS). Each is a list with commas.
struct AllowedPages {
  std::string origins;  // * stands for all
  std::string methods;
  std::string headers;
};

struct RegistryConfig {
  std::vector<kafka::HostPort> listeners;
  SchemaLog::Plan log;
  const Level* level = nullptr;
  bool is_lenient = false;  // see Sources
  AllowedPages pages;
  int64_t start_timeout_ms = 0;
  int64_t timeout_ms = 0;
  std::vector<std::string> without_effect;  // for a warning
};

// `client` has properties of the Kafka client; those after `kafkastore.` go over them.
Checked<RegistryConfig> registry_config(const kafka::ClientProperties& properties,
                                        kafka::ClientProperties client);

}  // namespace kraftlab::schemas
