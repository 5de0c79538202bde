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
  // The client's process, process group or host, as far as these tell clients apart.
  std::string origin;
  // A key that is the same for all connections of a client. Clients that cannot be told apart share
  // a key.
  std::string client;
  Library library = Library::Unknown;
  int64_t opened_us = 0;
  int64_t closed_us = INT64_MAX;
  // False if the recording has no disconnection, as when the broker was killed.
  bool has_recorded_end = false;
  std::vector<const Exchange*> exchanges;
  // If the client spoke the wrong protocol, the byte that shows which one. See
  // broker/evidence/wrong_protocol.h.
  int first_byte = -1;

  bool is_open() const { return closed_us == INT64_MAX; }
};

using Connections = std::map<uint64_t, Connection>;

// `entries` are those of the model's history. The result points into the model.
Connections connections_of(const Model& model, const std::vector<kafka::evidence::Entry>& entries);

inline bool is_loopback(std::string_view host) {
  return host.starts_with("127.") || host == "localhost" || host == "::1";
}

}  // namespace kraftlab
