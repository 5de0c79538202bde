// Lab 21, the bank, which the grader plays. A worker writes an order to `charges`, and the bank answers in
// `answers`, with the charge's offset as the key. So the broker sees every attempt, and only an attempt
// reveals what becomes of an order.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"

namespace kraftlab {

inline constexpr int64_t retry_pause_ms = 1000;
// What the rules accept as a pause. Timestamps have whole milliseconds, and timers may fire early.
inline constexpr int64_t shortest_pause_us = retry_pause_ms * 950;
inline constexpr int attempts_max = 3;

// How the bank responds to the attempts to charge one order.
enum class Course : uint8_t { Paid, BusyOnce, BusyTwice, AlwaysBusy, Declined, BusyThenDeclined };

// An order, and what the bank says to it.
struct OrderPlan {
  int64_t offset = 0;  // in `orders`
  std::string customer;
  std::string value;
  std::string receipt;        // the answer once it is paid; empty: it never is
  std::string refusal;        // the answer until then; empty: it is paid at once
  int64_t busy_ms = 0;        // after its first charge
  std::string later_refusal;  // the answer after that time, once the order is in `retry`

  bool is_declined() const { return refusal.starts_with("declined"); }
};

// `orders` is in the topic at the start. `.later` follows when the workers have finished those, and so
// after their crashes: the rules can count the attempts of these orders exactly. The first has the course
// `first_later`. `.last` comes during a pause: an order that stays busy, and one for which the bank
// takes longer than auto.commit.interval.ms.
std::map<std::string, std::vector<std::string>> make_order_lists(uint64_t seed, Course first_later);
std::vector<OrderPlan> order_plans(const RunData& run);  // of all three lists

// The deeds that answer each charge so far.
std::vector<Action> bank_answers(const Model& model);

}  // namespace kraftlab
