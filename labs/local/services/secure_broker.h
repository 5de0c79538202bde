// What ./lab up --secure adds to its broker: TLS, logins and an authorizer, and a folder for clients.
//
//   ca.crt, ca.key, USER.password   made once
//   broker.crt, .key, .pem          made at each start, as are the next two
//   USER.properties                 for Java clients and the tools
//   USER.conf                       for librdkafka and kcat
//
// The users log in with PLAIN, so they are in no data folder: the same data starts with and
// without --secure, and ./lab reset-broker keeps them.
#pragma once

#include <filesystem>
#include <string>

#include "labs/local/os/places.h"
#include "protocol/result.h"

namespace kraftlab {

std::filesystem::path secure_folder(const Places& places);

// The client properties of the super user.
std::filesystem::path admin_properties(const Places& places);

// Writes the folder for brokers at `address`. Returns their settings, which hold passwords.
kafka::Result<std::string> prepare_security(const std::filesystem::path& folder,
                                            const std::string& address,
                                            std::string_view inter_broker_listener = "SASL_SSL");

// Returns the first commands to try on a secured broker. They need $BOOTSTRAP.
std::string secure_first_steps(const Places& places);

}  // namespace kraftlab
