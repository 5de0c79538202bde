// Lab 14: the steps of a run, and how far it has come.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/cluster_checks.h"

namespace kraftlab::unclean_election {

inline constexpr const char* ledger_topic = "ledger";
inline constexpr const char* clicks_topic = "clicks";
inline constexpr const char* seen_topic = "seen";
inline constexpr int leader_id = 1;  // of both topics, and the one that dies
inline constexpr int follower_id = 2;

SteppedTopic ledger(const Model& model);

SteppedTopic clicks(const Model& model);

// The end of broker 2's log, until broker 1 dies.
int64_t fetched(const Model& model, std::string_view topic);

// What the controller decided when broker 1 was dead.
std::optional<Leadership> election_of(const Model& model, std::string_view topic);

// The reader's first Fetch of an offset that broker 2 has. The answer may take as long as the client likes.
std::optional<Fetch> resumed_at(const Model& model);

// 1. The morning is written and copied: the brokers are cut off from each other, noon begins.
// 2. Noon is acknowledged, and the leader is alone in the ISR: the reader begins.
// 3. The reader has seen the noon: the leader dies.
// 4. The reader goes on at the other broker: the afternoon's clicks are written.
// 5. The reader has seen those, too: the dead broker is restarted, and the evening's bookings come.
std::vector<std::string> cue(const Model& model);

// Broker 2 led while nobody had done anything to broker 1: on a machine that is too busy for the
// heartbeats. The leaders also move when the cluster stops, after the programs' last request.
std::optional<Frame> led_too_early(const Model& model);

}  // namespace kraftlab::unclean_election
