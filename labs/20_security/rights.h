// Lab 20's rules about ACLs: enough for the services, nothing for the intruder, and no more.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::security {

Finding services_are_allowed(const Model& model);
Finding intruder_is_denied(const Model& model);
Finding acls_are_the_least(const Model& model);
// Checks that the programs change nothing outside the task, and that other teams keep their
// permissions.
Finding nothing_else_changes(const Model& model);

// Describes the programs' last denial, as in: frame 40: User:billing may not Describe Group
// "bills". Empty if there was none.
Message last_denial_line(const Model& model);

}  // namespace kraftlab::security
