// AlterReplicaLogDirs over the wire, with a controller that hears where replicas are.
#include "protocol/api/34_alter_replica_log_dirs.h"

#include <algorithm>
#include <functional>

#include "protocol/api/20_delete_topics.h"
#include "protocol/api/35_describe_log_dirs.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

constexpr int tries_max = 1000;  // at 10 ms

class AlterReplicaLogDirsTest : public NodeTest {
 protected:
  AlterReplicaLogDirsTest() : first_(folder_ + "/data"), second_(folder_ + "/second") {}

  void start_with_two(ConfigMap properties = {}) {
    properties["log.dirs"] = first_ + "," + second_;
    start(properties);
  }

  ErrorCode move(const std::string& topic, int32_t partition, const std::string& to) {
    AlterReplicaLogDirsRequest request;
    request.dirs = {{to, {{topic, {partition}}}}};
    const auto answer = connect().ask<AlterReplicaLogDirsResponse>(request, 2);
    return static_cast<ErrorCode>(answer.results.at(0).partitions.at(0).error_code);
  }

  struct Place {
    std::string directory;
    std::string moves_to;
    int64_t lag = 0;  // of the copy
  };
  Place place_of(const std::string& topic, int32_t partition = 0) {
    DescribeLogDirsRequest request;
    request.topics =
        std::vector<DescribeLogDirsRequest::DescribableLogDirTopic>{{topic, {partition}}};
    Place place;
    for (const auto& result : connect().ask<DescribeLogDirsResponse>(request, 4).results) {
      for (const auto& found : result.topics) {
        const auto& replica = found.partitions.at(0);
        (replica.is_future_key ? place.moves_to : place.directory) = result.log_dir;
        place.lag = replica.is_future_key ? replica.offset_lag : place.lag;
      }
    }
    return place;
  }
  std::string other_than(const std::string& directory) const {
    return directory == first_ ? second_ : first_;
  }

  bool comes_true(const std::function<bool()>& condition) {
    TestClient idle = connect();
    for (int tries = 0; tries < tries_max; ++tries) {
      if (condition()) {
        return true;
      }
      (void)idle.is_silent_for(10);
    }
    return false;
  }

  int64_t produce(const std::string& topic, size_t value_bytes = 10) {
    const auto answer = connect().ask<ProduceResponse>(
        produce_request(topic, make_batch({.records = 1, .value_bytes = value_bytes}), -1), 9);
    const auto& partition = answer.responses.at(0).partition_responses.at(0);
    EXPECT_EQ(partition.error_code, 0);
    return partition.base_offset;
  }

  const std::string first_;
  const std::string second_;
};

TEST_F(AlterReplicaLogDirsTest, AReplicaMovesAndTheControllerKnowsWhere) {
  start_with_two();
  create_topic("orders");
  for (int i = 0; i < 20; ++i) {
    produce("orders", 100'000);
  }
  const std::string from = place_of("orders").directory;
  EXPECT_EQ(move("orders", 0, other_than(from)), ErrorCode::None);
  EXPECT_TRUE(comes_true([&] { return place_of("orders").directory != from; }));
  EXPECT_EQ(place_of("orders").moves_to, "");
  EXPECT_EQ(produce("orders"), 20);
  const auto read = connect().ask<FetchResponse>(fetch_request("orders", 0), 11);
  EXPECT_GT(read.responses.at(0).partitions.at(0).records.bytes.size(), 100'000u);
  // The next start opens it there, because the directory has it and the metadata says so.
  stop();
  start_with_two();
  EXPECT_EQ(place_of("orders").directory, other_than(from));
  EXPECT_EQ(produce("orders"), 21);
}

TEST_F(AlterReplicaLogDirsTest, AThrottledMoveIsShownAndEndsWithTheThrottle) {
  start_with_two({{"replica.alter.log.dirs.io.max.bytes.per.second", "1"}});
  create_topic("orders");
  for (int i = 0; i < 20; ++i) {
    produce("orders", 100'000);
  }
  const std::string from = place_of("orders").directory;
  EXPECT_EQ(move("orders", 0, other_than(from)), ErrorCode::None);
  EXPECT_TRUE(comes_true([&] { return place_of("orders").lag < 20; }));
  const Place place = place_of("orders");
  EXPECT_EQ(place.directory, from);
  EXPECT_EQ(place.moves_to, other_than(from));
  EXPECT_GT(place.lag, 0);
  // A restart goes on with it.
  stop();
  start_with_two({{"replica.alter.log.dirs.io.max.bytes.per.second", "1"}});
  EXPECT_EQ(place_of("orders").moves_to, other_than(from));

  IncrementalAlterConfigsRequest faster;
  faster.resources.push_back(
      {4, "1", {{"replica.alter.log.dirs.io.max.bytes.per.second", 0, "1000000000"}}});
  EXPECT_EQ(connect().ask<IncrementalAlterConfigsResponse>(faster, 1).responses.at(0).error_code,
            0);
  EXPECT_TRUE(comes_true([&] { return place_of("orders").directory != from; }));
  EXPECT_EQ(produce("orders"), 20);
}

TEST_F(AlterReplicaLogDirsTest, WhatCannotMoveSaysWhy) {
  start_with_two({{"cordoned.log.dirs", second_}});
  create_topic("orders");
  EXPECT_EQ(move("orders", 0, "/nowhere"), ErrorCode::LogDirNotFound);
  EXPECT_EQ(move("orders", 0, second_), ErrorCode::InvalidReplicaAssignment);
  EXPECT_EQ(move("orders", 5, first_), ErrorCode::UnknownTopicOrPartition);
  EXPECT_EQ(move("nothing", 0, first_), ErrorCode::UnknownTopicOrPartition);
}

TEST_F(AlterReplicaLogDirsTest, ATopicThatIsToComeIsMadeWhereItWasWanted) {
  start_with_two();
  for (const std::string& wanted : {second_, first_}) {
    const std::string topic = wanted == first_ ? "one" : "two";
    EXPECT_EQ(move(topic, 0, wanted), ErrorCode::UnknownTopicOrPartition);
    EXPECT_EQ(move(topic, 1, wanted), ErrorCode::UnknownTopicOrPartition);
    create_topic(topic, 2);
    EXPECT_EQ(place_of(topic, 0).directory, wanted);
    EXPECT_EQ(place_of(topic, 1).directory, wanted);
  }
}

TEST_F(AlterReplicaLogDirsTest, TheOldDirectoryIsFreedAfterTheBrokersDelay) {
  start_with_two({{"log.segment.delete.delay.ms", "0"}});
  create_topic("orders", 1, {{"file.delete.delay.ms", "86400000"}});
  produce("orders");
  const std::string from = place_of("orders").directory;
  EXPECT_EQ(move("orders", 0, other_than(from)), ErrorCode::None);
  EXPECT_TRUE(comes_true([&] {
    return std::ranges::none_of(std::filesystem::directory_iterator(from), [](const auto& entry) {
      return entry.path().filename().string().starts_with("orders");
    });
  }));
}

TEST_F(AlterReplicaLogDirsTest, ATopicIsDeletedInTheMiddleOfAMove) {
  start_with_two({{"replica.alter.log.dirs.io.max.bytes.per.second", "1"},
                  {"log.segment.delete.delay.ms", "0"}});
  create_topic("orders");
  for (int i = 0; i < 5; ++i) {
    produce("orders", 500'000);
  }
  const std::string from = place_of("orders").directory;
  EXPECT_EQ(move("orders", 0, other_than(from)), ErrorCode::None);
  EXPECT_TRUE(comes_true([&] { return place_of("orders").moves_to != ""; }));
  DeleteTopicsRequest deletion;
  deletion.timeout_ms = 10'000;
  deletion.topics.push_back({"orders", {}});
  EXPECT_EQ(connect().ask<DeleteTopicsResponse>(deletion, 6).responses.at(0).error_code, 0);
  EXPECT_TRUE(comes_true([&] {
    for (const std::string& directory : {first_, second_}) {
      for (const auto& entry : std::filesystem::directory_iterator(directory)) {
        if (entry.path().filename().string().starts_with("orders")) {
          return false;
        }
      }
    }
    return true;
  }));
}

TEST_F(AlterReplicaLogDirsTest, ATooLongNameIsRefusedBeforeTheDirectoryIsLookedFor) {
  ASSERT_NO_FATAL_FAILURE(start_with_two());
  const std::string topic(249, 'a');
  create_topic(topic);
  for (const std::string& directory : {first_, second_, folder_ + "/unknown"}) {
    EXPECT_EQ(move(topic, 0, directory), ErrorCode::InvalidTopicException) << directory;
  }
}

}  // namespace
}  // namespace kafka
