// Service: a KRaft controller's ZooKeeper interface, as a state machine. Pure.
//
//   frame --> session --> read:  the Tree, which View fills from the committed metadata
//                         write: an Operation (writes.h) --> the controller --> metadata log
//                                --> on_metadata(): watches fire --> on_done(): the answer
//
// A connection's requests are answered in order, and it hears of a change before any answer that
// shows the change. One write runs at a time, so that a version which was checked still holds when
// the write is decided. The caller carries out take_output() after every call.
//
// Note: notes/kraft_and_zookeeper.md
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/zookeeper/sessions.h"
#include "broker/zookeeper/view.h"
#include "broker/zookeeper/watches.h"
#include "broker/zookeeper/writes.h"

namespace kafka::zookeeper {

struct Action {
  enum class Kind : uint8_t {
    Send,
    Hold,     // pass on no more frames of this connection,
    Release,  // until this
    Close,    // after what was sent
  };
  Kind kind = Kind::Send;
  uint64_t connection = 0;
  Bytes bytes;
  std::string reason;  // of Close; empty: a normal end
};

struct Output {
  std::vector<Action> actions;  // in order
  std::vector<std::string> warnings;
  std::optional<Operation> operation;  // carry it out, then call on_done()
};

// Whether the first frame of a connection is ZooKeeper's. Kafka would read its four zero bytes as
// Produce v0, which no controller serves.
bool is_connect_request(std::span<const uint8_t> frame);

class Service {
 public:
  static constexpr size_t pending_configs_max = 64;  // of topics that are not created yet

  // The references must outlive the service.
  Service(const MetadataImage& image, const BrokerConfig& config, Random& random,
          SessionTimeouts timeouts, BrokerSettings settings, TimeMs now_ms);

  void on_connect(uint64_t connection, std::string peer, std::span<const uint8_t> frame,
                  TimeMs now_ms);
  bool serves(uint64_t connection) { return sessions_.of(connection) != nullptr; }
  void on_frame(uint64_t connection, std::span<const uint8_t> frame, TimeMs now_ms);
  // A length that no frame may have: perhaps a four-letter word. Else there may be no action.
  void on_invalid_length(uint64_t connection, int32_t length);
  void on_disconnect(uint64_t connection);  // has no output

  void on_metadata(const MetadataDelta& delta, TimeMs now_ms);
  void on_done(const Result<>& outcome, TimeMs now_ms);

  int64_t next_deadline_ms() const { return sessions_.next_deadline_ms(); }
  void expire_sessions(TimeMs now_ms);

  Output take_output() { return std::exchange(output_, {}); }

 private:
  struct Write {
    uint64_t connection = 0;
    RequestHeader header;
    std::string path;
    std::string data;
    int32_t version = any_version;
    std::optional<BrokerSettings> settings;  // that hold once its operation is done
  };

  // service.cc
  void dispatch(Session& session, const RequestHeader& header, Reader& in);
  void answer_read(uint64_t connection, const RequestHeader& header, const ReadRequest& request);
  void restore_watches(uint64_t connection, int32_t xid, const SetWatchesRequest& request);
  bool watch(uint64_t connection, WatchKind kind, const std::string& path);
  void fire_watches();
  void notify(uint64_t connection, const Change& change);
  void refuse(uint64_t connection, int32_t xid, std::string_view request, const Refusal& refusal);
  void warn(uint64_t connection, std::string_view text);
  void send(uint64_t connection, Bytes frame);
  void close(uint64_t connection, std::string reason = {});
  void reply(uint64_t connection, int32_t xid, Code code, const auto&... body) {
    send(connection, frame_of(ReplyHeader{xid, tree_.zxid(), code}, body...));
  }

  // service_writes.cc
  void queue_create(uint64_t connection, const RequestHeader& header, CreateRequest request);
  void queue(Write write);
  void run_writes();
  Code precondition(const Write& write) const;
  bool begin(Write& write);
  void keep(const PendingConfig& pending);
  void answer_write(const Write& write, const Result<>& outcome);

  const MetadataImage& image_;
  const BrokerConfig& config_;
  BrokerSettings settings_;
  Tree tree_;
  View view_;
  Sessions sessions_;
  Watches watches_;
  std::deque<Write> writes_;  // at most one of each connection; the first one is running
  std::deque<std::string> pending_configs_;  // their topics, oldest first
  int64_t sequential_znodes_ = 0;
  int64_t received_ = 0;
  int64_t sent_ = 0;
  Output output_;
};

}  // namespace kafka::zookeeper
