// Lab 12, the checks of its steps: a transaction counts only once it is committed.
#include <algorithm>
#include <array>

#include "labs/12_exactly_once/outputs.h"
#include "labs/12_exactly_once/rules.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

Finding output_is_committed(const Model& model) {
  for (const Record& invoice : model.output("invoices")) {
    if (invoice.transaction >= 0) {
      return met_by(invoice);
    }
  }
  return model.transactions.empty() ? not_reached({}) : lacking(msg("the run has no such commit"));
}

Finding ids_differ(const Model& model) {
  if (const auto shared = exactly_once::shared_id(model)) {
    return contradicted_by(shared->line());
  }
  const ProducerInit* mail = exactly_once::mail_producer(model);
  const bool has_both =
      mail != nullptr && std::ranges::count(model.producer_inits, exactly_once::suspended_program,
                                            &ProducerInit::program) > 0;
  return met_by(has_both ? Witness(*mail) : Witness());
}

Finding offset_is_past_the_input(const Model& model) {
  const exactly_once::Stage& stage = exactly_once::stages[0];
  const std::vector<Record> orders = model.log(stage.source);
  std::vector<Commit> commits;
  for (const Record& invoice : model.output(stage.sink)) {
    const Commit* commit = exactly_once::commit_with(model, stage, invoice);
    for (const Record& order : orders) {
      if (commit == nullptr || invoice.value != stage.prefix + order.value.value_or("")) {
        continue;
      }
      if (commit->offset <= order.offset) {
        return contradicted_by(
            msg("the transaction commits offset {}, so a restart reads the order at offset {} "
                "again. Add one to the order's offset",
                commit->offset, order.offset));
      }
      commits.push_back(*commit);
    }
  }
  return met_by(commits);
}

}  // namespace

std::span<const StepCheck> exactly_once_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"own-ids", msgid("each worker has a transactional id of its own"), ids_differ},
      {"output-commits", msgid("a transaction with an output is committed"), output_is_committed},
      {"offset-commits", msgid("the transaction commits the offset to read next"),
       offset_is_past_the_input},
  });
  return checks;
}

}  // namespace kraftlab
