// The quorum of one: epochs, the first record, the high watermark, no message. And what a node
// believes of its own past.
#include "broker/core/raft/raft.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace kafka {
namespace {

constexpr Uuid directory{1, 2};

VoterSet voters(std::vector<int32_t> ids, Uuid directory_id = {}) {
  VoterSet set;
  for (const int32_t id : ids) {
    Voter voter;
    voter.id = id;
    voter.directory_id = directory_id;
    voter.endpoints = {{"CONTROLLER", "n" + std::to_string(id), 9093}};
    set.emplace(id, voter);
  }
  return set;
}

LogHistory history(int64_t count, int32_t epoch, LogHistory::Voters base) {
  LogHistory log;
  log.set_base_voters(std::move(base));
  if (count > 0) {
    log.append(count, epoch);
  }
  return log;
}

class RaftTest : public ::testing::Test {
 protected:
  Raft make(LogHistory log, const std::optional<QuorumState>& saved = {}) {
    auto raft = Raft::create(config_, random_, saved, std::move(log));
    EXPECT_TRUE(raft) << raft.error().message;
    return std::move(*raft);
  }
  Raft alone(int64_t count = 0, int32_t epoch = 0, int16_t kraft_version = 0) {
    return make(history(count, epoch,
                        {-1, kraft_version, voters({1}, kraft_version > 0 ? directory : Uuid{})}));
  }
  std::string refusal(VoterSet set, int16_t kraft_version = 0) {
    auto raft =
        Raft::create(config_, random_, {}, history(0, 0, {-1, kraft_version, std::move(set)}));
    return raft ? "" : raft.error().message;
  }

  // Node 2 grants what it was asked for.
  RaftOutput grant(Raft& raft, const RaftOutput& asked, int64_t now_ms) {
    const auto sent = std::ranges::find_if(asked.sends, [](const RaftSend& each) {
      return std::holds_alternative<VoteRequest>(each.request) && each.to.id == 2;
    });
    const auto& partition = std::get<VoteRequest>(sent->request).topics.at(0).partitions.at(0);
    VoteResponse response;
    response.topics.emplace_back().topic_name = raft_topic;
    auto& answer = response.topics[0].partitions.emplace_back();
    answer.leader_epoch = partition.replica_epoch;
    answer.vote_granted = true;
    return raft.step(raft_event::Response{sent->id, response}, now_ms);
  }
  // Node 2 has everything before the offset.
  void fetch(Raft& raft, int64_t offset, int64_t now_ms) {
    FetchRequest request;
    request.replica_state.replica_id = 2;
    auto& partition = request.topics.emplace_back().partitions.emplace_back();
    request.topics[0].topic_id = Uuid{0, 1};
    partition.current_leader_epoch = raft.epoch();
    partition.fetch_offset = offset;
    partition.replica_directory_id = directory;
    partition.last_fetched_epoch = offset > 0 ? raft.epoch() : 0;
    raft.step(raft_event::Request{1, 17, request}, now_ms);
  }

  SeededRandom random_{1};
  Raft::Config config_{.node_id = 1,
                       .directory_id = directory,
                       .cluster_id = "c",
                       .is_controller = true,
                       .listener = "CONTROLLER",
                       .endpoints = {{"CONTROLLER", "n1", 9093}},
                       .bootstrap_servers = {},
                       .timeouts = {}};
};

TEST_F(RaftTest, AnOnlyVoterLeadsTheNextEpochAtOnce) {
  Raft raft = alone();
  EXPECT_EQ(raft.role(), QuorumRole::Unattached);
  const RaftOutput output = raft.step(raft_event::Start{}, 100);
  EXPECT_TRUE(raft.is_leader());
  EXPECT_EQ(raft.epoch(), 1);
  EXPECT_EQ(to_json(*output.save),
            R"({"clusterId":"","leaderId":1,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,)"
            R"("currentVoters":[{"voterId":1}],"data_version":0})");
  EXPECT_FALSE(output.save_may_wait) << "its vote for itself";
  ASSERT_EQ(output.control.size(), 1u);
  const auto& change = std::get<LeaderChangeMessage>(output.control[0]);
  EXPECT_EQ(change.leader_id, 1);
  ASSERT_EQ(change.granting_voters.size(), 1u);
  EXPECT_TRUE(output.sends.empty());
  EXPECT_EQ(raft.next_deadline_ms(), INT64_MAX);
}

TEST_F(RaftTest, TheEpochNeverGoesBack) {
  QuorumState saved;
  saved.leader_epoch = 7;
  Raft by_file = make(history(10, 5, {-1, 0, voters({1})}), saved);
  by_file.step(raft_event::Start{}, 0);
  EXPECT_EQ(by_file.epoch(), 8);
  Raft by_log = make(history(10, 9, {-1, 0, voters({1})}), saved);
  by_log.step(raft_event::Start{}, 0);
  EXPECT_EQ(by_log.epoch(), 10);
}

TEST_F(RaftTest, NothingIsCommittedBeforeItIsDurable) {
  Raft raft = alone(10, 1);
  raft.step(raft_event::Start{}, 0);
  EXPECT_EQ(raft.high_watermark(), -1);
  EXPECT_EQ(raft.end_offset(), 11);
  raft.step(raft_event::Appended{15}, 0);
  EXPECT_EQ(raft.high_watermark(), -1);
  EXPECT_FALSE(raft.is_active());
  const RaftOutput first = raft.step(raft_event::Flushed{11}, 0);
  EXPECT_EQ(first.high_watermark, 11);
  EXPECT_TRUE(first.became_leader);
  EXPECT_EQ(raft.step(raft_event::Flushed{15}, 0).high_watermark, 15);
  EXPECT_EQ(raft.step(raft_event::Flushed{15}, 0).high_watermark, std::nullopt);
}

TEST_F(RaftTest, AnOlderEpochsRecordsAreNotCommittedByThemselves) {
  Raft raft = alone(10, 1);
  raft.step(raft_event::Start{}, 0);
  EXPECT_EQ(raft.step(raft_event::Flushed{10}, 0).high_watermark, std::nullopt);
}

TEST_F(RaftTest, DynamicVotersAreWrittenBesideTheFirstLeaderChangeOnly) {
  Raft fresh = alone(0, 0, 1);
  const RaftOutput output = fresh.step(raft_event::Start{}, 0);
  EXPECT_EQ(output.control.size(), 3u);
  EXPECT_EQ(output.save->data_version, 1);
  Raft later = alone(3, 1, 1);
  EXPECT_EQ(later.step(raft_event::Start{}, 0).control.size(), 1u);
}

TEST_F(RaftTest, ALeaderAtAnotherAddressRenewsItsVoterRecord) {
  config_.endpoints = {{"CONTROLLER", "renamed", 19093}, {"SECOND", "renamed", 19094}};
  Raft moved = alone(3, 1, 1);
  const RaftOutput output = moved.step(raft_event::Start{}, 0);
  ASSERT_EQ(output.control.size(), 3u);
  const VoterSet written = from_record(std::get<VotersRecord>(output.control[2]));
  EXPECT_EQ(written.at(1).endpoints, config_.endpoints);
  EXPECT_EQ(moved.voters().at(1).endpoints, config_.endpoints);

  // Apache Kafka writes the endpoints in an order of its own: no news.
  VoterSet other_order = moved.voters();
  std::ranges::reverse(other_order.at(1).endpoints);
  Raft again = make(history(3, 1, {-1, 1, other_order}));
  EXPECT_EQ(again.step(raft_event::Start{}, 0).control.size(), 1u);
  // With kraft.version 0 the configuration says where the voters are.
  Raft configured = alone(3, 1, 0);
  EXPECT_EQ(configured.step(raft_event::Start{}, 0).control.size(), 1u);
}

TEST_F(RaftTest, AResignedLeaderCommitsNoMore) {
  Raft raft = alone();
  raft.step(raft_event::Start{}, 0);
  EXPECT_TRUE(raft.step(raft_event::Resign{}, 0).lost_leadership);
  EXPECT_EQ(raft.step(raft_event::Flushed{1}, 0).high_watermark, std::nullopt);
  EXPECT_EQ(raft.leader_id(), -1);
  EXPECT_TRUE(raft.handed_over());
}

// Its disk was stalled. The flush that commits its first record ends when nobody fetches any more.
TEST_F(RaftTest, ALeadershipThatBeginsAndEndsInOneStepNeverWas) {
  Raft raft = make(history(0, 0, {-1, 0, voters({1, 2, 3})}));
  raft.step(raft_event::Start{}, 0);
  const RaftOutput pre_vote = raft.step(raft_event::Tick{}, 100);
  const RaftOutput vote = grant(raft, pre_vote, 100);
  EXPECT_FALSE(vote.save_may_wait);
  const RaftOutput led = grant(raft, vote, 100);
  ASSERT_TRUE(raft.is_leader());
  EXPECT_EQ(led.save->leader_id, 1);
  EXPECT_TRUE(led.save_may_wait) << "that it leads is no promise";
  fetch(raft, 0, 110);
  fetch(raft, 1, 120);
  const int64_t too_late_ms = 120 + config_.timeouts.fetch_ms * 3 / 2;
  const RaftOutput output = raft.step(raft_event::Flushed{1}, too_late_ms);
  EXPECT_EQ(output.high_watermark, 1);
  EXPECT_EQ(raft.role(), QuorumRole::Resigned);
  EXPECT_TRUE(output.lost_leadership);
  EXPECT_FALSE(output.became_leader);
}

TEST_F(RaftTest, AVoterThatHasNotFetchedHasNoTimeOfItsLastFetch) {
  Raft raft = make(history(0, 0, {-1, 0, voters({1, 2, 3})}));
  raft.step(raft_event::Start{}, 0);
  grant(raft, grant(raft, raft.step(raft_event::Tick{}, 100), 100), 100);
  fetch(raft, 0, 110);
  EXPECT_EQ(raft.replicas(120).at(1).last_fetch_ms, 110);
  EXPECT_EQ(raft.replicas(120).at(2).last_fetch_ms, -1);
}

TEST_F(RaftTest, ALateFailureEndsNoOtherChangeOfTheVoters) {
  Raft raft = alone(0, 0, 1);
  raft.step(raft_event::Start{}, 0);
  raft.step(raft_event::Flushed{3}, 0);
  AddRaftVoterRequest request;
  request.cluster_id = "c";
  request.voter_id = 2;
  request.voter_directory_id = {2, 2};
  request.listeners.push_back({"CONTROLLER", "n2", 9093});
  const uint64_t first = raft.step(raft_event::Request{1, 1, request}, 0).sends.at(0).id;
  EXPECT_EQ(raft.step(raft_event::Tick{}, 2000).replies.size(), 1u) << "it has timed out";
  const uint64_t second = raft.step(raft_event::Request{2, 1, request}, 2001).sends.at(0).id;
  EXPECT_TRUE(raft.step(raft_event::Failed{first}, 2002).replies.empty());
  EXPECT_EQ(raft.step(raft_event::Failed{second}, 2003).replies.size(), 1u);
}

TEST_F(RaftTest, ARefusedChangeOfTheVotersHasApacheKafkasErrorCode) {
  const auto removal = [](Raft& raft, int32_t id, const char* cluster_id = "c") {
    RemoveRaftVoterRequest request;
    request.cluster_id = cluster_id;
    request.voter_id = id;
    request.voter_directory_id = directory;
    const RaftOutput output = raft.step(raft_event::Request{1, 0, request}, 0);
    return ErrorCode{std::get<RemoveRaftVoterResponse>(output.replies.at(0).response).error_code};
  };
  Raft raft = alone(0, 0, 1);
  EXPECT_EQ(removal(raft, -1, "other"), ErrorCode::InconsistentClusterId);
  EXPECT_EQ(removal(raft, -1), ErrorCode::NotLeaderOrFollower);
  raft.step(raft_event::Start{}, 0);
  EXPECT_EQ(removal(raft, -1), ErrorCode::InvalidRequest);
  EXPECT_EQ(removal(raft, 2), ErrorCode::RequestTimedOut) << "nothing is committed yet";
  raft.step(raft_event::Flushed{3}, 0);
  EXPECT_EQ(removal(raft, 2), ErrorCode::VoterNotFound);
  EXPECT_EQ(removal(raft, 1), ErrorCode::VoterNotFound) << "the last voter";

  Raft fixed = alone();
  fixed.step(raft_event::Start{}, 0);
  fixed.step(raft_event::Flushed{1}, 0);
  EXPECT_EQ(removal(fixed, 1), ErrorCode::UnsupportedVersion);
}

TEST_F(RaftTest, AnUpdateThatChangesNothingAppendsNothing) {
  Raft raft = make(history(0, 0, {-1, 1, voters({1, 2}, directory)}));
  raft.step(raft_event::Start{}, 0);
  grant(raft, grant(raft, raft.step(raft_event::Tick{}, 100), 100), 100);
  raft.step(raft_event::Flushed{3}, 100);
  fetch(raft, 3, 100);
  UpdateRaftVoterRequest request;
  request.cluster_id = "c";
  request.current_leader_epoch = 1;
  request.voter_id = 2;
  request.voter_directory_id = directory;
  request.listeners.push_back({"CONTROLLER", "n2", 9093});
  request.k_raft_version_feature = {0, 1};
  for (const size_t appended : {0, 1}) {
    const RaftOutput output = raft.step(raft_event::Request{1, 0, request}, 100);
    EXPECT_EQ(std::get<UpdateRaftVoterResponse>(output.replies.at(0).response).error_code, 0);
    EXPECT_EQ(output.control.size(), appended);
    ++request.listeners[0].port;
  }
}

TEST_F(RaftTest, AFetchedResponseMayEndInsideABatch) {
  config_.is_controller = false;
  Raft raft = make(history(0, 0, {-1, 0, voters({2})}));
  FetchResponse response;
  response.responses.emplace_back().topic_id = Uuid{0, 1};
  auto& partition = response.responses[0].partitions.emplace_back();
  partition.current_leader = {2, 0};
  Bytes bytes = BatchBuilder({.partition_leader_epoch = 0}).add(0, {}, bytes_of("whole")).build();
  const Bytes whole = bytes;
  bytes.insert(bytes.end(), whole.begin(), whole.end() - 1);
  partition.records = Records::of(std::move(bytes));
  const uint64_t asked = raft.step(raft_event::Start{}, 0).sends.at(0).id;
  EXPECT_EQ(raft.step(raft_event::Response{asked, response}, 1).append, whole);
}

TEST_F(RaftTest, WhoLedAnEpochVotesForNobodyElseInIt) {
  QuorumState saved;
  saved.leader_epoch = 4;
  saved.leader_id = 1;
  Raft raft = make(history(10, 4, {-1, 0, voters({1, 2, 3})}), saved);
  raft.step(raft_event::Start{}, 0);
  VoteRequest request;
  auto& partition = request.topics.emplace_back().partitions.emplace_back();
  request.topics[0].topic_name = raft_topic;
  partition.replica_id = 2;
  partition.replica_epoch = 5;
  partition.last_offset_epoch = 4;
  partition.last_offset = 10;
  partition.replica_epoch = 4;
  partition.last_offset_epoch = 3;
  const auto granted = [&] {
    RaftOutput output = raft.step(raft_event::Request{1, 2, request}, 1);
    return std::get<VoteResponse>(output.replies.at(0).response)
        .topics[0]
        .partitions[0]
        .vote_granted;
  };
  EXPECT_FALSE(granted());
  partition.replica_epoch = 5;
  partition.last_offset_epoch = 4;
  EXPECT_TRUE(granted());
  EXPECT_TRUE(granted());  // the same candidate asks again
  partition.replica_id = 3;
  EXPECT_FALSE(granted());
}

TEST_F(RaftTest, ImpossibleQuorumsAreRefusedWithAReason) {
  EXPECT_NE(refusal({}).find("controller.quorum.voters"), std::string::npos);
  EXPECT_NE(refusal(voters({2})).find("not among the voters"), std::string::npos);
  EXPECT_NE(refusal(voters({1}, {9, 9}), 1).find("not the one that was formatted"),
            std::string::npos);
}

TEST_F(RaftTest, NoRequestMakesANodeAdoptOneOfTheLastEpochs) {
  Raft raft = alone();
  raft.step(raft_event::Start{}, 0);
  const auto claim = [](auto request, int32_t epoch) {
    request.topics.emplace_back().topic_name = raft_topic;
    auto& partition = request.topics[0].partitions.emplace_back();
    partition.leader_id = 7;
    partition.leader_epoch = epoch;
    return request;
  };
  for (const int32_t epoch : {INT32_MAX, INT32_MAX - 1, INT32_MAX - 100'000'000}) {
    VoteRequest vote;
    vote.topics.emplace_back().topic_name = raft_topic;
    auto& asked = vote.topics[0].partitions.emplace_back();
    asked.replica_id = 7;
    asked.replica_epoch = epoch;
    const RaftOutput voted = raft.step(raft_event::Request{1, 0, vote}, 1);
    const auto& answer = std::get<VoteResponse>(voted.replies.at(0).response);
    EXPECT_EQ(ErrorCode{answer.topics.at(0).partitions.at(0).error_code},
              ErrorCode::InvalidRequest);
    raft.step(raft_event::Request{2, 0, claim(BeginQuorumEpochRequest{}, epoch)}, 1);
    raft.step(raft_event::Request{3, 0, claim(EndQuorumEpochRequest{}, epoch)}, 1);
    EXPECT_EQ(raft.epoch(), 1) << epoch;
    EXPECT_TRUE(raft.is_leader()) << epoch;
  }
}

TEST_F(RaftTest, NoResponseMakesANodeAdoptOneOfTheLastEpochs) {
  Raft raft = make(history(0, 0, {-1, 0, voters({1, 2, 3})}));
  raft.step(raft_event::Start{}, 0);
  const RaftOutput asked = raft.step(raft_event::Tick{}, 60'000);
  const auto sent = std::ranges::find_if(asked.sends, [](const RaftSend& each) {
    return std::holds_alternative<VoteRequest>(each.request);
  });
  ASSERT_NE(sent, asked.sends.end());
  VoteResponse response;
  response.topics.emplace_back().topic_name = raft_topic;
  auto& answer = response.topics[0].partitions.emplace_back();
  answer.leader_id = -1;
  answer.leader_epoch = INT32_MAX - 1;
  raft.step(raft_event::Response{sent->id, response}, 60'000);
  EXPECT_EQ(raft.epoch(), 0);
}

TEST_F(RaftTest, ALogInTheLastEpochIsRefusedWithAReason) {
  const auto raft = Raft::create(config_, random_, {}, history(1, INT32_MAX, {-1, 0, voters({1})}));
  ASSERT_FALSE(raft);
  EXPECT_TRUE(raft.error().message.contains("last epoch"));
}

}  // namespace
}  // namespace kafka
