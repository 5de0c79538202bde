// Finds out which program uses a port, so that an error can name it.
#pragma once

#include <cstdint>
#include <string>

namespace kraftlab {

// " by nginx (pid 12)", or nothing if the owner is unknown.
std::string port_owner(uint16_t port);

}  // namespace kraftlab
