// Lab 07, the rules: orders go to a broker that refuses some batches for good, and a ledger says which
// are stored. The ledger is right when it says what the log says.
//
// The note they teach: labs/07_acks/README.md.
#include "labs/07_acks/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "labs/grader/verdict/basic_mistakes.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/ending.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/planned_errors.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/read_back.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

constexpr const char* orders_topic = "orders";
constexpr const char* ledger_topic = "ledger";

constexpr size_t batch_records_max = 20;
// The broker refuses one batch in each span of records. With the largest batches, a guess at all of
// them is right in one run of 125.
constexpr size_t refusal_count = 3;
constexpr size_t refusal_span = 100;

using Kind = Difference::Kind;

// The texts with which clients print INVALID_RECORD. Those of POLICY_VIOLATION are known to all labs.
constexpr auto invalid_record_texts = std::to_array<std::string_view>({
    "INVALID_RECORD",
    "InvalidRecord",
    "failed to validate record",
    "failed the validation on broker",
});

constexpr Term acks_setting{.usual = "acks=all",
                            .cpp = R"(set(*conf, "acks", "all"))",
                            .confluent_kafka = R"("acks": "all")",
                            .kafka_python = "acks='all'",
                            .franz_go = "kgo.RequiredAcks(kgo.AllISRAcks())",
                            .java = R"(settings.put("acks", "all"))"};
constexpr Term batch_size{.usual = "batch.num.messages=10",
                          .shell = "--batch-size 400",
                          .kafka_python = "batch_size=400",
                          .aiokafka = "max_batch_size=400",
                          .franz_go = "client.Flush(ctx)",
                          .java = "batch.size=400"};
constexpr Term no_idempotence{.usual = "enable.idempotence=false",
                              .kafka_python = "enable_idempotence=False",
                              .franz_go = "kgo.DisableIdempotentWrite()"};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "07", .seed = seed, .lab_version = 3};
  for (uint64_t left = make.number(390, 420); left > 0; --left) {
    data.lists["orders"].push_back(
        random_line(make, "order {} for {} EUR", {a_word(8), a_number(1, 900)}));
  }
  data.topics = {{.name = orders_topic}, {.name = ledger_topic}};
  for (size_t i = 0; i < refusal_count; ++i) {
    const size_t first = batch_records_max + 1 + i * (refusal_span + batch_records_max);
    // The last error is another one, because the lab's text does not name every error.
    data.faults.push_back(fmt::format("error {} Produce of orders at record {}",
                                      i + 1 < refusal_count ? "POLICY_VIOLATION" : "INVALID_RECORD",
                                      make.number(first, first + refusal_span - 1)));
  }
  // A program that waits only for a while misses the later reports.
  data.faults.front() += " after 6000 ms";
  return data;
}

// A fault refuses a whole request. One producer may have put records of the ledger into it, too.
std::vector<Record> refused_records(const Model& model, std::string_view topic = orders_topic) {
  std::vector<Record> sent = model.sent(topic);
  std::erase_if(sent, [](const Record& record) { return !record.is_dropped; });
  return sent;
}

// A large batch is refused in many runs: a program can give it up, and needs no delivery report.
// Empty: no refused batch is too large.
std::vector<Record> oversized_refusal(const Model& model) {
  std::map<uint64_t, std::vector<Record>> batches;
  for (const Record& record : refused_records(model)) {
    batches[record.frame].push_back(record);
  }
  const auto found = std::ranges::find_if(
      batches, [](const auto& batch) { return batch.second.size() > batch_records_max; });
  return found != batches.end() ? found->second : std::vector<Record>{};
}

// All but the records of the refused requests. A program may send these again, and then they count.
ExpectedTopic without_refused(const Model& model, ExpectedTopic wanted) {
  const auto refused = refused_records(model, wanted.topic);
  const auto stored = model.output(wanted.topic);
  std::erase_if(wanted.records, [&](const ExpectedRecord& order) {
    return std::ranges::count(refused, order.value, &Record::value) > 0 &&
           std::ranges::count(stored, order.value, &Record::value) == 0;
  });
  return wanted;
}

ExpectedTopic expected_orders(const Model& model) {
  return without_refused(model, {.topic = orders_topic,
                                 .records = with_values(model.run.list("orders")),
                                 .ordering = Ordering::Any,
                                 .also_in = {ledger_topic}});
}

ExpectedTopic expected_ledger(const Model& model) {
  ExpectedTopic wanted{.topic = ledger_topic, .also_in = {orders_topic}};
  for (const Record& order : model.output(orders_topic)) {
    wanted.records.push_back({order.value});
  }
  return without_refused(model, std::move(wanted));
}

bool is_order(const Model& model, const Record& record) {
  return std::ranges::count(model.run.list("orders"), record.value.value_or("")) > 0;
}

Finding acks_are_all(const Model& model) {
  const Message expected = msg("the producer of orders uses acks=all");
  const auto sent = model.sent(orders_topic);
  for (const Record& record : sent) {
    if (const auto rejected = invalid_acks(record, expected)) {
      return *rejected;
    }
    if (record.acks != -1) {
      return fail_with(
          {expected, msg("frame {}: acks = {}", record.frame, record.acks),
           record.acks == 0 ? msg("with acks=0 the broker never answers, so you cannot know what "
                                  "is stored. Set {}",
                                  acks_setting)
                            : msg("with acks=1 the leader answers before its followers have the "
                                  "record. If it dies then, the record is lost. Set {}",
                                  acks_setting)},
          true);
    }
  }
  return pass_with(expected, msg("every request asked for all in-sync replicas"), sent);
}

void diagnose_missing_order(const Model& model, const ExpectedRecord& missing, Finding& finding) {
  const auto refused = refused_records(model);
  finding.advice = msg("send every line, and call {} before your program ends", terms::flush);
  if (refused.empty()) {
    return;
  }
  const auto stored = model.output(orders_topic);
  const bool has_stopped = stored.empty() || stored.back().frame < refused.back().frame;
  finding.fault = model.fault_line(refused.back().frame);
  const auto is_out_of_order = [&](const Record& record) {
    return record.value == missing.value &&
           record.error == static_cast<int16_t>(kafka::ErrorCode::OutOfOrderSequenceNumber);
  };
  const bool is_franz_go = model.client == Client::FranzGo;
  if (has_stopped && is_franz_go && !has_exited_with_error(model)) {
    finding.advice =
        msg("franz-go also fails the records that wait behind a refused batch. Flush after each "
            "batch, and continue after an error");
  } else if (has_stopped && !is_franz_go && refused.front().producer_id >= 0) {
    finding.advice =
        msg("nothing is stored after the refused batch. An idempotent producer may stop there: in this lab only, set "
            "{}, and continue after an error",
            no_idempotence);
  } else if (has_stopped) {
    finding.advice =
        msg("do not stop at the refused batch. If a delivery report has an error, leave that order "
            "out of the ledger, and go on");
  } else if (std::ranges::any_of(model.sent(orders_topic), is_out_of_order)) {
    finding.advice =
        msg("the refused batch left a gap in the producer's sequence, so the next batch failed, "
            "too. Send its orders again");
  }
}

Finding all_are_sent(const Model& model) {
  const Message expected =
      msg("each line of orders.txt is in orders once, unless the broker refused it");
  const Message once = msg("send each line of orders.txt once, unchanged, and nothing else");
  const ExpectedTopic wanted = expected_orders(model);
  const auto diagnose = [&](const Difference& one, Finding& found) {
    found.advice = once;
    if (one.kind == Kind::Missing) {
      diagnose_missing_order(model, wanted.records[one.index], found);
    }
  };
  Finding finding = check_topic(model, wanted, expected, diagnose);
  if (finding.outcome == Outcome::Fail) {
    return finding;
  }
  // A batch of fillers would keep a fault away from the orders.
  std::set<std::pair<uint64_t, std::string>> seen;
  for (const Record& record : refused_records(model)) {
    const std::string value = record.value.value_or("");
    if (!is_order(model, record) || !seen.emplace(record.frame, value).second) {
      return fail_with(
          {expected,
           msg("frame {}: the refused batch has the extra record {}", record.frame, shown(value)),
           once, model.fault_line(record.frame)},
          true);
    }
  }
  return finding;
}

// Whether the ledger has this refused order once, but a stored order twice. The program then lists
// an order when it sends it, and again after a delivery report without an error.
bool lists_stored_orders_again(const Model& model, const Record& refused) {
  const auto ledger = model.output(ledger_topic);
  const auto stored = model.output(orders_topic);
  return !stored.empty() && std::ranges::count(ledger, refused.value, &Record::value) == 1 &&
         std::ranges::count(ledger, stored.front().value, &Record::value) == 2;
}

Finding ledger_is_true(const Model& model) {
  const Message expected = msg("the ledger has only orders that the broker has stored");
  const Message wait =
      msg("write an order to the ledger only after its delivery report arrives without an error")
          .as_lesson("delivery-report");
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    const Record& entry = one.record;
    if (!is_order(model, entry)) {
      finding.advice = msg("a record in the ledger has the same value as its order, unchanged");
      return;
    }
    finding.saw =
        msg("frame {}: {} is in the ledger, at offset {}; {}", entry.frame, shown(*entry.value),
            entry.offset, fate_line(model, {.topic = orders_topic}, {entry.value}));
    finding.advice = wait;
    if (lists_stored_orders_again(model, entry)) {
      finding.headline = msg("the ledger lists stored orders twice, and refused orders once");
      finding.advice =
          msg("your delivery report lists the right orders. Remove the other line, which lists "
              "each order when it calls {}",
              terms::produce);
    }
    const auto refused = refused_records(model);
    const auto order = std::ranges::find(refused, entry.value, &Record::value);
    finding.fault = order != refused.end() ? model.fault_line(order->frame) : Message();
  };
  Finding finding = check_topic(model, expected_ledger(model), expected, diagnose, {Kind::Surplus});
  if (finding.outcome != Outcome::Pass) {
    return finding;
  }
  const auto orders = model.output(orders_topic);
  for (const Record& entry : model.output(ledger_topic)) {
    const Record& order = *std::ranges::find(orders, entry.value, &Record::value);
    const Frame visible =
        entry.transaction < 0
            ? entry.frame
            : model.transactions.at(static_cast<size_t>(entry.transaction)).ended.frame;
    if (visible <= order.frame) {
      return fail_with({expected,
                        msg("frame {}: {} is in the ledger before the broker has stored it (frame {})",
                            entry.frame, shown(entry.value.value_or("")), order.frame),
                        wait},
                       true);
    }
  }
  return check_not_read_back(model, orders_topic, ledger_topic,
                             msg("the broker's answers already say which orders are stored. Do not "
                                 "look at the log: use each order's delivery report"))
      .value_or(finding);
}

// Explains an exit with an error, which may be that of a refused order's delivery report.
void diagnose_exit(const Model& model, Finding& finding) {
  const auto refused = refused_records(model);
  const std::string& error = model.end->error.text;
  const PlannedErrors planned = planned_errors_of(acks_lab(), model.run);
  if (refused.empty() || (!error.empty() && planned_error_in(error, planned).empty())) {
    finding.advice = msg("fix the program's own error first");
    return;
  }
  finding.headline = msg("a refused order ended the program");
  finding.fault = model.fault_line(refused.back().frame);
  finding.advice =
      msg("the broker refuses some orders on purpose. After a delivery report with an error, leave "
          "that order out of the ledger, and continue");
  finding.is_diagnosed = true;
}

Finding ledger_is_complete(const Model& model) {
  const Message expected = msg("the ledger has every order that the broker has stored, once");
  const size_t orders = model.run.list("orders").size();
  if (const auto refused = oversized_refusal(model); !refused.empty()) {
    return fail_with(
        {msg("at most {} orders in a batch", batch_records_max),
         msg("frame {}: the refused batch has {} of the {} orders, so the ledger shows nothing "
             "about delivery reports",
             refused.front().frame, refused.size(), orders),
         msg("send about ten orders in each batch: use {}", batch_size),
         model.fault_line(refused.front().frame)},
        true);
  }
  const ExpectedTopic wanted = expected_ledger(model);
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    finding.advice = msg("write one record for each delivery report without an error");
    const auto ledger = model.output(ledger_topic);
    if (one.kind == Kind::Repeated && ledger.size() > 2 &&
        std::ranges::count(ledger, one.record.value, &Record::value) == std::ssize(ledger)) {
      finding.advice =
          msg("all records of the ledger have the same value. Take each value from its delivery "
              "report: a loop's variable may have changed before the report arrives");
    } else if (one.kind == Kind::Missing) {
      const auto stored = model.output(orders_topic);
      const Record& order =
          *std::ranges::find(stored, wanted.records[one.index].value, &Record::value);
      finding.saw = msg("frame {}: {} is at offset {} of orders, and not in the ledger",
                        order.frame, shown(order.value.value_or("")), order.offset);
      finding.advice =
          msg("wait for all delivery reports with {}, then write the ledger. Flush again after "
              "that: the ledger's records wait in a queue, too",
              terms::flush);
      if (has_exited_with_error(model)) {
        diagnose_exit(model, finding);
      } else if (model.sent(ledger_topic).empty()) {
        finding.advice = msg("nothing was sent to the ledger. Check that your program gets the "
                             "reports. If it does, {}", finding.advice);
      }
    }
  };
  return check_topic(model, wanted, expected, diagnose, {Kind::Repeated, Kind::Missing});
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(
      model, {.writes = {orders_topic, ledger_topic}, .commits = {orders_topic, ledger_topic}});
}

constexpr Rule lab_rules[] = {
    {"07.1", msgid("orders are sent with acks=all"),
     msgid("the orders were not sent with acks=all"),
     msgid("acks says when the leader answers. With 0, it never answers. With 1, it answers\n"
           "when it has appended the record. With all (-1), it waits until every in-sync\n"
           "replica has the record. Only acks=all keeps an acknowledged record safe if the\n"
           "leader dies, provided that another replica is in sync. min.insync.replicas=2\n"
           "ensures that; its default is 1."),
     acks_are_all},
    {"07.2", msgid("every order is sent"),
     msgid("the orders were not sent as they are in the file"),
     msgid("After produce(), a message is in a queue of your process, until a Produce\n"
           "request carries it. This rule looks for each line of orders.txt in the topic,\n"
           "or in a batch that the broker refused."),
     all_are_sent},
    {"07.3", msgid("the ledger has no order that is not stored"),
     msgid("the ledger does not come from the broker's acknowledgements"),
     msgid("The broker refuses some batches with POLICY_VIOLATION or INVALID_RECORD. No\n"
           "client retries those. Only the delivery reports say which orders were rejected.\n"
           "A report of a timeout would leave open whether the order is stored.\n"
           "This rule compares the records of `ledger` with those of `orders`."),
     ledger_is_true},
    {"07.4", msgid("the ledger has every stored order"),
     msgid("the ledger does not account for every stored order"),
     msgid("The ledger needs one record for each order that the broker acknowledged. If your\n"
           "program writes it before the last delivery report, or does not flush, some are\n"
           "missing."),
     ledger_is_complete},
    {"07.5", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode acks_lab() {
  return {.id = "07",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 35,
          .planned_errors = invalid_record_texts};
}

}  // namespace kraftlab
