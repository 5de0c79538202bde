// TestCluster: gives a planned handover (handover.h) the nodes, the supervisors and the recording.
#include <fmt/format.h>

#include <algorithm>

#include "broker/evidence/fetch_limit.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/recorded_json.h"
#include "labs/testing/test_cluster.h"

namespace kraftlab {

Result<> TestCluster::plan_handover(const HandoverPlan& plan) {
  if (handover_) {
    return refusal(fmt::format("the fault \"{}\" is already planned", handover_->plan().text()),
                   "plan one handover at a time");
  }
  const auto limit_fetches = [this, topic = plan.topic](std::optional<int64_t> offset) -> Result<> {
    for (int node = 1; node <= cluster_->size(); ++node) {
      TRY(replace_file(kafka::fetch_limit_path(cluster_->faults_file(node).string()),
                       offset ? fmt::format("{} {}\n", topic, *offset) : ""));
    }
    return {};
  };
  const auto has_exited = [this](int copy) {
    const auto start = supervised_.find(copy);
    return exited_.contains(copy) ||
           (start != supervised_.end() &&
            (finished_.contains(start->second) || gave_up_.contains(start->second)));
  };
  TRY(record_whole_requests());
  TRY(limit_fetches(plan.away));
  handover_.emplace(
      plan, Handover::Nodes{.supervisors = supervised_,
                            .has_exited = has_exited,
                            .remove_from_groups = [this](int copy) { return expire(copy, false); },
                            .limit_fetches = limit_fetches});
  return {};
}

Result<> TestCluster::remove_handover(const HandoverPlan& plan) {
  if (!handover_ || handover_->plan().text() != plan.text()) {
    return refusal(fmt::format("the fault \"{}\" is not planned", plan.text()),
                   "give the text with which it was added");
  }
  TRY(handover_->abandon("the test removed it"));
  handover_.reset();
  return {};
}

Result<> TestCluster::advance_handover() {
  if (!handover_ || handover_->is_over()) {
    return {};
  }
  const auto began = std::chrono::steady_clock::now();
  const auto advance = [&]() -> Result<> {
    const std::string file = TRY(recording());
    auto history = TRY(whole_history(file));
    std::set<uint64_t> closed;
    for (const kafka::evidence::Entry& entry : watch().entries()) {
      if (entry.type == kafka::evidence::Type::Disconnection) {
        closed.insert(entry.connection);
      }
    }
    return handover_->advance(model_of({std::move(history)}), closed);
  };
  const Result<> advanced = advance();
  // Reading a large recording must leave time for the test's commands, and for the service.
  const auto ended = std::chrono::steady_clock::now();
  next_handover_look_ = ended + std::max<std::chrono::steady_clock::duration>(
                                    3 * (ended - began), std::chrono::milliseconds(50));
  return advanced ? advanced : handover_->abandon(advanced.error().message);
}

}  // namespace kraftlab
