// Customers: a producer and a consumer of the console's own, on a new topic with one partition. The
// producer is the tools' (broker/client/producer), so it retries as Java's does. What the consumer
// reads decides what counts as lost or repeated (order_tally.h).
//
// Thread: any but the server's. Producer and consumer have a thread each.
#pragma once

#include <memory>
#include <mutex>

#include "labs/console/cluster/experiment_clients.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

class Customers {
 public:
  // The client `admin` creates and deletes the topics.
  Customers(KafkaCalls& admin, ClusterAccess cluster);
  ~Customers();

  // Each function returns the experiment's state; notes/manual/http_api.md lists its fields.

  // Starts a run with {"acks", "replicas", "idempotent", "slow_followers"}, and deletes the
  // previous run's topic.
  json start(const json& wanted);
  // Stops sending orders. The counts are final once the orders in flight have their responses and
  // are read.
  json stop();
  json state() const;

 private:
  class Run;

  KafkaCalls& admin_;
  const ClusterAccess cluster_;
  std::mutex start_mutex_;
  mutable std::mutex run_mutex_;
  std::shared_ptr<Run> run_;
};

}  // namespace kraftlab::console
