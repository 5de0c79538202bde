// Reads the model's transactions. A transaction begins with its first record or offset, because
// with transaction version 2 a client sends no AddPartitionsToTxn. It ends with EndTxn, or with the
// next InitProducerId for its transactional id.
#include "labs/grader/model/parts.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"

namespace kraftlab {
namespace {

class TransactionReader {
 public:
  explicit TransactionReader(Model& model) : model_(model) {}

  void read(const Exchange& exchange) {
    for (; record_ < model_.records.size() && model_.records[record_].frame == exchange.frame;
         ++record_) {
      Record& record = model_.records[record_];
      if (!record.transactional_id.empty() && record.fate == Fate::Stored) {
        record.fate = Fate::Open;
        join(record).records.push_back(record_);
      }
    }
    for (; commit_ < model_.commits.size() && model_.commits[commit_].frame == exchange.frame;
         ++commit_) {
      Commit& commit = model_.commits[commit_];
      if (!commit.transactional_id.empty() && commit.error == 0) {
        join(commit).commits.push_back(commit_);
      }
    }
    read_init(exchange);
    read_end(exchange);
  }

 private:
  Transaction& join(auto& fact) {
    // The history lacks the end of an older epoch's transaction, which may have timed out.
    if (const auto older = open_.find(fact.transactional_id);
        older != open_.end() &&
        model_.transactions[older->second].producer_epoch < fact.producer_epoch) {
      open_.erase(older);
    }
    const auto [open, is_new] =
        open_.try_emplace(fact.transactional_id, model_.transactions.size());
    if (is_new) {
      model_.transactions.push_back({fact.transactional_id, fact.producer_epoch, fact});
    }
    fact.transaction = static_cast<int>(open->second);
    return model_.transactions[open->second];
  }

  void read_init(const Exchange& exchange) {
    const auto request = request_in<kafka::InitProducerIdRequest>(exchange);
    if (!request || !request->transactional_id) {
      return;
    }
    const auto response = response_in<kafka::InitProducerIdResponse>(exchange);
    ProducerInit init{model_.fact_of(exchange), *request->transactional_id,
                      request->transaction_timeout_ms};
    init.error = response ? response->error_code : no_answer;
    // CONCURRENT_TRANSACTIONS also means that the coordinator aborts the open transaction.
    if (init.error == 0 ||
        init.error == static_cast<int16_t>(kafka::ErrorCode::ConcurrentTransactions)) {
      finish(init.transactional_id, init, Transaction::End::Fenced);
    }
    model_.producer_inits.push_back(std::move(init));
  }

  void read_end(const Exchange& exchange) {
    const auto request = request_in<kafka::EndTxnRequest>(exchange);
    const auto open = request ? open_.find(request->transactional_id) : open_.end();
    if (open == open_.end()) {
      return;
    }
    const auto response = response_in<kafka::EndTxnResponse>(exchange);
    Fact end = model_.fact_of(exchange);
    end.error = response ? response->error_code : no_answer;
    if (end.took_effect() &&
        request->producer_epoch == model_.transactions[open->second].producer_epoch) {
      finish(request->transactional_id, end,
             request->committed ? Transaction::End::Committed : Transaction::End::Aborted);
    }
  }

  void finish(const std::string& id, const Fact& by, Transaction::End end) {
    const auto open = open_.extract(id);
    if (!open) {
      return;
    }
    Transaction& transaction = model_.transactions[open.mapped()];
    transaction.ended = by;
    transaction.end = end;
    const bool is_committed = end == Transaction::End::Committed;
    for (const size_t record : transaction.records) {
      model_.records[record].fate = is_committed ? Fate::Stored : Fate::Aborted;
    }
    for (const size_t commit : transaction.commits) {
      model_.commits[commit].effective = is_committed ? by.frame : Frame{};
    }
  }

  Model& model_;
  // For each transactional id, the index of its open transaction in Model::transactions.
  std::map<std::string, size_t> open_;
  size_t record_ = 0;  // The indexes of the next unread record and commit in the model.
  size_t commit_ = 0;
};

}  // namespace

std::optional<StalledCommit> stalled_commit(const Model& model) {
  for (const Exchange& exchange : model.exchanges) {
    const auto end = exchange.fault.is(FaultAction::Stall)
                         ? request_in<kafka::EndTxnRequest>(exchange)
                         : std::nullopt;
    if (end && end->committed) {
      return StalledCommit{model.fact_of(exchange), end->transactional_id, end->producer_id,
                           end->producer_epoch};
    }
  }
  return std::nullopt;
}

void read_transactions(Model& model) {
  TransactionReader reader(model);
  for (const Exchange& exchange : model.exchanges) {
    reader.read(exchange);
  }
}

}  // namespace kraftlab
