// Requests that cost more than others should wait for: same answers, in the same order.
#include <gtest/gtest.h>

#include "protocol/api/02_list_offsets.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

struct LargeRequestsTest : NodeTest {
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(start()); }

  // A record that hardly packs, and one that packs to nearly nothing.
  static Bytes packed_batch(size_t noise_bytes, size_t zeros = 0) {
    std::string value(zeros, '\0');
    uint32_t state = 1;
    for (size_t i = 0; i < noise_bytes; ++i) {
      state = state * 1664525 + 1013904223;
      value += static_cast<char>(state >> 24);
    }
    BatchBuilder builder({.codec = Codec::Gzip});
    builder.add(1'700'000'000'000, std::nullopt, bytes_of(value));
    return builder.build();
  }
  static ErrorCode error_of(const ProduceResponse& response, size_t partition = 0) {
    return ErrorCode{response.responses.at(0).partition_responses.at(partition).error_code};
  }
  static int64_t offset_of(const ProduceResponse& response) {
    return response.responses.at(0).partition_responses.at(0).base_offset;
  }
};

TEST_F(LargeRequestsTest, BatchesThatTakeLongKeepTheirPlaceOnTheConnection) {
  create_topic("t");
  TestClient client = connect();
  const Bytes small = make_batch();
  const std::vector<Bytes> batches = {packed_batch(100'000), small, packed_batch(10, 3'000'000),
                                      small};
  for (const Bytes& batch : batches) {
    client.send(produce_request("t", batch, -1), 9);
  }
  for (int64_t offset = 0; offset < 4; ++offset) {
    const auto response = client.receive<ProduceResponse>(9);
    ASSERT_TRUE(response);
    EXPECT_EQ(error_of(*response), ErrorCode::None);
    EXPECT_EQ(offset_of(*response), offset);
  }
}

TEST_F(LargeRequestsTest, WhatUnpacksToTooMuchIsRefusedAndTheNextPartitionIsNot) {
  create_topic("t", 2);
  ProduceRequest request = produce_request("t", packed_batch(10, decompressed_bytes_max + 1));
  const Bytes small = make_batch();
  request.topic_data[0].partition_data.push_back(
      produce_request("t", small, 1, 1).topic_data[0].partition_data[0]);
  const auto response = connect().ask<ProduceResponse>(request, 9);
  EXPECT_EQ(error_of(response, 0), ErrorCode::CorruptMessage);
  EXPECT_EQ(error_of(response, 1), ErrorCode::None);
}

TEST_F(LargeRequestsTest, TheNextRequestOfAConnectionWaitsAndOthersDoNot) {
  TestClient busy = connect();
  DescribeConfigsRequest describe;
  describe.resources = {{4, "1", std::nullopt}};
  for (int i = 0; i < 2000; ++i) {
    describe.resources.push_back({2, "no-such-topic-" + std::to_string(i), std::nullopt});
  }
  busy.send(describe, 4);
  busy.send(ApiVersionsRequest{}, 0);
  connect().ask<ApiVersionsResponse>(ApiVersionsRequest{}, 0);
  const auto described = busy.receive<DescribeConfigsResponse>(4);
  ASSERT_TRUE(described);
  EXPECT_EQ(described->results.size(), 2001U);
  EXPECT_TRUE(busy.receive<ApiVersionsResponse>(0));
}

TEST_F(LargeRequestsTest, ClientsThatLeaveInTheMiddleHoldUpNobody) {
  for (int i = 0; i < 20; ++i) {
    TestClient leaving = connect();
    DescribeConfigsRequest describe;
    for (int topic = 0; topic < 20'000; ++topic) {
      describe.resources.push_back({2, "no-such-topic-" + std::to_string(topic), std::nullopt});
    }
    leaving.send(describe, 4);
    leaving.send(produce_request("none", packed_batch(100'000)), 9);
  }
  EXPECT_EQ(connect().ask<ApiVersionsResponse>(ApiVersionsRequest{}, 0).error_code, 0);
}

TEST_F(LargeRequestsTest, AFetchThatNamesAPartitionTwiceIsAnsweredOnceAsLastSaid) {
  create_topic("t");
  connect().ask<ProduceResponse>(produce_request("t", make_batch()), 9);
  FetchRequest request = fetch_request("t", 0);
  request.topics[0].partitions.push_back(request.topics[0].partitions[0]);
  request.topics[0].partitions[1].fetch_offset = 99;
  const auto response = connect().ask<FetchResponse>(request, 12);
  ASSERT_EQ(response.responses.at(0).partitions.size(), 1U);
  EXPECT_EQ(ErrorCode{response.responses[0].partitions[0].error_code}, ErrorCode::OffsetOutOfRange);
}

TEST_F(LargeRequestsTest, ManyAlterationsAreAllAnsweredAndRepeatedOnesRefused) {
  IncrementalAlterConfigsRequest request;
  for (int i = 0; i < 1200; ++i) {  // more than one batch of them
    request.resources.push_back({32, "group-" + std::to_string(i % 1199), {}});
    request.resources.back().configs.push_back(
        {"consumer.session.timeout.ms", 0, std::to_string(45'000 + i % 1199)});
  }
  const auto response = connect().ask<IncrementalAlterConfigsResponse>(request, 1);
  ASSERT_EQ(response.responses.size(), 1200U);
  for (int i = 0; i < 1200; ++i) {
    const bool repeated = i == 0 || i == 1199;
    EXPECT_EQ(ErrorCode{response.responses[i].error_code},
              repeated ? ErrorCode::InvalidRequest : ErrorCode::None)
        << i << ": " << response.responses[i].error_message.value_or("");
  }
}

TEST_F(LargeRequestsTest, TopicsOnDemandComeInPortions) {
  MetadataRequest request;
  request.topics.emplace();
  for (int i = 0; i < 250; ++i) {
    request.topics->push_back({Uuid(), "wanted-" + std::to_string(i)});
  }
  const auto missing = [&] {
    int count = 0;
    for (const auto& topic : connect().ask<MetadataResponse>(request, 12).topics) {
      count += topic.error_code != 0 ? 1 : 0;
    }
    return count;
  };
  EXPECT_EQ(missing(), 250);
  int before = 250;
  for (int now = missing(); before > 0; before = now, now = missing()) {
    EXPECT_GE(now, before - 100) << "a hundred at a time";
  }
  EXPECT_EQ(missing(), 0) << "a client that asks again has them all in the end";
}

}  // namespace
}  // namespace kafka
