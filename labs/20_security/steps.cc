// Lab 20, the checks of its steps: the first ACL that the services need.
#include <array>

#include "labs/20_security/rules.h"
#include "labs/20_security/scenario.h"
#include "labs/grader/model/access_view.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

Finding billing_uses_its_group(const Model& model) {
  for (const Join& join : joins_of(model)) {
    if (join.by_program() && join.group == security::billing_group && join.error == 0) {
      return met_by(join);
    }
  }
  if (const Commit* commit = model.committed(security::billing_group, security::orders_topic, 0)) {
    return met_by(*commit);  // A consumer that assigns its own partitions commits without joining.
  }
  for (const DeniedRequest& denied : denials_of(model)) {
    if (denied.by_program() && denied.denial.resource_type == kafka::ResourceType::Group) {
      return contradicted_by(msg("frame {}: the broker denies {} the group {}", denied.frame,
                                 told(denied.denial.principal),
                                 shown(denied.denial.resource_name)));
    }
  }
  return not_reached({});
}

}  // namespace

std::span<const StepCheck> security_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"group", msgid("billing may use its group"), billing_uses_its_group},
  });
  return checks;
}

}  // namespace kraftlab
