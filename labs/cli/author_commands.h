// The internal commands that `./lab author` runs, so that it reads no TOML itself. They are no
// interface for other programs.
//
//   _lab LAB   prints {"id", "folder", "declaration"}; the last is a declarative lab's lab.toml as JSON text
#pragma once

#include <span>

#include "labs/local/services/service_command.h"

namespace kraftlab {

std::span<const ServiceCommand> author_commands();

}  // namespace kraftlab
