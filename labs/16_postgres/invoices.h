// Lab 16: the rule that the sink writes exactly one invoice for each order.
#pragma once

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::postgres {

Finding orders_have_one_invoice(const Model& model);

}  // namespace kraftlab::postgres
