#include "labs/21_dead_letters/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "labs/grader/model/action.h"
#include "labs/grader/model/bank_view.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// The bank is busy for so long. That is less than the shortest accepted pause, so a worker that
// waits gets the order paid in time.
constexpr int64_t outage_ms = retry_pause_ms * 9 / 10;
constexpr int64_t slow_answer_us = timer_pause_us;
static_assert(outage_ms * 1000 < shortest_pause_us);

std::string refusal_of(Course course, WordMaker& make) {
  const uint64_t number = make.number(1000, 9999);
  return course == Course::Paid       ? ""
         : course == Course::Declined ? fmt::format("declined: card {} has expired", number)
                                      : fmt::format("busy: error {}", number);
}

}  // namespace

std::map<std::string, std::vector<std::string>> make_order_lists(uint64_t seed) {
  using enum Course;
  WordMaker make(seed);
  std::map<std::string, std::vector<std::string>> lists;
  // A customer has two orders. The second is paid at once, and so overtakes a first one that waits.
  const auto add_customer = [&](const std::string& list, Course first) {
    const std::string customer = make.word(5);
    for (const Course course : {first, Paid}) {
      const std::string name = make.word(6);
      const bool is_paid = course == Paid || course == BusyOnce || course == BusyTwice;
      const int64_t outages = course == BusyOnce || course == BusyThenDeclined ? 1
                              : course == BusyTwice                            ? 2
                                                                               : 0;
      lists[list].push_back(fmt::format("{}:{}: {} EUR", customer, name, make.number(2, 900)));
      lists[".receipts"].push_back(
          is_paid ? fmt::format("paid: {}, receipt {}", name, make.number(100'000, 999'999)) : "");
      lists[".refusals"].push_back(refusal_of(course, make));
      lists[".busy-ms"].push_back(std::to_string(outages * outage_ms));
      lists[".later-refusals"].push_back(course == BusyThenDeclined ? refusal_of(Declined, make)
                                                                    : "");
    }
  };
  // The crashes around a commit happen at this customer's two orders.
  add_customer("orders", Paid);
  std::array courses = {BusyOnce, BusyTwice, Declined};
  for (size_t i = courses.size() - 1; i > 0; --i) {
    std::swap(courses[i], courses[make.number(0, i)]);
  }
  for (const Course course : courses) {
    add_customer("orders", course);
  }
  add_customer(".later", BusyThenDeclined);
  // This order is the last to fail, so the pause of another order's retry cannot pass for its own.
  add_customer(".later", AlwaysBusy);
  add_customer(".last", AlwaysBusy);
  return lists;
}

std::vector<OrderPlan> order_plans(const RunData& run) {
  std::vector<OrderPlan> plans;
  for (const char* list : {"orders", ".later", ".last"}) {
    for (const std::string& line : run.list(list)) {
      const size_t colon = line.find(':');
      const size_t i = plans.size();
      plans.push_back({std::ssize(plans), line.substr(0, colon), line.substr(colon + 1),
                       run.list(".receipts").at(i), run.list(".refusals").at(i),
                       std::stoll(run.list(".busy-ms").at(i))});
      if (const auto& later = run.list(".later-refusals"); !later.empty()) {
        plans.back().later_refusal = later.at(i);
      }
    }
  }
  return plans;
}

std::vector<Action> bank_answers(const Model& model) {
  const std::vector<OrderPlan> plans = order_plans(model.run);
  std::map<int64_t, int64_t> first_charged_us;  // The key is the order's offset.
  const std::vector<Record> retries = model.output("retry");
  std::vector<Action> due;
  for (const Record& charge : model.output("charges")) {
    const auto order = std::ranges::find(plans, charge.value, &OrderPlan::value);
    // An unconfirmed charge gets no answer, because its offset, which is the answer's key, is a
    // guess.
    if (order == plans.end() || charge.error != 0) {
      continue;
    }
    const int64_t first_us =
        first_charged_us.try_emplace(order->offset, charge.arrived_us).first->second;
    const bool is_slow = order == plans.end() - 1;
    if (is_slow && model.requests.back().arrived_us < first_us + slow_answer_us) {
      continue;
    }
    const bool was_in_retry = std::ranges::any_of(retries, [&](const Record& copy) {
      return copy.value == charge.value && copy.frame < charge.frame;
    });
    const std::string& at_last =
        order->receipt.empty() && was_in_retry ? order->later_refusal : order->receipt;
    const bool is_over = !at_last.empty() && charge.arrived_us - first_us >= order->busy_ms * 1000;
    due.push_back(bank_answer(charge, is_over ? at_last : order->refusal));
  }
  return due;
}

}  // namespace kraftlab
