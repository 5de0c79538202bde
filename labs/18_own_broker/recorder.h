// Recorder: stands between the clients and the learner's broker, and writes their frames as evidence.
//
//   kcat ──────────────────▶ ┐
//                            ├─ Recorder ──▶ the learner's broker, one connection for each client's
//   the grader's requests ─▶ ┘
//
// labs/grader/proxy trusts its broker: it decodes and rewrites answers. This one changes no byte, keeps bytes
// that are no frame, and sends each request in pieces. A client gets no answer that the referee rejects.
//
// Thread: one. POSIX (poll).
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <string_view>

#include "labs/18_own_broker/referee.h"
#include "labs/local/os/descriptor.h"

namespace kraftlab::own_broker {

// The faults that the recorder applies to one of kcat's requests.
struct Treatment {
  std::chrono::milliseconds delay{0};
  // Whether to drop the response and close the connection. Later requests on it never reach the
  // broker.
  bool loses_answer = false;
};

class Recorder {
 public:
  // A function that writes an entry into the evidence, and passes it to the referee.
  using Write = std::function<void(kafka::evidence::Entry)>;
  using Treat = std::function<Treatment(ApiKey key, const Field& body)>;

  Recorder(uint16_t broker_port, uint64_t seed, const Referee& referee, Write write);

  Result<uint16_t> listen();
  bool broker_listens() const;
  void set_treatment(Treat treat) { treat_ = std::move(treat); }
  // While the recorder does not accept connections, a client that connects has to wait.
  void set_accepting(bool is_accepting) { is_accepting_ = is_accepting; }
  void run_once(std::chrono::milliseconds wait);

  // These serve the grader's own connections. `announce` records a request, and `send` sends any
  // bytes.
  uint64_t open();
  void announce(uint64_t connection, std::string_view request, const char* fault = nullptr);
  void send(uint64_t connection, std::string bytes);
  void close(uint64_t connection);
  void reset(uint64_t connection);  // Closes the connection with a TCP reset.
  void close_all();

  bool is_waiting(uint64_t connection) const;
  size_t connections() const { return links_.size(); }
  int lost_answers() const { return lost_answers_; }

 private:
  using Clock = std::chrono::steady_clock;

  struct Awaited {
    uint64_t sequence = 0;
    uint64_t frame = 0;
    bool is_fetch = false;
    bool is_lost = false;
    bool must_close = false;
  };
  struct Link {
    uint64_t id = 0;
    // It is -1 for the grader's own connections, and after the client has left.
    Descriptor client{};
    Descriptor broker{};
    bool has_client_left = false;
    std::optional<Breakdown> end;  // How the connection to the broker has ended, if it has.
    bool is_over = false;
    std::string from_client;
    std::string to_client;
    std::string from_broker;
    std::deque<std::string> to_broker;   // The pieces to send. Each run_once() sends at most one.
    std::optional<Treatment> treatment;  // The treatment of the next request in from_client.
    Clock::time_point release_at;
    std::deque<Awaited> awaited;
    Clock::time_point awaited_since;
    uint64_t requests = 0;
    uint64_t last_frame = 0;
  };

  Link& add_link(Descriptor client);
  void advance(Link& link);
  void forward_request(Link& link);
  void take_answers(Link& link);
  void check_silence(Link& link);
  void report(Link& link, Breakdown breakdown);
  void write(kafka::evidence::Type type, const Link& link, uint64_t sequence, std::string content);

  uint16_t broker_port_;
  std::mt19937_64 random_;
  const Referee& referee_;
  Write write_;
  Treat treat_;
  Descriptor listener_;
  std::map<uint64_t, Link> links_;
  uint64_t last_id_ = 0;
  int lost_answers_ = 0;
  bool is_accepting_ = true;
};

}  // namespace kraftlab::own_broker
