// Lab 09, the checks of its steps: whether the client gets time to fill a batch.
#include <array>
#include <set>

#include "labs/09_batching/rules.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

// Fails if the program flushes after each reading. A client that waits for linger.ms (by default 5
// ms) sends no batch sooner, except its last. After flush(), the quickest batches arrive at once,
// even on a busy machine.
Finding readings_may_wait(const Model& model) {
  constexpr int64_t at_once_ms = 3;
  constexpr size_t samples_min = 10;
  const std::vector<Record> sent = model.sent("readings");
  std::set<uint64_t> requests;
  size_t prompt = 0;
  for (const Record& record : sent) {
    const bool is_first = requests.insert(record.frame).second;
    prompt += is_first && record.arrived_us / 1000 - record.timestamp_ms <= at_once_ms ? 1 : 0;
  }
  if (prompt >= samples_min && sent.size() < 2 * requests.size()) {
    return contradicted_by(msg("{} of {} requests left within {} ms of their reading", prompt,
                               requests.size(), at_once_ms));
  }
  return met_by(sent.size() >= samples_min ? Witness(sent) : Witness());
}

}  // namespace

std::span<const StepCheck> batching_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"waits", msgid("the program lets the client hold readings back"), readings_may_wait},
  });
  return checks;
}

}  // namespace kraftlab
