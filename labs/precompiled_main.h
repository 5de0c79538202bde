// The precompiled header of the quick build for the main.cc files of the labs' programs. It extends
// labs/precompiled.h with CLI11, which adds a thousand functions to a translation unit, and so is
// kept out of all other units.
#pragma once

#include <CLI/CLI.hpp>

#include "labs/precompiled.h"
