// LostClients: detects clients that reach the bootstrap address but not the advertised address.
//
// A client connects to a bootstrap address, asks where to go, and connects to the advertised
// address in the answer. If that address does not exist where the client runs (a container's name,
// or localhost of another machine), this broker sees only the question. New users lose most of
// their time on this mistake, so the broker logs a warning. It must never be wrong, or users learn
// to ignore it.
//
// Silence proves nothing: a client may have nothing to send yet, or may need another
// broker. But if the answer sent the client to this very broker, and the client repeats
// its question soon and many times instead of connecting, then it is lost. Unmodified
// clients do this:
//
//   librdkafka up to 2.10    the topics' metadata on its bootstrap connection, once a second
//   librdkafka from 2.11 on  the same, each time on a new connection a second after making it
//   Java from 4.0 on         the same on its bootstrap connection, every 50 to 1000 ms
//   all consumers of groups  the coordinator, as often
//
// Two cases look alike but are fine: programs that start, ask once and end (health checks), and
// programs that ask about topics periodically. A client that sent any other request, on any of its
// connections, has arrived. Doubtful cases are not reported.
//
// Each client is reported once. Pure. Notes: notes/listeners.md
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocol/api_keys.h"

namespace kafka {

struct ClientProgram {
  std::string listener;
  std::string peer_host;
  std::string client_id;

  auto operator<=>(const ClientProgram&) const = default;
};

// A question about where to connect.
struct ClientQuestion {
  ClientProgram client;
  uint64_t connection_id = 0;
  std::string text;  // the names of topics, or a group
  bool about_group = false;
  bool is_java = false;
  bool sends_here = false;  // the answer leaves no other broker to go to
};

struct LostClient {
  int retries = 0;
  int64_t for_ms = 0;
};

class LostClients {
 public:
  static constexpr int64_t again_ms = 3000;   // a question that comes later is a new one
  static constexpr int64_t settled_ms = 500;  // a new program asks sooner after connecting
  static constexpr int64_t patience_ms = 15'000;
  static constexpr int retries_min = 6;
  static constexpr size_t clients_max = 512;  // the longest idle client is forgotten

  // Whether a request proves only that the client reached this listener.
  static bool is_greeting(ApiKey key);

  void on_connect(uint64_t connection_id, int64_t now_ms);
  void on_disconnect(uint64_t connection_id, const ClientProgram& client);
  // The client sent a request other than a greeting.
  void on_served(const ClientProgram& client, int64_t now_ms);
  // Returns the client if this question proves that it is lost.
  std::optional<LostClient> on_question(const ClientQuestion& question, int64_t now_ms);

 private:
  // One question and its repetitions.
  struct Trail {
    std::string text;
    int64_t asked_ms = 0;
    uint64_t connection_id = 0;
    bool is_open = false;       // that connection
    bool is_successor = false;  // it may be the dial to the address that an earlier one was told
    int retries = 0;
    int64_t retries_since_ms = 0;
  };
  struct Watch {
    int64_t seen_ms = 0;
    bool is_done = false;  // it arrived, or was reported
    Trail metadata;
    Trail coordinator;
  };
  enum class Meaning { Retry, Arrival, Nothing };

  Watch& watch_of(const ClientProgram& client, int64_t now_ms);
  Meaning meaning_of(const Trail& trail, const ClientQuestion& question, int64_t now_ms) const;
  static void follow(Trail& trail, const ClientQuestion& question, Meaning meaning, int64_t now_ms);

  std::map<ClientProgram, Watch> clients_;
  std::map<uint64_t, int64_t> connected_ms_;
};

}  // namespace kafka
