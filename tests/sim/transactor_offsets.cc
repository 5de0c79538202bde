// What a transactor does about its position in an input, as a consume-transform-produce program does it:
//
//   InitProducerId -> OffsetFetch (require_stable) -> Produce ... -> TxnOffsetCommit -> EndTxn -> ...
//
// InitProducerId ends what the last process left open. So the position that is fetched afterwards is that
// of its last committed transaction.
//
// A coordinator that was replaced and has not heard of it answers by what it knows, as Apache Kafka's does.
// A consumer is safe from it: this coordinator cannot let it join its group. The transactor is in no group,
// so it takes no answer of such a coordinator.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "tests/sim/transactor.h"

namespace kafka::sim {

namespace {

constexpr int64_t late_jump = 1'000;  // so that nobody can miss a position that counts wrongly

ErrorCode outcome_of_commit(const Result<TxnOffsetCommitResponse>& answer) {
  return answer ? static_cast<ErrorCode>(answer->topics.at(0).partitions.at(0).error_code)
                : answer.error().code;
}

}  // namespace

void SimTransactor::find_group() {
  doing_ = "looks for its group";
  FindCoordinatorRequest request;
  request.coordinator_keys = {settings_.transactional_id};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), request,
      [this, run = run_](const Result<FindCoordinatorResponse>& answer) {
        if (run != run_) {
          return;
        }
        if (!answer || answer->coordinators.at(0).error_code != 0) {
          return again(&SimTransactor::find_group);
        }
        group_coordinator_ = answer->coordinators[0].node_id;
        is_open_ ? commit_position() : fetch_position();
      },
      "find");
}

void SimTransactor::group_failed(std::string_view what, ErrorCode error, Step step) {
  doing_ = fmt::format("{} failed: {}", what, name(error));
  if (error == ErrorCode::ConcurrentTransactions || error == ErrorCode::UnstableOffsetCommit) {
    return again(step);
  }
  if (!is_retriable(error)) {
    unexpected_error(what, error);
  }
  again(&SimTransactor::find_group);
}

void SimTransactor::fetch_position() {
  const TopicView* input = topic(settings_.topic);  // any topic that exists
  if (input == nullptr) {
    return after(retry_ms, [this] { refresh([this] { fetch_position(); }); });
  }
  doing_ = "asks for its position";
  OffsetFetchRequest request;
  request.require_stable = true;
  OffsetFetchRequest::OffsetFetchRequestGroup group;
  group.group_id = settings_.transactional_id;
  group.topics->push_back({settings_.topic, input->id, {0}});
  request.groups.push_back(std::move(group));
  ask<OffsetFetchRequest, OffsetFetchResponse>(
      group_coordinator_, request, [this, run = run_](const Result<OffsetFetchResponse>& answer) {
        if (run != run_) {
          return;
        }
        if (!history_.coordinates(settings_.transactional_id, group_coordinator_)) {
          return again(&SimTransactor::find_group);
        }
        ErrorCode error =
            answer ? static_cast<ErrorCode>(answer->groups.at(0).error_code) : answer.error().code;
        if (error == ErrorCode::None) {
          const auto& position = answer->groups[0].topics.at(0).partitions.at(0);
          error = static_cast<ErrorCode>(position.error_code);
          position_ = std::max<int64_t>(0, position.committed_offset);
        }
        error == ErrorCode::None
            ? begin()
            : group_failed("OffsetFetch", error, &SimTransactor::fetch_position);
      });
}

TxnOffsetCommitRequest SimTransactor::position_request(const ProducerIdentity& producer,
                                                       int64_t position) const {
  TxnOffsetCommitRequest request;
  request.transactional_id = settings_.transactional_id;
  request.group_id = settings_.transactional_id;
  request.producer_id = producer.id;
  request.producer_epoch = producer.epoch;
  request.topics.push_back({settings_.topic, topic(settings_.topic)->id, {{0, position, -1, ""}}});
  return request;
}

void SimTransactor::commit_position() {
  doing_ = "commits its position";
  ask<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
      group_coordinator_, position_request(producer_, position_ + taken_),
      [this, run = run_](const Result<TxnOffsetCommitResponse>& answer) {
        if (run != run_) {
          return;
        }
        switch (const ErrorCode error = outcome_of_commit(answer)) {
          case ErrorCode::None:
            return end();
          case ErrorCode::ProducerFenced:
          case ErrorCode::InvalidProducerEpoch:
          case ErrorCode::InvalidProducerIdMapping:
            history_.set_outcome(transaction_, TransactionHistory::Outcome::Aborted);
            return begin_anew();
          case ErrorCode::TransactionAbortable:
            commits_ = false;
            return end();
          default:
            group_failed("TxnOffsetCommit", error, &SimTransactor::commit_position);
        }
      });
}

void SimTransactor::commit_late(const ProducerIdentity& producer) {
  ask<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
      group_coordinator_, position_request(producer, position_ + late_jump),
      [this, producer](const Result<TxnOffsetCommitResponse>& answer) {
        if (outcome_of_commit(answer) == ErrorCode::None) {
          throw Violation("a fenced producer commits no offsets",
                          fmt::format("{}: {}/{} did, after {}/{} had begun", name_, producer.id,
                                      producer.epoch, producer_.id, producer_.epoch));
        }
      },
      "late");
}

}  // namespace kafka::sim
