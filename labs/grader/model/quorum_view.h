// What a cluster's evidence says about the controllers: which one led when, whether a broker knew
// it, and what a program was told.
#pragma once

#include <cstdint>
#include <vector>

#include "labs/grader/model/fact.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// A controller tells another one that it leads (BeginQuorumEpoch).
struct QuorumEpoch : Fact {
  int leader = 0;
  int32_t epoch = 0;
};

// The first such request of each epoch.
std::vector<QuorumEpoch> quorum_epochs(const Model& model);

// The last one that had begun by then; leader 0 if none had.
QuorumEpoch quorum_epoch_at(const Model& model, int64_t time_us);

// The broker has fetched metadata from this epoch's leader.
bool broker_follows(const Model& model, int broker, const QuorumEpoch& epoch);

// In that time an election began, or the broker lost the leader.
bool quorum_was_interrupted(const Model& model, int broker, int64_t from_us, int64_t to_us);

// A program's DescribeQuorum.
struct QuorumLookup : Fact {
  int leader = -1;  // -1: it got an error, or no answer
};
std::vector<QuorumLookup> quorum_lookups(const Model& model);

}  // namespace kraftlab
