// What a cluster's nodes say about the replicas of one topic's partition 0: how far each had copied,
// which were in the ISR, and which led. Nothing here depends on what a client asked.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// The node that read an exchange's request.
int node_of(const Exchange& exchange);

// How far the followers of a topic's partition 0 had fetched. The model must live longer.
class FollowerPositions {
 public:
  FollowerPositions(const Model& model, std::string_view topic);

  // The furthest Fetch of a follower that this leader had read by then. The follower has all records
  // before its offset. Frame 0 and offset 0 if there is none.
  Fetch at(int leader, int64_t until_us = INT64_MAX) const;

 private:
  std::map<int, std::vector<const Fetch*>> advances_;  // by leader: each is further than the last
};

// A broker learns of a new leader or ISR.
struct Leadership {
  Frame after_frame;
  int64_t time_us = 0;
  int32_t leader = -1;
  std::vector<int32_t> isr;
};
// Empty in the evidence of the first release, which has no events.
std::vector<Leadership> leaderships(const Model& model, std::string_view topic);

// The ISR is a single broker now.
bool is_leader_alone(const Model& model, std::string_view topic);

// The leader refused it because of min.insync.replicas.
bool lacked_replicas(const Record& record);

}  // namespace kraftlab
