// Lab 21, the rules: one worker reads `orders` and another reads `retry`. Both charge orders at a bank that
// is busy for some, and declines one. Both crash at every boundary of their cycle.
//
// The note they teach: notes/dead_letters.md.
#include "labs/21_dead_letters/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "broker/base/text.h"
#include "labs/21_dead_letters/attempts.h"
#include "labs/21_dead_letters/commits.h"
#include "labs/21_dead_letters/orders.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/last_start.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

constexpr const char* orders_group = "checkout";
constexpr const char* retry_group = "checkout-retry";

RunData make_data(uint64_t seed) {
  RunData data{.lab = "21", .seed = seed, .lab_version = 5};
  data.lists = make_order_lists(seed);
  data.topics = {{.name = "orders", .fill = "orders", .keyed = true, .secret = true},
                 {.name = "retry"},
                 {.name = "paid"},
                 {.name = "dead-letters"},
                 {.name = "charges"},
                 {.name = "answers", .keyed = true}};
  data.faults = {"crash reading orders,retry writing paid,retry,dead-letters",
                 "reject writing paid" + rejection_options(),
                 "reject writing retry,dead-letters" + rejection_options(1200)};
  data.together = true;
  data.acts = {{{"SOURCE", "orders"}, {"GROUP", orders_group}, {"CLIENT_ID", "worker"}},
               {{"SOURCE", "retry"}, {"GROUP", retry_group}, {"CLIENT_ID", "retry-worker"}}};
  for (Environment& act : data.acts) {
    act["PAUSE_MS"] = std::to_string(retry_pause_ms);
    act["ATTEMPTS"] = std::to_string(attempts_max);
  }
  data.broker = with_session_timeout(2'000);
  data.broker["offsets.topic.num.partitions"] = "1";
  return data;
}

// Whether the order waits for its third attempt: it has failed twice, and a worker has fetched its
// second copy from `retry`. Without such a fetch, half a pause after the second failure counts,
// too.
bool is_in_second_pause(const Model& model, const ChargedOrder& order) {
  const Fact& now = model.requests.back();
  const auto failures = order.failures_before(now);
  if (failures.size() < 2) {
    return false;
  }
  const auto copies = order.stored_in("retry");
  const auto has_copy = [&](const Fetch& fetch) { return fetch.delivered(copies[1]->offset); };
  return (copies.size() > 1 && std::ranges::any_of(model.fetches_from("retry"), has_copy)) ||
         now.arrived_us - failures[1]->answer->arrived_us > shortest_pause_us / 2;
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> due = bank_answers(model);
  due.emplace_back(action::StartProgram{2});
  const auto orders = charged_orders(model);
  const auto jobs = jobs_of(model, orders);
  if (!jobs.empty() && std::ranges::count(jobs, nullptr, &Job::commit) == 0) {
    due.emplace_back(action::SendList{".later", "orders"});
  }
  // The bank stays busy for the second-to-last order of `.later`, and for the first of `.last`.
  const size_t hopeless = model.run.list("orders").size() + model.run.list(".later").size() - 2;
  if (hopeless < orders.size() && is_in_second_pause(model, orders[hopeless])) {
    due.emplace_back(action::SendList{".last", "orders"});
  }
  if (hopeless + 2 < orders.size() && orders[hopeless + 2].attempts.size() == 2) {
    const ChargedOrder& order = orders[hopeless + 2];
    const auto is_done = [&](const Job& job) {
      return job.order == &order && job.topic == "retry" && job.commit != nullptr;
    };
    if (const int worker = order.attempts[1].charge->program;
        worker > 0 && std::ranges::any_of(jobs, is_done)) {
      due.emplace_back(action::CrashProgram{worker, "an order waits for its last attempt"});
    }
  }
  return due;
}

// Explains a worker that reads nothing after a crash.
bool diagnose_stalled_join(const Model& model, Finding& finding) {
  std::map<int, Join> last_joins;  // The key is the program's number.
  for (const Join& join : joins_of(model)) {
    last_joins[join.program] = join;
  }
  for (const auto& [program, join] : last_joins) {
    const auto crash = std::ranges::find(model.crashes, program, &Crash::program);
    if (join.error != 0 && crash != model.crashes.end()) {
      finding.advice = msg(
          "after the crash, the group still waits for the dead member. Give the worker a fixed {}",
          terms::instance_id);
      finding.fault = model.fault_line(crash->frame);
      return true;
    }
  }
  return false;
}

// Fails a record whose value is neither an order nor a receipt. Other rules judge an order in the
// wrong topic.
std::optional<Finding> foreign_record(const Model& model, const std::vector<ChargedOrder>& orders) {
  for (const std::string topic : {"charges", "retry", "dead-letters", "paid"}) {
    const bool has_receipts = topic == "paid";
    ExpectedTopic wanted = expected_in(orders, has_receipts ? "paid" : "charges");
    wanted.topic = topic;
    const auto diagnose = [&](const Difference&, Finding& finding) {
      finding.advice = has_receipts
                           ? msg("write to paid only the bank's answers that begin with \"paid\"")
                           : msg("write the order's value unchanged. Put all else into headers");
    };
    Finding finding = check_topic(
        model, wanted,
        has_receipts ? msg("paid has only the bank's receipts") : msg("{} has only orders", topic),
        diagnose, {Difference::Kind::Surplus});
    if (finding.outcome == Outcome::Fail) {
      return finding;
    }
  }
  return std::nullopt;
}

Finding workers_charge_orders(const Model& model) {
  const Message expected = msg("the workers read SOURCE in the group GROUP, and charge the orders");
  const auto orders = charged_orders(model);
  if (auto finding = foreign_record(model, orders)) {
    return std::move(*finding);
  }
  for (const Commit& commit : model.commits) {
    if (commit.group != orders_group && commit.group != retry_group) {
      return fail_with({expected,
                        msg("frame {}: the program committed offset {} of {} for the group {}",
                            commit.frame, commit.offset, commit.topic, shown(commit.group)),
                        msg("set {} to {}", terms::group_id, "$GROUP")},
                       true);
    }
  }
  for (const ChargedOrder& order : orders) {
    for (const Record* receipt : order.stored_in("paid")) {
      const auto is_its_source = [&](const Attempt& attempt) {
        return attempt.answer != nullptr && attempt.answer->value == order.receipt &&
               attempt.answer->frame < receipt->frame;
      };
      if (std::ranges::none_of(order.attempts, is_its_source)) {
        return fail_with({expected,
                          msg("frame {}: a worker writes {} before the bank has sent it",
                              receipt->frame, shown(order.receipt)),
                          msg("charge each order first, and let the bank's answer decide")},
                         true);
      }
    }
  }
  const auto charges = model.output("charges");
  if (!charges.empty()) {
    return pass_with(expected, plural("{} charge", "{} charges", charges.size()), charges);
  }
  const bool have_ended = model.incarnations.size() >= model.run.acts.size() &&
                          std::ranges::none_of(model.incarnations, [](const Incarnation& one) {
                            return one.ended_us == INT64_MAX;
                          });
  Finding finding =
      fail_with({expected, msg("no order is in charges"),
                 advice_for_unhandled(
                     model, msg("subscribe to $SOURCE, and pass each record's value to the bank"))},
                have_ended && model.crashes.empty());
  if (!diagnose_unread(model, "orders", finding)) {
    diagnose_stalled_join(model, finding);
  }
  return finding;
}

Message header_line(const Record& record, const std::string& name, const std::string& right) {
  const auto found = record.headers.find(name);
  return found == record.headers.end()
             ? msg("frame {}: {} goes to {} without the header {}", record.frame,
                   shown(record.value.value_or("")), record.topic, name)
             : msg("frame {}: {} goes to {} with the header {} {}, not {}", record.frame,
                   shown(record.value.value_or("")), record.topic, name, shown(found->second),
                   shown(right));
}

// Returns the lowest correct value of the record's header `attempts`. Whatever crashes came
// between, the first record after a failure counts one attempt more than the uncommitted record
// that its worker has read.
int64_t attempts_by_source(const std::vector<Job>& jobs, const ChargedOrder& order,
                           const Record& record) {
  const auto failures = order.failures_before(record);
  const auto is_between = [&](const Record* write) {
    return write->is_committed() && write->frame > failures.back()->answer->frame &&
           write->frame < record.frame;
  };
  if (failures.empty() || failures.back()->charge->incarnation != record.incarnation ||
      std::ranges::any_of(order.writes, is_between)) {
    return 1;
  }
  std::optional<int64_t> fewest;
  for (const Job& job : jobs) {
    if (job.order != &order || (job.commit != nullptr && job.commit->effective < record.frame)) {
      continue;
    }
    if (job.topic == "orders") {
      return 1;
    }
    for (const Record* copy : order.stored_in("retry")) {
      const auto header = copy->headers.find("attempts");
      if (copy->offset == job.offset && copy->frame < record.frame) {
        const int64_t count = header != copy->headers.end()
                                  ? kafka::parse_number<int>(header->second).value_or(0)
                                  : 0;
        fewest = std::min(fewest.value_or(count), count);
      }
    }
  }
  return fewest.value_or(0) + 1;
}

// Checks the headers of a record in `retry` or `dead-letters`. The caller fills in the failure's
// `expected`.
std::optional<Failure> wrong_header(const std::vector<Job>& jobs, const ChargedOrder& order,
                                    const Record& record) {
  auto headers = record.headers;
  if (const std::string origin = fmt::format("orders/0/{}", order.offset);
      headers["origin"] != origin) {
    return Failure{.saw = header_line(record, "origin", origin),
                   .advice = msg("origin names the original order. Set it for a record of "
                                 "orders, and copy it from a record of retry")};
  }
  if (const std::string cause = order.refusal_for(record); !headers["cause"].contains(cause)) {
    return Failure{.saw = header_line(record, "cause", cause),
                   .advice = msg("whoever repairs the order must know why it failed. Put the "
                                 "bank's answer into the header cause")};
  }
  // The header `attempts` may be lower than the number of failures, because a crash repeats
  // attempts that no header has counted.
  const int64_t most = std::ssize(order.failures_before(record));
  const bool is_last = record.topic == "dead-letters" && !order.is_declined_for(record);
  const int64_t by_source = std::min(attempts_by_source(jobs, order, record), most);
  const int64_t least =
      order.is_undisturbed() ? most : std::max<int64_t>(is_last ? attempts_max : 1, by_source);
  const std::string& text = headers["attempts"];
  int64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc{} || end != text.data() + text.size() || count < least || count > most) {
    const Message how_to_count =
        msg("write the number of failed attempts as decimal text: 1 after "
            "the first, and one more after each retry");
    if ((order.is_undisturbed() || count < by_source) && most > 2 &&
        order.attempts[1].charge->incarnation != record.incarnation) {
      return Failure{
          .saw = header_line(record, "attempts", std::to_string(least)),
          // A header of 1 may also mean that the worker never counts.
          .advice = joined({count == 1 ? how_to_count : Message(),
                            msg("the worker was restarted, and its memory is gone. Take the "
                                "count from the header attempts of the record in retry")},
                           "; ")};
    }
    // The worker gave up too early, and a restart has hidden that from rule 21.5.
    if (is_last && count > 1 && count < attempts_max) {
      return Failure{
          .saw = header_line(record, "attempts", std::to_string(least)),
          .advice = msg("a busy bank may recover. Give up only when attempt {} has failed",
                        attempts_max)};
    }
    return Failure{.saw = header_line(record, "attempts", std::to_string(least)),
                   .advice = how_to_count};
  }
  return std::nullopt;
}

Finding records_tell_their_past(const Model& model) {
  const Message expected =
      msg("records keep the order's key; failed ones have origin, cause and attempts");
  const auto orders = charged_orders(model);
  const auto jobs = jobs_of(model, orders);
  for (const ChargedOrder& order : orders) {
    for (const Record* record : order.writes) {
      if (!record->is_committed()) {
        continue;
      }
      std::optional<Failure> failure;
      if (record->key != order.customer) {
        failure = {
            .saw = msg("frame {}: {} goes to {} without the key {}", record->frame,
                       shown(record->value.value_or("")), record->topic, shown(order.customer)),
            .advice = msg("the key chooses the partition. Copy it from the record that you read")};
      } else if (record->topic != "paid") {
        failure = wrong_header(jobs, order, *record);
      }
      if (failure) {
        failure->expected = expected;
        failure->records = {as_found(*record)};
        return fail_with(std::move(*failure), true);
      }
    }
  }
  return pass_with(expected, {}, model.output("dead-letters"));
}

// Whether the grader has stopped a worker that had got this job, and never charged its order. The
// broker kept that worker from nothing, so it was still in its pause.
bool is_still_in_pause(const Model& model, const Job& job) {
  std::vector<Fetch> fetches = model.fetches_from(job.topic);
  std::erase_if(fetches, [&](const Fetch& fetch) { return !fetch.delivered(job.offset); });
  if (!model.end || fetches.empty() || fetches.back().incarnation < 0) {
    return false;
  }
  const int worker = fetches.back().incarnation;
  const auto is_its_charge = [&](const Attempt& attempt) {
    return attempt.charge->incarnation == worker;
  };
  return model.end->starts.at(static_cast<size_t>(worker)).idle &&
         std::ranges::none_of(job.order->attempts, is_its_charge) &&
         obstacle_of_last_start(model).empty();
}

Finding unfinished(const Model& model, const Job& job, const Message& expected) {
  Finding finding = fail_with({expected,
                               msg("no commit is past {} at offset {} of {}",
                                   shown(job.order->value), job.offset, job.topic),
                               msg("records can arrive at any time. Keep reading SOURCE until the "
                                   "grader stops the worker")});
  if (diagnose_unread(model, job.topic, finding) || diagnose_stalled_join(model, finding)) {
    return finding;
  }
  if (model.fetches_from(job.topic).empty()) {
    return finding;
  }
  // A crash of the first worker leaves a second copy in retry, which is not this job's result.
  const auto is_next = [&](const Record* write) {
    return write->is_committed() && job.is_continued_by(*write) &&
           std::ranges::any_of(model.fetches_from(job.topic), [&](const Fetch& fetch) {
             return fetch.incarnation == write->incarnation && fetch.delivered(job.offset) &&
                    fetch.frame < write->frame;
           });
  };
  finding.advice = advice_for_unhandled(model, finding.advice);
  if (job.topic == "retry" && is_still_in_pause(model, job)) {
    finding.headline = msg("the worker of retry got an order, and did not charge it");
    finding.advice =
        msg("check the length of its pause, which must be one second. PAUSE_MS and a record's "
            "timestamp are in milliseconds");
  } else if (std::ranges::any_of(job.order->writes, is_next)) {
    finding.advice =
        msg("the work is done, but a restart would repeat it. Commit the record's "
            "offset plus one: {}",
            terms::commit);
  }
  return finding;
}

Message overtaking_line(const std::vector<ChargedOrder>& orders) {
  for (size_t i = 0; i + 1 < orders.size(); ++i) {
    const auto first = orders[i].stored_in("paid");
    const auto second = orders[i + 1].stored_in("paid");
    if (orders[i].customer == orders[i + 1].customer && !first.empty() && !second.empty() &&
        second[0]->offset < first[0]->offset) {
      return msg(
          "customer {} ordered {} before {}, but paid for it later. This is what you chose: "
          "a retry topic does not keep the order",
          orders[i].customer, shown(orders[i].value), shown(orders[i + 1].value));
    }
  }
  return {};
}

Finding every_order_ends(const Model& model) {
  const Message expected =
      msg("each order is in paid or dead-letters, and both topics are committed");
  const auto orders = charged_orders(model);
  for (const Job& job : jobs_of(model, orders)) {
    if (job.commit == nullptr) {
      return was_stopped_early(model) ? not_reached(expected) : unfinished(model, job, expected);
    }
  }
  for (const std::string topic : {"paid", "dead-letters"}) {
    if (Finding finding = check_topic(model, expected_in(orders, topic), expected);
        finding.outcome == Outcome::Fail) {
      return finding;
    }
  }
  return orders.size() < order_plans(model.run).size()
             ? not_reached(expected)
             : pass_with(expected, overtaking_line(orders), model.output("paid"));
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"charges", "paid", "retry", "dead-letters"},
                             .commits = {"orders", "retry"}});
}

// Keeps a failure of `check` from ending the run until `has_shown` holds, so that the run still
// shows the work of the lab's earlier steps.
template <Finding (*check)(const Model&), bool (*has_shown)(const Model&)>
Finding final_after(const Model& model) {
  Finding finding = check(model);
  finding.final = finding.final && (model.end || has_shown(model));
  return finding;
}

constexpr Rule lab_rules[] = {
    {"21.1", msgid("the bank decides about each order"),
     msgid("an order did not go through the bank as it should"),
     msgid("An order does not show whether it will fail. Only an attempt does. The grader\n"
           "plays the bank: it answers each record of charges in the topic answers. A\n"
           "receipt in paid must be one of these answers."),
     workers_charge_orders},
    {"21.2", msgid("no order is skipped"), msgid("an order was skipped"),
     msgid("A group has one offset for each partition. A commit covers every record before\n"
           "that offset, also one that failed. A worker cannot leave a single record open,\n"
           "so it must copy a failed order to another topic."),
     no_order_is_skipped},
    {"21.3", msgid("a failed order does not hold up the others"),
     msgid("a failed order held up the others"),
     msgid("While a worker retries a record in place, all later records of its partition\n"
           "wait. If the record never succeeds, they wait forever. A retry topic moves the\n"
           "wait to another worker."),
     failed_orders_step_aside, true},
    {"21.4", msgid("a retry comes after a pause"), msgid("a retry came before its pause was over"),
     msgid("The broker delivers a record as soon as it has it: Kafka has no delayed delivery.\n"
           "Without a pause, a short outage uses up all attempts, and the retries add to\n"
           "the bank's load. The rule measures from the bank's answer to the next charge."),
     final_after<retries_wait, has_each_kind_of_failure>},
    {"21.5", msgid("a hopeless order becomes a dead letter"),
     msgid("a failed order went to the wrong topic"),
     msgid("A temporary error deserves a retry, and a permanent one does not. An error that\n"
           "looks temporary can last, so the attempts need a limit. A dead-letter topic\n"
           "keeps these records until somebody repairs the cause."),
     retries_end},
    {"21.6", msgid("the write comes before the commit"),
     msgid("a record was committed before its write was confirmed"),
     msgid("A write to retry or dead-letters is an effect like any other. If the worker\n"
           "commits first and then dies, the order is in neither topic. If it writes first,\n"
           "a crash only repeats the record."),
     writes_come_before_commits},
    {"21.7", msgid("a failed order keeps its cause and origin"),
     msgid("an order lost its key, its cause or its origin"),
     msgid("A copy has a new topic and offset, and the worker's memory ends with a crash.\n"
           "Headers say where the order came from, why it failed, and how often. Key and\n"
           "value stay unchanged, so that you can send a dead letter to orders again."),
     final_after<records_tell_their_past, has_shown_the_retries>},
    {"21.8", msgid("every order is paid or a dead letter"), msgid("an order was left unfinished"),
     msgid("Kafka keeps the order of records only within a partition. While an order waits in\n"
           "retry, later orders with the same key overtake it. If that must never happen,\n"
           "the later orders have to wait, too."),
     every_order_ends},
    {"21.9", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode dead_letters_lab() {
  return {.id = "21",
          .make_data = make_data,
          .rules = lab_rules,
          .cue = cue,
          .idle_limit_s = 15,
          .step_checks = dead_letters_step_checks()};
}

}  // namespace kraftlab
