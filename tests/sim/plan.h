// The plan of a run: what its seed draws for the cluster and its network before anything happens.
// The faults are planned in faults.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/base/env.h"
#include "tests/sim/cluster.h"

namespace kafka::sim {

// Of consumer groups (KIP-848) and share groups, whose members cannot choose it.
inline constexpr int32_t member_session_timeout_ms = 6'000;
// Longer than a run, so that only silence ends a member.
inline constexpr int32_t patient_rebalance_timeout_ms = 300'000;
inline constexpr int64_t share_lock_duration_ms = 2'000;
inline constexpr int16_t share_delivery_limit = 5;
inline constexpr const char* dead_letter_topic = "dlq.workers";

struct ClusterPlan {
  ClusterSettings settings;
  int64_t latency_us_min = 20;
  int64_t latency_us_max = 800;
  size_t buffer_bytes = 256 * 1024;  // of a connection
  size_t descriptor_limit = 20'000;  // of a process
  // Some nodes start first, and wait this long for the others. 0: all start together.
  int64_t head_start_us = 0;
  bool early_nodes_wait_an_hour = false;  // in addition
  bool loses_broker = false;              // after the faults (lost_broker.h)
  bool ends_with_an_hour = false;         // without clients
};

// Uniform in [low, high].
int64_t draw_between(Random& draw, int64_t low, int64_t high);
// `shape` by name; empty: by chance.
ClusterPlan draw_cluster(Random& draw, const std::string& shape, bool power_losses,
                         bool version_changes);
// Draws the coordinators' timeouts and limits, and whether the log cleaner runs.
void draw_coordinators(Random& draw, ClusterSettings& settings);
// With one replica in sync being enough, acknowledged records may go legitimately: a broker that
// lost its power is in the ISR until somebody notices, alone if the others leave meanwhile. Two
// guard each other: who leaves the ISR then stays eligible (KIP-966).
int32_t draw_min_insync(Random& draw, bool power_losses);

}  // namespace kafka::sim
