// What the evidence of lab 15 says about the quorum: who led when, whom the broker followed and
// what it was told, and whether a topic could be created.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "protocol/api/52_vote.h"

namespace kraftlab {

constexpr int quorum_broker = 4;  // nodes 1 to 3 are the controllers

// A controller tells the others that it leads.
struct Reign {
  uint64_t frame = 0;
  int64_t time_us = 0;
  int leader = 0;
  int32_t epoch = 0;
};

bool is_real_vote(const kafka::VoteRequest& request);  // not a pre-vote

// Each epoch's leader, in the order of the epochs.
std::vector<Reign> reigns_of(const Model& model);

// The last one that began before that time; leader 0 if none did.
Reign reign_at(const Model& model, int64_t time_us);

// Somebody else leads in a later epoch, and the broker knows. Epochs, not times: the election may
// be over before the deed that brought it about is written down.
bool is_succeeded(const Model& model, const Reign& before);

// The quorum that fell apart with that death stands again: without one nobody begins to lead.
bool stands_again(const Model& model, const Deed* death);

// Who leads, as the broker was last told before that time; nothing if nobody could say.
std::optional<int> leader_told(const Model& model, int64_t before_us);

// Whether a controller asked for votes in that time. The grader causes no election during a step. If there
// is one, the machine was too busy and the quorum lost its leader: that is not the runbook's fault.
bool has_election(const Model& model, int64_t from_us, int64_t to_us);

// The tries to create a topic at the broker: the first one's frame, and whether one was done.
struct Creation {
  uint64_t frame = 0;
  bool done = false;
};

// Nothing if nobody tried since then.
std::optional<Creation> creation_of(const Model& model, const std::string& topic,
                                    int64_t since_us);

}  // namespace kraftlab
