// Transactions over the wire: what producers ask, and what readers see of it.
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/24_add_partitions_to_txn.h"
#include "protocol/api/25_add_offsets_to_txn.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "protocol/api/65_describe_transactions.h"
#include "protocol/api/66_list_transactions.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

constexpr int16_t group_key = 0;
constexpr int16_t transaction_key = 1;
constexpr auto patience = std::chrono::seconds(60);

template <class Response>
ErrorCode error_in(const Response& response) {
  return static_cast<ErrorCode>(response.error_code);
}

struct TransactionsTest : NodeTest {
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start({{"transaction.state.log.replication.factor", "1"},
                                   {"transaction.state.log.min.isr", "1"},
                                   {"transaction.state.log.num.partitions", "3"}}));
    topic_id_ = create_topic("t", 2);
  }

  Uuid topic_id_;

  // Asks until the answer is another one than that the coordinator is busy or not ready.
  template <class Response, class Request>
  Response ask_on(const Request& request, int16_t version) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    TestClient client = connect();
    while (true) {
      const auto response = client.ask<Response>(request, version);
      const ErrorCode error = error_in(response);
      const bool passes = error == ErrorCode::CoordinatorNotAvailable ||
                          error == ErrorCode::CoordinatorLoadInProgress ||
                          error == ErrorCode::NotCoordinator ||
                          error == ErrorCode::ConcurrentTransactions;
      if (!passes || std::chrono::steady_clock::now() > deadline) {
        return response;
      }
      std::this_thread::yield();
    }
  }

  void find_coordinator(const std::string& id, int8_t type = transaction_key) {
    FindCoordinatorRequest request;
    request.coordinator_key = id;
    request.key_type = type;
    const auto found = ask_on<FindCoordinatorResponse>(request, 3);
    EXPECT_EQ(error_in(found), ErrorCode::None);
    EXPECT_EQ(found.port, node_->port_of("PLAINTEXT"));
  }

  InitProducerIdResponse init(const std::string& id) {
    InitProducerIdRequest request;
    request.transactional_id = id;
    request.transaction_timeout_ms = 60'000;
    return ask_on<InitProducerIdResponse>(request, 5);
  }

  EndTxnResponse end(const std::string& id, const BatchFields& producer, bool commit,
                     int16_t version) {
    EndTxnRequest request;
    request.transactional_id = id;
    request.producer_id = producer.producer_id;
    request.producer_epoch = producer.producer_epoch;
    request.committed = commit;
    return ask_on<EndTxnResponse>(request, version);
  }

  AddPartitionsToTxnResponse add(const std::string& id, const BatchFields& producer,
                                 const std::vector<int32_t>& partitions) {
    AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = id;
    request.v3_and_below_producer_id = producer.producer_id;
    request.v3_and_below_producer_epoch = producer.producer_epoch;
    request.v3_and_below_topics = {{"t", partitions}};
    return connect().ask<AddPartitionsToTxnResponse>(request, 3);
  }

  ErrorCode produce(const std::string& id, const BatchFields& producer, int16_t version,
                    int32_t partition = 0) {
    const Bytes batch = make_batch({.fields = producer});
    ProduceRequest request = produce_request("t", batch, -1, partition);
    request.transactional_id = id;
    const auto response = connect().ask<ProduceResponse>(request, version);
    return error_in(response.responses.at(0).partition_responses.at(0));
  }

  // While the group's coordinator reads its partition, it is asked again.
  ErrorCode commit_offset(const std::string& id, const BatchFields& producer, int64_t offset,
                          int16_t version) {
    TxnOffsetCommitRequest request;
    request.transactional_id = id;
    request.group_id = "g";
    request.producer_id = producer.producer_id;
    request.producer_epoch = producer.producer_epoch;
    request.topics = {{"t", topic_id_, {{0, offset}}}};
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (true) {
      const auto response = connect().ask<TxnOffsetCommitResponse>(request, version);
      EXPECT_EQ(response.topics.at(0).topic_id, version >= 6 ? topic_id_ : Uuid());
      const ErrorCode error = error_in(response.topics.at(0).partitions.at(0));
      if (error != ErrorCode::CoordinatorLoadInProgress ||
          std::chrono::steady_clock::now() > deadline) {
        return error;
      }
      std::this_thread::yield();
    }
  }

  OffsetFetchResponse::OffsetFetchResponsePartition committed_offset(bool require_stable) {
    OffsetFetchRequest request;
    request.group_id = "g";
    request.topics = std::vector<OffsetFetchRequest::OffsetFetchRequestTopic>{{"t", {0}}};
    request.require_stable = require_stable;
    return connect().ask<OffsetFetchResponse>(request, 7).topics.at(0).partitions.at(0);
  }

  void await_stable_offset(int64_t offset) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (error_in(committed_offset(true)) == ErrorCode::UnstableOffsetCommit) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline) << "the marker is not written";
      std::this_thread::yield();
    }
    EXPECT_EQ(committed_offset(true).committed_offset, offset);
  }

  // How many bytes of records somebody with this isolation level gets.
  size_t bytes_read(bool committed) {
    FetchRequest request = fetch_request("t", 0);
    request.isolation_level = committed ? 1 : 0;
    request.max_wait_ms = 0;
    const auto response = connect().ask<FetchResponse>(request, 12);
    return response.responses.at(0).partitions.at(0).records.bytes.size();
  }

  // Markers are written after the answer to EndTxn.
  void await_committed_read() {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (bytes_read(true) == 0) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline) << "the marker is not written";
      std::this_thread::yield();
    }
  }

  static BatchFields producer_of(const InitProducerIdResponse& init) {
    BatchFields fields;
    fields.transactional = true;
    fields.producer_id = init.producer_id;
    fields.producer_epoch = init.producer_epoch;
    fields.base_sequence = 0;
    return fields;
  }
};

TEST_F(TransactionsTest, RecordsAreReadWhenTheirTransactionIsCommitted) {
  find_coordinator("app");
  const BatchFields producer = producer_of(init("app"));
  ASSERT_EQ(produce("app", producer, 12), ErrorCode::None);
  EXPECT_EQ(bytes_read(true), 0U);
  EXPECT_GT(bytes_read(false), 0U);
  const EndTxnResponse ended = end("app", producer, true, 5);
  EXPECT_EQ(error_in(ended), ErrorCode::None);
  EXPECT_EQ(ended.producer_id, producer.producer_id);
  EXPECT_EQ(ended.producer_epoch, producer.producer_epoch + 1);
  await_committed_read();
}

TEST_F(TransactionsTest, OlderClientsAddPartitionsBeforeTheyWrite) {
  find_coordinator("app");
  const BatchFields producer = producer_of(init("app"));
  EXPECT_NE(produce("app", producer, 11), ErrorCode::None);
  ASSERT_EQ(add("app", producer, {0})
                .results_by_topic_v3_and_below.at(0)
                .results_by_partition.at(0)
                .partition_error_code,
            0);
  ASSERT_EQ(produce("app", producer, 11), ErrorCode::None);
  EXPECT_EQ(error_in(end("app", producer, true, 4)), ErrorCode::None);
  await_committed_read();
}

TEST_F(TransactionsTest, OneUnknownPartitionKeepsTheOthersOut) {
  find_coordinator("app");
  const BatchFields producer = producer_of(init("app"));
  const auto results =
      add("app", producer, {0, 7}).results_by_topic_v3_and_below.at(0).results_by_partition;
  EXPECT_EQ(static_cast<ErrorCode>(results.at(0).partition_error_code),
            ErrorCode::OperationNotAttempted);
  EXPECT_EQ(static_cast<ErrorCode>(results.at(1).partition_error_code),
            ErrorCode::UnknownTopicOrPartition);
}

TEST_F(TransactionsTest, ASecondProducerFencesTheFirst) {
  find_coordinator("app");
  const BatchFields first = producer_of(init("app"));
  ASSERT_EQ(produce("app", first, 12), ErrorCode::None);
  const BatchFields second = producer_of(init("app"));
  EXPECT_GT(second.producer_epoch, first.producer_epoch);
  EXPECT_EQ(error_in(end("app", first, true, 5)), ErrorCode::ProducerFenced);
  EXPECT_NE(produce("app", first, 12), ErrorCode::None);
  EXPECT_EQ(produce("app", second, 12), ErrorCode::None);
}

TEST_F(TransactionsTest, OffsetsAreCommittedWithTheirTransaction) {
  find_coordinator("app");
  find_coordinator("g", group_key);
  BatchFields producer = producer_of(init("app"));
  ASSERT_EQ(commit_offset("app", producer, 5, 5), ErrorCode::None);
  EXPECT_EQ(committed_offset(false).committed_offset, -1);
  EXPECT_EQ(error_in(committed_offset(true)), ErrorCode::UnstableOffsetCommit);
  producer.producer_epoch = end("app", producer, true, 5).producer_epoch;
  await_stable_offset(5);
  ASSERT_EQ(commit_offset("app", producer, 6, 5), ErrorCode::None);
  end("app", producer, false, 5);
  await_stable_offset(5);
}

TEST_F(TransactionsTest, NewerClientsNameTheirTopicsById) {
  find_coordinator("app");
  find_coordinator("g", group_key);
  const BatchFields producer = producer_of(init("app"));
  ASSERT_EQ(commit_offset("app", producer, 5, 6), ErrorCode::None);
  topic_id_ = Uuid{7, 7};
  EXPECT_EQ(commit_offset("app", producer, 6, 6), ErrorCode::UnknownTopicId);
  EXPECT_EQ(error_in(end("app", producer, true, 5)), ErrorCode::None);
  await_stable_offset(5);
}

TEST_F(TransactionsTest, OlderClientsAnnounceTheirOffsets) {
  find_coordinator("app");
  find_coordinator("g", group_key);
  const BatchFields producer = producer_of(init("app"));
  EXPECT_EQ(commit_offset("app", producer, 5, 4), ErrorCode::TransactionAbortable);
  EXPECT_EQ(commit_offset("app", producer, 5, 3), ErrorCode::InvalidTxnState);
  AddOffsetsToTxnRequest request;
  request.transactional_id = "app";
  request.producer_id = producer.producer_id;
  request.producer_epoch = producer.producer_epoch;
  request.group_id = "g";
  ASSERT_EQ(error_in(connect().ask<AddOffsetsToTxnResponse>(request, 3)), ErrorCode::None);
  ASSERT_EQ(commit_offset("app", producer, 5, 3), ErrorCode::None);
  EXPECT_EQ(error_in(end("app", producer, true, 4)), ErrorCode::None);
  await_stable_offset(5);
}

TEST_F(TransactionsTest, AdministratorsSeeOpenTransactions) {
  find_coordinator("app");
  const BatchFields producer = producer_of(init("app"));
  add("app", producer, {1});
  DescribeTransactionsRequest describe;
  describe.transactional_ids = {"app", "nobody"};
  const auto states = connect().ask<DescribeTransactionsResponse>(describe, 0).transaction_states;
  EXPECT_EQ(states.at(0).transaction_state, "Ongoing");
  EXPECT_EQ(states.at(0).topics.at(0).partitions, std::vector{1});
  EXPECT_EQ(error_in(states.at(1)), ErrorCode::TransactionalIdNotFound);
  const auto listed = connect().ask<ListTransactionsResponse>(ListTransactionsRequest{}, 1);
  ASSERT_EQ(listed.transaction_states.size(), 1U);
  EXPECT_EQ(listed.transaction_states.at(0).transactional_id, "app");
}

}  // namespace
}  // namespace kafka
