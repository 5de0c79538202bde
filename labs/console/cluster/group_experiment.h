// GroupExperiment: customers send orders to a new topic, and up to two groups of consumers
// (order_consumer.h) process them. The consumers report only what they processed. Owners, committed
// offsets and lag come from the broker.
//
// Thread: any but the server's.
#pragma once

#include <memory>
#include <mutex>
#include <string_view>

#include "labs/console/cluster/experiment_clients.h"

namespace kraftlab::console {

class GroupExperiment {
 public:
  // `admin` creates and deletes the topics, and `observer` describes them and the groups.
  GroupExperiment(KafkaCalls& admin, KafkaCalls& observer, ClusterAccess cluster);
  ~GroupExperiment();

  // Both functions return the experiment's state. notes/manual/http_api.md lists the commands and
  // the fields.
  json execute(std::string_view command, const json& body);
  json state();

 private:
  class Run;

  void start(const json& body);

  KafkaCalls& admin_;
  KafkaCalls& observer_;
  const ClusterAccess cluster_;
  std::mutex mutex_;
  std::unique_ptr<Run> run_;
};

}  // namespace kraftlab::console
