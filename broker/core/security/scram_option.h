// Parses the value of `kafka-storage format --add-scram`:
//
//   SCRAM-SHA-256=[name=alice,password=secret]
//   SCRAM-SHA-512=[name=alice,iterations=8192,salt="BASE64",saltedpassword="BASE64"]
#pragma once

#include <string>

#include "broker/base/env.h"
#include "protocol/cluster/security_records.h"
#include "protocol/result.h"

namespace kafka {

// `random` generates the salt if none is given. An error never quotes the text, which has a
// password.
Result<UserScramCredentialRecord> parse_scram_option(const std::string& text, Random& random);

}  // namespace kafka
