// One attempt of a partition's leader to write dead letters (core/share/dead_letters.h). It sends a
// Produce request to the leader of the dead-letter partition, which may be this broker.
// Thread: the core thread.
#pragma once

#include <cstddef>
#include <functional>
#include <span>

#include "broker/core/share/dead_letters.h"
#include "broker/core/share/settings.h"
#include "broker/core/share/state.h"

namespace kafka {

class Node;

// `done` runs once, now or later. The outcome concerns the first `count` letters, and at least one.
// An attempt that creates the dead-letter topic fails with a retriable error.
using DeadLettersDone = std::function<void(size_t count, const Result<>& outcome)>;
void write_dead_letters(Node& node, const ShareKey& key, std::span<const DeadLetter> letters,
                        const DeliverySettings& settings, DeadLettersDone done);

// Fails the attempts that wait for a fenced broker, so that the next ones go to the new leader.
// A machine that has lost its power closes no connection.
void abandon_dead_letters_to_fenced_brokers(Node& node);

}  // namespace kafka
