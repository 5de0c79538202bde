// What the quick build compiles once for the main.cc files of the labs' programs. It continues
// labs/precompiled.h. A unit that includes CLI11 gets a thousand functions, so no other unit has it.
#pragma once

#include <CLI/CLI.hpp>

#include "labs/precompiled.h"
