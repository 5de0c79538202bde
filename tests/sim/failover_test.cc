// How the controller notices a dead broker, and how clients learn of a new leader.
#include <gtest/gtest.h>

#include "broker/core/controller/image.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/45_alter_partition_reassignments.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

class TwoBrokers : public testing::Test {
 protected:
  void SetUp() override { trial_.start({.brokers = 2}); }
  Script& script() { return trial_.script(); }

  const Row no_setting_{};
  Trial trial_{no_setting_, {}, false};
};

// A process that dies may close its listener after its other sockets.
class FastFailover : public TwoBrokers {
 protected:
  void kill_but_keep_listener() {
    script().cluster.kill(2, 60'000'000);
    listener_ =
        script().wire.listen(script().cluster.machine(2).address, nobody, client_port).value();
  }
  void close_listener() { script().wire.close(listener_); }
  bool is_fenced_within(int64_t ms) {
    return trial_.within(ms, [this] { return trial_.node(3).image().broker(2)->fenced; });
  }

 private:
  int listener_ = -1;
};

TEST_F(FastFailover, FencesABrokerWhoseListenerClosesBeforeTheLastProbe) {
  kill_but_keep_listener();
  EXPECT_FALSE(is_fenced_within(500));
  close_listener();
  EXPECT_TRUE(is_fenced_within(500));
}

TEST_F(FastFailover, LeavesABrokerThatAcceptsEveryProbeToItsSession) {
  kill_but_keep_listener();
  EXPECT_FALSE(is_fenced_within(1'000));
  close_listener();
  EXPECT_FALSE(is_fenced_within(3'000));
  EXPECT_TRUE(is_fenced_within(Script::patience_ms));
}

TEST_F(FastFailover, FencesNobodyIfItIsTurnedOffBetweenTwoProbes) {
  kill_but_keep_listener();
  EXPECT_FALSE(is_fenced_within(400));  // the last probe has its timer
  ASSERT_TRUE(script().alter_configs(ConfigResourceType::Broker, "",
                                     {{"kraftlab.fast.failover.enable", "false"}}));
  close_listener();
  EXPECT_FALSE(is_fenced_within(3'000));
}

// KIP-951: NOT_LEADER_OR_FOLLOWER comes with the new leader and its address.
class CurrentLeader : public TwoBrokers {
 protected:
  void remove_replica_of_leader() {
    const AlterPartitionReassignmentsRequest request{
        .topics = {{topic_name, {{0, std::vector<int32_t>{2}}}}}};
    const auto response = script().call<AlterPartitionReassignmentsResponse>(1, request).value();
    ASSERT_EQ(response.responses.at(0).partitions.at(0).error_code, 0);
  }
  void send_waiting_produce() {
    script().cluster.pause(2, 4'000'000);
    trial_.socket().send(trial_.produce_request(trial_.batch_of({}), acks_all));
    ASSERT_FALSE(trial_.socket().receive<ProduceResponse>());
  }
  void expect_new_leader(const auto& partition, const auto& endpoints) {
    EXPECT_EQ(ErrorCode{partition.error_code}, ErrorCode::NotLeaderOrFollower);
    EXPECT_EQ(partition.current_leader.leader_id, 2);
    EXPECT_EQ(partition.current_leader.leader_epoch,
              trial_.node().image().partition(topic_name, 0)->leader_epoch);
    ASSERT_EQ(endpoints.size(), 1U);
    EXPECT_EQ(endpoints[0].node_id, 2);
    EXPECT_EQ(endpoints[0].port, client_port);
  }
  void expect_new_leader(const ProduceResponse& response) {
    expect_new_leader(response.responses.at(0).partition_responses.at(0), response.node_endpoints);
  }
};

TEST_F(CurrentLeader, IsNamedToAWaitingProducerWhenTheLeaderStops) {
  send_waiting_produce();
  script().cluster.stop(1, 60'000'000);
  const auto response = trial_.socket().receive<ProduceResponse>().value();
  const auto& partition = response.responses.at(0).partition_responses.at(0);
  EXPECT_EQ(ErrorCode{partition.error_code}, ErrorCode::NotLeaderOrFollower);
  EXPECT_EQ(partition.current_leader.leader_id, 2);
  EXPECT_EQ(partition.base_offset, -1);
}

TEST_F(CurrentLeader, IsNamedToAWaitingProducerWhenTheReplicaIsRemoved) {
  send_waiting_produce();
  remove_replica_of_leader();
  expect_new_leader(trial_.socket().receive<ProduceResponse>().value());
}

TEST_F(CurrentLeader, IsNamedToAWaitingConsumer) {
  trial_.socket().send(trial_.fetch_request(30'000));
  ASSERT_FALSE(trial_.socket().receive<FetchResponse>());
  remove_replica_of_leader();
  const auto response = trial_.socket().receive<FetchResponse>().value();
  expect_new_leader(response.responses.at(0).partitions.at(0), response.node_endpoints);
}

TEST_F(CurrentLeader, IsNamedToAProducerByABrokerWithoutAReplica) {
  remove_replica_of_leader();
  trial_.run_for(soon_ms);
  const Bytes batch = trial_.batch_of({});
  for (const int16_t version : {int16_t{10}, ProduceRequest::max_version}) {  // by name, and by id
    expect_new_leader(trial_.socket().ask<ProduceResponse>(trial_.produce_request(batch), version));
  }
}

// Broker 1 reads in one step that broker 2 has taken over, and that one replica is now enough.
TEST_F(TwoBrokers, ADeposedLeaderCommitsNothingByALaterMinIsr) {
  const auto cut_off_from = [this](Machine other) {
    script().wire.cut(1, other);
    script().wire.cut(other, 1);
  };
  const auto partition = [this] { return trial_.node(3).image().partition(topic_name, 0); };
  ASSERT_TRUE(script().alter_configs(ConfigResourceType::Topic, topic_name,
                                     {{"min.insync.replicas", "2"}}));
  cut_off_from(2);
  trial_.append({});
  ASSERT_TRUE(trial_.within(60'000, [&] { return partition()->isr.size() == 1; }));
  cut_off_from(3);
  ASSERT_TRUE(trial_.within(Script::patience_ms, [&] { return partition()->leader == 2; }));
  const IncrementalAlterConfigsRequest lower{
      .resources = {{static_cast<int8_t>(ConfigResourceType::Topic),
                     topic_name,
                     {{"min.insync.replicas", 0, "1"}}}}};
  ASSERT_EQ(script().call<IncrementalAlterConfigsResponse>(2, lower)->responses.at(0).error_code,
            0);
  script().wire.heal(1, 3);
  script().wire.heal(3, 1);
  ASSERT_TRUE(trial_.within(Script::patience_ms, [this] { return !trial_.replica().is_leader(); }));
  EXPECT_EQ(trial_.log().log_end_offset(), 1);
  EXPECT_EQ(trial_.replica().high_watermark(), 0);
}

// Nobody has asked the coordinator about these batches, and INVALID_TXN_STATE would end the producer.
TEST_F(TwoBrokers, ATransactionalProduceThatBeganAtAFollowerCanBeRetried) {
  ASSERT_TRUE(script().alter_configs(ConfigResourceType::Topic, topic_name,
                                     {{"compression.type", "gzip"}}));  // on another thread
  script().cluster.stop(1, 300'000);
  ASSERT_TRUE(trial_.within(Script::patience_ms, [this] {
    const auto* partition = trial_.node(3).image().partition(topic_name, 0);
    return partition->leader == 2 && partition->isr.size() == 2;
  }));
  trial_.run_for(soon_ms);
  const Bytes batch = trial_.batch_of(
      {.fields = {
           .transactional = true, .producer_id = 7, .producer_epoch = 0, .base_sequence = 0}});
  ProduceRequest request = trial_.produce_request(batch);
  request.transactional_id = "shop";
  auto& batches = request.topic_data.at(0).partition_data;
  batches.resize(2'000, batches.at(0));
  Socket socket(script());
  socket.send(request);
  ASSERT_FALSE(socket.receive<ProduceResponse>());
  script().cluster.stop(2, 60'000'000);
  ASSERT_TRUE(trial_.within(soon_ms, [this] { return trial_.replica().is_leader(); }));
  ASSERT_TRUE(socket.take_bytes().empty());
  trial_.run_for(5'000);
  const auto response = socket.receive<ProduceResponse>().value();
  EXPECT_EQ(ErrorCode{response.responses.at(0).partition_responses.back().error_code},
            ErrorCode::NotLeaderOrFollower);
}

}  // namespace
}  // namespace kafka::sim::dynamic
