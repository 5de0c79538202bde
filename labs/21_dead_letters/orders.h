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
  const Record* answer = nullptr;  // null: the bank has not answered yet
  // Its worker is known, and has not joined its group again or got an error since the order's first
  // attempt. So it got no record twice.
  bool is_steady = false;
  bool is_killed = false;     // its worker died before it had committed this work
  bool may_be_new = false;    // its worker also reads `orders`
  int earlier_by_worker = 0;  // attempts at this order since the worker's start
};

struct ChargedOrder : OrderPlan {
  std::vector<Attempt> attempts;
  std::vector<const Record*> writes;  // to `paid`, `retry` and `dead-letters`, stored or not

  std::vector<const Record*> stored_in(std::string_view topic) const;
  // The bank's refusals that it had sent when that request arrived.
  std::vector<const Attempt*> failures_before(const Fact& request) const;
  // The latest refusal that the writer of this record has got.
  std::string refusal_for(const Record& write) const;
  bool is_declined_for(const Record& write) const {
    return refusal_for(write).starts_with("declined");
  }
  // No crash or rebalance can have repeated one of its attempts.
  bool is_undisturbed() const;
};

// By offset; only those that the grader has written. They point into the model.
std::vector<ChargedOrder> charged_orders(const Model& model);

// A record of `orders` or `retry`: a worker must pass it on, and then commit it.
struct Job {
  const ChargedOrder* order = nullptr;
  std::string_view topic;
  int64_t offset = 0;
  const Commit* commit = nullptr;  // the first one past it; null: none

  // Whether this record, once it is stored, keeps the order after the job's commit.
  bool is_continued_by(const Record& write) const;
};

std::vector<Job> jobs_of(const Model& model, const std::vector<ChargedOrder>& orders);

// The whole right content of `charges`, `paid`, `retry` or `dead-letters`, repeats aside.
ExpectedTopic expected_in(const std::vector<ChargedOrder>& orders, const std::string& topic);

// The grader ended the run, because a rule had failed for good. The workers could not finish.
bool was_stopped_early(const Model& model);

}  // namespace kraftlab
