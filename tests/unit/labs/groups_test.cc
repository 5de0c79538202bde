// Lab 10 on histories made by hand: who was put out and who left,
// and what a verdict says of commits.
#include "labs/10_groups/packing.h"
#include "labs/grader/model/murmur2.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

constexpr auto unknown_member = static_cast<int16_t>(kafka::ErrorCode::UnknownMemberId);

class Groups : public HandMadeHistory {
 protected:
  Groups() : HandMadeHistory("10") {}

  Exchange& join(const std::string& member, int32_t session_ms, int16_t error = 0) {
    kafka::JoinGroupRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.session_timeout_ms = session_ms;
    request.rebalance_timeout_ms = 300'000;
    kafka::JoinGroupResponse response;
    response.error_code = error;
    return add("packer-1", request, response, 5);
  }

  void leave(const std::string& member) {
    kafka::LeaveGroupRequest request;
    request.group_id = "g";
    request.member_id = member;
    add("packer-1", request, kafka::LeaveGroupResponse{}, 1);
  }

  void heartbeat(const std::string& member, int16_t error) {
    kafka::HeartbeatRequest request;
    request.group_id = "g";
    request.member_id = member;
    kafka::HeartbeatResponse response;
    response.error_code = error;
    add("packer-1", request, response, 3);
  }

  // With the consumer protocol (KIP-848). Epoch 0 joins, -1 leaves.
  void beat(const std::string& client, int32_t epoch,
            kafka::ErrorCode error = kafka::ErrorCode::None) {
    kafka::ConsumerGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = "id of " + client;
    request.member_epoch = epoch;
    request.rebalance_timeout_ms = epoch == 0 ? 2'000 : -1;
    kafka::ConsumerGroupHeartbeatResponse response;
    response.error_code = static_cast<int16_t>(error);
    response.member_id = request.member_id;
    response.member_epoch = epoch == 0 ? 1 : epoch;
    add(client, request, response, 1);
  }

  std::string first_parcel() const {
    const std::string& line = history_.run.list("parcels").front();
    return line.substr(line.find(':') + 1);
  }

  Parcel slow_parcel() const {
    return std::ranges::max(parcels_of(history_.run), {},
                            [](const Parcel& one) { return takes_ms(one.value); });
  }

  // The answer has the whole batch, also the records before `offset`.
  void fetch(const std::string& client, int32_t partition, int64_t offset = 0) {
    kafka::FetchRequest request;
    request.topics.push_back(
        {.topic = "parcels", .partitions = {{.partition = partition, .fetch_offset = offset}}});
    kafka::FetchResponse response;
    auto& topic = response.responses.emplace_back();
    topic.topic = "parcels";
    auto& part = topic.partitions.emplace_back();
    part.partition_index = partition;
    kafka::BatchBuilder builder;
    for (int i = 0; i < 22; ++i) {
      builder.add(1000, std::nullopt, kafka::bytes_of("parcel"));
    }
    part.records = kafka::Records::of(builder.build());
    add(client, request, response, 11);
  }
};

TEST_F(Groups, MembersOfTheConsumerProtocolAreMembers) {
  beat("packer-1", 0);
  EXPECT_NE(found_by("10.1").saw.english().find("packer-2"), std::string::npos)
      << found_by("10.1").saw.english();
  beat("packer-2", 0);
  beat("packer-3", 0);
  beat("packer-1", 1);
  produce("packer-1", "packed", {slow_parcel().value});
  EXPECT_EQ(found_by("10.1").outcome, Outcome::Pass);
  EXPECT_EQ(found_by("10.2").outcome, Outcome::Pass);
  EXPECT_EQ(found_by("10.4").outcome, Outcome::Pass);
  beat("packer-1", -1);
  EXPECT_EQ(found_by("10.4").outcome, Outcome::Pass) << "its work is done";
  beat("packer-1", 0);
  const Finding finding = found_by("10.4");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("its max.poll.interval.ms is 2000 ms"), std::string::npos)
      << finding.saw.english();
}

TEST_F(Groups, AMemberOfTheConsumerProtocolThatDiedIsNotCounted) {
  for (const char* client : {"a", "b", "c", "d"}) {
    beat(client, 0);
  }
  EXPECT_EQ(found_by("10.3").outcome, Outcome::Pass);
  now_us_ += 10'000'000;  // their sessions are over
  beat("e", 0);
  EXPECT_EQ(found_by("10.3").outcome, Outcome::Pass);
  for (const char* client : {"a", "b", "c", "d"}) {
    beat(client, 0);
  }
  EXPECT_EQ(found_by("10.3").outcome, Outcome::Fail);
}

TEST_F(Groups, AMemberOfTheConsumerProtocolThatIsFencedWasSilent) {
  beat("packer-1", 0);
  beat("packer-1", 1, kafka::ErrorCode::UnknownMemberId);
  const Finding finding = found_by("10.4");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("UNKNOWN_MEMBER_ID"), std::string::npos)
      << finding.saw.english();
}

// The JoinGroup of a member that leaves while it waits is answered so.
TEST_F(Groups, WhoLeavesWhileItJoinsIsNotPutOut) {
  produce("packer-1", "packed", {slow_parcel().value});
  join("member", 3000, unknown_member);
  leave("member");
  history_.exchanges[1].response_time_us = now_us_;
  EXPECT_EQ(found_by("10.4").outcome, Outcome::Pass);
}

TEST_F(Groups, WhoseHeartbeatsAreRareIsToldOfHeartbeats) {
  join("member", 500);
  heartbeat("member", unknown_member);
  const Finding finding = found_by("10.4");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("session.timeout.ms = 500"), std::string::npos)
      << finding.saw.english();
  EXPECT_NE(finding.advice.english().find("heartbeat.interval.ms"), std::string::npos)
      << finding.advice.english();
}

TEST_F(Groups, ACommitThatPassesAParcelWhichWasNeverPackedIsNamed) {
  const std::string& first = history_.run.list("parcels").front();
  commit("packer-2", "parcels", partition_of(first.substr(0, first.find(':')), 4), 5);
  const Finding finding = found_by("10.5");
  EXPECT_EQ(finding.outcome, Outcome::Fail);
  EXPECT_NE(finding.saw.english().find("OffsetCommit 5"), std::string::npos)
      << finding.saw.english();
}

TEST_F(Groups, ACommitThatWasRefusedIsNamedUntilAnotherIsDone) {
  join("member", 3000);
  const auto end_of = [&](int32_t partition) {
    return std::ranges::count(parcels_of(history_.run), partition, &Parcel::partition);
  };
  for (int32_t partition = 1; partition < 4; ++partition) {
    commit("packer-1", "parcels", partition, end_of(partition));
  }
  commit("packer-1", "parcels", 0, end_of(0), kafka::ErrorCode::RebalanceInProgress);
  EXPECT_NE(found_by("10.6").saw.english().find("REBALANCE_IN_PROGRESS"), std::string::npos);
  commit("packer-3", "parcels", 0, end_of(0));
  EXPECT_EQ(found_by("10.6").outcome, Outcome::Pass);
  commit("packer-1", "parcels", 0, end_of(0), kafka::ErrorCode::RebalanceInProgress);
  EXPECT_EQ(found_by("10.6").outcome, Outcome::Pass);
}

TEST_F(Groups, AParcelTakesItsTimeBetweenFetchAndProduce) {
  produce("packer-1", "packed", {first_parcel()});
  EXPECT_NE(found_by("10.7").saw.english().find("had not sent it"), std::string::npos);
  history_.exchanges.clear();

  fetch("packer-1", parcels_of(history_.run)[0].partition);
  produce("packer-1", "packed", {first_parcel()});
  const Finding hasty = found_by("10.7");
  EXPECT_EQ(hasty.outcome, Outcome::Fail);
  EXPECT_NE(hasty.saw.english().find("0 ms after it got it"), std::string::npos)
      << hasty.saw.english();
  history_.exchanges.back().time_us += 5'000'000;
  EXPECT_EQ(found_by("10.7").outcome, Outcome::Pass);
}

TEST_F(Groups, AParcelsTimeStartsAgainWhenItComesBackFromAnotherPacker) {
  const Parcel slow = slow_parcel();
  fetch("packer-1", slow.partition);
  fetch("packer-2", slow.partition);
  now_us_ += 5'000'000;
  fetch("packer-1", slow.partition);
  produce("packer-1", "packed", {slow.value});
  EXPECT_EQ(found_by("10.7").outcome, Outcome::Fail);
  history_.exchanges.back().time_us += 5'000'000;
  EXPECT_EQ(found_by("10.7").outcome, Outcome::Pass);
}

TEST_F(Groups, AParcelThatIsBeingPackedKeepsItsTimeThroughRebalances) {
  for (const Parcel& parcel : {slow_parcel(), parcels_of(history_.run)[0]}) {
    fetch("packer-1", parcel.partition, parcel.offset);
    fetch("packer-2", parcel.partition, parcel.offset);
    now_us_ += 5'000'000;
    fetch("packer-1", parcel.partition, parcel.offset);
    produce("packer-1", "packed", {parcel.value});
    EXPECT_EQ(found_by("10.7").outcome, Outcome::Pass);
  }
}

TEST_F(Groups, APackerThatFetchedAheadMayBeginAtALaterDeliveryOfTheParcel) {
  const Parcel slow = slow_parcel();
  fetch("packer-1", slow.partition, slow.offset - 1);
  fetch("packer-1", slow.partition, slow.offset);  // another packer has committed the one before
  fetch("packer-2", slow.partition, slow.offset);
  now_us_ += 5'000'000;
  fetch("packer-1", slow.partition, slow.offset);
  produce("packer-1", "packed", {slow.value});
  EXPECT_EQ(found_by("10.7").outcome, Outcome::Pass);
}

}  // namespace
}  // namespace kraftlab
