// Lab 07, the rules: orders go to a broker that refuses one batch for good, and a ledger says which
// are stored. The ledger is right when it says what the log says.
//
// The note they teach: labs/07_acks/README.md.
#include "labs/07_acks/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr std::string_view orders_topic = "orders";
constexpr std::string_view ledger_topic = "ledger";

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "07", .seed = seed};
  const uint64_t count = make.number(80, 120);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["orders"].push_back(
        fmt::format("order {} for {} EUR", make.word(8), make.number(1, 900)));
  }
  data.topics = {{.name = std::string(orders_topic)}, {.name = std::string(ledger_topic)}};
  data.faults = {
      fmt::format("error POLICY_VIOLATION Produce of orders at record {}", make.number(15, 45))};
  return data;
}

Finding all_are_sent(const Model& model) {
  const auto& orders = model.run.list("orders");
  const auto sent = sent_records(model, orders_topic);
  const auto never = std::ranges::find_if(
      orders, [&](const std::string& order) { return last_sent(sent, order) == nullptr; });
  const Message expected = msg("Produce requests with all {} lines of orders.txt", orders.size());
  if (never == orders.end()) {
    return pass_with(expected, msg("frame {}: the first", sent[0].frame));
  }
  return fail_with({expected,
                    sent.empty() ? msg("no Produce request names orders")
                                 : msg("no Produce request carried {}", shown(*never)),
                    msg("call flush() before your program ends. And do not stop at the refused "
                        "batch: send the other orders, too"),
                    model.fault_line(0)});
}

Finding acks_are_all(const Model& model) {
  const Message expected = msg("acks = -1 (all) in every Produce request for orders");
  const auto sent = sent_records(model, orders_topic);
  for (const SentRecord& record : sent) {
    if (record.acks != -1) {
      return fail_with({expected,
                        msg("frame {}: acks = {}", record.frame, record.acks),
                        record.acks == 0
                            ? msg("with acks=0 the broker never answers, so you cannot know what "
                                  "is stored. Set acks=all")
                            : msg("with acks=1 the leader answers before its followers have the "
                                  "record. If it dies then, the record is lost. Set acks=all"),
                        {}});
    }
  }
  return pass_with(expected, sent.empty() ? msg("no Produce request for orders, so no wrong acks")
                                          : msg("every request has acks = -1"));
}

Finding ledger_is_true(const Model& model) {
  const auto stored = by_value(stored_records(model, orders_topic));
  const auto sent = sent_records(model, orders_topic);
  const Message expected = msg("the ledger has only orders that the broker has stored");
  for (const StoredRecord& entry : stored_records(model, ledger_topic)) {
    const std::string order = entry.value.value_or("");
    if (!stored.contains(order)) {
      return fail_with({expected,
                        msg("frame {}: {} is in the ledger, at offset {}; {}", entry.frame,
                            shown(order), entry.offset, fate_of(sent, order)),
                        msg("write an order to the ledger only after its delivery report arrives "
                            "without an error"),
                        model.fault_line(0)});
    }
  }
  return pass_with(expected, plural("{} record in the ledger, each for a stored order",
                                    "{} records in the ledger, each for a stored order",
                                    stored_records(model, ledger_topic).size()));
}

Finding ledger_is_complete(const Model& model) {
  const auto ledger = by_value(stored_records(model, ledger_topic));
  const Message expected = msg("the ledger has every order that the broker has stored, once");
  const auto stored = stored_records(model, orders_topic);
  if (stored.empty()) {
    const auto& orders = model.run.list("orders");
    return fail_with(
        {expected,
         msg("none of the {} orders is stored, so the ledger shows nothing; of the first, {}",
             orders.size(), fate_of(sent_records(model, orders_topic), orders[0])),
         msg("the broker refuses one batch. If all orders are in one batch, it refuses all. Send "
             "them in several batches, as the starter does"),
         model.fault_line(0)});
  }
  for (const StoredRecord& order : stored) {
    const auto entries = ledger.find(order.value.value_or(""));
    const size_t times = entries == ledger.end() ? 0 : entries->second.size();
    if (times != 1) {
      const std::string value = shown(order.value.value_or(""));
      return fail_with(
          {expected,
           times == 0
               ? msg("{} is at offset {} of orders, and not in the ledger", value, order.offset)
               : counting("{} is at offset {} of orders, and {} times in the ledger", value,
                          order.offset, Count(times)),
           msg("write one record for each delivery report without an error. Then flush again: the "
               "ledger's producer has a queue, too"),
           model.fault_line(0)});
    }
  }
  return pass_with(expected, msg("{} of {} orders are stored, and in the ledger",
                                 by_value(stored).size(), model.run.list("orders").size()));
}

constexpr Rule lab_rules[] = {
    {"07.1", msgid("orders are sent with acks=all"),
     msgid("acks says when the leader answers. With 0, it never answers. With 1, it answers\n"
           "when it has appended the record. With all (-1), it waits until every in-sync\n"
           "replica has the record. Only acks=all keeps an acknowledged record safe if the\n"
           "leader dies.\n"
           "Read on: broker/handlers/00_produce.cc"),
     acks_are_all},
    {"07.2", msgid("every order is sent"),
     msgid("After produce(), a message is in a queue of your process, until a Produce\n"
           "request carries it. This rule looks for each line of orders.txt in the Produce\n"
           "requests, whatever their answer was.\n"
           "Read on: notes/request_path.md"),
     all_are_sent},
    {"07.3", msgid("the ledger has no order that is not stored"),
     msgid("In each run, the broker refuses one batch with POLICY_VIOLATION. No retry helps\n"
           "against this error. Only the delivery reports say which orders are not stored.\n"
           "This rule compares the records of `ledger` with those of `orders`.\n"
           "Read on: notes/acks.md"),
     ledger_is_true},
    {"07.4", msgid("the ledger has every stored order"),
     msgid("The ledger needs one record for each order that the broker acknowledged. If your\n"
           "program writes it before the last delivery report, or does not flush, some are\n"
           "missing.\n"
           "Read on: notes/producer.md"),
     ledger_is_complete},
};

}  // namespace

LabCode acks_lab() {
  return {"07", make_data, lab_rules};
}

}  // namespace kraftlab
