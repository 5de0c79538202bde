// Lab 30: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode slow_calls_lab();

}  // namespace kraftlab
