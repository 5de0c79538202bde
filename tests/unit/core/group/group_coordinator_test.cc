// What holds at the door of the coordinator: versions, limits, errors of a log turned into errors
// of a coordinator. How groups behave is told by transcripts/.
#include <gtest/gtest.h>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/limits.h"

namespace kafka::test {
namespace {

class GroupDoor : public testing::Test {
 protected:
  GroupDoor() {
    coordinator.set_partition_count(1);
    GroupOutput none;
    coordinator.begin_loading(0, 5, none);
    coordinator.finish_loading(0, 0);
  }

  ReplyTo in_version(int16_t version) { return {1, ++sequence, 0, version, 0}; }

  static JoinGroupRequest join_request(std::string group = "g") {
    JoinGroupRequest request;
    request.group_id = std::move(group);
    request.session_timeout_ms = 10'000;
    request.rebalance_timeout_ms = 10'000;
    request.protocol_type = "consumer";
    request.protocols = {{"range", {0, 0, 0, 0, 0, 0}}};
    return request;
  }

  // Everything that is appended is durable at once.
  std::vector<GroupReply> settle(GroupOutput output) {
    std::vector<GroupReply> replies;
    while (true) {
      std::ranges::move(output.replies, std::back_inserter(replies));
      if (output.appends.empty()) {
        return replies;
      }
      GroupOutput next;
      for (const GroupAppend& append : output.appends) {
        coordinator.appended(append, append_result, TimeMs{now_ms, now_ms}, next);
      }
      output = std::move(next);
    }
  }
  JoinGroupResponse join(JoinGroupRequest request, int16_t version = 9) {
    const auto replies = settle(
        coordinator.join(std::move(request), {"c", "/1.2.3.4"}, in_version(version), TimeMs{}));
    return replies.empty() ? JoinGroupResponse{}
                           : std::get<JoinGroupResponse>(replies.front().response);
  }
  static ErrorCode error_of(const auto& response) {
    return static_cast<ErrorCode>(response.error_code);
  }

  SeededRandom random{7};
  GroupCoordinator coordinator{GroupSettings{}, random};
  ErrorCode append_result = ErrorCode::None;
  uint64_t sequence = 0;
  int64_t now_ms = 0;
  TimeMs next_ms() {
    ++now_ms;
    return {now_ms, now_ms};
  }
};

TEST_F(GroupDoor, MemberIdsAreAClientIdAndAUuidOfVersion4) {
  const std::string id = join(join_request()).member_id;
  ASSERT_EQ(id.size(), 2 + 36U) << id;
  EXPECT_EQ(id.substr(0, 2), "c-");
  EXPECT_EQ(id[2 + 14], '4');
  EXPECT_NE(std::string("89ab").find(id[2 + 19]), std::string::npos) << id;
}

TEST_F(GroupDoor, ProtocolNameIsNullFromVersion7On) {
  JoinGroupRequest request = join_request();
  request.session_timeout_ms = 1;
  EXPECT_EQ(join(request, 6).protocol_name, "");
  EXPECT_EQ(join(request, 7).protocol_name, std::nullopt);
  for (int16_t version = 0; version <= 9; ++version) {
    const JoinGroupResponse response = join(request, version);
    EXPECT_EQ(error_of(response), ErrorCode::InvalidSessionTimeout);
    EXPECT_TRUE(encode(response, version).has_value()) << version;
  }
}

TEST_F(GroupDoor, BeforeVersion4NoMemberIdIsNeeded) {
  EXPECT_EQ(error_of(join(join_request("new"), 4)), ErrorCode::MemberIdRequired);
  EXPECT_TRUE(settle(coordinator.join(join_request("old"), {}, in_version(3), TimeMs{})).empty());
  EXPECT_EQ(coordinator.describe("old", 0).members.size(), 1U);
}

TEST_F(GroupDoor, BeforeVersion1TheSessionTimeoutIsTheRebalanceTimeout) {
  JoinGroupRequest request = join_request();
  request.rebalance_timeout_ms = -1;
  settle(coordinator.join(request, {}, in_version(0), TimeMs{}));
  const auto& member = coordinator.shard(0)->find("g")->classic()->members().all().begin()->second;
  EXPECT_EQ(member.rebalance_timeout_ms, 10'000);
}

TEST_F(GroupDoor, BeforeVersion3OneMemberLeavesAndItsErrorIsTheAnswer) {
  LeaveGroupRequest request;
  request.group_id = "nobody";
  request.member_id = "m";
  const auto replies = settle(coordinator.leave(request, in_version(2), TimeMs{}));
  const auto& response = std::get<LeaveGroupResponse>(replies.at(0).response);
  EXPECT_EQ(error_of(response), ErrorCode::UnknownMemberId);
  EXPECT_TRUE(response.members.empty());
}

TEST_F(GroupDoor, SyncGroupVersion5DemandsProtocolTypeAndName) {
  SyncGroupRequest request;
  request.group_id = "g";
  const auto replies = settle(coordinator.sync(request, in_version(5), TimeMs{}));
  EXPECT_EQ(error_of(std::get<SyncGroupResponse>(replies.at(0).response)),
            ErrorCode::InconsistentGroupProtocol);
}

TEST_F(GroupDoor, AProtocolThatIsOfferedTwiceCountsOnce) {
  JoinGroupRequest request = join_request();
  request.protocols.push_back({"range", {1, 2, 3}});
  settle(coordinator.join(request, {}, in_version(3), TimeMs{}));
  const auto& member = coordinator.shard(0)->find("g")->classic()->members().all().begin()->second;
  ASSERT_EQ(member.protocols.size(), 1U);
  EXPECT_EQ(member.protocols[0].metadata.size(), 6U);
}

TEST_F(GroupDoor, OtherPartitionsHaveOtherCoordinators) {
  coordinator.set_partition_count(50);
  EXPECT_EQ(error_of(join(join_request("group"))), ErrorCode::NotCoordinator);
  coordinator.set_partition_count(0);  // __consumer_offsets does not exist
  EXPECT_EQ(error_of(join(join_request("group"))), ErrorCode::NotCoordinator);
}

TEST_F(GroupDoor, WhileLoadingOnlyHeartbeatsAreAnsweredWell) {
  GroupOutput none;
  coordinator.begin_loading(0, 6, none);
  EXPECT_EQ(error_of(join(join_request())), ErrorCode::CoordinatorLoadInProgress);
  EXPECT_EQ(coordinator.heartbeat({.group_id = "g"}, {}), ErrorCode::None);
  EXPECT_EQ(error_of(coordinator.list({})), ErrorCode::CoordinatorLoadInProgress);
  EXPECT_EQ(error_of(coordinator.describe("g", 5)), ErrorCode::CoordinatorLoadInProgress);
  coordinator.finish_loading(0, 0);
  EXPECT_EQ(error_of(join(join_request())), ErrorCode::MemberIdRequired);
}

TEST_F(GroupDoor, WhileLoadingASyncGroupIsToldToRejoin) {
  GroupOutput none;
  coordinator.begin_loading(0, 6, none);
  const GroupOutput output = coordinator.sync({.group_id = "g"}, in_version(4), TimeMs{});
  EXPECT_EQ(std::get<SyncGroupResponse>(output.replies.at(0).response).error_code,
            static_cast<int16_t>(ErrorCode::RebalanceInProgress));
}

TEST_F(GroupDoor, ASessionBeginsWhenTheLoadingEnds) {
  GroupMetadataValue stored{.protocol_type = "consumer", .generation = 1};
  stored.members.push_back({.member_id = "m", .session_timeout = 10'000});
  GroupOutput none;
  coordinator.begin_loading(0, 6, none).apply(MetadataOfGroup{{"g"}, stored}, TimeMs{}, {});
  coordinator.finish_loading(0, 60'000);
  coordinator.advance({69'000, 69'000}, none);
  EXPECT_EQ(coordinator.describe("g", 5).members.size(), 1U);
  coordinator.advance({71'000, 71'000}, none);
  EXPECT_EQ(coordinator.describe("g", 5).members.size(), 0U);
}

TEST_F(GroupDoor, AppendsCarryTheEpochOfTheirLeadership) {
  const GroupOutput output = coordinator.join(join_request(), {}, in_version(9), TimeMs{});
  ASSERT_EQ(output.appends.size(), 1U);
  EXPECT_EQ(output.appends[0].leader_epoch, 5);
  EXPECT_EQ(output.appends[0].partition, 0);
}

TEST_F(GroupDoor, AnAppendOfAnOlderLeadershipIsForgotten) {
  const GroupOutput before = coordinator.join(join_request(), {}, in_version(9), TimeMs{});
  GroupOutput after;
  coordinator.begin_loading(0, 6, after);
  coordinator.finish_loading(0, 0);
  coordinator.appended(before.appends.at(0), ErrorCode::None, TimeMs{}, after);
  EXPECT_TRUE(after.replies.empty());
  EXPECT_TRUE(after.appends.empty());
}

TEST_F(GroupDoor, ErrorsOfALogBecomeErrorsOfACoordinator) {
  const auto commit_with = [&](ErrorCode failure) {
    append_result = failure;
    OffsetCommitRequest request;
    request.group_id = "g";
    request.topics = {{"t", {}, {{0, 1}}}};
    const auto replies = settle(coordinator.commit_offsets(request, {}, {in_version(9)}, TimeMs{}));
    const auto& response = std::get<OffsetCommitResponse>(replies.at(0).response);
    return static_cast<ErrorCode>(response.topics.at(0).partitions.at(0).error_code);
  };
  EXPECT_EQ(commit_with(ErrorCode::NotEnoughReplicas), ErrorCode::CoordinatorNotAvailable);
  EXPECT_EQ(commit_with(ErrorCode::RequestTimedOut), ErrorCode::CoordinatorNotAvailable);
  EXPECT_EQ(commit_with(ErrorCode::NotLeaderOrFollower), ErrorCode::NotCoordinator);
  EXPECT_EQ(commit_with(ErrorCode::KafkaStorageError), ErrorCode::NotCoordinator);
  EXPECT_EQ(commit_with(ErrorCode::MessageTooLarge), ErrorCode::InvalidCommitOffsetSize);
  EXPECT_EQ(commit_with(ErrorCode::RecordListTooLarge), ErrorCode::InvalidCommitOffsetSize);
  EXPECT_EQ(commit_with(ErrorCode::None), ErrorCode::None);
}

TEST_F(GroupDoor, LongNamesAreRefused) {
  JoinGroupRequest request = join_request(std::string(name_bytes_max + 1, 'g'));
  EXPECT_EQ(error_of(join(request)), ErrorCode::InvalidGroupId);
  request = join_request();
  request.group_instance_id = std::string(name_bytes_max + 1, 'i');
  EXPECT_EQ(error_of(join(request)), ErrorCode::InvalidRequest);
  request = join_request();
  request.protocols.assign(protocols_per_member_max + 1, {});
  for (size_t i = 0; i < request.protocols.size(); ++i) {
    request.protocols[i].name = std::to_string(i);
  }
  EXPECT_EQ(error_of(join(request)), ErrorCode::InvalidRequest);
}

TEST_F(GroupDoor, AFloodOfMembershipDataIsRefusedAndLeavesNoTrace) {
  JoinGroupRequest request = join_request();
  request.protocols[0].metadata.resize(24 << 20);
  int accepted = 0;
  for (int i = 0; i < 8; ++i) {
    request.group_id = "g" + std::to_string(i);
    const auto replies = settle(coordinator.join(request, {}, in_version(3), TimeMs{}));
    accepted += replies.empty() ? 1 : 0;  // parked
  }
  EXPECT_EQ(accepted, 2);
  EXPECT_LE(coordinator.limit().total_bytes(), groups_bytes_max);
  EXPECT_EQ(coordinator.ledger().groups, 2U);
  GroupOutput none;
  coordinator.unload(0, none);
  EXPECT_EQ(none.replies.size(), 2U);  // all that waited are told
  EXPECT_EQ(coordinator.limit().total_bytes(), 0U);
  EXPECT_EQ(coordinator.ledger().groups, 0U);
}

// Groups that only keep offsets, each ten with this much metadata.
struct FullCoordinator : GroupDoor {
  FullCoordinator() {
    coordinator.set_connected([this](uint64_t id) { return id != 0 && id != gone; });
  }
  ErrorCode commit(const std::string& group, uint64_t connection, const std::string& host,
                   size_t metadata_bytes = 4'000) {
    OffsetCommitRequest request;
    request.group_id = group;
    request.topics = {{"t", {}, {}}};
    for (int32_t i = 0; i < 10; ++i) {
      request.topics[0].partitions.push_back({i, 1, -1, std::string(metadata_bytes, 'm')});
    }
    const auto replies = settle(coordinator.commit_offsets(
        request, {}, {{connection, ++sequence, 0, 9, 0}, {host, connection}}, next_ms()));
    const auto& response = std::get<OffsetCommitResponse>(replies.at(0).response);
    return static_cast<ErrorCode>(response.topics.at(0).partitions.at(0).error_code);
  }
  size_t fill(uint64_t connection, const std::string& host) {
    size_t made = 0;
    while (commit("flood-" + std::to_string(made), connection, host) == ErrorCode::None) {
      ++made;
    }
    return made;
  }
  bool exists(const std::string& group) { return coordinator.shard(0)->find(group) != nullptr; }
  // The coordinator loads so many groups of the size that commit() makes.
  void load(size_t groups) {
    GroupOutput none;
    GroupShard& shard = coordinator.begin_loading(0, 6, none);
    for (size_t group = 0; group < groups; ++group) {
      for (int32_t i = 0; i < 10; ++i) {
        shard.apply(OffsetRecord{{"loaded-" + std::to_string(group), "t", i},
                                 {{.metadata = std::string(4'000, 'm')}}},
                    {}, {});
      }
    }
    coordinator.finish_loading(0, 0);
  }

  uint64_t gone = 0;
};

TEST_F(FullCoordinator, WhoFillsItIsRefusedAndOthersAreNot) {
  ASSERT_EQ(commit("before", 5, "/10.0.0.1"), ErrorCode::None);
  const size_t made = fill(7, "/10.0.0.1");
  EXPECT_GT(made, 1'000U);
  EXPECT_LE(coordinator.limit().total_bytes(), groups_bytes_max);
  EXPECT_EQ(commit("elsewhere", 8, "/10.0.0.2"), ErrorCode::None);
  EXPECT_EQ(commit("beside it", 9, "/10.0.0.1"), ErrorCode::None);
  EXPECT_TRUE(exists("before"));
  EXPECT_EQ(coordinator.ledger().groups, made + 3);
  EXPECT_TRUE(coordinator.limit().take_warning());
}

TEST_F(FullCoordinator, LoadedGroupsAboveTheLimitStayAndStopNobody) {
  load(4'000);
  ASSERT_GT(coordinator.limit().total_bytes(), 2 * groups_bytes_max);
  EXPECT_EQ(commit("loaded-0", 5, "/10.0.0.1", 4'050), ErrorCode::None);
  EXPECT_EQ(commit("new", 5, "/10.0.0.1"), ErrorCode::None);
  const size_t made = fill(7, "/10.0.0.1");
  EXPECT_LT(made * 40'000, groups_bytes_max / 8);
  EXPECT_EQ(commit("after the flood", 8, "/10.0.0.1"), ErrorCode::None);
  EXPECT_EQ(coordinator.shard(0)->offsets().size(), 10 * (4'000 + made + 2));
}

TEST_F(FullCoordinator, TheLargestClientLosesNothingToAFlood) {
  for (int i = 0; i < 1'000; ++i) {
    ASSERT_EQ(commit("mirror-" + std::to_string(i), 5, "/10.0.0.1"), ErrorCode::None);
  }
  gone = 5;
  const size_t made = fill(7, "/10.0.0.2");
  EXPECT_EQ(commit("new", 8, "/10.0.0.3"), ErrorCode::None);
  EXPECT_EQ(coordinator.shard(0)->offsets().size(), 10 * (1'000 + made + 1));
}

TEST_F(FullCoordinator, AFloodThatReconnectsIsBoundedAndLeavesRoom) {
  uint64_t connection = 10;
  size_t groups = 0;
  for (int refusals = 0; refusals < 200;) {
    if (commit(std::to_string(groups++), connection, "/10.0.0.1") != ErrorCode::None) {
      ++refusals;
      ++connection;
    }
  }
  EXPECT_LE(coordinator.limit().total_bytes(), groups_bytes_max / 2 * 3);
  EXPECT_EQ(commit("small, beside it", 5, "/10.0.0.1", 0), ErrorCode::None);
  EXPECT_EQ(commit("elsewhere", 6, "/10.0.0.2"), ErrorCode::None);
}

TEST_F(FullCoordinator, AMemberOfTheFloodingClientMayRejoin) {
  JoinGroupRequest request = join_request();
  const auto send = [&] {
    return settle(coordinator.join(request, {"c", "/h"}, {7, 1, 0, 3}, {}));
  };
  send();
  request.member_id = coordinator.describe("g", 5).members.at(0).member_id;
  fill(7, "/h");
  const auto replies = send();  // It answers only the first JoinGroup, which this one replaces.
  ASSERT_EQ(replies.size(), 1U);
  EXPECT_EQ(error_of(std::get<JoinGroupResponse>(replies[0].response)),
            ErrorCode::RebalanceInProgress);
}

TEST_F(FullCoordinator, OffsetsThatAreThereAreCommittedAnewByAnybody) {
  fill(7, "/10.0.0.1");
  EXPECT_EQ(commit("flood-0", 7, "/10.0.0.1"), ErrorCode::None);
}

TEST_F(FullCoordinator, EmptyGroupsThatWereLeftBehindGoFirst) {
  settle(
      coordinator.join(join_request("left behind"), {"c", "/10.0.0.1"}, {3, 1, 0, 9, 0}, TimeMs{}));
  ASSERT_TRUE(exists("left behind"));
  gone = 3;
  const size_t made = fill(7, "/10.0.0.1");
  EXPECT_FALSE(exists("left behind"));
  EXPECT_TRUE(exists("flood-" + std::to_string(made - 1)));
}

TEST_F(GroupDoor, PendingMembersAreBounded) {
  for (size_t i = 0; i < pending_members_per_group_max; ++i) {
    ASSERT_EQ(error_of(join(join_request())), ErrorCode::MemberIdRequired);
  }
  EXPECT_EQ(error_of(join(join_request())), ErrorCode::GroupMaxSizeReached);
}

}  // namespace
}  // namespace kafka::test
