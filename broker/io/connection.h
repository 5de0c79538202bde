// Connection: one client. Reads requests and sends responses in order, and limits both.
//
// Each turn of the loop reads once, passes every whole frame to the owner, and sends what was
// answered. When a response is ready later (for a parked fetch), the server sends it at the end
// of that event.
//
// Limits: a frame has at most socket.request.max.bytes, and a large one waits until there is memory
// for it (request_memory.h). At most `requests_in_flight_max` requests may be unanswered. No
// request is handled while more than `unsent_bytes_max` of answers are unsent, or while a large
// request is in progress (hold). Above a limit the connection is paused, not closed; so is the
// connection of a client that is above a quota (mute_until). It is closed
// only for an invalid frame length, or to free memory for others.
//
// A request that arrived whole takes effect, whether or not somebody waits for its answer. So the
// two directions end apart:
//
//   sending fails               answers are dropped; the requests that have arrived are handled
//   the end of input is read    the answers that are owed are still sent, then it closes
//   close()                     no further request or answer; a request in progress is finished
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "broker/io/event_loop.h"
#include "broker/io/frame_reader.h"
#include "broker/io/outbox.h"
#include "broker/io/request.h"
#include "broker/io/request_memory.h"
#include "broker/io/stream.h"
#include "broker/io/tls_socket.h"

namespace kafka {

class Connection;
class EvidenceRecorder;

// What a connection needs from its owner; Server implements it.
class ConnectionOwner {
 public:
  virtual ~ConnectionOwner() = default;
  // A whole request. The owner answers it through the connection, in this call or later.
  virtual void on_frame(Connection& connection, uint64_t sequence, std::span<uint8_t> frame) = 0;
  // No frame may have this length. The connection is closed after this call.
  virtual void on_invalid_length(Connection& connection, int32_t length) = 0;
  // No further request follows. Once; at the latest just before on_closed().
  virtual void on_input_ended(Connection& connection) = 0;
  // The connection has ended; the owner deletes it after the event, not inside this call.
  virtual void on_closed(Connection& connection, std::string_view reason) = 0;
  // A response was filled outside the connection's own turn: call flush() before the event ends.
  virtual void on_answered_later(Connection& connection) = 0;
  // It has sent more requests than it may handle in one turn: call go_on() after the others.
  virtual void on_frames_left(Connection& connection) = 0;
  // Calls connection.end_delay(sequence, response) after so many ms, if it is still open.
  virtual void send_later(Connection& connection, uint64_t sequence, Writer&& response,
                          int64_t delay_ms) = 0;
  virtual RequestMemory& request_memory() = 0;
  // It has not authenticated, and there is input: call read_input() when it is its turn.
  virtual void on_login_input(Connection& connection) = 0;
  // In place of request_memory(), until it has authenticated. False: it was closed.
  virtual bool reserve_login_memory(uint64_t connection_id, size_t bytes) = 0;
  // The client has not read this many bytes of answers; `progress`: it read some. May close it.
  virtual void on_unsent(Connection& connection, size_t bytes, bool progress) = 0;
  // How many unanswered requests one connection may have now.
  virtual size_t requests_in_flight_max() const = 0;
  virtual int64_t now_ms() const = 0;
};

class Connection : public ReadyHandler, public RequestHolder {
 public:
  static constexpr size_t requests_in_flight_max = 128;
  static constexpr int requests_per_turn_max = 16;
  // Small answers leave together; a large answer leaves before the next request is handled.
  static constexpr size_t unsent_bytes_max = 64u << 10;

  Connection(ConnectionOwner& owner, EventLoop& loop, int fd, Caller info, int32_t max_frame_bytes,
             TlsRole tls = {});
  ~Connection() override;

  // `recorder` knows of the connection already; null when nothing is recorded.
  void start(EvidenceRecorder* recorder);

  Caller& info() { return info_; }
  Writer take_writer() { return outbox_.take_writer(); }
  void reply(uint64_t sequence, Writer&& response);
  void reply_nothing(uint64_t sequence);
  void send_delayed(uint64_t sequence, Writer&& response);  // what a planned fault held back
  void end_delay(uint64_t sequence, Writer&& response);     // the same, unless it still holds it
  void flush();

  // For ZooKeeper's protocol, and before a SASL login. `setting` names the limit in the log.
  void set_max_frame_bytes(int32_t bytes, std::string_view setting = request_limit_setting) {
    reader_.set_max_frame_bytes(bytes);
    frame_limit_setting_ = setting;
  }
  void set_awaits_login(bool awaits) { awaits_login_ = awaits; }
  bool awaits_login() const { return awaits_login_; }
  void read_input();
  // ZooKeeper's protocol sends what no request has asked for.
  void push(std::span<const uint8_t> bytes);
  void close_after_sending();

  // Until as many calls of release() the next frames wait. The connection lives, and the bytes of
  // the last frame stay valid.
  void hold() { ++holds_; }
  void release();
  void go_on();
  // For a client that is above a quota: its next frames wait. The owner calls unmute() at that time.
  void mute_until(int64_t at_ms) { muted_until_ms_ = std::max(muted_until_ms_, at_ms); }
  void unmute();
  // Whether the client has closed its side; also works while the connection is paused.
  bool client_has_left();

  // Sends what is ready, then closes the connection. An empty reason means a normal end.
  void close(std::string_view reason);
  void close_at_once();  // also if it is held: nobody goes on with that request
  bool is_closed() const { return closed_; }
  bool has_sent_request() const { return outbox_.first_unsent() + outbox_.slots() > 0; }

  int64_t last_active_ms() const { return last_active_ms_; }
  // When the request that is still incomplete began; INT64_MAX if there is none.
  // A client that sends one byte a minute is active, but blocks memory.
  int64_t frame_began_ms() const { return frame_began_ms_; }
  // Frees the buffers; the next request allocates them again.
  void release_buffers();
  bool holds_buffers() const { return reader_.capacity() > 0; }

  void on_readable() override;
  void on_writable() override;

  // RequestHolder
  uint64_t id() const override { return info_.id; }
  const std::string& host() const override { return info_.peer_host; }
  bool is_receiving() const override { return holds_ > 0 || reader_.is_inside_frame(); }
  int64_t last_progress_ms() const override {
    return holds_ > 0 ? owner_.now_ms() : is_receiving() ? progress_ms_ : last_active_ms_;
  }
  void release_request_buffer() override;
  void close_for_memory(std::string_view reason) override { close(reason); }
  void read_on() override;

 private:
  static constexpr std::string_view request_limit_setting = "socket.request.max.bytes";

  std::string why_refused(int32_t length) const;
  bool has_memory_for_frame();
  void handle_frames();
  void finish_turn();
  void send();
  void note_sent(uint64_t first, int64_t began_us);
  void note_unsent(bool progress);
  void await_input();
  bool is_paused() const {
    return blocked_ || holds_ > 0 || input_ended_ || waits_for_turn_ || muted_until_ms_ != 0 ||
           outbox_.queued_bytes() >= unsent_bytes_max ||
           outbox_.slots() >= owner_.requests_in_flight_max();
  }
  void answered();
  void begin_turn();
  bool had_its_turn();
  void note_input(FrameReader::Status status);
  void note_partial_frame();
  void end_input();
  void end_recording();
  void end();
  bool fault_at_request(uint64_t sequence, std::span<const uint8_t> frame);
  bool fault_at_response(uint64_t sequence, Writer& response);

  ConnectionOwner& owner_;
  Caller info_;
  EvidenceRecorder* recorder_ = nullptr;  // null when nothing is recorded
  uint64_t recorded_ = 0;                 // responses passed to the recorder
  bool some_wait_ = false;                // of them, since the last send()
  std::optional<uint64_t> dropped_from_;  // sending failed at this response
  FrameReader reader_;
  Outbox outbox_;
  Transport transport_;
  std::string_view frame_limit_setting_ = request_limit_setting;
  int64_t last_active_ms_ = 0;
  int64_t frame_began_ms_ = INT64_MAX;
  int64_t progress_ms_ = 0;   // when the incomplete frame last grew,
  size_t progress_at_ = 0;    // and its size then
  size_t granted_bytes_ = 0;  // by request_memory()
  size_t wanted_bytes_ = 0;   // of it, by the last frame that asked
  size_t last_frame_bytes_ = 0;
  size_t unsent_bytes_ = 0;  // as the owner knows it
  bool awaiting_memory_ = false;
  bool awaiting_input_ = false;
  bool awaits_login_ = false;
  bool in_turn_ = false;  // inside on_readable or flush: replies are sent at its end
  bool answered_later_ = false;
  bool blocked_ = false;         // the client does not read its responses
  int holds_ = 0;                // a long request is in progress
  bool waits_for_turn_ = false;  // until go_on()
  int64_t muted_until_ms_ = 0;   // 0: not muted
  int turn_left_ = 0;            // requests that may still be handled in this event
  bool held_back_ = false;       // frames may be left in the reader since a pause
  bool input_ended_ = false;
  bool closed_ = false;
  std::string close_reason_;
};

}  // namespace kafka
