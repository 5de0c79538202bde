// The picture `transactions`, one for each worker: what it wrote together, and where it crashed.
// Programs that were started with the same variables are one worker, whatever ids they use.
//
//   items   [{time_us, frame, type}], and by type:
//     transaction  number, id, epoch, records, offsets, and unless it stays open,
//                  end: {time_us, frame, how}. `how` is "committed", "aborted" or "fenced"
//     plain        records, offsets: one request outside of any transaction
//     fault        text
//   records  record_json with topic and partition. `also_at`: the offset of an equal record, if both
//            are committed
//   offsets  [{time_us, frame, group, topic, partition, offset}]
#include <algorithm>
#include <map>
#include <tuple>
#include <variant>

#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

// Names the step at which a program crashed by what its code did, such as "its write to mails".
std::string words_of(const Crash& crash) {
  const size_t space = std::min(crash.step.find(' '), crash.step.size());
  const std::string request = crash.step.substr(0, space);
  const std::string topic = crash.step.substr(space);
  if (request == "EndTxn") {
    return "the end of its transaction";
  }
  if (request == "Produce") {
    return "its write to" + topic;
  }
  if (request == "TxnOffsetCommit") {
    return "it sends its offset of" + topic;
  }
  return request == "OffsetCommit" ? "its commit for" + topic : crash.step;
}

class WorkerItems {
 public:
  explicit WorkerItems(const Model& model) : model_(model) {
    using Text = std::optional<std::string>;
    std::map<std::tuple<std::string, int32_t, Text, Text>, int64_t> offsets;
    for (const Record& record : model.records) {
      if (!record.is_committed()) {
        continue;
      }
      const auto [first, is_new] = offsets.try_emplace(
          {record.topic, record.partition, record.key, record.value}, record.offset);
      if (!is_new) {
        also_at_[&record] = first->second;
      }
    }
  }

  std::map<int, Json> read() {
    for (const Transaction& transaction : model_.transactions) {
      if (transaction.began.by_program()) {
        add_transaction(transaction);
      }
    }
    for (const Record& record : model_.records) {
      if (record.transaction < 0 && record.is_committed() && is_of_worker(record)) {
        plain_item(record)["records"].push_back(describe(record));
      }
    }
    for (const Commit& commit : model_.commits) {
      if (commit.transaction < 0 && commit.effective != 0 && is_of_worker(commit)) {
        plain_item(commit)["offsets"].push_back(describe(commit));
      }
    }
    add_faults();
    return std::move(items_);
  }

 private:
  // Returns the number of the first program with the same variables as this one, or 0 if the
  // program is unknown.
  int worker_of(int program) const {
    const auto& acts = model_.run.acts;
    const auto act = static_cast<size_t>(program) - 1;
    return act < acts.size()
               ? static_cast<int>(std::ranges::find(acts, acts[act]) - acts.begin()) + 1
               : program;
  }

  bool is_of_worker(const Fact& fact) const {
    return fact.by_program() && items_.contains(worker_of(fact.program));
  }

  Json describe(const Record& record) const {
    Json json = record_json(record);
    json["topic"] = record.topic;
    json["partition"] = record.partition;
    if (also_at_.contains(&record)) {
      json["also_at"] = also_at_.at(&record);
    }
    return json;
  }

  static Json describe(const Commit& commit) {
    return {{"time_us", commit.arrived_us},  {"frame", commit.frame.number},
            {"group", commit.group},         {"topic", commit.topic},
            {"partition", commit.partition}, {"offset", commit.offset}};
  }

  Json& add_item(const Fact& fact, const char* type) {
    return items_[worker_of(fact.program)].emplace_back(Json{{"time_us", fact.arrived_us},
                                                             {"frame", fact.frame.number},
                                                             {"type", type},
                                                             {"records", Json::array()},
                                                             {"offsets", Json::array()}});
  }

  Json& plain_item(const Fact& fact) {
    Json& last = items_.at(worker_of(fact.program)).back();
    return last["frame"] == fact.frame.number ? last : add_item(fact, "plain");
  }

  void add_transaction(const Transaction& transaction) {
    using End = Transaction::End;
    Json& item = add_item(transaction.began, "transaction");
    item["number"] = items_.at(worker_of(transaction.began.program)).size();
    item["id"] = transaction.transactional_id;
    item["epoch"] = transaction.producer_epoch;
    for (const size_t record : transaction.records) {
      item["records"].push_back(describe(model_.records[record]));
    }
    for (const size_t commit : transaction.commits) {
      item["offsets"].push_back(describe(model_.commits[commit]));
    }
    if (transaction.end != End::Open) {
      item["end"] = {{"time_us", transaction.ended.arrived_us},
                     {"frame", transaction.ended.frame.number},
                     {"how", transaction.end == End::Committed ? "committed"
                             : transaction.end == End::Aborted ? "aborted"
                                                               : "fenced"}};
    }
  }

  void add_fault(const Fact& fact, const std::string& text) {
    if (is_of_worker(fact)) {
      add_item(fact, "fault")["text"] = text;
    }
  }

  void add_faults() {
    for (Crash crash : model_.crashes) {
      // The crash is drawn when the response was ready, because a Fetch may wait for a long time.
      crash.arrived_us = std::max(crash.arrived_us, crash.handled_us);
      add_fault(crash, (crash.is_after ? "crashes after " : "crashes before ") + words_of(crash));
    }
    for (int i = 0; const Incarnation& one : model_.incarnations) {
      const bool has_crashed = std::ranges::count(model_.crashes, i++, &Crash::incarnation) > 0;
      if (one.is == ProgramState::Is::Killed && !has_crashed) {
        add_fault({.program = one.program, .arrived_us = one.ended_us}, "is killed");
      }
    }
    for (const Event& event : model_.events) {
      const auto* state = std::get_if<ProgramState>(&event.state);
      if (state != nullptr && state->is == ProgramState::Is::Suspended) {
        add_fault({.program = state->program, .arrived_us = event.time_us}, "is frozen");
      }
    }
  }

  const Model& model_;
  std::map<const Record*, int64_t> also_at_;
  std::map<int, Json> items_;  // The items of each worker that has a transaction.
};

}  // namespace

void add_transactions(Json& pictures, const Model& model) {
  if (model.transactions.empty()) {
    return;
  }
  for (auto& [worker, items] : WorkerItems(model).read()) {
    sort_by_time(items);
    pictures.push_back({{"kind", "transactions"}, {"items", std::move(items)}});
  }
}

}  // namespace kraftlab::pictures
