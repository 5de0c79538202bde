// The bank of labs 21 and 30, which the grader plays. A program writes an order's value to `charges`,
// and the bank answers in `answers`, with the charge's offset as the key. So the broker sees each call
// begin and end. The program writes the bank's receipt to `paid`.
//
// All pointers point into the model.
#pragma once

#include <string_view>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

// The name of a run's list with the offsets of the orders whose call the bank holds.
inline constexpr const char* held_orders_list = ".held";

struct BankCall {
  const Record* charge = nullptr;
  const Record* answer = nullptr;  // It is null until the bank has answered.

  [[nodiscard]] bool is_answered_before(Frame frame) const {
    return answer != nullptr && answer->frame < frame;
  }
};

// A record of the topic `orders`, and what the program did for it.
struct BankOrder {
  const Record* input = nullptr;
  std::vector<BankCall> calls;
  // The request with which the order's first receipt became readable in `paid`, or null.
  const Fact* paid = nullptr;

  [[nodiscard]] bool is_answered_before(Frame frame) const;
};

// Returns a call for each stored charge, oldest first.
std::vector<BankCall> bank_calls(const Model& model);

// Returns the orders that the grader has written so far, by offset.
std::vector<BankOrder> bank_orders(const Model& model);

// Returns the action with which the bank answers a charge.
Action bank_answer(const Record& charge, std::string_view text);

}  // namespace kraftlab
