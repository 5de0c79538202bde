// Lab 17: the rule about the topic `report`.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::incident {

Finding busiest_is_named(const Model& model);

}  // namespace kraftlab::incident
