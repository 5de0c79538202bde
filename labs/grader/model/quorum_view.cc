#include "labs/grader/model/quorum_view.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "broker/evidence/state.h"
#include "labs/grader/model/fact.h"
#include "labs/grader/model/history.h"
#include "labs/grader/model/model.h"
#include "protocol/api/53_begin_quorum_epoch.h"
#include "protocol/api/55_describe_quorum.h"

namespace kraftlab {

std::vector<QuorumEpoch> quorum_epochs(const Model& model) {
  std::vector<QuorumEpoch> epochs;
  for_each<kafka::BeginQuorumEpochRequest, kafka::BeginQuorumEpochResponse>(
      model,
      [&](const Exchange& exchange, const kafka::BeginQuorumEpochRequest& request, const auto*) {
        for (const auto& topic : request.topics) {
          for (const auto& part : topic.partitions) {
            if (epochs.empty() || part.leader_epoch > epochs.back().epoch) {
              epochs.push_back({model.fact_of(exchange), part.leader_id, part.leader_epoch});
            }
          }
        }
      });
  return epochs;
}

QuorumEpoch quorum_epoch_at(const Model& model, int64_t time_us) {
  QuorumEpoch last;
  for (const QuorumEpoch& epoch : quorum_epochs(model)) {
    last = epoch.arrived_us <= time_us ? epoch : last;
  }
  return last;
}

bool broker_follows(const Model& model, int broker, const QuorumEpoch& epoch) {
  return std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    return fetch.replica == broker && fetch.node == epoch.leader && fetch.error == 0 &&
           fetch.arrived_us > epoch.arrived_us && fetch.topic == "__cluster_metadata";
  });
}

bool quorum_was_interrupted(const Model& model, int broker, int64_t from_us, int64_t to_us) {
  const int32_t epoch = quorum_epoch_at(model, from_us).epoch;
  return std::ranges::any_of(model.events, [&](const Event& event) {
    const auto* state = std::get_if<kafka::evidence::QuorumState>(&event.state);
    return state != nullptr && from_us < event.time_us && event.time_us < to_us &&
           (state->epoch > epoch || (event.node == broker && state->leader < 0));
  });
}

std::vector<QuorumLookup> quorum_lookups(const Model& model) {
  std::vector<QuorumLookup> lookups;
  for_each<kafka::DescribeQuorumRequest, kafka::DescribeQuorumResponse>(
      model,
      [&](const Exchange& exchange, const auto&, const kafka::DescribeQuorumResponse* response) {
        QuorumLookup lookup{model.fact_of(exchange)};
        lookup.error = response != nullptr ? response->error_code : no_answer;
        if (response != nullptr && lookup.error == 0 && !response->topics.empty() &&
            !response->topics[0].partitions.empty()) {
          const auto& answer = response->topics[0].partitions[0];
          lookup.error = answer.error_code;
          lookup.leader = lookup.is_acknowledged() ? answer.leader_id : -1;
        }
        if (lookup.by_program()) {
          lookups.push_back(std::move(lookup));
        }
      });
  return lookups;
}

}  // namespace kraftlab
