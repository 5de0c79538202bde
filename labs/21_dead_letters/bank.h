// Lab 21, what the bank (labs/grader/model/bank_view.h) answers. Only an attempt reveals what becomes of
// an order.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

inline constexpr int64_t retry_pause_ms = 1000;
// The shortest pause that the rules accept: 95% of retry_pause_ms. Timestamps have whole
// milliseconds, and timers may fire early.
inline constexpr int64_t shortest_pause_us = retry_pause_ms * 950;
inline constexpr int attempts_max = 3;

// How the bank responds to the attempts to charge one order.
enum class Course : uint8_t { Paid, BusyOnce, BusyTwice, AlwaysBusy, Declined, BusyThenDeclined };

// An order, and what the bank says to it.
struct OrderPlan {
  int64_t offset = 0;  // The order's offset in the topic `orders`.
  std::string customer;
  std::string value;
  std::string receipt;  // The bank's answer once it pays. Empty if it never does.
  std::string refusal;  // The bank's answer until then. Empty if it pays at once.
  int64_t busy_ms = 0;  // How long the bank stays busy after the first charge.
  // The answer that replaces `refusal` after busy_ms, once the order is in `retry`. Most orders
  // have none.
  std::string later_refusal;

  bool is_declined() const { return refusal.starts_with("declined"); }
};

// Draws three lists of orders. `orders` is in the topic at the start. `.later` follows when the
// workers have finished those, and so after their crashes: the rules can count the attempts of
// these orders exactly. Its first order is declined in a retry. `.last` comes during a pause.
// It has an order for which the bank stays busy, and one for which the bank takes longer than
// auto.commit.interval.ms.
std::map<std::string, std::vector<std::string>> make_order_lists(uint64_t seed);
std::vector<OrderPlan> order_plans(const RunData& run);  // Covers `orders`, `.later` and `.last`.

// Returns the actions that write the bank's answer to each charge so far.
std::vector<Action> bank_answers(const Model& model);

}  // namespace kraftlab
