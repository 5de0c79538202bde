// Lab 30, the rules: a worker charges orders at a slow bank, several at a time. The bank holds one call
// while the worker is killed, and another while it gets SIGTERM (held_calls.h).
//
// The note they teach: notes/parallel_work.md.
#include "labs/30_slow_calls/rules.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "labs/30_slow_calls/calls.h"
#include "labs/30_slow_calls/held_calls.h"
#include "labs/30_slow_calls/restarts.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

// Returns what `charges` or `paid` may contain.
ExpectedTopic allowed_in(const Model& model, const std::string& topic) {
  ExpectedTopic allowed{.topic = topic, .times = Times::AtLeastOnce};
  for (const BankOrder& order : bank_orders(model)) {
    allowed.records.push_back(
        topic == "paid"
            ? ExpectedRecord{.value = receipt_for(model.run, *order.input), .key = order.input->key}
            : ExpectedRecord{.value = order.input->value});
  }
  return allowed;
}

std::optional<Failure> wrong_group(const Model& model) {
  for (const Join& join : joins_of(model)) {
    if (join.protocol == GroupProtocol::Share) {
      return Failure{.saw = msg("frame {}: the program joined a share group", join.frame),
                     .advice = msg("a share group does not keep the order of a key, and commits "
                                   "no offsets. Use an ordinary consumer")};
    }
  }
  for (const Commit& commit : model.commits_for("orders")) {
    if (commit.group != model.run.acts.at(0).at("GROUP")) {
      return Failure{.saw = msg("frame {}: the program committed for the group {}", commit.frame,
                                shown(commit.group)),
                     .advice = msg("set {} to {}", terms::group_id, "$GROUP")};
    }
  }
  return std::nullopt;
}

Finding orders_go_through_the_bank(const Model& model) {
  const Message expected = msg("the program reads orders in the group GROUP, and calls the bank");
  if (auto failure = wrong_group(model)) {
    failure->expected = expected;
    return fail_with(std::move(*failure), true);
  }
  for (const std::string topic : {"charges", "paid"}) {
    const auto diagnose = [&](const Difference& /*difference*/, Finding& finding) {
      finding.advice = topic == "paid"
                           ? msg("write the bank's answer unchanged, with the order's key")
                           : msg("pass the order's value to the bank unchanged");
    };
    Finding finding =
        check_topic(model, allowed_in(model, topic),
                    topic == "paid" ? msg("paid has only receipts, each with its order's key")
                                    : msg("charges has only orders"),
                    diagnose, {Difference::Kind::Surplus});
    if (finding.outcome == Outcome::Fail) {
      return finding;
    }
  }
  const std::vector<Record> charges = model.output("charges");
  if (const auto unconfirmed = std::ranges::find(charges, 0, &Record::acks);
      unconfirmed != charges.end()) {
    return fail_with(
        {.expected = expected,
         .saw =
             msg("frame {}: the program cannot learn the offset of this call", unconfirmed->frame),
         .advice = msg("with acks=0, the broker confirms nothing. Set {}", terms::acks_all)},
        true);
  }
  if (!charges.empty()) {
    return pass_with(expected, plural("{} call", "{} calls", charges.size()), charges);
  }
  Finding finding =
      fail_with({.expected = expected,
                 .saw = msg("no order is in charges"),
                 .advice = advice_for_unhandled(
                     model, msg("subscribe to orders, and pass each record's value to the bank"))});
  finding.is_diagnosed = diagnose_unread(model, "orders", finding);
  return finding;
}

// A program that waits for each answer can still write two receipts in the wrong order.
Finding calls_and_receipts_stay_in_order(const Model& model) {
  Finding receipts =
      check_topic(model, allowed_in(model, "paid"), msg("each customer's receipts are in order"),
                  nullptr, {Difference::Kind::Misordered});
  Finding calls = customers_stay_in_order(model);
  return calls.outcome != Outcome::Fail && receipts.outcome == Outcome::Fail ? receipts : calls;
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"charges", "paid"}, .commits = {"orders"}});
}

constexpr ErrorProbe probe{
    .rule = "30.8", .input = "orders", .outputs = {"paid"}, .times = Times::AtLeastOnce};

constexpr auto lab_rules = std::to_array<Rule>({
    {"30.1", msgid("each order goes through the bank"),
     msgid("an order did not go through the bank as it should"),
     msgid("The grader plays the bank: it answers each record of charges in the topic\n"
           "answers. A call is open from its charge until its answer. Only that answer has\n"
           "the order's receipt."),
     orders_go_through_the_bank},
    {"30.2", msgid("each customer's orders stay in order"),
     msgid("an order overtook an earlier one of the same customer"),
     msgid("Kafka delivers the records of a key in order. That order is lost if your program\n"
           "works on two of them at the same time, because either call can finish first."),
     calls_and_receipts_stay_in_order},
    {"30.3", msgid("at most CALLS calls are open"), msgid("too many calls were open"),
     msgid("After downtime, a consumer can find thousands of records waiting. Without a limit,\n"
           "it sends them all to a service that may be slow because it is overloaded."),
     calls_are_limited},
    {"30.4", msgid("a slow call does not hold up other customers"),
     msgid("one slow call held up the other customers"),
     msgid("Many keys share a partition, and a group gives a partition to only one member.\n"
           "So more members do not help the records behind a slow call. The member itself\n"
           "must work on several keys at the same time."),
     others_pass_the_held_call, true},
    {"30.5", msgid("a kill loses no order"), msgid("a commit passed an unfinished order"),
     msgid("A group has one offset for each partition, and the next start reads from there.\n"
           "When orders finish out of order, the commit must wait at the first unfinished\n"
           "one. A crash then repeats the later orders, but loses none."),
     kill_loses_nothing},
    {"30.6", msgid("SIGTERM repeats no call"), msgid("a call was repeated after SIGTERM"),
     msgid("Each deployment stops your program with SIGTERM. The next start repeats all work\n"
           "above the committed offset. So stop taking records, finish those that you have,\n"
           "commit, and only then exit."),
     stop_repeats_nothing},
    {"30.7", msgid("the program leaves its group"), msgid("the program did not leave its group"),
     msgid("The group waits for a silent member until its session times out, and nobody reads\n"
           "its partitions meanwhile. Closing the consumer hands them over at once. A static\n"
           "member stays on purpose, because its next start takes its place."),
     stop_leaves_the_group},
    {"30.8", msgid("every order is paid and committed"), msgid("an order was left unfinished"),
     msgid("An order is finished when the broker has confirmed its receipt, and not when the\n"
           "bank has answered. If the broker rejects a receipt, send it again or exit."),
     every_order_is_finished},
    {"30.9", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
});

}  // namespace

LabCode slow_calls_lab() {
  return {.id = "30",
          .make_data = make_slow_calls_data,
          .rules = lab_rules,
          .cue = slow_calls_cue,
          .idle_limit_s = 15,
          .error_probe = &probe};
}

}  // namespace kraftlab
