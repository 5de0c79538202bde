// Lab 20's rules about ACLs: enough for the services, nothing for the intruder, and no more.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::security {

Finding services_are_allowed(const Model& model);
Finding intruder_is_denied(const Model& model);
Finding acls_are_the_least(const Model& model);
// The scope, and the rights that other teams had before.
Finding nothing_else_changes(const Model& model);

// "frame 40: User:billing may not Describe Group "bills"", of the programs' last denial; or empty.
Message last_denial_line(const Model& model);

}  // namespace kraftlab::security
