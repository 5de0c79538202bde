// Lab 30, the course of a run. The bank (bank_view.h) holds two calls, one after the other:
//
//   1. A customer's two orders arrive, and the bank holds the call for the first.
//   2. Only then do other customers' orders follow, so that no poll returns them with the held one.
//   3. When the program has nothing more to do, it is killed in the first round, and gets SIGTERM in
//      the second. Then the bank answers, and the program starts again.
//
// The bank answers any other call only when the program begins no more. So the program reaches its
// greatest number of open calls, and no step waits for a correct program to be fast.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/bank_view.h"

namespace kraftlab {

inline constexpr size_t calls_max = 4;

// The offsets in `orders` of one round, and the lists that have its orders.
struct CallRound {
  const char* held_list;
  const char* later_list;
  size_t held;  // The same customer's second order has the next offset.
  size_t end;

  [[nodiscard]] constexpr size_t first_later() const { return held + 2; }
};
inline constexpr CallRound kill_round{
    .held_list = "orders", .later_list = ".before-kill", .held = 0, .end = 11};
inline constexpr CallRound stop_round{
    .held_list = ".held-at-stop", .later_list = ".before-stop", .held = 11, .end = 18};
// One last order shows that the start after SIGTERM has read all that it had to.
inline constexpr size_t order_count = stop_round.end + 1;

RunData make_slow_calls_data(uint64_t seed);
const std::string& receipt_for(const RunData& run, const Record& order);

// Returns the first call for the round's held order, or null.
const BankCall* held_call(const std::vector<BankOrder>& orders, const CallRound& round);

// Returns the receipts that the round's other customers got while the held call was open.
std::vector<Fact> overtaking_receipts(const std::vector<BankOrder>& orders, const CallRound& round);

// Returns the group's first commit of at least this offset, or null.
const Commit* commit_up_to(const Model& model, size_t offset);

// Returns the index in Model::incarnations of the start that got SIGTERM, or -1.
int stopped_start(const Model& model);

std::vector<Action> slow_calls_cue(const Model& model);

}  // namespace kraftlab
