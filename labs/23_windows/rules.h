// Lab 23: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

LabCode windows_lab();

}  // namespace kraftlab
