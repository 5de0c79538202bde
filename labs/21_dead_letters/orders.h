// Lab 21, what happened to each order: its attempts, and the records that the workers wrote for it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "labs/21_dead_letters/bank.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// One charge of an order.
struct Attempt {
  const Record* charge = nullptr;
  const Record* answer = nullptr;  // It is null until the bank has answered.
  // Whether the worker cannot have got a record twice: its start is known, it has not joined its
  // group again, and none of its writes was rejected since the order's first attempt.
  bool is_steady = false;
  bool is_killed = false;  // Whether the worker died before it had committed this work.
  // Whether the worker also reads `orders`, so that this may not be a retry.
  bool may_be_new = false;
  // The number of earlier attempts at this order by the same start of the worker.
  int earlier_by_worker = 0;
};

struct ChargedOrder : OrderPlan {
  std::vector<Attempt> attempts;
  // The order's records for `paid`, `retry` and `dead-letters`, including those that were not
  // stored.
  std::vector<const Record*> writes;

  std::vector<const Record*> stored_in(std::string_view topic) const;
  // Returns the attempts that the bank had refused before `request` arrived.
  std::vector<const Attempt*> failures_before(const Fact& request) const;
  // Returns the bank's latest refusal that the writer of this record had got.
  std::string refusal_for(const Record& write) const;
  bool is_declined_for(const Record& write) const {
    return refusal_for(write).starts_with("declined");
  }
  // Whether no crash or rebalance can have repeated one of the order's attempts.
  bool is_undisturbed() const;
};

// Returns the orders that the grader has written so far, by offset. Their pointers point into
// `model`.
std::vector<ChargedOrder> charged_orders(const Model& model);

// A record of `orders` or `retry`: a worker must pass it on, and then commit it.
struct Job {
  const ChargedOrder* order = nullptr;
  std::string_view topic;
  int64_t offset = 0;
  const Commit* commit = nullptr;  // The first commit past the record, or null.

  // Whether `write` carries the order on after the job's commit. In `retry`, only a later record
  // does.
  bool is_continued_by(const Record& write) const;
};

std::vector<Job> jobs_of(const Model& model, const std::vector<ChargedOrder>& orders);

// Returns what `charges`, `paid`, `retry` or `dead-letters` must contain. Repeats are allowed.
ExpectedTopic expected_in(const std::vector<ChargedOrder>& orders, const std::string& topic);

// Whether the grader ended the run because a rule had failed for good, so the workers could not
// finish.
bool was_stopped_early(const Model& model);

}  // namespace kraftlab
