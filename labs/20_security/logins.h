// Lab 20's rules about connections: TLS, certificates, users and passwords.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::security {

Finding services_log_in_over_tls(const Model& model);
Finding impostors_are_refused(const Model& model);
Finding services_are_their_own_users(const Model& model);
Finding new_password_is_used(const Model& model);

}  // namespace kraftlab::security
