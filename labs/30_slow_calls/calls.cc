#include "labs/30_slow_calls/calls.h"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "labs/30_slow_calls/held_calls.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

// Returns the orders for which the sender of `charge` had an open call once it had sent that charge.
std::vector<FoundRecord> open_with(const std::vector<BankOrder>& orders, const Record& charge) {
  const auto is_own = [&](const BankCall& call) {
    return call.charge->incarnation == charge.incarnation && call.charge->offset <= charge.offset;
  };
  std::vector<FoundRecord> open;
  for (const BankOrder& order : orders) {
    const auto call = std::ranges::find_if(order.calls, is_own);
    if (call != order.calls.end() && !call->is_answered_before(charge.frame)) {
      open.push_back(as_found(*order.input));
    }
  }
  return open;
}

// Returns whether the program had acted on the held call's answer before it sent `charge`.
bool has_used_held_answer(const std::vector<BankOrder>& orders, const Record& charge) {
  const Fact* receipt = orders[kill_round.held].paid;
  const std::vector<BankCall>& following = orders[kill_round.held + 1].calls;
  return (receipt != nullptr && receipt->frame <= charge.frame) ||
         (!following.empty() && following[0].charge->offset < charge.offset);
}

// Explains a program that began the other customers' calls only after the held call's answer. Silence
// alone fails no program, because a slow one is silent, too. The order of its requests must show that
// it makes one call at a time, or that it needed the answer.
Finding waited_for_answer(const std::vector<BankOrder>& orders, const BankCall& held,
                          const BankCall& next, Failure failure) {
  failure.saw = msg(
      "frame {}: the bank answered {} after {} s. Meanwhile, {} orders of other customers got no "
      "call. Their first call followed that answer (frame {})",
      held.answer->frame, shown(held.charge->value.value_or("")),
      (held.answer->arrived_us - held.charge->arrived_us) / 1'000'000,
      kill_round.end - kill_round.first_later(), next.charge->frame);
  const bool is_parallel = std::ranges::any_of(orders, [&](const BankOrder& order) {
    return !order.calls.empty() && open_with(orders, *order.calls[0].charge).size() > 1;
  });
  if (is_parallel && !has_used_held_answer(orders, *next.charge)) {
    Finding finding = not_reached(
        failure.expected,
        msg("the program began the other customers' calls only after the bank had held one for "
            "five seconds, but it did not wait for that answer. Shorten the timeouts and pauses "
            "in its loop"));
    finding.is_up_to_program = true;
    return finding;
  }
  failure.advice =
      is_parallel
          ? msg("the program makes several calls at once, but one slow call stops it. Keep polling "
                "while calls are open, and let an order wait only for its own customer")
          : msg("the program never had two open calls. All customers share one partition, so "
                "choose by the key: begin a call for the oldest unpaid order of each customer");
  // The bank answers once the program begins no more calls, so only then is the advice certain.
  return fail_with(std::move(failure), next.answer != nullptr);
}

}  // namespace

Finding customers_stay_in_order(const Model& model) {
  const Message expected = msg("an order's call begins after the customer's earlier calls end");
  const std::vector<BankOrder> orders = bank_orders(model);
  for (size_t at = 0; at < orders.size(); ++at) {
    const BankOrder& order = orders[at];
    for (const BankOrder& earlier : std::span(orders).first(order.calls.empty() ? 0 : at)) {
      const Record& charge = *order.calls[0].charge;
      if (earlier.input->key == order.input->key && !earlier.is_answered_before(charge.frame)) {
        return fail_with(
            {.expected = expected,
             .saw = msg("frame {}: the call for {} began before the bank had answered {}, an "
                        "earlier order of customer {}",
                        charge.frame, shown(charge.value.value_or("")),
                        shown(earlier.input->value.value_or("")), order.input->key.value_or("")),
             .advice = msg("two open calls can finish in either order. Let an order wait while an "
                           "earlier order with the same key is unpaid"),
             .records = {as_found(*earlier.input), as_found(*order.input)}},
            true);
      }
    }
  }
  return pass_with(expected, {}, model.output("charges"));
}

Finding calls_are_limited(const Model& model) {
  const Message expected = msg("at most {} calls are open at the same time", calls_max);
  const std::vector<BankOrder> orders = bank_orders(model);
  const std::vector<Record> charges = model.output("charges");
  size_t most = 0;
  for (const Record& charge : charges) {
    std::vector<FoundRecord> open = open_with(orders, charge);
    most = std::max(most, open.size());
    if (most > calls_max) {
      return fail_with(
          {.expected = expected,
           .saw = msg("frame {}: the call for {} began while {} others were open", charge.frame,
                      shown(charge.value.value_or("")), calls_max),
           .advice = msg("count the calls that have begun and have no answer yet. Begin another "
                         "only while that number is less than CALLS"),
           .records = std::move(open)},
          true);
    }
  }
  return pass_with(expected, msg("the greatest number of open calls was {}", most), charges);
}

Finding others_pass_the_held_call(const Model& model) {
  const Message expected = msg("other customers get their receipts while the bank holds one call");
  const std::vector<BankOrder> orders = bank_orders(model);
  const BankCall* held = held_call(orders, kill_round);
  if (const auto receipts = overtaking_receipts(orders, kill_round); !receipts.empty()) {
    return pass_with(expected,
                     plural("{} order overtook the held call", "{} orders overtook the held call",
                            receipts.size()),
                     receipts);
  }
  if (held == nullptr || held->answer == nullptr) {
    return not_reached(expected);
  }
  Failure failure{.expected = expected, .is_diagnosed = true};
  const auto later = std::span(orders).subspan(std::min(kill_round.first_later(), orders.size()));
  const BankCall* next = nullptr;
  for (const BankOrder& order : later) {
    if (!order.calls.empty() &&
        (next == nullptr || order.calls[0].charge->offset < next->charge->offset)) {
      next = order.calls.data();
    }
  }
  if (next == nullptr) {
    failure.saw = msg("the orders of the other customers got no call");
    failure.advice =
        advice_for_unhandled(model, msg("keep polling and handling records until SIGTERM comes"));
    return fail_with(std::move(failure));
  }
  if (!next->is_answered_before(held->answer->frame)) {
    return waited_for_answer(orders, *held, *next, std::move(failure));
  }
  failure.saw =
      msg("frame {}: the bank answered the held call. It had answered {} (frame {}), but that "
          "receipt was still not in paid",
          held->answer->frame, shown(next->charge->value.value_or("")), next->answer->frame);
  failure.advice =
      msg("write each receipt to paid as soon as its answer arrives. Only the commit must wait "
          "for earlier orders");
  return fail_with(std::move(failure), true);
}

}  // namespace kraftlab
