#include "broker/node/coordinators/transaction_verification.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/core/txn/records.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/ask_broker.h"
#include "protocol/api/24_add_partitions_to_txn.h"

namespace kafka {

namespace {

constexpr std::string_view verification_logger = "kafka.server.AddPartitionsToTxnManager";

using Answer = Result<AddPartitionsToTxnResponse>;

struct Inquiry {
  Node& node;
  TransactionQuestion question;
  std::function<void(std::vector<ErrorCode>)> done;
  int64_t ask_until_ms;
  int64_t pause_ms = 1;  // before it is asked again
};
using InquiryPtr = std::shared_ptr<Inquiry>;

void end_all(const Inquiry& inquiry, ErrorCode error) {
  inquiry.done(std::vector<ErrorCode>(inquiry.question.partitions.size(), error));
}

AddPartitionsToTxnRequest request_of(const TransactionQuestion& question) {
  std::map<std::string, std::vector<int32_t>> topics;
  for (const TopicPartition& partition : question.partitions) {
    topics[partition.topic].push_back(partition.partition);
  }
  AddPartitionsToTxnRequest request;
  auto& transaction = request.transactions.emplace_back();
  transaction.transactional_id = question.transactional_id;
  transaction.producer_id = question.producer_id;
  transaction.producer_epoch = question.producer_epoch;
  transaction.verify_only = question.verify_only;
  for (auto& [name, partitions] : topics) {
    transaction.topics.push_back({name, std::move(partitions)});
  }
  return request;
}

// The errors in the order of the question. Of a partition that the answer leaves out nothing is known.
std::vector<ErrorCode> errors_of(const TransactionQuestion& question,
                                 const AddPartitionsToTxnResponse& response) {
  std::map<std::pair<std::string_view, int32_t>, int16_t> codes;
  for (const auto& transaction : response.results_by_transaction) {
    for (const auto& topic : transaction.topic_results) {
      for (const auto& partition : topic.results_by_partition) {
        codes[{topic.name, partition.partition_index}] = partition.partition_error_code;
      }
    }
  }
  std::vector<ErrorCode> errors;
  for (const TopicPartition& partition : question.partitions) {
    const auto code = codes.find({partition.topic, partition.partition});
    errors.push_back(code == codes.end() ? ErrorCode::UnknownServerError
                                         : static_cast<ErrorCode>(code->second));
  }
  return errors;
}

void ask(const InquiryPtr& inquiry);

void on_answer(const InquiryPtr& inquiry, const Answer& answer) {
  if (!answer && answer.error().code == ErrorCode::BrokerNotAvailable) {
    return end_all(*inquiry, ErrorCode::CoordinatorNotAvailable);
  }
  if (!answer) {
    log_warn(verification_logger, "The coordinator of transactional id {} did not answer: {}",
             inquiry->question.transactional_id, answer.error().message);
    return end_all(*inquiry, ErrorCode::NetworkException);
  }
  if (answer->error_code != 0) {
    return end_all(*inquiry, static_cast<ErrorCode>(answer->error_code));
  }
  auto errors = errors_of(inquiry->question, *answer);
  Node& node = inquiry->node;
  if (!inquiry->question.verify_only &&
      std::ranges::count(errors, ErrorCode::ConcurrentTransactions) > 0 &&
      node.now_ms() < inquiry->ask_until_ms) {
    // The markers of the last transaction take a few milliseconds, as a rule.
    const int64_t pause_ms = inquiry->pause_ms;
    inquiry->pause_ms =
        std::min<int64_t>(2 * pause_ms, node.config().add_partitions_to_txn_retry_backoff_ms);
    node.run_at(node.now_ms() + pause_ms, [inquiry] { ask(inquiry); });
  } else {
    inquiry->done(std::move(errors));
  }
}

void ask(const InquiryPtr& inquiry) {
  Node& node = inquiry->node;
  ask_broker<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
      node, coordinating_broker(node, transactions_topic, inquiry->question.transactional_id),
      "transactions", request_of(inquiry->question), node.config().request_timeout_ms,
      [inquiry](const Answer& answer) { on_answer(inquiry, answer); });
}

}  // namespace

void ask_transaction_coordinator(Node& node, TransactionQuestion question,
                                 std::function<void(std::vector<ErrorCode>)> done) {
  const int64_t patience_ms = node.config().add_partitions_to_txn_retry_backoff_max_ms;
  ask(std::make_shared<Inquiry>(
      Inquiry{node, std::move(question), std::move(done), node.now_ms() + patience_ms}));
}

}  // namespace kafka
