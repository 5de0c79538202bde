// Lab 21, the checks of its steps: where a failed order goes, and each of its headers.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/21_dead_letters/attempts.h"
#include "labs/21_dead_letters/orders.h"
#include "labs/21_dead_letters/rules.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

// A record in `retry` or `dead-letters`.
struct FailedCopy : Record {
  std::string origin;
  std::string refusal;
  int64_t failures = 0;  // How often the bank had refused the order before this record.
  bool is_undisturbed = false;
  bool is_of_retry = false;  // Whether the record's writer had read the order from `retry`.
  bool may_be_new = false;   // Whether the record's writer also reads `orders`.
};

bool follows_a_retry(const Model& model, const ChargedOrder& order, const Record& write) {
  const auto copies = order.stored_in("retry");
  return !copies.empty() && std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    return fetch.topic == "retry" && fetch.program == write.program && fetch.frame < write.frame &&
           copies.front()->frame < write.frame && fetch.delivered(copies.front()->offset);
  });
}

std::vector<FailedCopy> failed_copies(const Model& model) {
  const std::vector<Fetch> reads = model.fetches_from("orders");
  std::vector<FailedCopy> copies;
  for (const ChargedOrder& order : charged_orders(model)) {
    for (const Record* write : order.writes) {
      if (write->is_committed() && write->topic != "paid") {
        copies.push_back({*write, fmt::format("orders/0/{}", order.offset),
                          order.refusal_for(*write), std::ssize(order.failures_before(*write)),
                          order.is_undisturbed(), follows_a_retry(model, order, *write),
                          std::ranges::count(reads, write->program, &Fetch::program) > 0});
      }
    }
  }
  return copies;
}

// A crash repeats attempts that no header has counted, so the header must have reached the limit, too.
bool has_used_all_attempts(const FailedCopy& copy) {
  const auto header = copy.headers.find("attempts");
  return copy.failures >= attempts_max && header != copy.headers.end() &&
         kafka::parse_number<int64_t>(header->second).value_or(0) == attempts_max;
}

Finding failed_orders_are_routed(const Model& model) {
  const std::vector<FailedCopy> copies = failed_copies(model);
  for (const FailedCopy& copy : copies) {
    const bool is_declined = copy.refusal.starts_with("declined");
    if (copy.topic == "retry" ? is_declined : !is_declined && copy.failures < attempts_max) {
      return contradicted_by(msg("frame {}: an order goes to {} after attempt {} and the answer {}",
                                 copy.frame, copy.topic, copy.failures, shown(copy.refusal)));
    }
    if (copy.topic == "retry" && has_used_all_attempts(copy)) {
      return contradicted_by(
          msg("an order goes to retry, although its header says that {} attempts have failed. "
              "Write it to dead-letters instead",
              attempts_max));
    }
  }
  return met_by(has_each_kind_of_failure(model) ? Witness(copies) : Witness());
}

// The header `attempts` may be lower than the number of failures, because a crash repeats attempts
// that no header has counted.
bool is_right_header(const FailedCopy& copy, const std::string& name, const std::string& value) {
  if (name == "attempts") {
    const int64_t count = kafka::parse_number<int64_t>(value).value_or(0);
    const int64_t least = copy.is_of_retry && !copy.may_be_new ? 2 : 1;
    return count >= (copy.is_undisturbed ? copy.failures : least) && count <= copy.failures;
  }
  return name == "origin" ? value == copy.origin : value.contains(copy.refusal);
}

Message advice_on_header(const std::string& name) {
  if (name == "attempts") {
    return msg("Take the count from the record that you have read, or 0 if it has none, and add 1");
  }
  return name == "origin" ? msg("Set it for a record of orders, and copy it from a record of retry")
                          : msg("Write the bank's latest answer into it");
}

Finding header_is_right(const Model& model, const std::string& name) {
  const std::vector<FailedCopy> copies = failed_copies(model);
  for (const FailedCopy& copy : copies) {
    const auto header = copy.headers.find(name);
    if (header == copy.headers.end()) {
      return contradicted_by(
          msg("frame {}: a record in {} has no header {}", copy.frame, copy.topic, name));
    }
    if (!is_right_header(copy, name, header->second)) {
      return contradicted_by(msg("frame {}: the header is {} after attempt {}. {}", copy.frame,
                                 shown(header->second), copy.failures, advice_on_header(name)));
    }
  }
  return met_by(has_each_kind_of_failure(model) ? Witness(copies) : Witness());
}

// Crashes delay the first retries, so only an order that stays busy shows whether a worker waits.
Finding busy_order_is_given_up(const Model& model) {
  std::vector<FailedCopy> copies = failed_copies(model);
  std::erase_if(copies, [](const FailedCopy& copy) {
    return copy.topic == "retry" || copy.refusal.starts_with("declined") ||
           copy.failures < attempts_max;
  });
  return met_by(copies);
}

}  // namespace

bool has_shown_the_retries(const Model& model) {
  return (busy_order_is_given_up(model).outcome == Outcome::Pass &&
          !failed_orders_step_aside(model).is_unreached) ||
         header_is_right(model, "attempts").outcome == Outcome::Fail;
}

bool has_each_kind_of_failure(const Model& model) {
  const std::vector<FailedCopy> copies = failed_copies(model);
  const auto is_declined = [](const FailedCopy& copy) {
    return copy.refusal.starts_with("declined");
  };
  return std::ranges::any_of(copies, is_declined) &&
         std::ranges::any_of(copies, &FailedCopy::is_of_retry);
}

std::span<const StepCheck> dead_letters_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"routed", msgid("the bank's answer decides between retry and dead-letters"),
       failed_orders_are_routed},
      {"attempts", msgid("the header attempts counts the failed attempts"),
       [](const Model& model) { return header_is_right(model, "attempts"); }},
      {"last-attempt", msgid("an order that stays busy gets all its attempts"),
       busy_order_is_given_up},
      {"origin", msgid("the header origin names the original order"),
       [](const Model& model) { return header_is_right(model, "origin"); }},
      {"cause", msgid("the header cause has the bank's answer"),
       [](const Model& model) { return header_is_right(model, "cause"); }},
  });
  return checks;
}

}  // namespace kraftlab
