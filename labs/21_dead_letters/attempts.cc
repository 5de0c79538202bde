#include "labs/21_dead_letters/attempts.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labs/21_dead_letters/orders.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// How long an order for which the bank was busy has delayed the first charge of the next order.
struct Holdup {
  const ChargedOrder* order = nullptr;
  const Record* next_charge = nullptr;
  int64_t duration_us = 0;  // The time from the bank's answer to next_charge.
};

// Returns the run's shortest holdup. Crashes and a loaded machine prolong some holdups, but a
// worker that sleeps prolongs all of them.
std::optional<Holdup> shortest_holdup(const std::vector<ChargedOrder>& orders) {
  std::optional<Holdup> shortest;
  for (size_t i = 0; i + 1 < orders.size(); ++i) {
    const ChargedOrder& order = orders[i];
    if (order.refusal.empty() || order.is_declined() || order.attempts.empty() ||
        order.attempts[0].answer == nullptr || orders[i + 1].attempts.empty()) {
      continue;
    }
    const Record* next = orders[i + 1].attempts[0].charge;
    const int64_t duration_us = next->arrived_us - order.attempts[0].answer->arrived_us;
    if (!shortest || duration_us < shortest->duration_us) {
      shortest = {&order, next, duration_us};
    }
  }
  return shortest;
}

// Returns the median time from the answer for a paid order to the next order's charge. That is the
// normal pace of this worker on this machine. Returns 0 if each of these times has the length of a
// pause, because that worker sleeps for every order.
int64_t usual_holdup_us(const std::vector<ChargedOrder>& orders) {
  std::vector<int64_t> all;
  for (size_t i = 0; i + 1 < orders.size(); ++i) {
    if (!orders[i].refusal.empty() || orders[i].attempts.empty() ||
        orders[i + 1].attempts.empty()) {
      continue;
    }
    const Attempt& last = orders[i].attempts.back();
    const Record& next = *orders[i + 1].attempts[0].charge;
    if (last.answer != nullptr && last.charge->incarnation == next.incarnation) {
      all.push_back(next.arrived_us - last.answer->arrived_us);
    }
  }
  std::ranges::sort(all);
  return all.empty() || all.front() >= shortest_pause_us ? 0 : all[(all.size() - 1) / 2];
}

// Returns the first order of the list `.last`, or null until a worker has charged it.
const ChargedOrder* first_of_last_list(const Model& model,
                                       const std::vector<ChargedOrder>& orders) {
  const size_t place = model.run.list("orders").size() + model.run.list(".later").size();
  return place < orders.size() && !orders[place].attempts.empty() ? &orders[place] : nullptr;
}

// Whether a worker has charged some order before that order was as old as a pause. One such order
// clears the worker, however long crashes and a loaded machine have delayed the others.
bool has_prompt_charge(const Model& model, const std::vector<ChargedOrder>& orders) {
  const std::vector<Record> inputs = model.log("orders");
  return std::ranges::any_of(orders, [&](const ChargedOrder& order) {
    const int64_t written_us = inputs.at(static_cast<size_t>(order.offset)).timestamp_ms * 1000;
    return !order.attempts.empty() &&
           order.attempts[0].charge->arrived_us - written_us < shortest_pause_us;
  });
}

// Whether the start that charged this order was already reading `orders` when the order came. A
// restart then cannot explain a delay.
bool was_awaited(const Model& model, const ChargedOrder& order) {
  const Frame came = model.log("orders").at(static_cast<size_t>(order.offset)).frame;
  return order.attempts[0].is_steady &&
         std::ranges::any_of(model.fetches_from("orders"), [&](const Fetch& fetch) {
           return fetch.incarnation == order.attempts[0].charge->incarnation && fetch.frame < came;
         });
}

// Finds a worker that reads both topics, and that kept a new order waiting until it had made a
// retry. Returns that retry's charge, or null. The new order is the first of the list `.last`.
const Record* retry_before_new_order(const Model& model, const std::vector<ChargedOrder>& orders) {
  constexpr int64_t long_before_us = retry_pause_ms * 400;
  const size_t place = model.run.list("orders").size() + model.run.list(".later").size();
  if (place < 2 || place >= orders.size() || orders[place].attempts.empty()) {
    return nullptr;
  }
  const Record& first = *orders[place].attempts[0].charge;
  const int64_t came_us = model.log("orders").at(place).arrived_us;
  const auto was_reading = [&](const Record& retry, std::string_view topic) {
    return std::ranges::any_of(model.fetches_from(topic), [&](const Fetch& fetch) {
      return fetch.incarnation == retry.incarnation && fetch.arrived_us < came_us;
    });
  };
  for (const Attempt& attempt : orders[place - 2].attempts) {
    const Record& retry = *attempt.charge;
    if (attempt.is_steady && was_reading(retry, "orders") && was_reading(retry, "retry") &&
        retry.frame < first.frame && retry.arrived_us > came_us + long_before_us) {
      return &retry;
    }
  }
  return nullptr;
}

// Counts the failed attempts, except those that came less than a pause after the last counted one.
int count_with_pauses(const std::vector<const Attempt*>& failures) {
  int count = 0;
  int64_t due_us = 0;
  for (const Attempt* failure : failures) {
    if (failure->charge->arrived_us >= due_us) {
      ++count;
      due_us = failure->answer->arrived_us + shortest_pause_us;
    }
  }
  return count;
}

Message advice_on_pause(const ChargedOrder& order) {
  for (const Record* copy : order.stored_in("retry")) {
    const auto failures = order.failures_before(*copy);
    if (!failures.empty() && copy->timestamp_ms < failures.front()->answer->timestamp_ms) {
      return msg("the record in retry has an old timestamp. Let the producer set a new one");
    }
  }
  return msg(
      "a busy bank needs time. Before a retry, wait until the record's timestamp plus "
      "PAUSE_MS");
}

// Fails if `retry` has an order for which the bank was not busy.
std::optional<Finding> needless_retry(const std::vector<ChargedOrder>& orders) {
  const Message expected = msg("an order goes to retry only after the answer \"busy\"");
  for (const ChargedOrder& order : orders) {
    for (const Record* copy : order.stored_in("retry")) {
      if (order.is_declined_for(*copy) && !order.failures_before(*copy).empty()) {
        return fail_with(
            {expected,
             msg("frame {}: {} goes to retry after {}", copy->frame, shown(order.value),
                 shown(order.refusal_for(*copy))),
             msg("no retry changes this answer. Write the order to dead-letters at once"),
             {},
             {as_found(*copy)}},
            true);
      }
      if (order.failures_before(*copy).empty()) {
        return fail_with({expected,
                          msg("frame {}: {} goes to retry, but the bank has not refused it",
                              copy->frame, shown(order.value)),
                          msg("charge each order first, and let the bank's answer decide"),
                          {},
                          {as_found(*copy)}},
                         true);
      }
    }
  }
  return std::nullopt;
}

std::optional<Finding> early_dead_letter(const ChargedOrder& order, const Message& expected) {
  for (const Record* letter : order.stored_in("dead-letters")) {
    const auto failures = order.failures_before(*letter);
    const int count = count_with_pauses(failures);
    if (count >= (order.is_declined_for(*letter) ? 1 : attempts_max)) {
      continue;
    }
    return fail_with(
        {expected,
         msg("frame {}: {} goes to dead-letters; failed attempts with a pause between them: {}",
             letter->frame, shown(order.value), count),
         failures.empty() ? msg("charge each order first, and let the bank's answer decide")
                          : msg("a busy bank may recover. Give up only when attempt {} has failed",
                                attempts_max),
         {},
         {as_found(*letter)}},
        true);
  }
  return std::nullopt;
}

}  // namespace

Finding failed_orders_step_aside(const Model& model) {
  const Message expected = msg("a busy order goes to retry, and the next order does not wait");
  const Message advice =
      msg("while this worker waits, the whole partition waits. Write the order to retry, commit, "
          "and continue");
  const auto orders = charged_orders(model);
  for (const ChargedOrder& order : orders) {
    const auto copies = order.stored_in("retry");
    for (const Attempt& attempt : order.attempts) {
      const Record& charge = *attempt.charge;
      if (attempt.is_steady && attempt.earlier_by_worker > 0 &&
          (copies.empty() || copies.front()->frame > charge.frame)) {
        return fail_with({expected,
                          msg("frame {}: the same worker charges {} again, which is not in retry",
                              charge.frame, shown(order.value)),
                          order.failures_before(charge).empty()
                              ? msg("charge an order once, and wait for the bank's answer")
                              : advice},
                         true);
      }
    }
  }
  if (const Record* retry = retry_before_new_order(model, orders)) {
    return fail_with(
        {expected,
         msg("a new order came during a pause, and waited for the retry (frame {}) of {}",
             retry->frame, shown(retry->value.value_or(""))),
         msg("the worker of orders must never sleep. Only the worker of retry waits")},
        true);
  }
  if (!has_prompt_charge(model, orders)) {
    const ChargedOrder* late = first_of_last_list(model, orders);
    if (late == nullptr) {
      return not_reached(expected);
    }
    if (was_awaited(model, *late)) {
      Finding finding =
          fail_with({expected,
                     msg("frame {}: the new order {} is charged only after a pause, like each "
                         "order before it",
                         late->attempts[0].charge->frame, shown(late->value)),
                     msg("the worker of orders must never sleep. Wait only if SOURCE is retry")},
                    true);
      finding.headline = msg("new orders wait for a pause, too");
      return finding;
    }
  }
  const auto holdup = shortest_holdup(orders);
  if (holdup && holdup->duration_us <
                    std::max(shortest_pause_us, usual_holdup_us(orders) + shortest_pause_us / 2)) {
    return pass_with(expected,
                     msg("frame {}: the next order is charged while {} waits",
                         holdup->next_charge->frame, shown(holdup->order->value)),
                     *holdup->next_charge);
  }
  if (!holdup || orders.size() < order_plans(model.run).size() || orders.back().attempts.empty()) {
    return not_reached(expected);
  }
  return fail_with({expected,
                    msg("each busy order held up the next one for at least {} ms (frame {})",
                        holdup->duration_us / 1000, holdup->next_charge->frame),
                    msg("the worker of orders must never sleep. Only the worker of retry waits")},
                   true);
}

// A crash leaves several copies of an order in `retry`, so two attempts of a correct program can be
// close together. But each copy has its own failure. So a worker's n-th retry must come at least a
// pause after the n-th failure.
Finding retries_wait(const Model& model) {
  const Message expected =
      msg("a retry comes at least {} ms after the bank's answer", retry_pause_ms);
  const auto orders = charged_orders(model);
  std::vector<Fact> retries;
  for (const ChargedOrder& order : orders) {
    for (const Attempt& attempt : order.attempts) {
      const Record& charge = *attempt.charge;
      const int nth = attempt.earlier_by_worker + (attempt.may_be_new ? 0 : 1);
      if (nth == 0 || order.refusal.empty()) {
        continue;
      }
      const auto failures = order.failures_before(charge);
      if (attempt.is_steady && !failures.empty()) {
        const Record& answer = *failures[std::min<size_t>(nth, failures.size()) - 1]->answer;
        if (const int64_t pause_us = charge.arrived_us - answer.arrived_us;
            pause_us < shortest_pause_us) {
          return fail_with(
              {expected,
               msg("frame {}: {} is charged again, {} ms after the bank's answer (frame {})",
                   charge.frame, shown(order.value), pause_us / 1000, answer.frame),
               advice_on_pause(order)},
              true);
        }
      }
      retries.push_back(charge);
    }
  }
  return pass_with(expected, plural("{} retry", "{} retries", retries.size()), retries);
}

Finding retries_end(const Model& model) {
  const Message expected =
      msg("an order goes to dead-letters when it is declined, or busy at attempt {}", attempts_max);
  const auto orders = charged_orders(model);
  if (auto finding = needless_retry(orders)) {
    return std::move(*finding);
  }
  for (const ChargedOrder& order : orders) {
    if (auto finding = early_dead_letter(order, expected)) {
      return std::move(*finding);
    }
    if (order.is_undisturbed() && std::ssize(order.attempts) > attempts_max) {
      return fail_with(
          {expected,
           msg("frame {}: this charge is attempt {} at {}",
               order.attempts[attempts_max].charge->frame, attempts_max + 1, shown(order.value)),
           msg("this order may never succeed. Count its attempts in the header "
               "attempts, and stop at ATTEMPTS")},
          true);
    }
  }
  return pass_with(expected, {}, model.output("dead-letters"));
}

}  // namespace kraftlab
