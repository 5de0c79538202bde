// What the quick build compiles once for the unit tests. It continues broker/precompiled.h.
#pragma once

#include <gtest/gtest.h>

#include "broker/precompiled.h"
