// Workload: a little of everything that clients do, on a Script's cluster.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocol/record_batch.h"
#include "tests/sim/script_fixture.h"

namespace kafka::sim {

class Workload {
 public:
  // Its one topic gets `topic_configs`, and each of its groups gets `group_configs`.
  Workload(Script& script, ConfigMap topic_configs, ConfigMap group_configs)
      : script_(script),
        topic_configs_(std::move(topic_configs)),
        group_configs_(std::move(group_configs)) {}

  // Runs the steps up to the first one that fails, and returns its name; empty: all succeed.
  std::string run();
  // What was acknowledged and cannot be read; empty: nothing.
  std::string find_loss();

 private:
  bool start() { return script_.await_cluster(); }
  bool create_topic();
  bool produce();
  bool commit_offset();
  bool join_classic_group();
  bool join_consumer_group();
  bool join_streams_group();
  bool join_share_group();
  bool fetch_shared();
  bool commit_transaction();

  bool append(const BatchFields& fields, const std::optional<std::string>& transactional_id);
  bool prepare_group(const std::string& group);

  Script& script_;
  const ConfigMap topic_configs_;
  const ConfigMap group_configs_;
  Uuid topic_;
  std::vector<std::string> acknowledged_;  // keys
  bool has_committed_ = false;
};

}  // namespace kafka::sim
