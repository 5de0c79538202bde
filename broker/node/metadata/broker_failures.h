// BrokerFailures: notices a dead process at once, by its closed connections. Apache Kafka waits
// until the broker's session times out (9 s) or until fetches stop (2 s).
//
//   a broker's heartbeat connection closes, and it had not asked for a controlled shutdown
//   this controller becomes active: which of the brokers are still alive?
//        -> the active controller connects to the broker's listener; if that is refused, the
//           controller fences the broker at once
//   this node's fetch connection to the metadata leader closes
//        -> the node connects to the leader's controller listener; if that is refused, the
//           election begins at once
//
// A refusal counts only at a listener that this controller has reached before. A broker may advertise
// addresses that work only for its clients. So every controller tries a broker's listeners when the
// broker is unfenced, and remembers the first one that accepts. It looks their names up again each
// time, because a container may come back with another address.
//
// If the listener accepts the connection, now and again a moment later, nothing is
// decided: the session timeout and the fetch timeout apply, as in Apache Kafka. They also
// apply to paused processes and broken networks, which close no connection. A broker that
// was fenced by mistake is unfenced with its next heartbeat. Pre-votes stop an election
// that began by mistake. With kraftlab.fast.failover.enable=false only the timeouts apply.
#pragma once

#include <cstdint>
#include <functional>
#include <map>

#include "broker/config/listeners.h"
#include "broker/io/peers.h"
#include "broker/io/request.h"
#include "broker/io/timers.h"

namespace kafka {

class MetadataDriver;
class Node;
struct BrokerImage;
struct MetadataDelta;

class BrokerFailures {
 public:
  static constexpr int64_t probe_timeout_ms = 250;

  BrokerFailures(Node& node, Peers& peers, MetadataDriver& metadata, Timers& timers,
                 const int64_t& now_ms);

  // The broker spoke on this connection: registration or heartbeat.
  void on_contact(const ReplyTo& from, int32_t broker_id, int64_t broker_epoch);
  // A connection to this node closed.
  void on_disconnect(const Caller& connection);
  // This controller became active.
  void on_active();
  void on_metadata(const MetadataDelta& delta);

  // Whether the broker's last connection closed and it has been silent since. A registration under
  // its id then comes from a restart, not from a second process. The same holds for a registration
  // with the same listeners if this controller has never heard from the broker: only one process
  // can bind them, and it does so before it registers.
  bool is_lost(const BrokerImage& broker) const;
  bool is_unheard(int32_t broker_id) const { return !contacts_.contains(broker_id); }

 private:
  struct Contact {
    uint64_t connection_id = 0;
    int64_t broker_epoch = -1;
    bool lost = false;
  };

  struct Reached {
    int64_t broker_epoch = -1;
    size_t index = 0;  // among the broker's listeners
    HostPort address;
  };

  void find_listener(const BrokerImage& broker);
  void on_peer_disconnect(const PeerAddress& address);
  void probe(int32_t broker_id, int64_t broker_epoch);
  bool is_suspect(int32_t broker_id, int64_t broker_epoch) const;
  // Calls `dead` if one of several attempts to connect is refused while `suspect` holds.
  void probe(const HostPort& at, size_t attempt, std::function<bool()> suspect,
             std::function<void()> dead);
  void fence(int32_t broker_id, int64_t broker_epoch);

  Node& node_;
  Peers& peers_;
  MetadataDriver& metadata_;
  Timers& timers_;
  const int64_t& now_ms_;
  std::map<int32_t, Contact> contacts_;  // by broker
  std::map<int32_t, Reached> reached_;   // by broker
};

}  // namespace kafka
