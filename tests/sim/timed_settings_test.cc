// Settings that say how long something waits, measured in virtual time.
#include <gtest/gtest.h>

#include "broker/core/controller/image.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "tests/sim/script_fixture.h"

namespace kafka::sim {
namespace {

const Shape two_brokers{"two-brokers", 0, 2, 1};  // the controller is node 3
constexpr auto not_available = static_cast<int16_t>(ErrorCode::CoordinatorNotAvailable);

// A coordinator that has loaded its partition, and a topic to commit offsets for.
class Coordinated {
 public:
  Coordinated(const Shape& shape, const ConfigMap& properties) : script(shape, properties) {
    EXPECT_TRUE(script.await_cluster() && script.create_topic("t"));
    coordinator = script.find_coordinator("g").value();
    script.run_for(1'000);
  }

  int16_t commit(int64_t offset) {
    const auto request = Script::commit_request("g", script.topic_id("t"), offset);
    const auto response = script.call<OffsetCommitResponse>(coordinator, request).value();
    return response.topics.at(0).partitions.at(0).error_code;
  }
  // For less than it takes to leave the ISR.
  void pause_follower() { script.cluster.pause(3 - coordinator, 4'000'000); }
  int64_t time_of(const std::function<void()>& work) const {
    const int64_t began_ms = script.now_ms();
    work();
    return script.now_ms() - began_ms;
  }

  Script script;
  int32_t coordinator = -1;
};

TEST(OffsetsCommitTimeout, EndsTheWaitAndTheCommitMayStillCount) {
  Coordinated test(two_brokers, {{"offsets.commit.timeout.ms", "700"}});
  ASSERT_EQ(test.commit(1), 0);
  test.pause_follower();
  EXPECT_NEAR(test.time_of([&] { EXPECT_EQ(test.commit(2), not_available); }), 700, 20);
  test.script.run_for(5'000);
  OffsetFetchRequest request;
  request.groups.push_back({.group_id = "g", .topics = std::nullopt});
  const auto offsets = test.script.call<OffsetFetchResponse>(test.coordinator, request).value();
  EXPECT_EQ(offsets.groups.at(0).topics.at(0).partitions.at(0).committed_offset, 2);
  EXPECT_EQ(test.commit(3), 0);
}

TEST(OffsetsCommitTimeout, EndsTheWaitOfSyncGroup) {
  Coordinated test(two_brokers, {{"offsets.commit.timeout.ms", "700"}});
  const JoinGroupRequest join{.group_id = "g",
                              .session_timeout_ms = 10'000,
                              .rebalance_timeout_ms = 10'000,
                              .group_instance_id = "static",
                              .protocol_type = "test",
                              .protocols = {{.name = "any"}}};
  const auto joined = test.script.call<JoinGroupResponse>(test.coordinator, join).value();
  test.pause_follower();
  const SyncGroupRequest sync{.group_id = "g",
                              .generation_id = joined.generation_id,
                              .member_id = joined.member_id,
                              .protocol_type = "test",
                              .protocol_name = "any"};
  EXPECT_EQ(test.script.call<SyncGroupResponse>(test.coordinator, sync).value().error_code,
            not_available);
}

TEST(OffsetsCommitTimeout, EndsTheWaitOfHeartbeatsBehindAWrite) {
  Coordinated test(two_brokers, {{"offsets.commit.timeout.ms", "700"}});
  const auto join = [&](const char* member) {
    ConsumerGroupHeartbeatRequest request{
        .group_id = "g", .member_id = member, .rebalance_timeout_ms = 10'000};
    request.subscribed_topic_names = {{"t"}};
    request.topic_partitions.emplace();
    return test.script.call<ConsumerGroupHeartbeatResponse>(test.coordinator, request)
        .value()
        .error_code;
  };
  test.pause_follower();
  EXPECT_EQ(join("first"), not_available);
  EXPECT_EQ(join("second"), not_available);
  test.script.run_for(5'000);
  EXPECT_EQ(join("second"), 0);
}

TEST(AppendLinger, DelaysACommit) {
  Coordinated test(one_node, {{"group.coordinator.append.linger.ms", "300"}});
  EXPECT_NEAR(test.time_of([&] { EXPECT_EQ(test.commit(1), 0); }), 300, 20);
}

TEST(AppendLinger, DelaysAChangeOfTheMetadata) {
  Coordinated test(one_node, {{"controller.quorum.append.linger.ms", "300"}});
  EXPECT_NEAR(test.time_of([&] { EXPECT_TRUE(test.script.create_topic("u")); }), 300, 30);
}

// The first attempt goes to a machine without power, and nothing ever comes back.
TEST(ConnectionSetupTimeout, EndsAnAttemptThatNobodyAnswers) {
  struct Caller : SimClient {
    using SimClient::after;
    using SimClient::ask;
    using SimClient::SimClient;
  };
  Script script(one_node, {});
  script.wire.power_fails(9);
  Caller caller(script.world, script.wire, 257, "caller", {9});
  std::optional<Error> error;
  caller.after(0, [&] {
    caller.ask<ApiVersionsRequest, ApiVersionsResponse>(
        9, {}, [&](const auto& answer) { error = answer.error(); }, "client", 60'000);
  });
  ASSERT_TRUE(script.run_until([&] { return error.has_value(); }));
  EXPECT_EQ(script.now_ms(), PeerSettings{}.setup_timeout_ms);
  EXPECT_TRUE(error->message.contains("socket.connection.setup.timeout.ms")) << error->message;
}

TEST(ServerMaxStartupTime, EndsABrokerThatFindsNoController) {
  Script script(two_brokers, {{"server.max.startup.time.ms", "2000"}});
  script.wire.cut(1, 3);
  ASSERT_TRUE(script.run_until([&] { return script.cluster.machine(1).lives == 2; }));
  EXPECT_NEAR(script.now_ms(), 2'500, 500);
  EXPECT_EQ(script.cluster.machine(2).lives, 1);
}

class LogDirFailureTimeout : public testing::Test {
 protected:
  // The broker notices it with its next event.
  void lose_second_directory() {
    broker_.had_disk_fault = true;
    ASSERT_TRUE(broker_.files.remove("/more/meta.properties"));
  }

  Script script_{two_brokers, {{"log.dir.failure.timeout.ms", "3000"}}, true};
  SimMachine& broker_ = script_.cluster.machine(1);
};

TEST_F(LogDirFailureTimeout, EndsABrokerThatCannotTellTheController) {
  ASSERT_TRUE(script_.await_cluster());
  script_.wire.cut(1, 3);
  lose_second_directory();
  EXPECT_FALSE(script_.run_until([&] { return !broker_.node; }, 2'900));
  EXPECT_TRUE(script_.run_until([&] { return !broker_.node; }, 5'000));
}

TEST_F(LogDirFailureTimeout, SparesABrokerThatHasToldIt) {
  ASSERT_TRUE(script_.await_cluster());
  lose_second_directory();
  script_.run_for(10'000);
  EXPECT_EQ(broker_.lives, 1);
  EXPECT_EQ(script_.cluster.best_informed()->image().broker(1)->log_dirs.size(), 1U);
}

TEST(CordonedLogDirs, ABrokerWithoutOtherDirectoriesGetsNoReplicas) {
  Script script(two_brokers, {{"default.replication.factor", "1"}, {"num.partitions", "4"}});
  ASSERT_TRUE(script.await_cluster());
  ASSERT_TRUE(script.alter_configs(ConfigResourceType::Broker, "1", {{"cordoned.log.dirs", "*"}}));
  script.run_for(200);
  ASSERT_TRUE(script.create_topic("t"));
  for (const auto& partition : script.cluster.best_informed()->image().topic("t")->partitions) {
    EXPECT_EQ(partition.replicas, std::vector{2});
  }
}

}  // namespace
}  // namespace kafka::sim
