// Planned faults that the broker itself carries out: its answers, its disk, its clock, its groups.
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <span>

#include "broker/evidence/faults.h"
#include "broker/evidence/history.h"
#include "broker/evidence/state.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/record_batch.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

class PlannedFaultsTest : public NodeTest {
 protected:
  void start_with(const std::string& faults) {
    start({{"kraftlab.evidence.path", folder_ + "/evidence"}, {"kraftlab.faults", faults}});
    create_topic("orders", 1, {{"message.timestamp.type", "LogAppendTime"}});
  }
  static ProduceResponse::PartitionProduceResponse produce(TestClient& client) {
    return client.ask<ProduceResponse>(produce_request("orders", make_batch(), -1), 9)
        .responses.at(0)
        .partition_responses.at(0);
  }
  // The JoinGroup of somebody who has a member id by now.
  static JoinGroupRequest become_member(TestClient& client, const std::string& group) {
    FindCoordinatorRequest find;
    find.coordinator_keys = {group};
    EXPECT_EQ(client.ask<FindCoordinatorResponse>(find, 4).coordinators.at(0).error_code, 0);
    JoinGroupRequest join;
    join.group_id = group;
    join.session_timeout_ms = 30'000;
    join.rebalance_timeout_ms = 30'000;
    join.protocol_type = "consumer";
    join.protocols.push_back({"range", {}});
    join.member_id = client.ask<JoinGroupResponse>(join, 6).member_id;
    return join;
  }
  static ErrorCode sync(TestClient& client, const JoinGroupRequest& member, int32_t generation) {
    SyncGroupRequest sync;
    sync.group_id = member.group_id;
    sync.member_id = member.member_id;
    sync.generation_id = generation;
    sync.protocol_type = "consumer";
    sync.protocol_name = "range";
    sync.assignments.push_back({member.member_id, {}});
    return static_cast<ErrorCode>(client.ask<SyncGroupResponse>(sync, 5).error_code);
  }
  static ErrorCode heartbeat(TestClient& client, const JoinGroupRequest& member,
                             int32_t generation) {
    HeartbeatRequest heartbeat;
    heartbeat.group_id = member.group_id;
    heartbeat.member_id = member.member_id;
    heartbeat.generation_id = generation;
    return static_cast<ErrorCode>(client.ask<HeartbeatResponse>(heartbeat, 4).error_code);
  }
  // What the node wrote; it has stopped.
  std::vector<evidence::Entry> entries() const {
    std::ifstream in(folder_ + "/evidence", std::ios::binary);
    const auto entries = evidence::read_all(std::string(std::istreambuf_iterator<char>(in), {}));
    EXPECT_TRUE(entries.has_value());
    return entries.value_or(std::vector<evidence::Entry>{});
  }
  // The texts of all entries of a type.
  std::vector<std::string> recorded(evidence::Type type) const {
    std::vector<std::string> texts;
    for (const evidence::Entry& entry : entries()) {
      if (entry.type == type) {
        texts.push_back(entry.text);
      }
    }
    return texts;
  }
};

class OnePartitionTest : public PlannedFaultsTest {
 protected:
  static constexpr ErrorCode stored = ErrorCode::None;
  static constexpr ErrorCode rejected = ErrorCode::PolicyViolation;

  void start_with_options(const std::string& options) {
    start_with("error POLICY_VIOLATION Produce of a,b at request 1 in one partition " + options);
    create_topic("a", 3);
  }
  // One request with this value for each of the partitions.
  static std::vector<ErrorCode> write(TestClient& client, const std::vector<int32_t>& partitions,
                                      const std::string& value) {
    const Bytes batch = BatchBuilder().add(1, std::nullopt, bytes_of(value)).build();
    ProduceRequest request = produce_request("a", batch, -1);
    request.topic_data[0].partition_data.clear();
    for (const int32_t partition : partitions) {
      request.topic_data[0].partition_data.push_back({partition, Records::of(batch)});
    }
    const auto response = client.ask<ProduceResponse>(request, 9);
    std::vector<ErrorCode> errors;
    for (const auto& result : response.responses.at(0).partition_responses) {
      errors.push_back(static_cast<ErrorCode>(result.error_code));
      EXPECT_EQ(result.base_offset >= 0, result.error_code == 0);
    }
    return errors;
  }
};

TEST_F(OnePartitionTest, TheOtherBatchesOfTheRequestAreStored) {
  start_with_options("");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);  // another topic
  EXPECT_EQ(write(client, {0, 1, 2}, "x"), (std::vector{rejected, stored, stored}));
  EXPECT_EQ(write(client, {0}, "x"), std::vector{stored});
}

TEST_F(OnePartitionTest, TheSparedPartitionNeitherCountsNorFails) {
  start_with_options("except a-0");
  TestClient client = connect();
  EXPECT_EQ(write(client, {0}, "x"), std::vector{stored});
  EXPECT_EQ(write(client, {0, 1, 2}, "y"), (std::vector{stored, rejected, stored}));
}

TEST_F(OnePartitionTest, OnlyRetriesFailAgain) {
  start_with_options("times 3");
  TestClient client = connect();
  EXPECT_EQ(write(client, {0}, "x"), std::vector{rejected});
  EXPECT_EQ(write(client, {0}, "next"), std::vector{stored});
  EXPECT_EQ(write(client, {0}, "x"), std::vector{rejected});
  EXPECT_EQ(write(client, {1}, "x"), std::vector{rejected});
  EXPECT_EQ(write(client, {0}, "x"), std::vector{stored});
}

TEST(OnePartition, NeedsAnErrorOfProduce) {
  for (const char* plan : {"lose Produce at request 1 in one partition",
                           "error POLICY_VIOLATION Fetch at request 1 in one partition",
                           "error POLICY_VIOLATION Produce at request 1 in two partitions",
                           "error POLICY_VIOLATION Produce at request 1 in one partition except a",
                           "error POLICY_VIOLATION Produce at request 1 in one partition times 0"}) {
    const auto parsed = FaultPlan::parse(plan);
    ASSERT_FALSE(parsed) << plan;
    EXPECT_TRUE(parsed.error().message.contains("only an error of Produce")) << plan;
  }
}

TEST_F(PlannedFaultsTest, AnAnswerThatComesTwice) {
  start_with("twice Produce of orders at request 2");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  EXPECT_EQ(produce(client).base_offset, 1);
  const auto again = client.receive<ProduceResponse>(9);
  ASSERT_TRUE(again);
  EXPECT_EQ(client.last_correlation_id(), 2);
  EXPECT_EQ(again->responses.at(0).partition_responses.at(0).base_offset, 1);
  EXPECT_EQ(produce(client).base_offset, 2);
}

// File ranges are spliced between the bytes of a Fetch answer, both times.
TEST_F(PlannedFaultsTest, RecordsThatComeTwice) {
  start_with("twice Fetch at request 1");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  const auto first = client.ask<FetchResponse>(fetch_request("orders", 0), 11);
  const Bytes records(first.responses.at(0).partitions.at(0).records.bytes.begin(),
                      first.responses.at(0).partitions.at(0).records.bytes.end());
  EXPECT_GT(records.size(), 60u);
  const auto again = client.receive<FetchResponse>(11);
  ASSERT_TRUE(again);
  EXPECT_TRUE(std::ranges::equal(again->responses.at(0).partitions.at(0).records.bytes, records));
}

TEST_F(PlannedFaultsTest, AWriteThatFailsLosesNothingAndTheNextOneWorks) {
  start_with("fail-write Produce of orders at request 2 times 2");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(produce(client).error_code, static_cast<int16_t>(ErrorCode::KafkaStorageError));
  }
  EXPECT_EQ(produce(client).base_offset, 1);
}

TEST_F(PlannedFaultsTest, AnUnansweredProduceLosesItsConnectionAllTheSame) {
  start_with("lose Produce of orders at request 1");
  TestClient client = connect();
  client.send(produce_request("orders", make_batch(), 0), 9);
  EXPECT_TRUE(client.is_closed_by_node());
  TestClient other = connect();
  EXPECT_EQ(produce(other).base_offset, 1);
}

TEST_F(PlannedFaultsTest, FaultsWithoutAnEvidenceFileAreRefused) {
  EXPECT_EQ(start_error({{"kraftlab.faults", "lose Produce at request 1"}}),
            "kraftlab.faults needs kraftlab.evidence.path, where the broker records each fault "
            "that fires");
}

TEST_F(PlannedFaultsTest, ATornEvidenceFileIsGoneOnWithBehindItsLastWholeEntry) {
  start_with("lose Fetch at request 9");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  stop();
  const std::string file = folder_ + "/evidence";
  const size_t before = recorded(evidence::Type::Request).size();
  ASSERT_EQ(truncate(file.c_str(), static_cast<off_t>(std::filesystem::file_size(file)) - 3), 0);
  start({{"kraftlab.evidence.path", file}});
  TestClient again = connect();
  EXPECT_EQ(produce(again).base_offset, 1);
  stop();
  EXPECT_EQ(recorded(evidence::Type::Request).size(), before + 1);
}

TEST_F(PlannedFaultsTest, NothingIsWrittenBehindSomethingElse) {
  const std::string file = folder_ + "/notes.txt";
  std::ofstream(file) << "not ours\n";
  const std::string error = start_error({{"kraftlab.evidence.path", file}});
  EXPECT_NE(error.find("notes.txt: this is not an evidence file"), std::string::npos) << error;
  EXPECT_EQ(std::filesystem::file_size(file), 9u);
}

TEST_F(PlannedFaultsTest, ASlowDiskMakesAProducerWait) {
  start_with("slow-disk Produce of orders at request 2 by 30 ms");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  for (int i = 0; i < 2; ++i) {
    const auto begun = std::chrono::steady_clock::now();
    EXPECT_EQ(produce(client).error_code, 0);
    EXPECT_GE(std::chrono::steady_clock::now() - begun, std::chrono::milliseconds(30));
  }
}

TEST_F(PlannedFaultsTest, AClockThatIsSetBackAnHour) {
  constexpr int64_t minute_ms = 60'000;
  start_with("move-clock Produce of orders at request 2 by -3600000 ms");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  const int64_t before = produce(client).log_append_time_ms;
  const int64_t after = produce(client).log_append_time_ms;
  EXPECT_NEAR(static_cast<double>(before - after), 60.0 * minute_ms, minute_ms);
}

TEST_F(PlannedFaultsTest, AClockThatIsTenDaysAheadMakesOldRecordsGo) {
  start({{"kraftlab.evidence.path", folder_ + "/evidence"},
         {"kraftlab.faults", "move-clock Produce of orders at request 2 by 864000000 ms"},
         {"log.initial.task.delay.ms", "1"},
         {"log.retention.check.interval.ms", "10"}});
  create_topic("orders", 1,
               {{"message.timestamp.type", "LogAppendTime"}, {"segment.ms", "86400000"}});
  TestClient client = connect();
  for (int i = 0; i < 3; ++i) {  // the third begins a segment
    EXPECT_EQ(produce(client).error_code, 0);
  }
  ListOffsetsRequest earliest;
  earliest.topics.push_back({"orders", {{0, -1, -2}}});
  int64_t start = 0;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (start == 0 && std::chrono::steady_clock::now() < deadline) {
    start = client.ask<ListOffsetsResponse>(earliest, 5).topics.at(0).partitions.at(0).offset;
  }
  EXPECT_EQ(start, 2);
  stop();
  EXPECT_EQ(recorded(evidence::Type::Event).back(),
            "orders-0: log end 3, high watermark 3, log start 2");
}

// Forward nobody is removed; back nobody waits an hour for what should take a moment.
TEST_F(PlannedFaultsTest, AGroupDoesNotNoticeAClockThatJumps) {
  start({{"kraftlab.evidence.path", folder_ + "/evidence"},
         {"kraftlab.faults",
          "move-clock Heartbeat at request 1 by 3600000 ms;"
          "move-clock Heartbeat at request 2 by -7200000 ms"},
         {"group.initial.rebalance.delay.ms", "20"}});
  TestClient client = connect();
  const JoinGroupRequest member = become_member(client, "readers");
  EXPECT_EQ(client.ask<JoinGroupResponse>(member, 6).generation_id, 1);
  EXPECT_EQ(sync(client, member, 1), ErrorCode::None);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(heartbeat(client, member, 1), ErrorCode::None);
  }
  const JoinGroupRequest later = become_member(client, "others");
  EXPECT_EQ(client.ask<JoinGroupResponse>(later, 6).generation_id, 1);
}

TEST_F(PlannedFaultsTest, AStormOfRebalances) {
  constexpr int storms = 3;
  start_with("rebalance SyncGroup at request 1 times 3");
  TestClient client = connect();
  const JoinGroupRequest member = become_member(client, "readers");
  for (int generation = 1; generation <= storms + 1; ++generation) {
    const auto joined = client.ask<JoinGroupResponse>(member, 6);
    EXPECT_EQ(joined.error_code, 0);
    EXPECT_EQ(joined.generation_id, generation);
    EXPECT_EQ(sync(client, member, generation), ErrorCode::None);
    EXPECT_EQ(heartbeat(client, member, generation),
              generation <= storms ? ErrorCode::RebalanceInProgress : ErrorCode::None);
  }
  stop();
  const std::vector<std::string> events = recorded(evidence::Type::Event);
  EXPECT_EQ(std::ranges::count_if(events,
                                  [](const std::string& event) {
                                    return event.starts_with("group readers: generation 4,") &&
                                           event.ends_with("; asked ");
                                  }),
            1);
  EXPECT_EQ(recorded(evidence::Type::Fault),
            std::vector<std::string>(3, "rebalance SyncGroup at request 1 times 3"));
}

// Of the consumer protocol (KIP-848), whose records do not say everything at once.
TEST_F(PlannedFaultsTest, AConsumerGroupIsWrittenIntoTheEvidence) {
  start_with("mark Produce of orders at request 9 then nothing");
  TestClient client = connect();
  become_member(client, "others");  // the groups have their topic then
  ConsumerGroupHeartbeatRequest heartbeat;
  heartbeat.group_id = "readers";
  heartbeat.member_id = "one";
  heartbeat.rebalance_timeout_ms = 30'000;
  heartbeat.subscribed_topic_names = {"orders"};
  heartbeat.topic_partitions.emplace();
  EXPECT_EQ(client.ask<ConsumerGroupHeartbeatResponse>(heartbeat, 1).member_epoch, 2);
  heartbeat = {.group_id = "readers", .member_id = "one", .member_epoch = -1};
  EXPECT_EQ(client.ask<ConsumerGroupHeartbeatResponse>(heartbeat, 1).error_code, 0);
  stop();
  std::vector<std::string> events = recorded(evidence::Type::Event);
  std::erase_if(events,
                [](const std::string& event) { return !event.starts_with("group readers"); });
  const std::vector<std::string> wanted = {
      "group readers: epoch 2, 1 members; has one at 2 orders=0; joined one",
      "group readers: epoch 3, 0 members; left one"};
  EXPECT_EQ(events, wanted);
}

TEST_F(PlannedFaultsTest, WhatMovesIsWrittenIntoTheEvidence) {
  start_with("mark Produce of orders at request 9 then nothing");
  TestClient client = connect();
  EXPECT_EQ(produce(client).error_code, 0);
  EXPECT_EQ(produce(client).error_code, 0);
  stop();
  const auto layout = evidence::decode_state(recorded(evidence::Type::Event).at(1)).value();
  const Uuid id = std::get<evidence::PartitionLayout>(layout).topic_id;
  EXPECT_FALSE(id.is_zero());
  const std::vector<std::string> wanted = {
      "quorum: leader 1, epoch 1",
      "orders-0: topic id " + id.to_string() + ", replicas 1, segments 0",
      "orders-0: leader 1, epoch 0, in sync 1", "orders-0: log end 1, high watermark 1",
      "orders-0: log end 2, high watermark 2"};
  EXPECT_EQ(recorded(evidence::Type::Event), wanted);
}

TEST_F(PlannedFaultsTest, ARetryThatIsRecognizedIsWrittenIntoTheEvidence) {
  start_with("mark Produce of orders at request 9 then nothing");
  TestClient client = connect();
  const Bytes batch = make_batch(
      {.records = 3, .fields = {.producer_id = 7, .producer_epoch = 0, .base_sequence = 0}});
  for (int i = 0; i < 2; ++i) {
    const auto answer = client.ask<ProduceResponse>(produce_request("orders", batch, -1), 9);
    EXPECT_EQ(answer.responses.at(0).partition_responses.at(0).base_offset, 0);
  }
  stop();
  EXPECT_EQ(recorded(evidence::Type::Event).back(),
            "orders-0: already stored 0 to 2, producer 7, epoch 0, sequence 0");
}

TEST_F(PlannedFaultsTest, TheEvidenceSaysWhoAskedAndWhenTheAnswerLeft) {
  start_with(
      "error NOT_ENOUGH_REPLICAS Produce of orders at request 1 after 20 ms;"
      "lose Produce of orders at request 3");
  TestClient client = connect();
  const int64_t asked_us =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
  EXPECT_NE(produce(client).error_code, 0);
  EXPECT_EQ(produce(client).error_code, 0);
  client.send(produce_request("orders", make_batch(), -1), 9);
  EXPECT_TRUE(client.is_closed_by_node());
  stop();
  const auto history = evidence::history_of(entries());
  ASSERT_TRUE(history && history->exchanges.size() >= 3);
  const std::span<const evidence::Exchange> asked = std::span(history->exchanges).last(3);
  EXPECT_EQ(asked[0].process.id, getpid());
  EXPECT_EQ(asked[0].process.group, getpgid(0));
  // A timer counts whole milliseconds from the start of its event, which precedes the response.
  EXPECT_GE(asked[0].sent_time_us, asked_us + 19'000);
  EXPECT_GT(asked[0].sent_time_us, asked[0].response_time_us);
  EXPECT_EQ(asked[1].sent_time_us, asked[1].response_time_us);
  EXPECT_TRUE(asked[2].response);
  EXPECT_EQ(asked[2].sent_time_us, 0);
}

TEST_F(PlannedFaultsTest, ADelayedResponseReachesAClientThatHasClosedItsSide) {
  start_with("delay Produce of orders at request 1 after 200 ms");
  TestClient client = connect();
  client.send(produce_request("orders", make_batch(), -1), 9);
  client.stop_sending();
  EXPECT_TRUE(client.receive<ProduceResponse>(9));
  EXPECT_TRUE(client.is_closed_by_node());
}

// The client that an answer wakes often runs before the broker goes on.
TEST_F(PlannedFaultsTest, NoClientHasAnAnswerBeforeTheEvidenceSaysThatItLeft) {
  start_with("delay Produce of orders at request 1 times 1000 after 1 ms");
  TestClient client = connect();
  std::vector<int64_t> received_us;
  for (int i = 0; i < 1000; ++i) {
    EXPECT_EQ(produce(client).error_code, 0);
    received_us.push_back(std::chrono::system_clock::now().time_since_epoch() /
                          std::chrono::microseconds(1));
  }
  stop();
  const auto history = evidence::history_of(entries());
  ASSERT_TRUE(history && history->exchanges.size() >= received_us.size());
  const auto asked = std::span(history->exchanges).last(received_us.size());
  for (size_t i = 0; i < asked.size(); ++i) {
    ASSERT_GT(asked[i].sent_time_us, asked[i].response_time_us);
    ASSERT_LE(asked[i].sent_time_us, received_us[i]);
  }
}

}  // namespace
}  // namespace kafka
