// Dead letters of a share group (KIP-1191) while nodes die: at many moments after a reject, one
// node or all nodes are killed. A record that is never delivered again must have its letter.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/replica/replica_table.h"
#include "broker/core/share/share_partition.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/api/78_share_fetch.h"
#include "tests/sim/dynamic_settings/socket.h"

namespace kafka::sim {
namespace {

class RejectedRecord {
 public:
  static constexpr int32_t nodes = 3;

  // Lets a member acquire the only record of a topic that node 1 leads. Node 2 leads the letters.
  void prepare() {
    ASSERT_TRUE(script_.await_cluster());
    create("jobs", {1, 2, 3});
    create("dlq.jobs", {2, 3, 1});
    const ConfigMap settings{{"share.auto.offset.reset", "earliest"},
                             {"errors.deadletterqueue.topic.name", "dlq.jobs"},
                             {"errors.deadletterqueue.copy.record.enable", "true"}};
    ASSERT_TRUE(script_.alter_configs(ConfigResourceType::Group, "crew", settings));
    ProduceRequest produce{.acks = -1, .timeout_ms = 5'000};
    produce.topic_data.push_back({"jobs", script_.topic_id("jobs")});
    BatchBuilder batch;
    batch.add(SimClocks::epoch_ms + script_.now_ms(), std::nullopt, kafka::bytes_of("wash"));
    produce.topic_data[0].partition_data.push_back({0, Records::of(batch.build())});
    ASSERT_TRUE(script_.insist<ProduceResponse>(produce, [](const ProduceResponse& response) {
      return response.responses.at(0).partition_responses.at(0).error_code == 0;
    }));
    ASSERT_TRUE(script_.find_coordinator("crew"));
    ShareGroupHeartbeatRequest join{.group_id = "crew", .member_id = "first"};
    join.subscribed_topic_names = std::vector<std::string>{"jobs"};
    ASSERT_TRUE(script_.insist<ShareGroupHeartbeatResponse>(join, [](const auto& response) {
      return response.assignment && !response.assignment->topic_partitions.empty();
    }));
    socket_.emplace(script_);
    ASSERT_TRUE(acquires(socket_->ask<ShareFetchResponse>(fetch_of("first", 0))));
  }

  // Kills the node `victim`, or all nodes if it is 0.
  void reject_and_kill(int64_t after_ms, int32_t victim) {
    reject_and_wait(after_ms);
    for (int32_t id = 1; id <= nodes; ++id) {
      if (victim == 0 || victim == id) {
        script_.cluster.kill(id, 1'000'000);
      }
    }
    script_.run_for(1'500);
    ASSERT_TRUE(script_.await_cluster());
  }

  // Returns whether another node has the letter before a request to node 2 can time out.
  bool outlasts_power_loss(int64_t after_ms) {
    constexpr int64_t request_timeout_ms = 30'000;
    reject_and_wait(after_ms);
    script_.cluster.power_loss(2, 2'000 * request_timeout_ms);
    return script_.run_until([&] { return letters() > 0; }, request_timeout_ms - 1'000);
  }

  bool had_letter_at_kill() const { return had_letter_at_kill_; }

  // Returns whether the record gets a letter, or is delivered again.
  bool is_kept() {
    for (int32_t round = 0; round < 300; ++round) {
      const auto response =
          script_.call<ShareFetchResponse>(round % nodes + 1, fetch_of("second", 0));
      script_.run_for(200);
      if (letters() > 0 || (response && acquires(*response))) {
        return true;
      }
    }
    return false;
  }

 private:
  void reject_and_wait(int64_t ms) {
    ShareFetchRequest reject = fetch_of("first", 1);
    reject.topics[0].partitions[0].acknowledgement_batches = {
        {0, 0, {static_cast<int8_t>(AcknowledgeType::Reject)}}};
    socket_->send(reject);
    script_.run_for(ms);
    had_letter_at_kill_ = letters() > 0;
  }

  int64_t letters() {
    int64_t count = 0;
    for (auto& [id, machine] : script_.cluster.machines()) {
      if (Partition* partition =
              machine.node ? machine.node->replicas().find("dlq.jobs", 0) : nullptr) {
        count = std::max(count, partition->high_watermark());
      }
    }
    return count;
  }

  void create(const std::string& name, const std::vector<int32_t>& replicas) {
    CreateTopicsRequest request;
    request.topics.push_back({.name = name, .num_partitions = -1, .replication_factor = -1});
    request.topics[0].assignments.push_back({0, replicas});
    request.topics[0].configs.push_back({"errors.deadletterqueue.group.enable", "true"});
    ASSERT_EQ(script_.call<CreateTopicsResponse>(1, request).value().topics.at(0).error_code, 0);
    script_.run_for(dynamic::soon_ms);
  }

  ShareFetchRequest fetch_of(const std::string& member, int32_t epoch) {
    return {.group_id = "crew",
            .member_id = member,
            .share_session_epoch = epoch,
            .max_wait_ms = 300,
            .min_bytes = 1,
            .max_records = 1,
            .batch_size = 1,
            .topics = {{script_.topic_id("jobs"), {{}}}}};
  }

  static bool acquires(const ShareFetchResponse& response) {
    return !response.responses.empty() &&
           !response.responses[0].partitions.at(0).acquired_records.empty();
  }

  Script script_{three_nodes, {{"group.share.assignment.interval.ms", "0"}}};
  std::optional<dynamic::Socket> socket_;
  bool had_letter_at_kill_ = false;
};

class DeadLetterCrashes : public testing::TestWithParam<int32_t> {};

TEST_P(DeadLetterCrashes, ARejectedRecordIsDeliveredAgainOrHasItsLetter) {
  bool was_written_before_the_kill = false;
  for (int64_t after_ms = 0; after_ms < 90; after_ms += 3) {
    SCOPED_TRACE(testing::Message() << "killed " << after_ms << " ms after the reject");
    RejectedRecord record;
    ASSERT_NO_FATAL_FAILURE(record.prepare());
    ASSERT_NO_FATAL_FAILURE(record.reject_and_kill(after_ms, GetParam()));
    was_written_before_the_kill = was_written_before_the_kill || record.had_letter_at_kill();
    EXPECT_TRUE(record.is_kept());
  }
  EXPECT_TRUE(was_written_before_the_kill) << "the kills do not cover the whole write";
}

INSTANTIATE_TEST_SUITE_P(AllNodesOrOne, DeadLetterCrashes, testing::Values(0, 1, 2, 3));

TEST(DeadLetterLeader, ALetterDoesNotWaitForAFencedBroker) {
  for (int64_t after_ms = 0; after_ms < 90; after_ms += 9) {
    SCOPED_TRACE(testing::Message() << "the power fails " << after_ms << " ms after the reject");
    RejectedRecord record;
    ASSERT_NO_FATAL_FAILURE(record.prepare());
    EXPECT_TRUE(record.outlasts_power_loss(after_ms));
  }
}

}  // namespace
}  // namespace kafka::sim
