// Lab 12: checks that each input has exactly one committed output, and finds the cause if it has
// not.
#pragma once

#include "labs/12_exactly_once/scenario.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::exactly_once {

inline constexpr Term send_offsets{.usual = "send_offsets_to_transaction()",
                                   .franz_go = "GroupTransactSession.End()",
                                   .java = "sendOffsetsToTransaction()"};
inline constexpr Term commit_transaction{.usual = "commit_transaction()",
                                         .franz_go = "session.End(ctx, kgo.TryCommit)",
                                         .java = "commitTransaction()"};
// The worker's name, as each starter has it.
inline constexpr Term worker_name{.usual = "$WORKER",
                                  .cpp = R"(environment("WORKER"))",
                                  .confluent_kafka = "worker",
                                  .franz_go = "worker",
                                  .java = "WORKER",
                                  .spring = "${WORKER}"};

// Returns the commit of an input offset that is in the same transaction as `output`, or null.
const Commit* commit_with(const Model& model, const Stage& stage, const Record& output);

Finding outputs_are_exactly_once(const Model& model);

}  // namespace kraftlab::exactly_once
