// What a cluster's evidence says about the controllers: which one led when, whether a broker knew
// it, and what a program was told.
#pragma once

#include <cstdint>
#include <vector>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// A BeginQuorumEpoch request, with which a controller announces that it leads an epoch.
struct QuorumEpoch : Fact {
  int leader = 0;
  int32_t epoch = 0;
};

// Returns the first BeginQuorumEpoch request of each epoch.
std::vector<QuorumEpoch> quorum_epochs(const Model& model);

// Returns the last epoch that had begun by that time. Its leader is 0 if none had.
QuorumEpoch quorum_epoch_at(const Model& model, int64_t time_us);

// Returns whether the broker has fetched metadata from this epoch's leader.
bool broker_follows(const Model& model, int broker, const QuorumEpoch& epoch);

// Returns whether an election began, or the broker lost the quorum's leader, between the two times.
bool quorum_was_interrupted(const Model& model, int broker, int64_t from_us, int64_t to_us);

// A DescribeQuorum request of a learner's program.
struct QuorumLookup : Fact {
  int leader = -1;  // The leader in the response, or -1 if the request got an error or no response.
};
std::vector<QuorumLookup> quorum_lookups(const Model& model);

}  // namespace kraftlab
