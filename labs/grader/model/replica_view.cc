#include "labs/grader/model/replica_view.h"

#include <algorithm>
#include <iterator>
#include <variant>

#include "broker/evidence/format.h"

namespace kraftlab {

int node_of(const Exchange& exchange) {
  return kafka::evidence::node_of(exchange.connection);
}

FollowerPositions::FollowerPositions(const Model& model, std::string_view topic) {
  for (const Fetch& fetch : model.fetches) {
    auto& advances = advances_[fetch.node];
    if (fetch.sender == Sender::Node && fetch.topic == topic && fetch.partition == 0 &&
        fetch.offset > (advances.empty() ? 0 : advances.back()->offset)) {
      advances.push_back(&fetch);
    }
  }
}

Fetch FollowerPositions::at(int leader, int64_t until_us) const {
  const auto found = advances_.find(leader);
  if (found == advances_.end()) {
    return {};
  }
  const auto later = std::ranges::upper_bound(found->second, until_us, {}, &Fetch::arrived_us);
  return later == found->second.begin() ? Fetch{} : **std::prev(later);
}

std::vector<Leadership> leaderships(const Model& model, std::string_view topic) {
  std::vector<Leadership> found;
  int32_t epoch = -1;  // a broker that is behind reports epochs that are over
  for (const Event& event : model.events) {
    const auto* state = std::get_if<kafka::evidence::LeaderState>(&event.state);
    if (state != nullptr && state->partition.topic == topic && state->partition.partition == 0 &&
        state->leader_epoch >= epoch) {
      epoch = state->leader_epoch;
      found.push_back({{event.after_frame}, event.time_us, state->leader, state->isr});
    }
  }
  return found;
}

bool is_leader_alone(const Model& model, std::string_view topic) {
  const std::vector<Leadership> all = leaderships(model, topic);
  return !all.empty() && all.back().isr.size() == 1;
}

bool lacked_replicas(const Record& record) {
  const auto error = static_cast<kafka::ErrorCode>(record.error);
  return error == kafka::ErrorCode::NotEnoughReplicas ||
         error == kafka::ErrorCode::NotEnoughReplicasAfterAppend;
}

}  // namespace kraftlab
