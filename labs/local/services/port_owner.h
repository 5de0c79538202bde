// Finds out which program uses a port, so that an error can name it.
#pragma once

#include <cstdint>
#include <string>

namespace kraftlab {

// Returns a phrase such as " by nginx (pid 12)", or an empty string if the owner is unknown.
std::string port_owner(uint16_t port);

}  // namespace kraftlab
