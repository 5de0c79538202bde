// Node: one broker, one controller, or both. It builds and owns all parts,
// and runs on one core thread.
//
// Cores are pure: they return what to persist, what to send and what to answer, and the node does
// it. Every member below is called on the core thread, so no part needs a lock. now_ms() is the
// time; it is read once per event.
//
// Handlers (broker/handlers) use only this interface. node/parts.h lists the parts themselves.
//
//   node.cc      what handlers call          parts.h/.cc  the parts of the node
//   dispatch.cc  from a frame to a handler   startup.cc   from a configuration to open listeners
//   shutdown.cc  a clean stop                *_driver     carry out what one core returns
//   each_event.cc  what every event ends with
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <source_location>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/raft/raft_messages.h"
#include "broker/core/reply_to.h"
#include "broker/io/request.h"
#include "broker/node/metadata/on_committed.h"
#include "protocol/cluster_records.h"
#include "protocol/error_codes.h"
#include "protocol/frame.h"
#include "protocol/message.h"
#include "protocol/result.h"
#include "protocol/wire.h"

namespace kafka {

class BatchValidator;
class BrokerConfig;
class BrokerFailures;
class Controller;
class Departures;
class DescriptorBudget;
class DirectoryMoves;
class FetchSessions;
class Files;
class GroupCoordinator;
class Host;
class Kraft;
class MetadataImage;
class Metrics;
class Partition;
class Peers;
class ProducerIds;
class Purgatory;
class Quotas;
class Random;
class ReplicaTable;
class ShareCoordinator;
class SharePartitions;
class StandardAuthorizer;
class Storage;
class Task;
class TransactionCoordinator;
class Turns;
struct ControllerCall;
struct GroupOutput;
struct ShareStateOutput;
struct TransactionOutput;
struct NodeParts;
namespace evidence {
struct Denial;
}
namespace zookeeper {
struct SessionTimeouts;
}

// Identifies a timer, to cancel it; 0 is no timer.
using TimerId = uint64_t;

class Node {
 public:
  // Binds the listeners and reads the metadata log. The node joins its cluster in run(). The error
  // is one sentence for the operator.
  static Result<std::unique_ptr<Node>> start(BrokerConfig config);  // on this computer
  static Result<std::unique_ptr<Node>> start(BrokerConfig config, std::unique_ptr<Host> host);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Before run(), on a controller that is the only voter: its listener also speaks ZooKeeper's
  // protocol (node/zookeeper/).
  Result<> serve_zookeeper(const zookeeper::SessionTimeouts& timeouts);

  // Serves until a signal (SIGINT, SIGTERM, SIGHUP) or stop(), then shuts down cleanly.
  // Returns the exit code of the process.
  int run();
  void stop();  // any thread
  bool is_serving() const;  // any thread
  // Why run() returned before the node could serve clients.
  const std::optional<Error>& start_failure() const;
  // The end of run(), for callers that run the host's loop themselves; returns the exit code.
  int shut_down();

  // The real port of a listener that is configured with port 0.
  int32_t port_of(std::string_view listener) const;

  // ---- what handlers call

  // The configuration: server.properties and --override, then dynamic broker configurations from
  // the metadata on top.
  const BrokerConfig& config() const;
  // Whether the key stores and logins of a changed configuration could replace the present ones.
  Result<> check_security(const BrokerConfig& changed) const;
  // The committed metadata, as far as it is applied.
  const MetadataImage& image() const;
  // The controller, for decide_*(); only if is_active_controller().
  Controller& controller();
  bool is_active_controller() const;
  const Kraft& kraft() const;
  // Null without authorizer.class.name. Handlers ask it through handlers/access.h.
  const StandardAuthorizer* authorizer() const;
  // For the console and the grader. `connection` is 0 for a request that was forwarded.
  void record_denial(uint64_t connection, const evidence::Denial& denial);

  // Null without kraftlab.metrics.port.
  Metrics* metrics();

  ReplicaTable& replicas();
  Storage& storage();
  // Applies retention to this log, or begins to compact it, without waiting for the next check.
  void clean_up(Partition& partition);
  Files& files();
  DescriptorBudget& descriptors();
  DirectoryMoves& directory_moves();
  GroupCoordinator& groups();
  TransactionCoordinator& transactions();
  ProducerIds& producer_ids();
  ShareCoordinator& share_coordinator();
  SharePartitions& share_partitions();
  // The partition of an internal topic whose leader coordinates this key: key_partitions.h.
  int32_t key_partition(std::string_view internal_topic, std::string_view key) const;
  // Carries out what a coordinator returned: appends, answers, timers.
  void run(GroupOutput output);
  void run(TransactionOutput output);
  void run(ShareStateOutput output);
  // Tells the coordinators that a marker was appended: records of their own partitions may have been
  // in the transaction that it ends.
  void tell_marker(Partition& partition, int64_t marker_offset, int64_t producer_id,
                   bool committed);
  Purgatory& purgatory();
  // What clients use, and may use. Answers with a throttle_time_ms make their client wait (reply).
  Quotas& quotas();
  // Charges the time that this request took so far; returns how long its client has to wait.
  int32_t charge_time(const ReplyTo& to);
  Departures& departures();  // brokers that seem to be gone, or just went
  FetchSessions& fetch_sessions();
  BatchValidator& batch_validator();  // one for all requests: reused, it allocates nothing
  // It has unpacked a batch: frees its buffers for that within ten seconds.
  void free_batch_buffers_later();
  Random& random();

  // Connections to other nodes.
  Peers& peers();

  // Sends a request to the active controller: this node, or another one over the network. If the
  // controller is dead, unknown or no longer active, it tries again until `timeout_ms` have passed.
  // Then, or after an error that a retry cannot fix, `done` gets the error. It takes a
  // Result<Response>, and runs on the core thread, exactly once and never inside this call. The caller
  // must check errors inside the response. Defined in node/rpc/to_controller.h.
  template <Message Request, Message Response>
  void to_controller(const Request& request, auto done,
                     int64_t timeout_ms = to_controller_timeout_ms,
                     std::string_view channel = "forward");
  static constexpr int64_t to_controller_timeout_ms = 30'000;

  void ask_controller(ControllerCall call);

  // Runs a request that did not arrive on a connection, as if it came to the controller listener.
  // It is from this node, or from the client that `from` describes. `done` runs once, now or later.
  // It gets the answer's frame without its size, or nothing if the request must not be answered.
  using LocalDone = std::function<void(std::span<const uint8_t> answer)>;
  void call_here(std::span<uint8_t> frame, LocalDone done);
  void call_here(Caller& from, std::span<uint8_t> frame, LocalDone done);

  // Topics that were requested from the controller for clients, with the callbacks that wait for
  // each (node/metadata/auto_create.h).
  std::map<std::string, std::vector<std::function<void(Result<>)>>>& topics_on_demand();

  // The time by both clocks; it does not change during an event.
  TimeMs now_ms() const;

  // Runs a function on the core thread at the given time, never inside this call.
  TimerId run_at(int64_t at_ms, std::function<void()> function,
                 std::source_location from = std::source_location::current());
  void cancel(TimerId timer);

  // Appends records to the metadata log as one atomic batch. `done` runs once they are durable,
  // committed and applied to image(), or with an error. Without records it runs once all earlier
  // records are: at once, if none are pending.
  void commit(std::vector<MetadataRecord> records, OnCommitted done);
  // The same for kraft.version; raft writes that record itself.
  void upgrade_kraft_version(int16_t level, OnCommitted done);

  // Passes a message of the metadata quorum to raft, which answers `to`.
  void ask_raft(const ReplyTo& to, RaftRequest request);

  // Runs the work of a request that may be large: now, and in later events if it takes long.
  // Between two parts the work calls `co_await node.turns().pause()` (node/scheduling/turns.h).
  void in_turns(const ReplyTo& to, Task work);
  Turns& turns();
  // Runs `job` on another thread, then `done` on the core thread (node/scheduling/worker_queue.h).
  // The job touches only what it was given.
  void elsewhere(const ReplyTo& to, std::function<void()> job, std::function<void()> done);

  // The connections from which this controller heard of brokers.
  BrokerFailures& failures();

  // This broker's id; -1 if this node is only a controller.
  int32_t broker_id() const;
  // The epoch of this broker's registration; -1 before it.
  int64_t broker_epoch() const;

  // ---- answers

  // The decoded body of a request; nothing, and the connection is closed, if it is malformed.
  template <class Message>
  std::optional<Message> decode_or_close(const Request& request) {
    std::optional<Message> message(std::in_place);
    Reader reader = request.body_reader();
    if (const Result<> decoded = decode_into(reader, request.version(), *message); !decoded) {
      close_connection(request.reply_to, decoded.error().message);
      message.reset();
    }
    return message;
  }

  // Answers a request, now or later, exactly once. Drops the reply if the connection is closed.
  // If the client is above a quota, its connection is not read for throttle_time_ms.
  // The response is not const: that time is set in it while it is encoded.
  template <class Response>
  void reply(const ReplyTo& to, Response&& response) {
    if constexpr (requires { response.throttle_time_ms; }) {
      const int32_t by_quota_ms = response.throttle_time_ms;
      response.throttle_time_ms = throttle(to, by_quota_ms);
      send(to, response);
      response.throttle_time_ms = by_quota_ms;
    } else {
      send(to, response);
    }
  }

  // Makes the client wait as reply() does, for a request without an answer. Returns how long.
  int32_t throttle(const ReplyTo& to, int32_t by_quota_ms);

  // The same for an answer that is already encoded: header and body, without the size.
  void reply_frame(const ReplyTo& to, std::span<const uint8_t> frame);

  // Completes a request that needs no answer (Produce with acks=0).
  void reply_nothing(const ReplyTo& to);

  // Closes the connection of a request that must not be answered, and logs the reason.
  void close_connection(const ReplyTo& to, std::string_view reason);

  // The connection of the request; null if it is closed.
  Caller* connection(const ReplyTo& to);

 private:
  explicit Node(std::unique_ptr<NodeParts> parts);

  template <class Response>
  void send(const ReplyTo& to, const Response& response) {
    if (metrics() != nullptr) {
      count_errors(to, error_codes_in(response));
    }
    Writer writer = begin_reply(to);
    const Result<> encoded = encode(response, to.api_version, writer);
    finish_reply(to, std::move(writer), encoded);
  }
  void count_errors(const ReplyTo& to, std::span<const int16_t> error_codes);
  // A writer that already holds size and response header; and the end of an answer. If its version
  // cannot encode a response, that is a bug here: it is logged, and the connection is closed.
  Writer begin_reply(const ReplyTo& to);
  void finish_reply(const ReplyTo& to, Writer&& writer, const Result<>& encoded);

  std::unique_ptr<NodeParts> parts_;
};

}  // namespace kafka
