// When each connection began and ended, and which client and library it belongs to.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// On the wire, kcat looks like any program with librdkafka, and Spring like any Java client.
enum class Library : uint8_t {
  Unknown,
  ConsoleTool,
  Librdkafka,
  LibrdkafkaBinding,
  Java,
  KafkaPython,
  Aiokafka,
  KafkaJs,
  Sarama,
  KafkaGo,
  FranzGo
};

struct Connection {
  std::string listener;
  std::string host;
  std::string origin;  // its process, process group or host, as far as they tell clients apart
  std::string client;  // the same for all connections of a client; several clients may share it
  Library library = Library::Unknown;
  int64_t opened_us = 0;
  int64_t closed_us = INT64_MAX;
  bool has_recorded_end = false;  // a killed broker loses the end of its recording
  std::vector<const Exchange*> exchanges;
  int first_byte = -1;  // broker/evidence/wrong_protocol.h

  bool is_open() const { return closed_us == INT64_MAX; }
};

using Connections = std::map<uint64_t, Connection>;

// `entries` are those of the model's history. The result points into the model.
Connections connections_of(const Model& model, const std::vector<kafka::evidence::Entry>& entries);

inline bool is_loopback(std::string_view host) {
  return host.starts_with("127.") || host == "localhost" || host == "::1";
}

}  // namespace kraftlab
