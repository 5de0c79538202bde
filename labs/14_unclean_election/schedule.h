// Lab 14: the steps of a run, and how far it has come.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/cluster_checks.h"

namespace kraftlab::unclean_election {

inline constexpr const char* ledger_topic = "ledger";
inline constexpr const char* clicks_topic = "clicks";
inline constexpr const char* seen_topic = "seen";
inline constexpr int leader_id = 1;  // This broker leads both topics, until it is killed.
inline constexpr int follower_id = 2;
inline constexpr int reader_act = 3;

SteppedTopic ledger(const Model& model);

SteppedTopic clicks(const Model& model);

// Returns the log end offset that broker 2 had reached when broker 1 died, or has reached so far.
int64_t fetched(const Model& model, std::string_view topic);

// Returns the topic's first change of leader after the death of broker 1.
std::optional<Leadership> election_of(const Model& model, std::string_view topic);

// Describes the cut and the kill for a finding. Empty until broker 1 is dead.
Message death_line(const Model& model);

// Returns the early clicks, which the grader wrote to broker 2 while the reader was suspended.
std::vector<Record> early_clicks(const Model& model);

// Returns the reader's first Fetch from broker 2 that skips no click. It counts even before its
// response, because the client chooses how long the broker holds a Fetch.
std::optional<Fetch> resumed_at(const Model& model);

// 1. The morning is written and copied: the brokers are cut off from each other, noon begins.
//    All groups get their coordinator on the broker that survives.
// 2. Noon is acknowledged, and the leader is alone in the ISR: the reader begins.
// 3. The reader has seen the noon: it is suspended, and the leader dies.
// 4. The other broker leads: it gets the early clicks, and the reader is resumed.
// 5. The reader goes on at the other broker: the afternoon's clicks are written.
// 6. The reader has seen those, too: the dead broker is restarted, and the evening's bookings come.
std::vector<Action> cue(const Model& model);

// Returns the frame after which broker 2 became a leader although broker 1 was not yet killed. That
// happens on a machine that is too busy for the heartbeats. Changes after the programs' last
// request do not count, because the leaders also move when the cluster stops.
std::optional<Frame> led_too_early(const Model& model);

}  // namespace kraftlab::unclean_election
