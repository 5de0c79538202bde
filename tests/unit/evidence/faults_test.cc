// A plan of faults: what its text may say, and which request sets a fault off.
#include "broker/evidence/faults.h"

#include <gtest/gtest.h>

#include "broker/evidence/crashes.h"
#include "broker/evidence/delivery_hold.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

// A request as the plan gets it; the bytes live here.
class Sent {
 public:
  template <class M>
  Sent(const M& message, int16_t version) {
    RequestHeader header{static_cast<int16_t>(M::key), version, 7, "test"};
    Writer out;
    EXPECT_TRUE(encode_request_frame(header, message, out).has_value());
    bytes_ = out.take();
    frame_ = *decode_request_frame(std::span(bytes_).subspan(frame_size_bytes));
  }
  operator const RequestFrame&() const { return frame_; }

 private:
  Bytes bytes_;
  RequestFrame frame_;
};

ProduceRequest produce(const std::string& topic, int records, Uuid id = {}) {
  BatchBuilder builder;
  for (int i = 0; i < records; ++i) {
    builder.add(1000, std::nullopt, bytes_of("x"));
  }
  ProduceRequest request;
  request.acks = -1;
  auto& data = request.topic_data.emplace_back();
  data.name = topic;
  data.topic_id = id;
  data.partition_data.emplace_back().records = Records::of(builder.build());
  return request;
}

OffsetCommitRequest commit(const std::string& topic, int64_t offset) {
  OffsetCommitRequest request;
  request.group_id = "g";
  auto& asked = request.topics.emplace_back();
  asked.name = topic;
  asked.partitions.emplace_back().committed_offset = offset;
  return request;
}

FaultPlan plan_of(std::string_view text) {
  auto plan = FaultPlan::parse(text);
  EXPECT_TRUE(plan.has_value()) << (plan ? "" : plan.error().message);
  return plan ? *plan : FaultPlan{};
}

TEST(Faults, ReadsEveryForm) {
  const FaultPlan plan = plan_of(
      "lose Produce of payments at record 20;\n"
      "error NOT_ENOUGH_REPLICAS Produce of payments at record 60 after 300 ms\n"
      " ; stall OffsetCommit of orders at offset 5; refuse Fetch at request 2");
  ASSERT_EQ(plan.faults().size(), 4u);
  EXPECT_EQ(plan.faults()[0].count, FaultCount::Records);
  EXPECT_EQ(plan.faults()[1].error, ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(plan.faults()[1].after_ms, 300);
  EXPECT_EQ(plan.faults()[2].count, FaultCount::Offset);
  EXPECT_EQ(plan.faults()[3].api, ApiKey::Fetch);
}

TEST(Faults, ReadsWhatTheBrokerItselfDoes) {
  const FaultPlan plan = plan_of(
      "twice Fetch at request 2; rebalance SyncGroup at request 2 times 5;"
      "slow-disk Produce at record 10 by 50 ms; move-clock Produce at request 3 by -60000 ms;"
      "fail-write Produce of orders at record 7 times 3; fail-sync Produce at request 1");
  ASSERT_EQ(plan.faults().size(), 6u);
  EXPECT_FALSE(plan.faults()[0].needs_broker());
  EXPECT_EQ(plan.faults()[1].times, 5);
  EXPECT_EQ(plan.faults()[2].by_ms, 50);
  EXPECT_EQ(plan.faults()[3].by_ms, -60000);
  for (size_t i = 1; i < 6; ++i) {
    EXPECT_TRUE(plan.faults()[i].needs_broker()) << plan.faults()[i].text;
  }
}

TEST(Faults, FiresAsManyTimesInARowAsItSays) {
  FaultPlan plan = plan_of("error NOT_ENOUGH_REPLICAS Produce of orders at record 3 times 2");
  std::vector<bool> fired;
  for (const char* topic : {"orders", "orders", "payments", "orders", "orders"}) {
    fired.push_back(plan.on_request(Sent(produce(topic, 2), 9)) != nullptr);
  }
  EXPECT_EQ(fired, (std::vector<bool>{false, true, false, true, false}));
}

TEST(Faults, RefusesTheRetriesOfACommitAsWell) {
  FaultPlan plan = plan_of("error REQUEST_TIMED_OUT OffsetCommit of t at offset 5 times 3");
  std::vector<bool> fired;
  for (const int64_t offset : {4, 5, 5, 4, 6, 6}) {
    fired.push_back(plan.on_request(Sent(commit("t", offset), 8)) != nullptr);
  }
  EXPECT_EQ(fired, (std::vector<bool>{false, true, true, false, true, false}));
}

TEST(Faults, RefusesWhatItCannotDo) {
  for (const char* text : {"",
                           "eat Produce at request 1",
                           "lose Producer at request 1",
                           "lose Produce at 3",
                           "lose Produce at request 0",
                           "lose Produce at request 1 soon",
                           "delay Produce at request 1",
                           "error SOMETHING Produce at request 1",
                           "lose Fetch at record 3",
                           "lose Produce at offset 3",
                           "lose OffsetCommit at offset 0",
                           "lose Produce at request 1 for 5 ms",
                           "refuse Produce at request 1 for -5 ms",
                           "delay Produce at request 1 after 5 ms then",
                           "lose Produce at request 1 times 0",
                           "slow-disk Produce at request 1",
                           "slow-disk Produce at request 1 by -5 ms",
                           "lose Produce at request 1 by 5 ms",
                           "move-clock Produce at request 1 by 0 ms",
                           "lose JoinGroup of orders at request 1",
                           "lose Produce at request 1 after 5 ms",
                           "twice Fetch at request 1 after 5 ms",
                           "delay Fetch at request 1 after -5 ms"}) {
    EXPECT_EQ(FaultPlan::parse(text).has_value(), *text == '\0') << text;
  }
}

TEST(Faults, CountsRecordsOfItsTopicAndFiresOnce) {
  FaultPlan plan = plan_of("lose Produce of payments at record 5");
  EXPECT_EQ(plan.on_request(Sent(produce("payments", 4), 9)), nullptr);
  EXPECT_EQ(plan.on_request(Sent(produce("other", 9), 9)), nullptr);
  EXPECT_NE(plan.on_request(Sent(produce("payments", 1), 9)), nullptr);
  EXPECT_EQ(plan.on_request(Sent(produce("payments", 9), 9)), nullptr);
}

TEST(Faults, OneRequestSetsOffOneFault) {
  FaultPlan plan = plan_of("refuse Produce at record 2; lose Produce at record 4");
  const Fault* first = plan.on_request(Sent(produce("t", 10), 9));
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(first->action, FaultAction::Refuse);
  const Fault* second = plan.on_request(Sent(produce("t", 10), 9));
  ASSERT_NE(second, nullptr);
  EXPECT_EQ(second->action, FaultAction::Lose);
}

TEST(Faults, KnowsATopicByTheIdThatMetadataGave) {
  FaultPlan plan = plan_of("lose Produce of payments at request 1");
  const Uuid id{3, 4};
  EXPECT_EQ(plan.on_request(Sent(produce("", 1, id), 13)), nullptr);
  MetadataResponse metadata;
  auto& topic = metadata.topics.emplace_back();
  topic.name = "payments";
  topic.topic_id = id;
  Writer out;
  ASSERT_TRUE(encode_response_frame(12, 7, metadata, out).has_value());
  plan.on_response(ApiKey::Metadata, 12, out.bytes().subspan(frame_size_bytes));
  EXPECT_NE(plan.on_request(Sent(produce("", 1, id), 13)), nullptr);
}

TEST(Faults, FiresAtTheFirstCommitThatReachesAnOffset) {
  FaultPlan plan = plan_of("stall OffsetCommit of orders at offset 5");
  EXPECT_EQ(plan.on_request(Sent(commit("orders", 3), 8)), nullptr);
  EXPECT_EQ(plan.on_request(Sent(commit("orders", 3), 8)), nullptr);
  EXPECT_EQ(plan.on_request(Sent(commit("others", 9), 8)), nullptr);
  EXPECT_NE(plan.on_request(Sent(commit("orders", 6), 8)), nullptr);
}

TEST(Faults, AnswersEveryPartitionWithTheError) {
  const Sent request(produce("payments", 1), 9);
  const auto frame = error_answer(request, ErrorCode::NotEnoughReplicas);
  ASSERT_TRUE(frame.has_value());
  const auto answer =
      decode_response_frame(std::span(*frame).subspan(frame_size_bytes), ApiKey::Produce, 9);
  ASSERT_TRUE(answer.has_value());
  EXPECT_EQ(answer->correlation_id, 7);
  const auto message = decode<ProduceResponse>(answer->body, 9);
  ASSERT_TRUE(message.has_value());
  EXPECT_EQ(message->responses.at(0).partition_responses.at(0).error_code,
            static_cast<int16_t>(ErrorCode::NotEnoughReplicas));
}

TEST(Faults, AMarkSaysWhatOthersAreToDo) {
  FaultPlan plan = plan_of("mark Produce of orders at record 3 then kill node 1");
  EXPECT_EQ(plan.faults()[0].deed, "kill node 1");
  EXPECT_EQ(plan.on_request(Sent(produce("orders", 2), 9)), nullptr);
  const Fault* fired = plan.on_request(Sent(produce("orders", 1), 9));
  ASSERT_NE(fired, nullptr);
  EXPECT_EQ(fired->action, FaultAction::Mark);
  EXPECT_FALSE(FaultPlan::parse("mark Produce at request 1").has_value());
}

TEST(Faults, ARecordedTextThatIsNoFaultStaysReadable) {
  for (const char* text : {"flood Produce", "crash sideways: after Produce a", "error NEW Fetch"}) {
    EXPECT_TRUE(FiredFault(text).is(FaultAction::Unknown)) << text;
    EXPECT_EQ(FiredFault(text).text(), text);
  }
  EXPECT_TRUE(FiredFault("lose Produce").is(FaultAction::Lose)) << "as lab 18 records it";
}

TEST(Faults, MakesUpNoAnswerForWhoWantsNone) {
  ProduceRequest request = produce("payments", 1);
  request.acks = 0;
  EXPECT_FALSE(error_answer(Sent(request, 9), ErrorCode::NotEnoughReplicas).has_value());
}

// Restarts a program until it gets through its cycle, and returns where it crashed.
std::vector<std::string> crashes_of(const std::vector<const Sent*>& cycle) {
  const FaultPlan plan = plan_of("crash reading in writing out");
  ProgramFaults crashes(plan);
  std::vector<std::string> seen;
  for (uint64_t start = 1; seen.size() + 1 == start; ++start) {
    crashes.at_request(start, 0, Sent(InitProducerIdRequest{.transactional_id = "t"}, 1));
    for (const Sent* request : cycle) {
      const auto before = crashes.at_request(start, 1, *request);
      const auto crash = before.empty() ? crashes.at_response(start, 1, nullptr) : before;
      if (!crash.empty()) {
        const FiredFault read(crash.text());
        EXPECT_EQ(read.moment(), crash.moment());
        EXPECT_EQ(read.step(), crash.step());
        seen.push_back(crash.text().substr(read.plan().text.size() + 2));
        break;
      }
    }
  }
  return seen;
}

TEST(Crashes, TheBoundariesAreThoseOfTheProgram) {
  ProduceRequest records = produce("out", 1);
  records.transactional_id = "t";
  const Sent output(records, 7);
  const Sent offset(TxnOffsetCommitRequest{.transactional_id = "t", .topics = {{"in"}}}, 2);
  const Sent end(EndTxnRequest{.transactional_id = "t", .committed = true}, 2);
  const Sent other(produce("other", 1), 7);
  EXPECT_EQ(crashes_of({&output, &other, &offset, &end}),
            (std::vector<std::string>{"before Produce out", "after Produce out",
                                      "before TxnOffsetCommit in", "after TxnOffsetCommit in",
                                      "before EndTxn of Produce out + TxnOffsetCommit in",
                                      "after EndTxn of Produce out + TxnOffsetCommit in"}));
  const auto twice = crashes_of({&output, &end, &offset, &end});
  ASSERT_EQ(twice.size(), 8u);
  EXPECT_EQ(twice[3], "after EndTxn of Produce out");
}

TEST(Crashes, AProgramRunsAheadOfALostRequestButNotOfItsCrash) {
  const FaultPlan plan = plan_of("crash A=b reading in writing out from record 3 of out");
  ProgramFaults crashes(plan);
  for (const int connection : {1, 2, 3, 4}) {
    crashes.on_connection(connection, connection <= 2 ? 100 : 200);
  }
  const Sent output(produce("out", 2), 7);
  const Sent offset(commit("in", 1), 7);
  EXPECT_TRUE(crashes.at_request(1, 0, output).empty());
  EXPECT_EQ(crashes.at_request(1, 1, output).moment(), CrashMoment::Before);
  EXPECT_EQ(crashes.at_request(1, 2, output).moment(), CrashMoment::Dropped);
  EXPECT_TRUE(crashes.at_request(2, 0, offset).empty());
  EXPECT_TRUE(crashes.at_request(3, 0, output).empty());
  EXPECT_EQ(crashes.at_request(4, 0, offset).moment(), CrashMoment::Dropped);
  EXPECT_EQ(crashes.at_response(3, 0, nullptr).moment(), CrashMoment::After);
}

Sent transactional_output() {
  ProduceRequest records = produce("out", 1);
  records.transactional_id = "t";
  return Sent(records, 7);
}

TEST(Rejections, EachStepFailsOnceAndAgainIfACrashUndoesIt) {
  const FaultPlan plan = plan_of("reject reading in writing out after 5 ms; crash reading in");
  ProgramFaults faults(plan);
  const Sent output = transactional_output();
  const Sent offset(commit("in", 1), 7);
  EXPECT_FALSE(faults.rejection_of(1, Sent(produce("other", 1), 7)));
  const Rejection first = faults.rejection_of(1, output).value();
  EXPECT_EQ(FiredFault(*first.fault, CrashMoment::None, first.step).text(),
            "reject reading in writing out after 5 ms: Produce out");
  EXPECT_FALSE(faults.rejection_of(1, output));
  EXPECT_FALSE(faults.rejection_of(2, output));
  EXPECT_TRUE(faults.at_request(1, 0, offset).is_crash());
  EXPECT_FALSE(faults.rejection_of(1, output));
  EXPECT_TRUE(faults.rejection_of(2, output));
  EXPECT_EQ(faults.rejection_of(2, offset).value().step, "OffsetCommit in");
}

TEST(Rejections, ACopyOfAStoredValueIsNotRejected) {
  const FaultPlan plan = plan_of("reject writing out from record 2 of out");
  ProgramFaults faults(plan);
  const auto is_rejected = [&](std::string_view value) {
    BatchBuilder builder;
    builder.add(0, std::nullopt, bytes_of(value));
    const Bytes batch = builder.build();
    const Sent sent(ProduceRequest{.topic_data = {{.name = "out",
                                                   .partition_data = {{0, Records::of(batch)}}}}},
                    7);
    faults.at_request(1, 0, sent);
    return faults.rejection_of(1, sent).has_value();
  };
  EXPECT_FALSE(is_rejected("a"));
  EXPECT_FALSE(is_rejected("a"));
  EXPECT_TRUE(is_rejected("b"));
}

TEST(Rejections, ACopyIsNotRejectedInOnePartitionEither) {
  const FaultPlan plan = plan_of(
      "reject writing other; error POLICY_VIOLATION Produce of out at request 2 in one partition");
  ProgramFaults faults(plan);
  const auto is_rejected = [&](std::string_view value) {
    BatchBuilder builder;
    builder.add(0, std::nullopt, bytes_of(value));
    const Bytes batch = builder.build();
    const Sent sent(ProduceRequest{.topic_data = {{.name = "out",
                                                   .partition_data = {{0, Records::of(batch)}}}}},
                    7);
    return faults.rejection_of(1, sent).has_value();
  };
  EXPECT_FALSE(is_rejected("a"));
  EXPECT_FALSE(is_rejected("a"));
  EXPECT_TRUE(is_rejected("b"));
}

TEST(Rejections, TimesCountsTheTriesOfOneStart) {
  const FaultPlan plan = plan_of("reject writing out times 2");
  ProgramFaults faults(plan);
  const Sent output = transactional_output();
  EXPECT_FALSE(faults.rejection_of(1, output).value().is_retry);
  EXPECT_FALSE(faults.rejection_of(2, output));
  EXPECT_TRUE(faults.rejection_of(1, output).value().is_retry);
  EXPECT_FALSE(faults.rejection_of(1, output));
  EXPECT_FALSE(FaultPlan::parse("reject after 5 ms"));
}

TEST(Rejections, TriesContinueAfterAnotherProgramHasStoredTheValue) {
  const FaultPlan plan = plan_of("reject writing out times 2");
  ProgramFaults faults(plan);
  const Sent output(produce("out", 1), 7);
  EXPECT_TRUE(faults.rejection_of(1, output));
  EXPECT_FALSE(faults.rejection_of(2, output));
  EXPECT_TRUE(faults.rejection_of(1, output));
  EXPECT_FALSE(faults.rejection_of(1, output));
}

TEST(Rejections, TriesSurviveANewProducerButNotANewMemberWithTransactions) {
  const FaultPlan plan = plan_of("reject writing out times 12");
  ProgramFaults faults(plan);
  const Sent output = transactional_output();
  const Sent new_member(JoinGroupRequest{}, 5);
  EXPECT_TRUE(faults.rejection_of(1, output));
  EXPECT_FALSE(faults.rejection_of(1, new_member));
  EXPECT_FALSE(faults.rejection_of(1, Sent(InitProducerIdRequest{.transactional_id = "next"}, 4)));
  EXPECT_FALSE(faults.rejection_of(1, Sent(JoinGroupRequest{.member_id = "old"}, 5)));
  EXPECT_TRUE(faults.rejection_of(1, output));
  EXPECT_FALSE(faults.rejection_of(1, new_member));
  EXPECT_FALSE(faults.rejection_of(1, output));
}

TEST(Crashes, OnlyTheFirstAnswerWithRecordsIsADelivery) {
  const FaultPlan plan = plan_of("crash reading in");
  ProgramFaults crashes(plan);
  const auto fetch = [&](uint64_t connection, const Records& records, int32_t replica = -1) {
    FetchResponse response{.responses = {{.topic = "in", .partitions = {{.records = records}}}}};
    Writer answer;
    EXPECT_TRUE(encode_response_frame(11, 7, response, answer).has_value());
    crashes.at_request(connection, 0, Sent(FetchRequest{.replica_id = replica}, 11));
    return crashes.at_response(connection, 0, &answer);
  };
  const Records one = produce("in", 1).topic_data[0].partition_data[0].records;
  EXPECT_TRUE(fetch(1, {}).empty());
  EXPECT_TRUE(fetch(3, one, 2).empty()) << "a follower is no program";
  EXPECT_TRUE(fetch(1, one).is_at_delivery());
  EXPECT_TRUE(fetch(2, one).empty());
}

TEST(Crashes, AStarIsEachTopicThatTheFaultDoesNotName) {
  const FaultPlan plan = plan_of("crash reading in writing *");
  ProgramFaults crashes(plan);
  EXPECT_TRUE(crashes.at_request(1, 0, Sent(produce("in", 1), 7)).empty());
  EXPECT_EQ(crashes.at_request(1, 1, Sent(produce("own", 1), 7)).step(), "Produce own");
}

class Holds : public testing::Test {
 protected:
  template <class Request, class Response>
  DeliveryHold::Delay exchange(int32_t program, const Request& request, const Response& response, int16_t version) {
    Writer answer;
    EXPECT_TRUE(encode_response_frame(version, 7, response, answer).has_value());
    hold_.on_request({1, ++sequence_}, Sent(request, version));
    return hold_.on_response({1, sequence_}, program, answer);
  }
  DeliveryHold::Delay fetch(const std::string& topic, int records) {
    const Records batch = records > 0 ? produce(topic, records).topic_data[0].partition_data[0].records : Records{};
    return exchange(1, FetchRequest{}, FetchResponse{.responses = {{.topic = topic, .partitions = {{.records = batch}}}}}, 11);
  }
  int64_t heartbeat(int32_t program, ErrorCode error) {
    return exchange(program, HeartbeatRequest{}, HeartbeatResponse{.error_code = static_cast<int16_t>(error)}, 3).ms;
  }

  const FaultPlan plan_ = plan_of("hold reading in then rebalance");
  DeliveryHold hold_{plan_};
  uint64_t sequence_ = 0;
};

TEST_F(Holds, TheRecordsLeaveJustBeforeTheirProgramHearsOfTheRebalance) {
  EXPECT_FALSE(fetch("in", 0).fired);
  EXPECT_FALSE(fetch("other", 1).fired);
  EXPECT_TRUE(fetch("in", 1).fired);
  const DeliveryHold::Place held = {1, sequence_};
  EXPECT_EQ(heartbeat(1, ErrorCode::None), 0);
  EXPECT_EQ(heartbeat(2, ErrorCode::RebalanceInProgress), 0);
  EXPECT_TRUE(hold_.goes_on(held));
  EXPECT_EQ(heartbeat(1, ErrorCode::RebalanceInProgress), 150);
  EXPECT_FALSE(hold_.goes_on(held));
  EXPECT_FALSE(fetch("in", 1).fired);
}

TEST_F(Holds, WithoutARebalanceTheRecordsWaitSixSeconds) {
  int64_t waited_ms = fetch("in", 1).ms;
  while (hold_.goes_on({1, sequence_})) {
    waited_ms += DeliveryHold::check_interval_ms;
  }
  EXPECT_EQ(waited_ms, 6000);
}

TEST(Crashes, APlanNeedsItsTopics) {
  for (const char* text :
       {"crash", "crash A=b", "crash reading a from record 2", "crash reading a at request 1", "hold",
        "hold reading a then", "hold reading a after 5 ms"}) {
    EXPECT_FALSE(FaultPlan::parse(text).has_value()) << text;
  }
}

}  // namespace
}  // namespace kafka
