#include "broker/core/txn/output.h"

#include <utility>

namespace kafka {

namespace {

// PRODUCER_FENCED came with KIP-588. Older clients treat INVALID_PRODUCER_EPOCH in the same way.
int16_t fenced_before(int16_t fenced_since, int16_t version, int16_t error) {
  const bool unknown =
      version < fenced_since && error == static_cast<int16_t>(ErrorCode::ProducerFenced);
  return unknown ? static_cast<int16_t>(ErrorCode::InvalidProducerEpoch) : error;
}

void fit_answer(InitProducerIdResponse& response, int16_t version) {
  response.error_code = fenced_before(4, version, response.error_code);
}

void fit_answer(AddOffsetsToTxnResponse& response, int16_t version) {
  response.error_code = fenced_before(2, version, response.error_code);
}

void fit_answer(EndTxnResponse& response, int16_t version) {
  response.error_code = fenced_before(2, version, response.error_code);
}

// Clients ask for one transaction, and their versions have no place for its name.
void fit_answer(AddPartitionsToTxnResponse& response, int16_t version) {
  if (version >= 4 || response.results_by_transaction.empty()) {
    return;
  }
  response.results_by_topic_v3_and_below =
      std::move(response.results_by_transaction.front().topic_results);
  response.results_by_transaction.clear();
  for (auto& topic : response.results_by_topic_v3_and_below) {
    for (auto& partition : topic.results_by_partition) {
      partition.partition_error_code = fenced_before(2, version, partition.partition_error_code);
    }
  }
}

}  // namespace

void TransactionOutput::reply(TransactionReply reply) {
  std::visit([&](auto& response) { fit_answer(response, reply.to.api_version); }, reply.response);
  replies.push_back(std::move(reply));
}

}  // namespace kafka
