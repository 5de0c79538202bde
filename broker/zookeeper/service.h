// Service: a KRaft controller's ZooKeeper interface, as a state machine. Pure.
//
//   frame --> session --> read:  the Tree, which View fills from the committed metadata
//                         write: an Operation (writes.h) --> the controller --> metadata log
//                                --> on_metadata(): watches fire --> on_done(): the answer
//
// A connection gets its responses in order, and gets a change's watch event before any response
// that shows the change. One write runs at a time, so that a checked version still holds when the
// write is decided. After every call, the caller must carry out take_output().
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
    Hold,     // Stop passing this connection's frames to the service.
    Release,  // Resume passing frames after a Hold.
    Close,    // Close the connection after the bytes that were already sent.
  };
  Kind kind = Kind::Send;
  uint64_t connection = 0;
  Bytes bytes;
  std::string reason;  // The reason for a Close. It is empty for a normal close.
};

struct Output {
  std::vector<Action> actions;  // The caller must carry these out in order.
  std::vector<std::string> warnings;
  std::optional<Operation> operation;  // The caller must run this, and then call on_done().
};

// Whether the first frame of a connection is ZooKeeper's. Kafka would read its four zero bytes as
// Produce v0, which no controller serves.
bool is_connect_request(std::span<const uint8_t> frame);

class Service {
 public:
  // The most configurations that are kept for topics that do not exist yet.
  static constexpr size_t pending_configs_max = 64;

  // The references must outlive the service.
  Service(const MetadataImage& image, const BrokerConfig& config, Random& random,
          SessionTimeouts timeouts, BrokerSettings settings, TimeMs now_ms);

  void on_connect(uint64_t connection, std::string peer, std::span<const uint8_t> frame,
                  TimeMs now_ms);
  bool serves(uint64_t connection) { return sessions_.of(connection) != nullptr; }
  void on_frame(uint64_t connection, std::span<const uint8_t> frame, TimeMs now_ms);
  // Handles an impossible frame length, which may be a four-letter command. If it is not, and the
  // connection has no session, there is no action.
  void on_invalid_length(uint64_t connection, int32_t length);
  void on_disconnect(uint64_t connection);  // Unlike the other calls, this produces no output.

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
    // These take effect once the write's operation is done.
    std::optional<BrokerSettings> settings;
  };

  // These functions are defined in service.cc.
  void dispatch(Session& session, const RequestHeader& header, Reader& in);
  void respond_to_read(uint64_t connection, const RequestHeader& header,
                       const ReadRequest& request);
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

  // These functions are defined in service_writes.cc.
  void queue_create(uint64_t connection, const RequestHeader& header, CreateRequest request);
  void queue(Write write);
  void run_writes();
  Code precondition(const Write& write) const;
  bool begin(Write& write);
  void keep(const PendingConfig& pending);
  void respond_to_write(const Write& write, const Result<>& outcome);

  const MetadataImage& image_;
  const BrokerConfig& config_;
  BrokerSettings settings_;
  Tree tree_;
  View view_;
  Sessions sessions_;
  Watches watches_;
  std::deque<Write> writes_;  // Each connection has at most one write. The first one is running.
  // The topics that have a pending configuration, oldest first.
  std::deque<std::string> pending_configs_;
  int64_t sequential_znodes_ = 0;
  int64_t received_ = 0;
  int64_t sent_ = 0;
  Output output_;
};

}  // namespace kafka::zookeeper
