#include "labs/grader/model/bank_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>

namespace kraftlab {

bool BankOrder::is_answered_before(Frame frame) const {
  return std::ranges::any_of(calls,
                             [&](const BankCall& call) { return call.is_answered_before(frame); });
}

std::vector<BankCall> bank_calls(const Model& model) {
  std::map<std::string, const Record*> answers;
  for (const Record& record : model.records) {
    if (record.topic == "answers" && !record.by_program() && record.is_committed()) {
      answers.try_emplace(record.key.value_or(""), &record);
    }
  }
  std::vector<BankCall> calls;
  for (const Record& record : model.records) {
    if (record.topic == "charges" && record.is_committed()) {
      calls.push_back({.charge = &record, .answer = answers[std::to_string(record.offset)]});
    }
  }
  return calls;
}

std::vector<BankOrder> bank_orders(const Model& model) {
  std::vector<BankOrder> orders;
  std::map<std::optional<std::string>, const Fact*> receipts;
  for (const Record& record : model.records) {
    if (record.topic == "orders" && !record.by_program() && record.is_committed()) {
      orders.push_back({.input = &record});
    } else if (record.topic == "paid" && record.is_committed()) {
      receipts.try_emplace(
          record.value,
          record.transaction < 0
              ? &record
              : &model.transactions.at(static_cast<size_t>(record.transaction)).ended);
    }
  }
  for (const BankCall& call : bank_calls(model)) {
    const auto order = std::ranges::find_if(
        orders, [&](const BankOrder& one) { return one.input->value == call.charge->value; });
    if (order == orders.end()) {
      continue;
    }
    order->calls.push_back(call);
    if (call.answer != nullptr && order->paid == nullptr) {
      order->paid = receipts[call.answer->value];
    }
  }
  return orders;
}

Action bank_answer(const Record& charge, std::string_view text) {
  return action::SendLines{.topic = "answers", .lines = fmt::format("{}:{}", charge.offset, text)};
}

}  // namespace kraftlab
