// Collects the facts for a verdict: it has checkout place probes, and reads the ledger and the
// cluster. These are the measures that a guard can name:
//
//   nodes, services             how many are running
//   acks                        the highest acks with which a probe was confirmed; -1 is "all"
//   in-sync TOPIC               the size of its smallest ISR
//   setting TOPIC NAME          the value that applies
//   limits TOPIC                how many of retention.ms and retention.bytes have a limit
//   replication-rate TOPIC      the lowest throttle of its replicas, in bytes per second
//   quota SERVICE               the producer_byte_rate of the service's client ID
//   kilobytes TOPIC...          their size on the node that has most of them
//   lost TOPIC [DAYS]           how many records of the setup are gone; with DAYS, only newer ones
//   lost-keys TOPIC             how many keys of the setup have lost their last value
#pragma once

#include "labs/drills/engine/attempt.h"
#include "labs/drills/rules/verdict.h"

namespace kraftlab::drills {

// Waits for the probes while the shop makes progress. Time decides only when the facts are read.
DrillResult<Facts> collect_facts(const Attempt& attempt);

}  // namespace kraftlab::drills
