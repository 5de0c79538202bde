// Finds and installs the Kafka client that the Python starters need.
#pragma once

#include <filesystem>

#include "labs/local/os/places.h"

namespace kraftlab {

// Whether the program in this folder needs a package that install_python_client() provides.
bool lacks_python_client(const Places& places, const std::filesystem::path& program);

// ./lab install-python: installs the client into a virtual environment in the state folder, where
// lab-python finds it.
int install_python_client(const Places& places);

}  // namespace kraftlab
