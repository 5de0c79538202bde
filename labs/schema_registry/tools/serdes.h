// What kafka-avro-console-producer, -consumer and their variants add to the plain console tools.
// `type` is AVRO, PROTOBUF or JSON. The properties have Confluent's names.
#pragma once

#include "broker/tools/console/extensions.h"
#include "labs/schema_registry/tools/registry_client.h"

namespace kraftlab::schemas {

// Each property is removed when it is read, so the plain tool warns only about unknown ones.
class SerdeProperties {
 public:
  explicit SerdeProperties(kafka::ClientProperties& properties) : properties_(properties) {}

  std::string take(const std::string& name, const std::string& usual = {});
  Checked<bool> take_flag(const std::string& name, bool usual);
  RegistryClient take_registry();
  // Reads one of the plain tool's flags without removing it.
  bool is_on(std::string_view name, bool usual) const;

 private:
  kafka::ClientProperties& properties_;
};

template <class T>
kafka::ToolResult<T> as_tool_result(Checked<T> result) {
  if (!result) {
    return kafka::tool_failure("org.apache.kafka.common.errors.SerializationException",
                               result.error());
  }
  return std::move(*result);
}

kafka::ToolResult<kafka::RecordEncoder> make_schema_encoder(const std::string& type,
                                                            kafka::ClientProperties& properties);
kafka::ToolResult<kafka::Formatter> make_schema_formatter(std::string_view name,
                                                          kafka::ClientProperties properties);

}  // namespace kraftlab::schemas
