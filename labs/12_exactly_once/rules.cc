// Lab 12, the rules: two workers in a row, each a transaction of input offset and output. scenario.h
// says what happens to them.
//
// The note they teach: labs/12_exactly_once/README.md.
#include "labs/12_exactly_once/rules.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "labs/12_exactly_once/outputs.h"
#include "labs/12_exactly_once/scenario.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/repeated_error.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using namespace exactly_once;

constexpr Term transactional_id{.usual = "transactional.id",
                                .kafka_python = "transactional_id",
                                .franz_go = "kgo.TransactionalID",
                                .spring = "spring.kafka.producer.transaction-id-prefix"};
constexpr Term init_transactions{.usual = "init_transactions()",
                                 .aiokafka = "producer.start()",
                                 .franz_go = "kgo.NewGroupTransactSession()",
                                 .java = "initTransactions()",
                                 .spring = "producerFactory.createProducer().close()"};
constexpr Term own_id{.usual = "transactional.id=$WORKER",
                      .cpp = R"(set(*conf, "transactional.id", environment("WORKER")))",
                      .confluent_kafka = R"("transactional.id": worker)",
                      .kafka_python = R"(transactional_id=os.environ["WORKER"])",
                      .franz_go = "kgo.TransactionalID(worker)",
                      .java = R"(settings.put("transactional.id", WORKER))",
                      .spring = "spring.kafka.producer.transaction-id-prefix=${WORKER}-"};
constexpr Term own_commit{.usual = "commit()",
                          .cpp = "consumer_->commitSync()",
                          .confluent_kafka = "consumer.commit()",
                          .kafka_python = "consumer.commit()",
                          .franz_go = "CommitRecords()",
                          .java = "consumer.commitSync()"};
constexpr Term committed_only{
    .usual = "isolation.level=read_committed",
    .cpp = R"(set(*consumer, "isolation.level", "read_committed"))",
    .confluent_kafka = R"("isolation.level": "read_committed")",
    .kafka_python = "isolation_level='read_committed'",
    .franz_go = "kgo.FetchIsolationLevel(kgo.ReadCommitted())",
    .java = R"(settings.put("isolation.level", "read_committed"))",
    .spring = "spring.kafka.consumer.isolation-level=read_committed"};

// The first crash of the stage's worker after that frame.
Message crash_after(const Model& model, const Stage& stage, Frame frame) {
  const auto crash = std::ranges::find_if(model.crashes, [&](const Crash& one) {
    return one.frame >= frame && one.fault == static_cast<size_t>(&stage - stages) + 1;
  });
  return crash != model.crashes.end() ? model.fault_line(crash->frame) : Message();
}

// The run goes on until a replacement has shown what a write outside of a transaction costs.
Finding plain_output(const Model& model, const Record& record, const Message& expected) {
  const Message saw = msg("frame {}: {} was written to {} without a transactional id", record.frame,
                          shown(record.value.value_or("")), record.topic);
  const Message advice =
      msg("idempotence covers the retries of one producer. It does not connect the output with the "
          "consumer's offset: set {} and use transactions",
          transactional_id);
  const Stage& stage = stages[0];
  Finding repeat = check_topic(model, expected_output(model, stage), expected, nullptr,
                               {Difference::Kind::Repeated});
  if (repeat.outcome == Outcome::Fail) {
    repeat.headline = msg("without transactions, an order got two invoices");
    repeat.advice = advice;
    return repeat;
  }
  const bool is_replaced = std::ranges::any_of(model.output(stage.sink), [](const Record& output) {
    return output.program != suspended_program;
  });
  return fail_with({expected, saw, advice}, is_replaced || model.end);
}

Finding outputs_are_transactional(const Model& model) {
  const Message expected = msg("every record of invoices and mails belongs to a transaction");
  std::vector<Record> seen;
  for (const Stage& stage : stages) {
    for (const Record& record : model.sent(stage.sink)) {
      seen.push_back(record);
      if (record.transactional_id.empty()) {
        return plain_output(model, record, expected);
      }
    }
  }
  if (model.producer_inits.empty()) {
    return fail_with(
        {expected, msg("no producer has started with a transactional id"),
         msg("set {} and call {} when the program starts", transactional_id, init_transactions)});
  }
  return pass_with(expected, plural("{} record", "{} records", seen.size()), seen);
}

// The run goes on until a crash has shown what that costs, but nothing can undo the failure.
Finding output_without_offset(const Model& model, const Stage& stage, const Record& output,
                              const Message& expected) {
  const Message advice =
      msg("the offset must be in the output's transaction. Call {} before {}", send_offsets,
          commit_transaction);
  for (const Commit& commit : model.commits) {
    if (commit.transaction == output.transaction && commit.topic != stage.source) {
      return fail_with({expected,
                        msg("frame {}: the worker {} commits an offset of {}, not of {}",
                            commit.frame, stage.worker, commit.topic, stage.source),
                        msg("read $SOURCE, and commit the offsets of that topic")});
    }
  }
  for (const Difference& one : differences(model, expected_output(model, stage))) {
    if (one.kind == Difference::Kind::Repeated && !commit_with(model, stage, one.earlier)) {
      return fail_with({expected,
                        msg("frame {}: a transaction was committed without an offset, so a later "
                            "one (frame {}) wrote {} again",
                            one.earlier.frame, one.record.frame, shown(*one.record.value)),
                        advice,
                        crash_after(model, stage, one.earlier.frame),
                        {as_found(one.earlier), as_found(one.record)}},
                       true);
    }
  }
  return fail_with(
      {expected, msg("frame {}: a transaction was committed without an offset", output.frame),
       advice},
      model.end.has_value());
}

// A commit of the consumer looks the same whether the program or the client's timer has sent it.
Message advice_on_plain_commit(const Model& model) {
  const bool has_both = std::ranges::any_of(
      model.commits, [](const Commit& commit) { return !commit.transactional_id.empty(); });
  return has_both ? msg("the transaction has the offset, but the consumer commits it, too. Remove "
                        "the call of {}. If there is none, auto-commit is on: set {}",
                        own_commit, terms::no_auto_commit)
                  : msg("a crash between the two commits repeats or loses an output. Remove the "
                        "consumer's own commit, and call {} before {}",
                        send_offsets, commit_transaction)
                        .as_lesson("one-commit");
}

Finding offsets_are_transactional(const Model& model) {
  const Message expected = msg("the transaction also commits the consumer's offset");
  if (shared_id(model)) {
    // Rule 12.3 decides. How far a worker got before the other fenced it is a matter of chance.
    return not_reached(expected);
  }
  std::vector<Commit> commits;
  for (const Stage& stage : stages) {
    for (const Commit& commit : model.commits_for(stage.source)) {
      commits.push_back(commit);
      if (commit.transactional_id.empty()) {
        return fail_with({expected,
                          msg("frame {}: offset {} of {} is committed outside of a transaction",
                              commit.frame, commit.offset, stage.source),
                          advice_on_plain_commit(model)},
                         true);
      }
    }
    for (const Record& output : model.output(stage.sink)) {
      if (commit_with(model, stage, output) == nullptr) {
        return output_without_offset(model, stage, output, expected);
      }
    }
  }
  return pass_with(expected, msg("no offset was committed outside of a transaction"), commits);
}

// With a new id for each start, the group must reject the replaced worker's offsets. Those that the
// broker had taken before then keep the successor waiting.
std::optional<Failure> unfenced(const Model& model, const Transaction& old) {
  constexpr int32_t timeout_ms_max = 10'000;  // that of Kafka Streams
  const ProducerInit* successor = successor_with_new_id(model, old);
  if (old.began.program != suspended_program || successor == nullptr ||
      (old.end != Transaction::End::Open && old.ended.frame < successor->frame)) {
    return std::nullopt;
  }
  Failure failure{
      .advice = msg("a new id does not abort the old transaction or fence the old program. Use an "
                    "id that a restart keeps: {}",
                    own_id),
      .fault = msg("program 1 was suspended in a transaction, replaced, and resumed")};
  const auto init = std::ranges::find(model.producer_inits, old.transactional_id,
                                      &ProducerInit::transactional_id);
  if (old.end == Transaction::End::Committed && !old.records.empty()) {
    failure.saw = msg("frame {}: the replaced worker commits its transaction", old.ended.frame);
  } else if (!old.commits.empty() && init != model.producer_inits.end() &&
             init->timeout_ms > timeout_ms_max) {
    failure.saw =
        msg("frame {}: the replacement has the new id {}. The old worker's offset (frame {}) stays "
            "in an open transaction for {} s, and the group waits for it",
            successor->frame, shown(successor->transactional_id),
            model.commits.at(old.commits.front()).frame, init->timeout_ms / 1000);
  }
  return failure.saw.empty() ? std::nullopt : std::optional(failure);
}

// The successor has created no producer, so it has fenced nobody so far.
Finding without_successor(const Model& model, const Message& expected) {
  const auto repeated = repeated_error_in(model);
  if (!repeated || repeated->error != kafka::ErrorCode::UnstableOffsetCommit) {
    return not_reached(expected);
  }
  return fail_with(
      {expected, repeated->line(),
       msg("the replacement waits for the old transaction, which is still open. Only its own "
           "producer aborts that transaction, so create it before the first record: {}",
           init_transactions),
       msg("program 1 was suspended in a transaction, and replaced")});
}

Finding replaced_worker_is_fenced(const Model& model) {
  const Message expected =
      msg("each worker has its own transactional id, with which a new start fences the old one");
  if (const auto shared = shared_id(model)) {
    Finding finding = fail_with(
        {expected, shared->line(),
         msg("a producer that starts with an id fences the one that had it. Use each worker's name "
             "as its id: {}",
             own_id)},
        true);
    finding.headline = msg("both workers use the transactional id {}",
                           shown(shared->second->transactional_id));
    finding.is_diagnosed = true;
    return finding;
  }
  for (const Transaction& transaction : model.transactions) {
    if (auto failure = unfenced(model, transaction)) {
      failure->expected = expected;
      return fail_with(std::move(*failure), true);
    }
  }
  if (std::ranges::all_of(model.producer_inits, [&](const ProducerInit& init) {
        return init.program == suspended_program || init.program == mail_program;
      })) {
    return without_successor(model, expected);
  }
  return pass_with(expected,
                   has_new_ids(model)
                       ? msg("its group fenced it. Each start has a new id, so outside this lab "
                             "readers wait for a dead worker's transaction until it times out")
                       : msg("its transactional id fenced it"),
                   model.producer_inits);
}

// None while the worker has not got the aborted order.
std::optional<Finding> aborted_order_is_read(const Model& model) {
  const auto order = std::ranges::find_if(model.records, [](const Record& one) {
    return one.topic == "orders" && !one.by_program() && !one.transactional_id.empty();
  });
  for (const Fetch& fetch : model.fetches_from("orders")) {
    if (order != model.records.end() && !fetch.is_read_committed && fetch.delivered(order->offset)) {
      return fail_with(
          {msg("orders is read with isolation.level = read_committed"),
           msg("{}; the transaction of {} was aborted",
               msg("frame {}: the consumer reads with read_uncommitted", fetch.frame),
               shown(order->value.value_or(""))),
           msg("the shop writes orders in transactions, too. Set {} in both workers",
               committed_only)},
          true);
    }
  }
  return std::nullopt;
}

Finding only_committed_is_read(const Model& model) {
  const Message expected = msg("invoices is read with isolation.level = read_committed");
  const auto fetches = model.fetches_from("invoices");
  const auto fetch = std::ranges::find(fetches, false, &Fetch::is_read_committed);
  if (fetch == fetches.end()) {
    return aborted_order_is_read(model).value_or(
        pass_with(expected, msg("no consumer asked for uncommitted records"), fetches));
  }
  const auto records = model.sent("invoices");
  const auto aborted = std::ranges::find(records, Fate::Aborted, &Record::fate);
  const Message saw =
      msg("frame {}: the consumer reads with read_uncommitted", fetch->frame);
  return fail_with(
      {expected,
       aborted == records.end()
           ? saw
           : msg("{}; the transaction of {} was aborted", saw, shown(aborted->value.value_or(""))),
       msg("read_uncommitted also returns records of open and aborted transactions. So you send "
           "a mail for an invoice that does not exist. Set {}",
           committed_only).as_lesson("read-committed")},
      aborted != records.end());  // the first abort shows what it costs
}

Finding fenced_worker_stops(const Model& model) {
  const Message expected = msg("a replaced worker stops at the fatal error (PRODUCER_FENCED)");
  const Event* resumed = find_program(model, suspended_program, ProgramState::Is::Resumed);
  if (resumed == nullptr) {
    return not_reached(expected);
  }
  const Event* ended = find_program(model, suspended_program, ProgramState::Is::Ended);
  const Message fault = msg("program 1 was suspended in a transaction, replaced, and resumed");
  if (has_new_ids(model)) {
    return pass_with(expected, msg("it has an id of its own, so it cannot fence its replacement"),
                     *resumed);
  }
  const auto invoices = model.sent("invoices");
  for (const ProducerInit& init : model.producer_inits) {
    if (init.error == 0 && init.transactional_id == invoices.at(0).transactional_id &&
        init.program <= suspended_program && init.arrived_us > resumed->time_us &&
        (ended == nullptr || init.arrived_us < ended->time_us)) {
      return fail_with(
          {expected,
           msg("frame {}: the replaced worker started a new producer with {}", init.frame,
               shown(init.transactional_id)),
           msg("the new producer fences the current worker, and the two can fence each "
               "other forever. After a fatal error, end the program"),
           fault},
          true);
    }
  }
  if (ended != nullptr) {
    return pass_with(expected, msg("it ended"), *ended);
  }
  return fail_with({expected, msg("the replaced worker was still running when the run ended"),
                    msg("check the result of each transaction call. After a fatal error no call "
                        "of this producer can succeed: end the program"),
                    fault});
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"invoices", "mails"}, .commits = {"orders", "invoices"}});
}

// Keeps a failure of `check` from ending the run before the mail worker has shown its transactional
// id. The workers start together, so a shared id would otherwise be noticed only in some runs.
template <Finding (*check)(const Model&)>
Finding after_both_ids(const Model& model) {
  Finding finding = check(model);
  finding.final = finding.final && (model.end || mail_producer(model) != nullptr);
  return finding;
}

constexpr Rule lab_rules[] = {
    {"12.1", msgid("outputs are written in transactions"),
     msgid("the outputs were not written in transactions"),
     msgid("An idempotent producer recognizes its own retries. After a crash a new producer\n"
           "starts, and reads the last input again: its output is a new record to the\n"
           "broker. A transaction commits both the output and the offset, or neither. The\n"
           "rule checks the transactional id of each batch in invoices and mails."),
     outputs_are_transactional},
    {"12.2", msgid("offsets are committed in the same transaction"),
     msgid("an offset was not committed in its output's transaction"),
     msgid("The consumer's position is a record, too, in __consumer_offsets. TxnOffsetCommit\n"
           "(API key 28) writes it as a part of the producer's transaction. A plain\n"
           "OffsetCommit (API key 8) takes effect by itself, even if the transaction aborts."),
     after_both_ids<offsets_are_transactional>},
    {"12.3", msgid("a replaced worker is fenced"),
     msgid("a transactional id did not fence the right worker"),
     msgid("InitProducerId (API key 22) with a known transactional id does two things. It\n"
           "aborts the transaction that is still open under this id. And it raises the\n"
           "producer epoch, so that the old producer is fenced. A new id does neither. The\n"
           "old transaction then holds back the last stable offset until\n"
           "transaction.timeout.ms has passed. Kafka Streams makes new ids. It relies on the\n"
           "group, which rejects the offsets of a replaced member (KIP-447)."),
     replaced_worker_is_fenced},
    {"12.4", msgid("only committed records are read"),
     msgid("a worker could read records that were not committed"),
     msgid("Records of an open or aborted transaction are in the log like all others. The\n"
           "Fetch request says whether the consumer wants them. isolation_level 0 returns\n"
           "everything up to the high watermark. Level 1 stops at the last stable offset,\n"
           "and lists the aborted transactions."),
     after_both_ids<only_committed_is_read>},
    {"12.5", msgid("a replaced worker stops"),
     msgid("a worker went on after it was replaced"),
     msgid("A suspended process does not know that it was replaced. When it continues, the\n"
           "broker rejects its old producer epoch, and the client reports a fatal error. If\n"
           "the program hides that error, it does nothing useful, or it fences its own\n"
           "successor."),
     fenced_worker_stops},
    {"12.6", msgid("each order has one invoice and one mail"),
     msgid("an order does not have exactly one invoice and one mail"),
     msgid("The rule follows each transaction to its end (EndTxn, or the abort by a new\n"
           "producer) and counts the committed records. A record of an aborted transaction\n"
           "does not count, although it has an offset."),
     outputs_are_exactly_once},
    {"12.7", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode exactly_once_lab() {
  return {.id = "12",
          .make_data = make_data,
          .rules = lab_rules,
          .cue = cue,
          .idle_limit_s = 12,
          .step_checks = exactly_once_step_checks()};
}

}  // namespace kraftlab
