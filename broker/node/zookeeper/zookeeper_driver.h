// ZooKeeperDriver: runs zookeeper::Service on a controller's listener.
//
//   a connection's first frame   four zero bytes: ZooKeeper's, and so are all its later frames
//                                anything else: Kafka's, from a broker or a tool
//   a write                      a request to this node's controller, as a broker would forward it
//   a broker's settings          stored in dataDir/broker-settings.json, and applied to this node
//
// The service orders its responses and watch events itself. So each request's slot in the outbox
// stays empty, and everything that the service sends goes through Connection::push().
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "broker/io/request.h"
#include "broker/io/timers.h"
#include "broker/zookeeper/service.h"

namespace kafka {

struct NodeParts;

class ZooKeeperDriver {
 public:
  ZooKeeperDriver(NodeParts& parts, const zookeeper::SessionTimeouts& timeouts,
                  zookeeper::BrokerSettings settings);

  // Returns true if the frame was ZooKeeper's and has been handled, or false if it is Kafka's.
  bool takes(const Caller& connection, uint64_t sequence, std::span<const uint8_t> frame);
  void on_invalid_length(uint64_t connection, int32_t length);
  void on_disconnect(uint64_t connection) { service_.on_disconnect(connection); }
  void on_metadata(const MetadataDelta& delta);

 private:
  void carry_out();
  void carry_out(const zookeeper::Action& action);
  void start(const zookeeper::Operation& operation);
  template <class Response, class Request>
  void ask_controller(const Request& request, auto Response::* results);
  void finish(const Result<>& outcome);
  void arm_expiry();

  NodeParts& parts_;
  zookeeper::Service service_;
  TimerId expiry_timer_ = 0;
};

}  // namespace kafka
