#include "tests/sim/transactor.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/record_batch.h"
#include "tests/sim/keyed_history.h"

namespace kafka::sim {

namespace {

std::optional<BytesView> view_of(const std::optional<std::string>& text) {
  return text ? std::optional(bytes_of(*text)) : std::nullopt;
}

template <class Response>
ErrorCode outcome_of(const Result<Response>& answer) {
  return answer ? static_cast<ErrorCode>(answer->error_code) : answer.error().code;
}

}  // namespace

SimTransactor::SimTransactor(World& world, Wire& wire, Machine machine,
                             const TransactorSettings& settings, std::vector<int32_t> brokers,
                             TransactionHistory& history)
    : SimClient(world, wire, machine, fmt::format("transactor {}", settings.number),
                std::move(brokers)),
      settings_(settings),
      history_(history) {}

void SimTransactor::start() {
  after_finding_ = &SimTransactor::init;
  refresh([this] { find_coordinator(); });
}

std::string SimTransactor::state() const {
  return fmt::format("{} as {}/{} at coordinator {}: {}, {} batches unwritten",
                     settings_.transactional_id, producer_.id, producer_.epoch, coordinator_,
                     doing_, unwritten_);
}

// ---- errors

void SimTransactor::again(Step step) {
  after(retry_ms, [this, run = run_, step] {
    if (run == run_) {
      (this->*step)();
    }
  });
}

// Somebody else has its transactional id, its time was over, or it cannot know what it was.
// Two that share an id and always begin anew at once may fence each other for ever. After the faults
// the second one gives the first one time.
void SimTransactor::begin_anew() {
  ++run_;
  is_open_ = false;
  const int64_t pause_ms = restless_ ? 0 : settings_.yields_ms;
  after(retry_ms + pause_ms, [this, run = run_] {
    if (run == run_) {
      init();
    }
  });
}

void SimTransactor::failed(std::string_view what, ErrorCode error, Step step) {
  doing_ = fmt::format("{} failed: {}", what, name(error));
  switch (error) {
    case ErrorCode::ConcurrentTransactions:
      return again(step);
    case ErrorCode::ProducerFenced:
    case ErrorCode::InvalidProducerEpoch:
      return begin_anew();
    default:
      if (!is_retriable(error)) {
        unexpected_error(what, error);
      }
      after_finding_ = step;
      again(&SimTransactor::find_coordinator);
  }
}

// ---- who it is

void SimTransactor::find_coordinator() {
  FindCoordinatorRequest request;
  request.key_type = 1;
  request.coordinator_keys = {settings_.transactional_id};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), request,
      [this, run = run_](const Result<FindCoordinatorResponse>& answer) {
        if (run != run_) {
          return;
        }
        if (!answer || answer->coordinators.at(0).error_code != 0) {
          return again(&SimTransactor::find_coordinator);
        }
        coordinator_ = answer->coordinators[0].node_id;
        (this->*after_finding_)();
      },
      "find");
}

void SimTransactor::init() {
  doing_ = "asks for its epoch";
  InitProducerIdRequest request;
  request.transactional_id = settings_.transactional_id;
  request.transaction_timeout_ms = settings_.timeout_ms;
  ask<InitProducerIdRequest, InitProducerIdResponse>(
      coordinator_, request, [this, run = run_](const Result<InitProducerIdResponse>& answer) {
        if (run != run_) {
          return;
        }
        if (const ErrorCode error = outcome_of(answer); error != ErrorCode::None) {
          return failed("InitProducerId", error, &SimTransactor::init);
        }
        producer_ = {answer->producer_id, answer->producer_epoch};
        if (const ProducerIdentity silent = std::exchange(silent_, {}); silent.id != -1) {
          end_late(silent);
        }
        settings_.consumes ? find_group() : begin();
      });
}

// ---- a transaction

void SimTransactor::begin() {
  if (stopped_) {
    return;
  }
  if (topic(settings_.topic) == nullptr || topic(compacted_topic) == nullptr) {
    return after(retry_ms, [this] { refresh([this] { begin(); }); });
  }
  ++run_;
  is_open_ = true;
  transaction_ = settings_.consumes ? history_.begin(settings_.transactional_id, position_)
                                    : history_.begin(settings_.transactional_id);
  commits_ = !world_.one_in(4);
  end_attempts_ = 0;
  batches_.clear();
  taken_ = 0;
  std::map<int32_t, int32_t> sequences;
  for (int64_t count = world_.between(1, 5); count > 0; --count) {
    Batch batch;
    batch.topic = settings_.topic;
    batch.partition =
        static_cast<int32_t>(world_.random().below(static_cast<uint64_t>(settings_.partitions)));
    batch.sequence = sequences[batch.partition];
    for (int64_t records = world_.between(1, 3); records > 0; --records) {
      batch.records.push_back(
          {{}, history_.add_record(transaction_, {topic(batch.topic)->id, batch.partition})});
    }
    sequences[batch.partition] += static_cast<int32_t>(batch.records.size());
    taken_ += static_cast<int64_t>(batch.records.size());
    batches_.push_back(std::move(batch));
  }
  if (world_.one_in(2)) {
    batches_.push_back(draw_keyed_batch());
  }
  if (world_.keeps_whole_trace()) {
    world_.trace(fmt::format("{} begins transaction {} as {}/{} at {} of its input", name_,
                             transaction_, producer_.id, producer_.epoch, position_));
  }
  unwritten_ = batches_.size();
  write(0);
}

// The values are long enough for the throttles of the cleaner and of moves to have an effect.
SimTransactor::Batch SimTransactor::draw_keyed_batch() {
  Batch batch{.topic = std::string(compacted_topic), .records = {}};
  for (int64_t records = world_.between(1, 3); records > 0; --records) {
    Record record{.key = fmt::format("account-{}", world_.between(1, 40)), .value = {}};
    if (!world_.one_in(3)) {
      record.value = fmt::format("{:<300}", transaction_);
    }
    batch.records.push_back(std::move(record));
  }
  return batch;
}

void SimTransactor::write(size_t index) {
  doing_ = "writes";
  const Batch& batch = batches_[index];
  const PartitionView* view = partition(batch.topic, batch.partition);
  const auto try_again = [this, index, run = run_] {
    if (run == run_) {
      write(index);
    }
  };
  if (view == nullptr) {
    return after(retry_ms, [this, try_again] { refresh(try_again); });
  }
  BatchFields fields;
  fields.transactional = true;
  fields.producer_id = producer_.id;
  fields.producer_epoch = producer_.epoch;
  fields.base_sequence = batch.sequence;
  BatchBuilder builder(fields);
  for (const Record& record : batch.records) {
    builder.add(SimClocks::epoch_ms + world_.now_ms(), view_of(record.key), view_of(record.value));
  }
  ProduceRequest request;
  request.transactional_id = settings_.transactional_id;
  request.acks = -1;
  request.timeout_ms = 2'000;
  ProduceRequest::TopicProduceData data;
  data.name = batch.topic;
  data.topic_id = topic(batch.topic)->id;
  data.partition_data.push_back({batch.partition, Records::of(builder.build())});
  request.topic_data.push_back(std::move(data));
  if (world_.keeps_whole_trace()) {
    world_.trace(fmt::format("{} sends sequence {} of {}-{} to broker {}", name_, batch.sequence,
                             batch.topic, batch.partition, view->leader));
  }
  ask<ProduceRequest, ProduceResponse>(
      view->leader, request,
      [this, index, broker = view->leader, run = run_](const Result<ProduceResponse>& answer) {
        if (run == run_) {
          on_written(index, broker, answer);
        }
      });
}

void SimTransactor::on_written(size_t index, int32_t broker,
                               const Result<ProduceResponse>& answer) {
  const ErrorCode error =
      answer ? static_cast<ErrorCode>(answer->responses.at(0).partition_responses.at(0).error_code)
             : answer.error().code;
  switch (error) {
    case ErrorCode::None:
    case ErrorCode::DuplicateSequenceNumber:
      if (--unwritten_ > 0) {
        return write(index + 1);
      }
      if (dies_ || (restless_ && world_.one_in(12))) {
        return go_silent();
      }
      return settings_.consumes ? commit_position() : end();
    case ErrorCode::ProducerFenced:
    case ErrorCode::InvalidProducerEpoch:
    case ErrorCode::InvalidProducerIdMapping:
      history_.set_outcome(transaction_, TransactionHistory::Outcome::Aborted);
      return begin_anew();
    case ErrorCode::OutOfOrderSequenceNumber:
      // A deposed leader lacks the batches that its successor took. Clients abort then.
      if (history_.leads({topic(batches_[index].topic)->id, batches_[index].partition}, broker)) {
        unexpected_error("Produce", error);
      }
      [[fallthrough]];
    case ErrorCode::TransactionAbortable:
      commits_ = false;
      return end();
    default:
      if (!is_retriable(error)) {
        unexpected_error("Produce", error);
      }
      after(retry_ms, [this, index, run = run_] {
        refresh([this, index, run] {
          if (run == run_) {
            write(index);
          }
        });
      });
  }
}

void SimTransactor::end() {
  doing_ = commits_ ? "commits" : "aborts";
  if (commits_) {
    history_.set_outcome(transaction_, TransactionHistory::Outcome::Asked);
  }
  ++end_attempts_;
  EndTxnRequest request;
  request.transactional_id = settings_.transactional_id;
  request.producer_id = producer_.id;
  request.producer_epoch = producer_.epoch;
  request.committed = commits_;
  ask<EndTxnRequest, EndTxnResponse>(
      coordinator_, request, [this, run = run_](const Result<EndTxnResponse>& answer) {
        if (run == run_) {
          on_ended(outcome_of(answer),
                   answer ? ProducerIdentity{answer->producer_id, answer->producer_epoch}
                          : ProducerIdentity{});
        }
      });
}

void SimTransactor::on_ended(ErrorCode error, const ProducerIdentity& next) {
  using Outcome = TransactionHistory::Outcome;
  const bool is_fenced =
      error == ErrorCode::ProducerFenced || error == ErrorCode::InvalidProducerEpoch;
  // Who was refused at the first attempt has committed nothing.
  const bool may_be_committed = commits_ && (end_attempts_ > 1 || settings_.is_replayed);
  if (error == ErrorCode::None) {
    history_.set_outcome(transaction_, commits_ ? Outcome::Committed : Outcome::Aborted);
    history_.on_ended(next, commits_);
    position_ += commits_ ? taken_ : 0;
    last_commit_us_ = commits_ ? world_.now_us() : last_commit_us_;
    producer_ = next;
    is_open_ = false;
    after(world_.between(1, settings_.pause_ms_max), [this] { begin(); });
    return;
  }
  if (error == ErrorCode::InvalidTxnState && commits_) {
    // Right only if the coordinator has aborted it, after a timeout or for a new producer.
    history_.on_ended({producer_.id, static_cast<int16_t>(producer_.epoch + 1)}, false);
    history_.set_outcome(transaction_, Outcome::Aborted);
    return begin_anew();
  }
  if (is_fenced && !may_be_committed) {
    history_.set_outcome(transaction_, Outcome::Aborted);
  }
  failed("EndTxn", error, &SimTransactor::end);
}

// ---- processes that hang

void SimTransactor::go_silent() {
  doing_ = "is silent";
  history_.set_outcome(transaction_, TransactionHistory::Outcome::Aborted);
  silent_ = producer_;
  ++run_;
  is_open_ = false;
  if (!dies_) {
    after(world_.between(10, settings_.timeout_ms * 3L / 2), [this, run = run_] {
      if (run == run_) {
        init();
      }
    });
  }
}

void SimTransactor::end_late(const ProducerIdentity& producer) {
  if (settings_.consumes) {
    commit_late(producer);
  }
  EndTxnRequest request;
  request.transactional_id = settings_.transactional_id;
  request.producer_id = producer.id;
  request.producer_epoch = producer.epoch;
  request.committed = true;
  ask<EndTxnRequest, EndTxnResponse>(
      coordinator_, request,
      [this, producer](const Result<EndTxnResponse>& answer) {
        if (outcome_of(answer) == ErrorCode::None) {
          throw Violation("a fenced producer commits nothing",
                          fmt::format("{}: {} was committed by {}/{}, after {}/{} had begun", name_,
                                      settings_.transactional_id, producer.id, producer.epoch,
                                      producer_.id, producer_.epoch));
        }
      },
      "late");
}

}  // namespace kafka::sim
