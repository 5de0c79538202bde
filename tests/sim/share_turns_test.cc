// The rule "partitions take turns" (share_turns.h), with a backlog on all partitions of one leader.
//
// The seeds are a weak test of it. Their topic has three partitions, so most sessions have only one.
// And an order that advances by two skips a partition only if their number is even.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocol/api/00_produce.h"
#include "protocol/record_batch.h"
#include "tests/sim/checker.h"
#include "tests/sim/plan.h"
#include "tests/sim/script_fixture.h"
#include "tests/sim/share_history.h"
#include "tests/sim/share_member.h"

namespace kafka::sim {
namespace {

// The parameter is the number of partitions.
class ShareBacklog : public testing::TestWithParam<int32_t> {
 protected:
  void SetUp() override {
    checker_.watch(script_.cluster);
    script_.cluster.observer = [this](SimMachine& machine) { checker_.after_event(machine); };
    checker_.on_share_state = [this](const BatchView& batch) {
      history_.on_committed_state(batch);
    };
    ASSERT_TRUE(script_.await_cluster());
    ASSERT_TRUE(script_.create_topic(topic));
    ASSERT_TRUE(script_.alter_configs(ConfigResourceType::Group, share_group_id,
                                      {{"share.auto.offset.reset", "earliest"}}));
    member_.start();
    // The history knows a partition only after its first acknowledgement.
    for (int32_t partition = 0; partition <= last_; ++partition) {
      append(partition, 1);
      ASSERT_TRUE(script_.run_until([&] { return history_.may_be_acquired(partition, 1); }));
    }
  }

  // The rule watches a partition only after the member has acquired a part of a batch. So the last
  // partition gets a head start, and the others then get enough batches to keep it waiting too long.
  void work_off_a_backlog() {
    append(last_, 6);
    script_.run_for(500);
    for (int32_t batch = 0; batch < GetParam(); ++batch) {
      for (int32_t partition = 0; partition < last_; ++partition) {
        append(partition, 3);
      }
    }
    for (const auto& [partition, end] : ends_) {
      script_.world.await(
          "the share group finishes every record", script_.world.now_us() + 120'000'000,
          [&](std::string& why) { return history_.has_finished(partition, end, why); });
    }
  }

  size_t longest_wait() const { return member_.longest_wait(); }

 private:
  static constexpr const char* topic = "jobs";
  static constexpr Machine member_machine = 257;
  static constexpr int committing_member = 1;  // It sends ShareAcknowledge before each fetch.

  void append(int32_t partition, int32_t records) {
    BatchBuilder builder;
    for (int32_t record = 0; record < records; ++record) {
      builder.add(SimClocks::epoch_ms + script_.now_ms(), std::nullopt, kafka::bytes_of("wash"));
    }
    const Bytes batch = builder.build();
    ProduceRequest produce{.acks = -1, .timeout_ms = 5'000};
    produce.topic_data.push_back({topic, script_.topic_id(topic)});
    produce.topic_data[0].partition_data.push_back({partition, Records::of(batch)});
    ASSERT_TRUE(script_.insist<ProduceResponse>(produce, [](const ProduceResponse& response) {
      return response.responses.at(0).partition_responses.at(0).error_code == 0;
    }));
    ends_[partition] += records;
  }

  const int32_t last_ = GetParam() - 1;
  Script script_{one_node,
                 {{"num.partitions", std::to_string(GetParam())},
                  {"group.share.assignment.interval.ms", "0"},
                  {"group.share.record.lock.duration.ms", std::to_string(share_lock_duration_ms)},
                  {"group.share.min.record.lock.duration.ms", "1000"},
                  {"group.share.delivery.count.limit", std::to_string(share_delivery_limit)}}};
  Checker checker_{script_.world};
  ShareHistory history_{script_.world, false};
  SimShareMember member_{script_.world,     script_.wire, member_machine,
                         committing_member, topic,        script_.cluster.brokers(),
                         checker_,          history_};
  std::map<int32_t, int64_t> ends_;  // by partition
};

// The member draws how it fetches, and when it closes its session. So only some rounds test the rule.
TEST_P(ShareBacklog, PartitionsTakeTurns) {
  for (int32_t round = 1; round <= 30; ++round) {
    try {
      ASSERT_NO_FATAL_FAILURE(work_off_a_backlog());
    } catch (const Violation& violation) {
      FAIL() << "round " << round << ": " << violation.rule() << ": " << violation.what();
    }
  }
  EXPECT_EQ(longest_wait(), static_cast<size_t>(GetParam()))
      << "the rule has seen no record wait for all other partitions";
}

INSTANTIATE_TEST_SUITE_P(TwoOrFourPartitions, ShareBacklog, testing::Values(2, 4));

}  // namespace
}  // namespace kafka::sim
