// Lab 12, the rules: two workers in a row, each a transaction of input offset and output. The first
// is killed inside a transaction, and its successor is suspended inside one and replaced.
//
// The note they teach: labs/12_exactly_once/README.md.
#include "labs/12_exactly_once/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "labs/12_exactly_once/transactions.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr size_t crash_fault = 0;  // the planned faults
constexpr size_t suspend_fault = 1;

struct Stage {
  const char* worker;
  const char* source;
  const char* sink;
};
constexpr Stage stages[] = {{"invoice", "orders", "invoices"}, {"mail", "invoices", "mails"}};

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "12", .seed = seed};
  const uint64_t count = make.number(28, 36);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["orders"].push_back(
        fmt::format("order {} of {} EUR", make.word(8), make.number(1, 900)));
  }
  data.topics = {{.name = "orders", .fill = "orders", .secret = true},
                 {.name = "invoices"},
                 {.name = "mails"}};
  const uint64_t crash = make.number(4, 9);
  data.faults = {fmt::format("mute Produce of invoices at record {}", crash),
                 fmt::format("delay Produce of invoices at record {} after 3000 ms",
                             crash + make.number(7, 12))};
  data.together = true;
  auto act = [](const Stage& stage) {
    return Environment{{"WORKER", stage.worker}, {"SOURCE", stage.source}, {"SINK", stage.sink}};
  };
  data.acts = {act(stages[0]), act(stages[0]), act(stages[0]), act(stages[1])};
  return data;
}

// Whether the program that replaced the suspended one has committed something.
bool has_taken_over(const History& history) {
  const Exchange* suspended = history.fault(suspend_fault);
  if (suspended == nullptr) {
    return false;
  }
  const auto starts = producer_starts(history);
  const auto records = traced_records(history, stages[0].sink);
  const auto successor = std::ranges::find_if(
      starts, [&](const ProducerStart& start) { return start.frame > suspended->frame; });
  return std::ranges::any_of(records, [&](const TracedRecord& traced) {
    return successor != starts.end() && traced.record.frame > successor->frame &&
           traced.fate == Fate::Committed;
  });
}

// What happens to the programs: the first dies in a transaction, the second is suspended in one and
// resumed when the third does its work.
std::vector<std::string> cue(const History& history) {
  std::vector<std::string> deeds = {"act 4"};  // the other worker
  if (history.fault(crash_fault) != nullptr) {
    deeds.insert(deeds.end(), {"kill program 1", "act 2"});
  }
  if (history.fault(suspend_fault) != nullptr) {
    deeds.insert(deeds.end(), {"suspend program 2", "act 3"});
  }
  if (has_taken_over(history)) {
    deeds.push_back("resume program 2");
  }
  return deeds;
}

std::string output_of(const Stage& stage, const std::string& input) {
  return fmt::format("{}: {}", stage.worker, input);
}

Finding outputs_are_transactional(const History& history) {
  const Message expected = msg("every record of invoices and mails belongs to a transaction");
  size_t seen = 0;
  for (const Stage& stage : stages) {
    for (const TracedRecord& traced : traced_records(history, stage.sink)) {
      ++seen;
      if (traced.fate == Fate::Plain) {
        return fail_with(
            {expected,
             msg("frame {}: {} was written to {} without a transactional id", traced.record.frame,
                 shown(traced.record.value.value_or("")), stage.sink),
             msg("idempotence covers the retries of one producer. It does not connect the output "
                 "with the consumer's offset: set transactional.id and use transactions"),
             history.fault_line(crash_fault)},
            true);
      }
    }
  }
  if (producer_starts(history).empty()) {
    return fail_with(
        {expected,
         msg("no InitProducerId request has a transactional id"),
         msg("set transactional.id and call init_transactions() when the program starts"),
         {}});
  }
  return pass_with(expected, plural("{} record", "{} records", seen));
}

Finding offsets_are_transactional(const History& history) {
  const Message expected =
      msg("the transaction also commits the consumer's offset (TxnOffsetCommit)");
  for (const Stage& stage : stages) {
    const auto commits = commits_of(history, stage.source);
    if (!commits.empty()) {
      return fail_with(
          {expected,
           msg("frame {}: a plain OffsetCommit sets offset {} of {}", commits[0].frame,
               commits[0].offset, stage.source),
           msg("a crash between the two commits repeats or loses an output. Turn "
               "enable.auto.commit off, and replace commit() with send_offsets_to_transaction()"),
           history.fault_line(crash_fault)},
          true);
    }
    const auto records = traced_records(history, stage.sink);
    const auto committed = std::ranges::find(records, Fate::Committed, &TracedRecord::fate);
    if (committed != records.end() && first_offset_in_transaction(history, stage.source) == 0) {
      return fail_with({expected,
                        msg("the transaction of frame {} was committed without an offset",
                            committed->record.frame),
                        msg("call send_offsets_to_transaction() before commit_transaction()"),
                        {}});
    }
  }
  return pass_with(expected, msg("no offset was committed outside of a transaction"));
}

// "a (frame 12), b (frame 31)": each transactional id with its first frame.
Message id_list(const std::vector<ProducerStart>& starts) {
  std::set<std::string> known;
  std::vector<Message> list;
  for (const ProducerStart& start : starts) {
    if (known.insert(start.transactional_id).second) {
      list.push_back(msg("{} (frame {})", shown(start.transactional_id), start.frame));
    }
  }
  return joined(list, ", ");
}

Finding ids_are_stable(const History& history) {
  const Message expected =
      msg("each of the two workers has its own transactional id, and keeps it after a restart");
  const auto starts = producer_starts(history);
  std::map<std::string, size_t> times;
  for (const ProducerStart& start : starts) {
    ++times[start.transactional_id];
  }
  if (times.size() > std::size(stages)) {
    return fail_with(
        {expected, msg("InitProducerId with {} ids: {}", times.size(), id_list(starts)),
         msg("the broker finds the dead program's transaction by its transactional id. With a new "
             "id, that transaction stays open and blocks readers until it times out. Derive the id "
             "from $WORKER alone"),
         history.fault_line(crash_fault)},
        true);
  }
  const Exchange* crash = history.fault(crash_fault);
  if (times.size() == 1 && starts.size() > 1 &&
      (crash == nullptr || starts[1].frame < crash->frame)) {
    return fail_with({expected,
                      msg("frames {} and {}: both workers use {}", starts[0].frame, starts[1].frame,
                          shown(starts[0].transactional_id)),
                      msg("the second InitProducerId fences the first producer. Put $WORKER into "
                          "transactional.id"),
                      {}},
                     true);
  }
  return pass_with(expected, id_list(starts));
}

Finding only_committed_is_read(const History& history) {
  const Message expected = msg("invoices is read with isolation.level = read_committed");
  const uint64_t frame = first_uncommitted_fetch(history, "invoices");
  const auto records = traced_records(history, "invoices");
  const auto aborted = std::ranges::find(records, Fate::Aborted, &TracedRecord::fate);
  if (frame != 0) {
    const Message saw = msg("frame {}: Fetch with isolation_level = 0 (read_uncommitted)", frame);
    return fail_with(
        {expected,
         aborted == records.end() ? saw
                                  : msg("{}; the transaction of {} was aborted", saw,
                                        shown(aborted->record.value.value_or(""))),
         msg("read_uncommitted also returns records of open and aborted transactions. So you send "
             "a mail for an invoice that does not exist. Set isolation.level to read_committed"),
         history.fault_line(crash_fault)},
        // The first fault shows what it costs.
        aborted != records.end());
  }
  return pass_with(expected, msg("no Fetch asked for uncommitted records"));
}

constexpr int suspended_program = 2;

// A producer that started after the suspended program continued, with an id that was in use before.
// The other worker may still be on its way: its id is new then.
std::optional<ProducerStart> started_again(const History& history, const Event& resumed) {
  std::set<std::string> known;
  for (const ProducerStart& start : producer_starts(history)) {
    const bool is_new = known.insert(start.transactional_id).second;
    if (start.frame > resumed.after_frame && !is_new) {
      return start;
    }
  }
  return std::nullopt;
}

Finding fenced_worker_stops(const History& history) {
  const Message expected = msg("a replaced worker stops at the fatal error (PRODUCER_FENCED)");
  const Event* resumed = find_program(history, suspended_program, ProgramState::Is::Resumed);
  if (resumed == nullptr && has_taken_over(history)) {
    return fail_with(
        {expected, msg("the replaced worker was not resumed yet"), msg("grade again"), {}});
  }
  if (resumed == nullptr) {
    return pass_with(expected, msg("no worker was replaced"));
  }
  const Message fault =
      msg("program 2 was suspended in a transaction, replaced, and resumed after frame {}",
          resumed->after_frame);
  if (const auto again = started_again(history, *resumed)) {
    return fail_with({expected,
                      msg("frame {}: the replaced worker started a new producer with {}",
                          again->frame, shown(again->transactional_id)),
                      msg("the new producer fences the current worker, and the two can fence each "
                          "other forever. After a fatal error, end the program"),
                      fault},
                     true);
  }
  if (find_program(history, suspended_program, ProgramState::Is::Ended) == nullptr) {
    return fail_with({expected, msg("the replaced worker was still running when the run ended"),
                      msg("check the result of each transaction call. After a fatal error no call "
                          "of this producer can succeed: end the program"),
                      fault});
  }
  return pass_with(expected, msg("it ended"));
}

Finding outputs_are_exactly_once(const History& history) {
  const Message expected = msg("each order has one committed invoice and one committed mail");
  std::vector<std::string> inputs = history.run.list("orders");
  for (const Stage& stage : stages) {
    std::map<std::string, std::vector<uint64_t>> frames;
    for (const TracedRecord& traced : traced_records(history, stage.sink)) {
      if (traced.is_visible()) {
        frames[traced.record.value.value_or("")].push_back(traced.record.frame);
      }
    }
    for (std::string& input : inputs) {
      const std::string output = output_of(stage, input);
      const auto found = frames.find(output);
      if (found == frames.end()) {
        return fail_with(
            {expected, msg("{} is not in {}", shown(output), stage.sink),
             msg("write \"$WORKER: \" and the value of the input, once for each input. Commit the "
                 "offset of the next input, in the same transaction"),
             history.fault_line(crash_fault)});
      }
      if (found->second.size() > 1) {
        return fail_with({expected,
                          msg("frames {} and {}: {} was committed twice", found->second[0],
                              found->second[1], shown(output)),
                          msg("the transaction must commit the offset to read next: the last "
                              "input's offset plus one"),
                          history.fault_line(crash_fault)},
                         true);
      }
      input = output;
    }
  }
  return pass_with(expected, msg("{} of each", inputs.size()));
}

constexpr Rule lab_rules[] = {
    {"12.1", msgid("outputs are written in transactions"),
     msgid("An idempotent producer recognizes its own retries. After a crash a new producer\n"
           "starts, and reads the last input again: its output is a new record to the\n"
           "broker. A transaction makes output and offset visible together, or neither. The\n"
           "rule checks the transactional id of each batch in invoices and mails.\n"
           "Read on: broker/handlers/22_init_producer_id.cc"),
     outputs_are_transactional},
    {"12.2", msgid("offsets are committed in the same transaction"),
     msgid("The consumer's position is a record, too, in __consumer_offsets. TxnOffsetCommit\n"
           "(API key 28) writes it as a part of the producer's transaction. A plain\n"
           "OffsetCommit (API key 8) takes effect by itself, even if the transaction aborts.\n"
           "Read on: broker/handlers/28_txn_offset_commit.cc"),
     offsets_are_transactional},
    {"12.3", msgid("a worker keeps its transactional id"),
     msgid("InitProducerId (API key 22) with a known transactional id does two things. It\n"
           "aborts the transaction that is still open under this id. And it raises the\n"
           "producer epoch, so that the old producer is fenced. A new id does neither. The\n"
           "old transaction then holds back the last stable offset until\n"
           "transaction.timeout.ms has passed.\n"
           "Read on: broker/handlers/22_init_producer_id.cc"),
     ids_are_stable},
    {"12.4", msgid("only committed records are read"),
     msgid("Records of an open or aborted transaction are in the log like all others. The\n"
           "Fetch request says whether the consumer wants them. isolation_level 0 returns\n"
           "everything up to the high watermark. Level 1 stops at the last stable offset,\n"
           "and lists the aborted transactions.\n"
           "Read on: broker/handlers/01_fetch.cc"),
     only_committed_is_read},
    {"12.5", msgid("a replaced worker stops"),
     msgid("A suspended process does not know that it was replaced. When it continues, the\n"
           "broker rejects its old producer epoch, and the client reports a fatal error. If\n"
           "the program hides that error, it does nothing useful, or it fences its own\n"
           "successor.\n"
           "Read on: labs/12_exactly_once/README.md"),
     fenced_worker_stops},
    {"12.6", msgid("each order has one invoice and one mail"),
     msgid("The rule follows each transaction to its end (EndTxn, or the abort by a new\n"
           "producer) and counts the committed records. A record of an aborted transaction\n"
           "does not count, although it has an offset.\n"
           "Read on: broker/handlers/26_end_txn.cc"),
     outputs_are_exactly_once},
};

}  // namespace

LabCode exactly_once_lab() {
  return {
      .id = "12", .make_data = make_data, .rules = lab_rules, .make_files = nullptr, .cue = cue};
}

}  // namespace kraftlab
