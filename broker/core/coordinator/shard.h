// CoordinatorShard: what a coordinator knows about the keys in one partition of its internal topic.
//
// Every kind of coordinator derives its shard from this class and adds its rules. It defines
//
//   static constexpr std::string_view internal_topic, logger;
//   static KeyAndValue encode(const Record&);                  a record as the log holds it
//   static Result<std::optional<Record>> decode(key, value);   nullopt: a record of another kind
//   static void set_error(Response&, ErrorCode);               puts an error into a response
//   apply()                                                    and the hooks below that it needs
//
// A rule is a const function that looks at what was applied and returns a Decision. The next request
// may come before the records of the last decision are applied: under_way() has them. The rule then
// returns an error that clients retry, or the shard keeps the request and decides it in stored().
//
// Example: tests/unit/core/coordinator/runtime_test.cc. Thread: the core thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "broker/base/time_ms.h"
#include "broker/core/coordinator/result.h"
#include "broker/core/coordinator/state_limit.h"
#include "protocol/uuid.h"

namespace kafka {

struct DeletedTopicId {
  std::string name;
  Uuid id;
};

template <class OutputType, class PurposeType = std::monostate>
class CoordinatorShard {
 public:
  using Output = OutputType;
  using Record = typename Output::Record;
  using Response = typename Output::Response;
  using Reply = CoordinatorReply<Response>;
  using Purpose = PurposeType;
  using Decision = CoordinatorResult<Record, Response, Purpose>;
  // A decision whose records are on their way to the log.
  struct UnderWay {
    SharedRecords<Record> records;
    std::optional<Reply> reply;
    Purpose purpose;
    std::optional<OpenTransaction> transaction;
    ErrorCode too_large_error;
  };

  CoordinatorShard() = default;
  virtual ~CoordinatorShard() = default;
  CoordinatorShard(const CoordinatorShard&) = delete;
  CoordinatorShard& operator=(const CoordinatorShard&) = delete;

  int32_t partition() const { return partition_; }
  int32_t leader_epoch() const { return leader_epoch_; }
  bool active() const { return active_; }  // its partition has been read
  bool is_readable() const { return active_ || readable_; }  // CoordinatorRuntime::allow_reads()

  // Appends the records, and replies once they are committed. Without records it replies at once.
  void append(Decision decision, Output& out);

  // A record is committed. While loading, `purpose` is empty.
  virtual void apply(const Record& record, TimeMs now_ms, const Purpose& purpose) = 0;

  // ---- hooks
  // The same for a record of a transaction, and then the transaction's end. Only coordinators whose
  // clients write in transactions need these.
  virtual void apply_in_transaction(const Record&, int64_t /*producer_id*/, TimeMs,
                                    const Purpose&) {}
  virtual void transaction_ended(int64_t /*producer_id*/, bool /*committed*/, TimeMs) {}
  // The whole partition has been applied; requests come from now on.
  virtual void activate(int64_t /*now_ms*/) {}
  // The records of a decision were applied, or `error` says why they could not be stored.
  virtual void stored(const Purpose&, ErrorCode /*error*/, TimeMs /*now_ms*/, Output&) {}
  // The records of a decision were not committed in time: answer the requests that wait for them
  // with `error`. They may still be committed, and stored() still follows, with what this leaves of
  // the purpose.
  virtual void timed_out(Purpose&, ErrorCode /*error*/, TimeMs /*now_ms*/, Output&) {}
  // Another broker leads the partition: answer the requests that the shard keeps with `error`. The
  // runtime does so for the decisions under way, and then destroys the shard.
  virtual void abandon(ErrorCode /*error*/, Output&) {}
  virtual void topics_deleted(const std::vector<DeletedTopicId>&, Output&) {}
  // Called when next_deadline_ms() has come: time limits, expiry.
  virtual void advance(TimeMs /*now_ms*/, Output&) {}
  virtual int64_t next_deadline_ms() const { return no_deadline; }

 protected:
  // Decisions whose records are not applied yet, oldest first.
  const std::map<uint64_t, UnderWay>& under_way() const { return under_way_; }
  // The limit on the state of all shards of this coordinator.
  const StateLimit& limit() const { return *limit_; }
  void resize(StateCharge& charge, size_t bytes) {
    if (limit_ != nullptr) {  // A shard outside a runtime only replays a log.
      limit_->resize(charge, bytes, !active_);
    }
  }

 private:
  template <class>
  friend class CoordinatorRuntime;

  int32_t partition_ = -1;
  int32_t leader_epoch_ = -1;
  bool active_ = false;
  bool readable_ = false;
  uint64_t* last_token_ = nullptr;  // the runtime's: no two appends share a token
  StateLimit* limit_ = nullptr;
  std::map<uint64_t, UnderWay> under_way_;
};

template <class Output, class Purpose>
void CoordinatorShard<Output, Purpose>::append(Decision decision, Output& out) {
  if (decision.records.empty()) {
    if (decision.reply) {
      out.reply(std::move(*decision.reply));
    }
    return;
  }
  const uint64_t token = ++*last_token_;
  const auto records = std::make_shared<const std::vector<Record>>(std::move(decision.records));
  out.appends.push_back({.token = token,
                         .partition = partition_,
                         .leader_epoch = leader_epoch_,
                         .records = records,
                         .transaction = decision.transaction,
                         .is_divisible = decision.is_divisible});
  under_way_.emplace(token,
                     UnderWay{records, std::move(decision.reply), std::move(decision.purpose),
                              decision.transaction, decision.too_large_error});
}

}  // namespace kafka
