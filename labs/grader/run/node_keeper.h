// NodeKeeper: carries out the actions on the nodes of a graded run, and records them.
#pragma once

#include <filesystem>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/local/cluster/cluster.h"

namespace kraftlab {

class NodeKeeper {
 public:
  NodeKeeper(Cluster& cluster, const RunData& data, std::filesystem::path folder)
      : cluster_(cluster), data_(data), folder_(std::move(folder)) {}

  Result<> carry_out(const Action& due);
  // Returns true while no node has been cut off or killed.
  [[nodiscard]] bool is_whole() const { return is_whole_; }

 private:
  Result<action::Replicas> survey();
  Result<> record_survey();
  Result<> serve(const action::ServeOrder& order);
  Result<> tell_faults(const Action& due);

  Cluster& cluster_;
  const RunData& data_;
  std::filesystem::path folder_;
  bool is_whole_ = true;
};

}  // namespace kraftlab
