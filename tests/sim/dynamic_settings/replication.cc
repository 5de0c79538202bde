// Rows for the ISR, elections, followers and log directories.
#include "broker/core/log/log.h"
#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/replica/replica_table.h"
#include "protocol/api/34_alter_replica_log_dirs.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

constexpr int64_t for_ever_us = 3'600'000'000;

void lose_follower(Trial& trial, int32_t id) {
  trial.script().cluster.kill(id, for_ever_us);
  require(trial.within(2'000, [&] { return !trial.replica().isr().holds(id); }), "the ISR shrinks");
}

const PartitionImage& image_of_partition(Trial& trial) {
  return *trial.script().cluster.active_controller()->image().partition(topic_name, 0);
}

// --- the ISR and elections

// The ISR shrinks first, so that there are no eligible leader replicas. Otherwise the controller would
// clear them, and that change of the partition would advance the high watermark, too.
bool answers_a_waiting_consumer(Trial& trial) {
  trial.start({.brokers = 2});
  lose_follower(trial, 2);
  trial.set("2");
  trial.append({});
  trial.socket().send(trial.fetch_request(30'000));
  require(!trial.socket().receive<FetchResponse>(), "the consumer waits");
  trial.change();
  const auto response = trial.socket().receive<FetchResponse>();
  return response && response->responses.at(0).partitions.at(0).high_watermark == 1;
}

bool refuses_a_waiting_producer(Trial& trial) {
  trial.start({.brokers = 3});
  lose_follower(trial, 3);
  trial.script().cluster.pause(2, 4'000'000);
  trial.socket().send(trial.produce_request(trial.batch_of({}), acks_all));
  require(!trial.socket().receive<ProduceResponse>(), "the producer waits");
  trial.change();
  const auto response = trial.socket().receive<ProduceResponse>();
  return response && ErrorCode{response->responses.at(0).partition_responses.at(0).error_code} ==
                         ErrorCode::NotEnoughReplicasAfterAppend;
}

bool elects_a_replica_that_is_behind(Trial& trial) {
  trial.start({.brokers = 2});
  lose_follower(trial, 2);
  trial.append({});
  trial.script().cluster.kill(1, for_ever_us);
  trial.script().cluster.start(2);
  trial.run_for(3'000);
  require(image_of_partition(trial).leader == -1, "the partition is offline");
  trial.change();
  return trial.within(soon_ms, [&] { return image_of_partition(trial).leader == 2; });
}

bool waits_for_the_session_of_a_dead_broker(Trial& trial) {
  trial.start({.brokers = 2});
  trial.change();
  trial.script().cluster.kill(2, for_ever_us);
  return !trial.within(2'000, [&] { return image_of_partition(trial).isr.size() == 1; });
}

// --- followers

void write_backlog(Trial& trial) {
  for (int i = 0; i < 4; ++i) {
    trial.append({.value_bytes = 300'000});
  }
}

// The follower's fetch waits at the leader for much longer than the test does.
bool lets_a_throttled_follower_catch_up(Trial& trial) {
  trial.start({.brokers = 2,
               .properties = {{"replica.fetch.max.bytes", "1000"},
                              {"replica.fetch.wait.max.ms", "20000"}}});
  lose_follower(trial, 2);
  write_backlog(trial);
  trial.script().cluster.start(2);
  const auto is_in_sync = [&] { return trial.replica().isr().holds(2); };
  require(!trial.within(2'000, is_in_sync) && trial.node().image().broker(2)->usable(),
          "the follower is back, and is throttled");
  trial.change();
  return trial.within(soon_ms, is_in_sync);
}

// Each fetcher has a session. No partition may be lost on its way from one fetcher to another.
bool spreads_the_partitions(Trial& trial) {
  constexpr int partitions = 8;
  trial.start({.brokers = 2, .partitions = partitions});
  trial.change();
  trial.run_for(1'000);
  const Bytes batch = trial.batch_of({});
  for (int32_t index = 0; index < partitions; ++index) {
    const auto response =
        trial.socket().ask<ProduceResponse>(trial.produce_request(batch, acks_all, index));
    require(response.responses.at(0).partition_responses.at(0).error_code == 0 &&
                trial.node(2).replicas().find(topic_name, index)->log().log_end_offset() == 1,
            "the follower fetches each partition");
  }
  return trial.node().fetch_sessions().size() == 2;
}

bool ends_the_pauses_of_a_follower(Trial& trial) {
  trial.start({.brokers = 2});
  trial.append({});
  trial.change();
  trial.run_for(1'500);  // the pause that has begun
  trial.append({});
  trial.run_for(50);
  trial.append({});
  return trial.within(soon_ms, [&] { return trial.replica().high_watermark() == 3; });
}

// --- log directories

bool lets_a_throttled_move_finish(Trial& trial) {
  trial.start();
  write_backlog(trial);
  const std::string to = trial.log().directory().starts_with("/data") ? "/more" : "/data";
  trial.socket().ask<AlterReplicaLogDirsResponse>(
      AlterReplicaLogDirsRequest{.dirs = {{to, {{topic_name, {0}}}}}});
  const auto has_moved = [&] { return trial.log().directory().starts_with(to); };
  require(!trial.within(1'000, has_moved) && trial.replica().future() != nullptr,
          "the move has begun, and is throttled");
  trial.change();
  return trial.within(1'000, has_moved);
}

// The controller chooses the directories, by what the broker's last heartbeat said.
bool avoids_the_directory(Trial& trial) {
  trial.start({.properties = {{"num.partitions", "4"}}});
  trial.change();
  require(trial.script().create_topic("u"), "another topic is created");
  trial.run_for(soon_ms);
  bool avoids = true;
  for (int32_t index = 0; index < 4; ++index) {
    const Log& log = trial.node().replicas().find("u", index)->log();
    avoids = avoids && !log.directory().starts_with(trial.row().after);
  }
  return avoids;
}

}  // namespace

std::vector<Row> rows_of_replication() {
  using enum Level;
  const std::string leaders = "leader.replication.throttled.replicas";
  const std::string followers = "follower.replication.throttled.replicas";
  const std::string leader_rate = "leader.replication.throttled.rate";
  const std::string follower_rate = "follower.replication.throttled.rate";
  const std::string fast = "1000000000";
  const auto catches_up = lets_a_throttled_follower_catch_up;
  return {
      {Topic, "min.insync.replicas", "", "1", answers_a_waiting_consumer, {}, {}, false},
      {Topic, "min.insync.replicas", "2", "3", refuses_a_waiting_producer, {}, {}, false},
      {Topic,
       "unclean.leader.election.enable",
       "false",
       "true",
       elects_a_replica_that_is_behind,
       {},
       {},
       false},
      {Broker,
       "kraftlab.fast.failover.enable",
       "true",
       "false",
       waits_for_the_session_of_a_dead_broker,
       {},
       {},
       false},

      {Topic, leaders, "*", "1:1", catches_up, {}, {{leader_rate, "1000"}}},
      {Topic, followers, "*", "1:2", catches_up, {}, {{follower_rate, "1000"}}},
      {Broker, leader_rate, "1000", fast, catches_up, {{leaders, "*"}}},
      {Broker, follower_rate, "1000", fast, catches_up, {{followers, "*"}}},
      {Broker, "num.replica.fetchers", "", "2", spreads_the_partitions},
      {Broker, "kraftlab.slow.follower.topic", topic_name, "other", ends_the_pauses_of_a_follower},

      {Broker, "replica.alter.log.dirs.io.max.bytes.per.second", "1000", fast,
       lets_a_throttled_move_finish},
      {Broker, "cordoned.log.dirs", "", "/more", avoids_the_directory},
  };
}

}  // namespace kafka::sim::dynamic
