#include "labs/30_slow_calls/restarts.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "labs/30_slow_calls/held_calls.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/effects.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

constexpr Term close_consumer{.usual = "consumer.close()",
                              .cpp = "consumer->close()",
                              .aiokafka = "await consumer.stop()",
                              .franz_go = "client.Close()"};

std::string value_of(const BankOrder& order) {
  return shown(order.input->value.value_or(""));
}

// Returns the first fetch from `orders` after the kill, or null.
const Fetch* fetch_after_kill(const Model& model) {
  const auto found = std::ranges::find_if(model.fetches, [](const Fetch& fetch) {
    return fetch.topic == "orders" && fetch.incarnation > 0;
  });
  return found != model.fetches.end() ? &*found : nullptr;
}

// Whether the commit covers all orders that the broker had delivered by then.
bool covers_all_fetched(const Model& model, const Commit& commit) {
  return std::ranges::none_of(model.fetches_from("orders"), [&](const Fetch& fetch) {
    return fetch.answered_us < commit.arrived_us && fetch.delivered(commit.offset);
  });
}

// Fails the first commit that passes an order which the bank had not answered.
std::optional<Finding> commit_past_open_order(const Model& model, const Message& expected) {
  const std::vector<BankOrder> orders = bank_orders(model);
  for (const Commit& commit : model.commits_for("orders")) {
    Failure failure{.expected = expected, .is_diagnosed = true};
    for (const BankOrder& order : orders) {
      if (commit.effective != 0 && order.input->offset < commit.offset &&
          !order.is_answered_before(commit.effective)) {
        failure.records.push_back(as_found(*order.input));
      }
    }
    if (failure.records.empty()) {
      continue;
    }
    const FoundRecord& open = failure.records.front();
    failure.saw = msg("frame {}: the program committed offset {}, but {} at offset {} was unpaid",
                      commit.frame, commit.offset, shown(open.value), open.offset);
    if (const Fetch* resumed = fetch_after_kill(model);
        resumed != nullptr && commit.incarnation == 0 && resumed->offset > open.offset) {
      failure.saw = msg("{}. After the kill, it began at offset {}, so that order has no receipt",
                        failure.saw, resumed->offset);
    }
    failure.advice =
        msg("a commit covers every earlier offset. Commit only the paid orders before the first "
            "unpaid one");
    if (covers_all_fetched(model, commit)) {
      failure.advice =
          msg("{}. An automatic commit, or one without an offset, covers all that you have polled",
              failure.advice);
    }
    return fail_with(std::move(failure));
  }
  return std::nullopt;
}

// Fails the first of the orders before `end` that the group has not committed.
std::optional<Finding> uncommitted_order(const Model& model, size_t end, const Message& expected) {
  for (const BankOrder& order : bank_orders(model)) {
    const auto offset = static_cast<size_t>(order.input->offset);
    if (offset >= end || commit_up_to(model, offset + 1) != nullptr) {
      continue;
    }
    const bool is_paid = order.paid != nullptr;
    Finding finding = fail_with(
        {.expected = expected,
         .saw = is_paid ? msg("{} at offset {} is paid, but no commit is past it", value_of(order),
                              offset)
                        : msg("{} at offset {} has no receipt in paid", value_of(order), offset),
         .advice = is_paid
                       ? msg("commit while the program runs. The offset to commit is that of "
                             "the last finished order plus one")
                       : advice_for_unhandled(
                             model, msg("keep polling and handling records until SIGTERM comes")),
         .records = {as_found(*order.input)},
         .is_diagnosed = is_paid});
    finding.headline = msg("an order was left unfinished");
    return finding;
  }
  return std::nullopt;
}

bool is_called_by(const BankOrder& order, int start) {
  return std::ranges::any_of(
      order.calls, [&](const BankCall& call) { return call.charge->incarnation == start; });
}

// Whether a commit stopped just before this order, although the order had its receipt by then.
bool is_left_out_of_commit(const Model& model, const BankOrder& order) {
  return std::ranges::any_of(model.commits_for("orders"), [&](const Commit& commit) {
    return order.paid != nullptr && commit.incarnation == order.paid->incarnation &&
           commit.offset == order.input->offset && commit.frame > order.paid->frame;
  });
}

// Says why the start that got SIGTERM did not commit the order `repeated`.
void explain_repeat(const Model& model, const std::vector<BankOrder>& orders,
                    const BankOrder& repeated, int stopped, Failure& failure) {
  const auto unpaid = std::ranges::find_if(orders, [&](const BankOrder& order) {
    return order.input->offset <= repeated.input->offset &&
           (order.paid == nullptr || order.paid->incarnation > stopped);
  });
  Message cause;
  if (unpaid == orders.end() && is_left_out_of_commit(model, repeated)) {
    cause = msg("That order was already paid when the program committed only up to its offset, {}",
                repeated.input->offset);
    failure.advice =
        msg("an order that is paid early must stay in the list orders until it is committed. "
            "Remove only the orders that you commit, and not all paid ones");
  } else if (unpaid == orders.end()) {
    cause = msg("Before its exit, the program had paid that order, but had not committed it");
    failure.advice = msg("commit after the last receipt, and wait for the commit before you exit");
  } else if (is_called_by(*unpaid, stopped)) {
    cause = msg("The program had exited before it finished the call for {}", value_of(*unpaid));
    failure.advice =
        msg("after SIGTERM, the loop must go on without taking new orders, until the list orders "
            "is empty. Exit only then");
  } else {
    cause = msg("The program had exited without a call for {} at offset {}", value_of(*unpaid),
                unpaid->input->offset);
    failure.advice =
        msg("an order that still waits keeps the commit below the later, paid orders. After "
            "SIGTERM, also begin the calls of the orders that wait");
  }
  failure.saw = joined({failure.saw, cause}, ". ");
}

}  // namespace

Finding kill_loses_nothing(const Model& model) {
  const Message expected = msg("the program commits up to its first unpaid order, and no further");
  auto finding = commit_past_open_order(model, expected);
  if (!finding) {
    finding = early_commit(model, "orders", [&](const Record& order) {
      return order.by_program() ? Effect()
                                : Effect{.topic = "paid", .value = receipt_for(model.run, order)};
    });
  }
  if (finding) {
    // The run goes on until the kill, so that it shows step 1, and what the commit has lost.
    finding->final = model.end || fetch_after_kill(model) != nullptr;
    return std::move(*finding);
  }
  if (model.incarnations.size() < 2) {
    return not_reached(expected);
  }
  const Commit* commit = commit_up_to(model, kill_round.end);
  return uncommitted_order(model, kill_round.end, expected)
      .value_or(pass_with(expected, {}, commit != nullptr ? Witness(*commit) : Witness()));
}

Finding stop_repeats_nothing(const Model& model) {
  const Message expected = msg("after SIGTERM, the program finishes its orders, commits and exits");
  const int stopped = stopped_start(model);
  if (stopped < 0) {
    return not_reached(expected);
  }
  if (model.incarnations[static_cast<size_t>(stopped)].is != ProgramState::Is::Ended) {
    Finding finding = fail_with(
        {.expected = expected,
         .saw = msg("the program got SIGTERM, and was still running at the end of the run"),
         .advice = msg("after SIGTERM, keep reading the bank's answers until no order is left. "
                       "Then leave the loop, and exit"),
         .is_diagnosed = true});
    finding.headline = msg("the program did not exit after SIGTERM");
    return finding;
  }
  const std::vector<BankOrder> orders = bank_orders(model);
  for (const BankOrder& order : orders) {
    const auto again = std::ranges::find_if(
        order.calls, [&](const BankCall& call) { return call.charge->incarnation > stopped; });
    if (again != order.calls.end() && is_called_by(order, stopped)) {
      Failure failure{.expected = expected,
                      .saw = msg("frame {}: the start after SIGTERM charged {} again",
                                 again->charge->frame, value_of(order)),
                      .records = {as_found(*order.input)},
                      .is_diagnosed = true};
      explain_repeat(model, orders, order, stopped, failure);
      return fail_with(std::move(failure), true);
    }
  }
  const Commit* last = commit_up_to(model, order_count);
  return last != nullptr ? pass_with(expected, {}, *last) : not_reached(expected);
}

Finding stop_leaves_the_group(const Model& model) {
  const Message expected = msg("after SIGTERM, the program leaves its group before it exits");
  // A repeated call is the more serious mistake, so this rule waits until none can come.
  const Commit* last = commit_up_to(model, order_count);
  const int stopped = stopped_start(model);
  if (last == nullptr || stopped < 0) {
    return not_reached(expected);
  }
  for (const Leave& leave : leaves_of(model)) {
    if (leave.incarnation == stopped && leave.rejoined == 0) {
      return pass_with(expected, {}, leave);
    }
  }
  for (const Join& join : joins_of(model)) {
    if (join.incarnation == stopped && join.error == 0 && !join.is_static) {
      const int32_t timeout_ms =
          join.session_timeout_ms > 0 ? join.session_timeout_ms : session_timeout_of(model.run);
      return fail_with(
          {.expected = expected,
           .saw = msg("the program exited without leaving the group {}. Without the grader's "
                      "help, its partition would have no reader for {} s",
                      shown(join.group), timeout_ms / 1000),
           .advice = msg("call {} after the last commit", close_consumer),
           .is_diagnosed = true},
          true);
    }
  }
  return pass_with(expected, msg("only a member without {} has to leave", terms::instance_id),
                   *last);
}

Finding every_order_is_finished(const Model& model) {
  const Message expected = msg("each order has its receipt in paid, and is committed");
  const Commit* last = commit_up_to(model, order_count);
  return uncommitted_order(model, order_count, expected)
      .value_or(pass_with(expected, {}, last != nullptr ? Witness(*last) : Witness()));
}

}  // namespace kraftlab
