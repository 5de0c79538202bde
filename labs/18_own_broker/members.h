// Situations with group members that the grader plays itself, so that their requests come in an order
// that kcat reaches only by chance. The referee judges each answer.
#pragma once

#include <string>

#include "labs/18_own_broker/harness.h"
#include "labs/18_own_broker/requests.h"

namespace kraftlab::own_broker {

void play_two_groups(Harness& harness, Requests& requests, const std::string& group);
// Plays rebalances in several orders. In one of them, a member commits an offset for `partition`.
void play_rebalances(Harness& harness, Requests& requests, const std::string& group,
                     const Partition& partition);
void play_waits_beyond_a_session(Harness& harness, Requests& requests, const std::string& group);

}  // namespace kraftlab::own_broker
