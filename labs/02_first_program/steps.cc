// Lab 02: the checks of its steps, which look at how the program's loop ends.
#include <algorithm>
#include <array>

#include "labs/02_first_program/rules.h"
#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/step_checks.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

// Returns the program's last start if it has exited by itself, and otherwise null.
const Incarnation* exited_program(const Model& model) {
  return !model.incarnations.empty() && model.incarnations.back().is == ProgramState::Is::Ended
             ? &model.incarnations.back()
             : nullptr;
}

Finding loop_ends(const Model& model) {
  const auto fetches = model.fetches_from("payments");
  const Incarnation* exited = exited_program(model);
  if (std::ranges::none_of(fetches, &Fetch::is_delivery)) {
    return not_reached({});
  }
  if (exited == nullptr) {
    return lacking(msg("the program kept running"));
  }
  if (const auto partial = partial_read(model, "payments")) {
    return partial->proof.empty() ? not_reached({}) : lacking(partial->proof);
  }
  return met_by(exited->status == 0 ? Witness(fetches) : Witness());
}

// The broker delays its response to the first shipment. With acks=0, there is nothing to wait for.
Finding shipments_are_awaited(const Model& model) {
  const Incarnation* exited = exited_program(model);
  if (exited == nullptr) {
    return not_reached({});
  }
  const auto shipments = model.output("shipping");
  for (const Record& shipment : shipments) {
    if (shipment.acks != 0 &&
        (shipment.answered_us == 0 || shipment.answered_us > exited->ended_us)) {
      return lacking(msg("it exited before the broker confirmed them. Call {} to wait for that",
                         terms::flush));
    }
  }
  return met_by(shipments);
}

}  // namespace

std::span<const StepCheck> first_program_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {.id = "loop-ends",
       .sentence = msgid("the program stops polling at the end of the partition"),
       .check = loop_ends},
      {.id = "awaited",
       .sentence = msgid("the program waits until the payments are stored"),
       .check = shipments_are_awaited},
  });
  return checks;
}

}  // namespace kraftlab
