#include "tests/sim/operator.h"

#include "broker/core/controller/kraft.h"
#include "broker/node/storage/storage.h"
#include "protocol/api/80_add_raft_voter.h"
#include "protocol/api/81_remove_raft_voter.h"

namespace kafka::sim {

void SimOperator::change_voter(int32_t id) {
  after(0, [this, id] {
    const Node* active = cluster_.active_controller();
    if (active == nullptr) {
      return;
    }
    const VoterSet& voters = active->kraft().raft().voters();
    for (const auto& [other, machine] : cluster_.machines()) {
      if (machine.is_controller && machine.node && !voters.contains(other)) {
        const AddRaftVoterRequest request{
            .cluster_id = std::nullopt,
            .timeout_ms = request_timeout_ms,
            .voter_id = other,
            .voter_directory_id = machine.node->storage().metadata_directory_id(),
            .listeners = {{"CONTROLLER", address_of(other), 9093}}};
        ask<AddRaftVoterRequest, AddRaftVoterResponse>(some_broker(), request, [](const auto&) {});
        return;
      }
    }
    if (voters.contains(id)) {
      ask<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(
          some_broker(), {std::nullopt, id, voters.at(id).directory_id}, [](const auto&) {});
    }
  });
}

}  // namespace kafka::sim
