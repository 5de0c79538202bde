// Several Kraft nodes, each on a disk in memory, with messages carried between them: activation,
// standby replay, lost leadership, snapshots, new voters. Raft's own rules are tested in
// tests/unit/core/raft; here it is what a node makes of them.
#include <fmt/format.h>

#include "tests/sim/quorum/raft_cluster.h"
#include "tests/unit/core/controller/controller_fixture.h"

namespace kafka {
namespace {

using test::RaftCluster;

bool everyone_has(RaftCluster& quorum, const std::string& topic) {
  return quorum.run_until([&] {
    return std::ranges::all_of(
        quorum.up(), [&](int id) { return quorum.kraft(id).image().topic(topic) != nullptr; });
  });
}

std::string quorum_state_of(RaftCluster& quorum, int id) {
  const Bytes bytes =
      quorum.files(id).contents(std::string(RaftCluster::log_directory) + "quorum-state");
  return {bytes.begin(), bytes.end()};
}

class KraftQuorum : public ::testing::TestWithParam<bool> {};

TEST_P(KraftQuorum, OneIsActiveAndTheOthersReplay) {
  RaftCluster quorum({.brokers = 1, .dynamic = GetParam()});
  const int64_t begun_ms = quorum.now_ms();
  ASSERT_TRUE(quorum.elect());
  EXPECT_LT(quorum.now_ms() - begun_ms, 300);
  const int active = quorum.leader();
  EXPECT_TRUE(quorum.seen(active).became_active);
  must(quorum.create(active, "t"));
  ASSERT_TRUE(everyone_has(quorum, "t"));
  for (int id = 1; id <= 4; ++id) {
    EXPECT_EQ(quorum.kraft(id).image().metadata_version(), 33) << id;
    EXPECT_NE(quorum.kraft(id).image().controller(active), nullptr) << id;
    EXPECT_EQ(quorum.kraft(id).image().voters().size(), GetParam() ? 3u : 0u) << id;
    EXPECT_EQ(quorum.seen(id).delta.created_topics.size(), 1u) << id;
    EXPECT_EQ(quorum.kraft(id).raft().is_voter(), id <= 3) << id;
  }
  const int standby = active == 1 ? 2 : 1;
  const auto refused = quorum.create(standby, "u");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::NotController);
}

TEST_P(KraftQuorum, AStandbyTakesOverAndKnowsEverything) {
  RaftCluster quorum({.brokers = 1, .dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const int first = quorum.leader();
  must(quorum.create(first, "before"));
  ASSERT_TRUE(everyone_has(quorum, "before"));
  quorum.crash(first);
  const int64_t killed_ms = quorum.now_ms();
  quorum.tell_gone(first);
  ASSERT_TRUE(quorum.elect());
  EXPECT_LT(quorum.now_ms() - killed_ms, 400);
  const int second = quorum.leader();
  EXPECT_NE(quorum.kraft(second).controller().state().topic("before"), nullptr);
  must(quorum.create(second, "after"));
  ASSERT_TRUE(everyone_has(quorum, "after"));
  quorum.restart(first);
  ASSERT_TRUE(everyone_has(quorum, "after"));
  EXPECT_FALSE(quorum.kraft(first).is_active_controller());
}

TEST_P(KraftQuorum, NobodyIsElectedBecauseTheWallClockJumps) {
  RaftCluster quorum({.brokers = 1, .dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const int active = quorum.leader();
  const int32_t epoch = quorum.kraft(active).raft().epoch();
  for (const int64_t hours : {1, -2}) {
    quorum.move_wall_clock(hours * 3'600'000);
    quorum.run(5'000);
    must(quorum.create(active, fmt::format("after {}", hours)));
    ASSERT_TRUE(everyone_has(quorum, fmt::format("after {}", hours)));
  }
  EXPECT_EQ(quorum.kraft(active).raft().epoch(), epoch);
}

TEST_P(KraftQuorum, WhatALostLeaderWroteAloneIsUndone) {
  RaftCluster quorum({.dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const int first = quorum.leader();
  quorum.partition({{first % 3 + 1, (first + 1) % 3 + 1}});
  must(quorum.create(first, "alone"));
  EXPECT_NE(quorum.kraft(first).controller().state().topic("alone"), nullptr);
  ASSERT_TRUE(quorum.run_until([&] { return quorum.leader() > 0 && quorum.leader() != first; }));
  must(quorum.create(quorum.leader(), "agreed"));
  quorum.heal();
  ASSERT_TRUE(everyone_has(quorum, "agreed"));
  EXPECT_TRUE(quorum.seen(first).lost_leadership);
  EXPECT_EQ(quorum.kraft(first).image().topic("alone"), nullptr);
  EXPECT_EQ(quorum.kraft(first).controller().state().topic("alone"), nullptr);
}

// It stood still for so long that the commit itself finds it out: nothing of it may stay behind.
TEST_P(KraftQuorum, ACommitThatFindsTheLeadershipLostLeavesNothingPending) {
  RaftCluster quorum({.dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const int old_leader = quorum.leader();
  quorum.pause(old_leader, 60'000);
  quorum.run(5'000);
  ASSERT_NE(quorum.leader(), old_leader);
  ASSERT_TRUE(quorum.kraft(old_leader).is_active_controller());  // as far as it knows
  (void)quorum.create(old_leader, "too-late");
  EXPECT_FALSE(quorum.kraft(old_leader).is_active_controller());
  const int leader = quorum.leader();
  ASSERT_TRUE(quorum.create(leader, "in-time"));
  ASSERT_TRUE(quorum.run_until(
      [&] { return quorum.kraft(old_leader).image().topic("in-time") != nullptr; }));
  EXPECT_EQ(quorum.kraft(old_leader).image().topic("too-late"), nullptr);
}

// Votes are on disk before they are given; who won is written when there is time.
TEST_P(KraftQuorum, TheLeaderIsOnDiskWhenTheElectionIsOver) {
  RaftCluster quorum({.dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const std::string leader = fmt::format("\"leaderId\":{},", quorum.leader());
  EXPECT_TRUE(quorum_state_of(quorum, quorum.leader()).find("\"leaderId\":-1,") != std::string::npos);
  quorum.run(1'100);
  for (const int id : {1, 2, 3}) {
    EXPECT_NE(quorum_state_of(quorum, id).find(leader), std::string::npos) << id << " " << quorum_state_of(quorum, id);
  }
}

TEST_P(KraftQuorum, ACleanStopHandsOverAtOnce) {
  RaftCluster quorum({.dynamic = GetParam()});
  ASSERT_TRUE(quorum.elect());
  const int first = quorum.leader();
  must(quorum.create(first, "t"));
  ASSERT_TRUE(everyone_has(quorum, "t"));
  const int64_t asked_ms = quorum.now_ms();
  quorum.resign(first);
  EXPECT_FALSE(quorum.kraft(first).handed_over());
  ASSERT_TRUE(quorum.run_until([&] { return quorum.kraft(first).handed_over(); }));
  EXPECT_LT(quorum.now_ms() - asked_ms, 200);
  must(quorum.kraft(first).close());
}

INSTANTIATE_TEST_SUITE_P(Voters, KraftQuorum, ::testing::Bool(),
                         [](const auto& tested) { return tested.param ? "Dynamic" : "Static"; });

TEST(KraftSnapshots, ANodeThatIsFarBehindFetchesOne) {
  RaftCluster quorum({.brokers = 1,
                      .settings = {{"metadata.log.max.record.bytes.between.snapshots", "2000"},
                                   {"metadata.max.retention.ms", "1"}}});
  ASSERT_TRUE(quorum.elect());
  quorum.crash(4);
  const int active = quorum.leader();
  for (int i = 0; i < 60; ++i) {
    must(quorum.create(active, fmt::format("t{}", i)));
    quorum.run(40);
  }
  ASSERT_TRUE(everyone_has(quorum, "t59"));
  quorum.run(2000);
  ASSERT_GT(quorum.kraft(active).raft().start_offset(), 0) << "the log was not cut";
  quorum.restart(4);
  ASSERT_TRUE(everyone_has(quorum, "t59"));
  EXPECT_GT(quorum.kraft(4).raft().start_offset(), 0);
  EXPECT_EQ(quorum.kraft(4).image().topics(), quorum.kraft(active).image().topics());
}

// --- Voters come and go, as kafka-metadata-quorum.sh asks for it ---

// The name of the response's error code.
std::string ask_leader(RaftCluster& quorum, RaftRequest request) {
  const size_t answered = quorum.answers().size();
  quorum.request(quorum.leader(), std::move(request));
  EXPECT_TRUE(quorum.run_until([&] { return quorum.answers().size() > answered; }));
  return quorum.answers().at(answered);
}

TEST(KraftVoters, AVoterLeavesAndComesBack) {
  RaftCluster quorum({});
  ASSERT_TRUE(quorum.elect());
  const int active = quorum.leader();
  const int other = active == 3 ? 2 : 3;
  EXPECT_EQ(ask_leader(quorum, quorum.add_voter(other)), "DUPLICATE_VOTER");
  RemoveRaftVoterRequest unknown = quorum.remove_voter(other);
  unknown.voter_directory_id = {9, 9};
  EXPECT_EQ(ask_leader(quorum, unknown), "VOTER_NOT_FOUND");
  AddRaftVoterRequest wrong = quorum.add_voter(other);
  wrong.voter_directory_id = {};
  EXPECT_EQ(ask_leader(quorum, wrong), "INVALID_REQUEST");
  wrong.cluster_id = "another";
  EXPECT_EQ(ask_leader(quorum, wrong), "INCONSISTENT_CLUSTER_ID");

  EXPECT_EQ(ask_leader(quorum, quorum.remove_voter(other)), "NONE");
  EXPECT_EQ(quorum.kraft(active).raft().voters().size(), 2u);
  must(quorum.create(active, "without"));
  ASSERT_TRUE(everyone_has(quorum, "without"));
  EXPECT_FALSE(quorum.kraft(other).raft().is_voter());
  EXPECT_EQ(quorum.kraft(other).image().voters().size(), 2u);

  EXPECT_EQ(ask_leader(quorum, quorum.add_voter(other)), "NONE");
  must(quorum.create(active, "with"));
  ASSERT_TRUE(everyone_has(quorum, "with"));
  EXPECT_TRUE(quorum.kraft(other).raft().is_voter());
}

TEST(KraftVoters, ALeaderThatIsRemovedHandsOver) {
  RaftCluster quorum({});
  ASSERT_TRUE(quorum.elect());
  const int active = quorum.leader();
  EXPECT_EQ(ask_leader(quorum, quorum.remove_voter(active)), "NONE");
  ASSERT_TRUE(quorum.run_until([&] { return quorum.leader() > 0 && quorum.leader() != active; }));
  must(quorum.create(quorum.leader(), "t"));
  ASSERT_TRUE(everyone_has(quorum, "t"));
  EXPECT_FALSE(quorum.kraft(active).raft().is_voter());
}

TEST(KraftVoters, StaticVotersAreRefusedChangesUntilTheUpgrade) {
  RaftCluster quorum({.dynamic = false});
  ASSERT_TRUE(quorum.elect());
  const int active = quorum.leader();
  EXPECT_EQ(ask_leader(quorum, quorum.add_voter(2)), "UNSUPPORTED_VERSION");
  quorum.run(5000);  // every follower tells its directory id
  must(quorum.upgrade_kraft_version(active));
  must(quorum.create(active, "t"));
  ASSERT_TRUE(everyone_has(quorum, "t"));
  for (int id = 1; id <= 3; ++id) {
    EXPECT_EQ(quorum.kraft(id).raft().kraft_version(), 1);
    EXPECT_EQ(quorum.kraft(id).image().kraft_version(), 1);
    EXPECT_TRUE(quorum.kraft(id).raft().is_voter());
  }
  EXPECT_EQ(quorum.kraft(active).controller().state().kraft_version(), 1);
}

TEST(KraftVoters, TheLastOneIsNotFound) {
  RaftCluster quorum({.voters = 1});
  EXPECT_EQ(ask_leader(quorum, quorum.remove_voter(1)), "VOTER_NOT_FOUND");
}

// It stood still, so the request is its first event, and the step that appends also resigns.
TEST(KraftVoters, AChangeThatEndsTheLeadershipMayBeReplaced) {
  RaftCluster quorum({});
  ASSERT_TRUE(quorum.elect());
  quorum.run(100);
  const int old_leader = quorum.leader();
  const int other = old_leader % 3 + 1;
  quorum.partition({{other, other % 3 + 1}});
  quorum.pause(old_leader, 6'000);
  quorum.request(old_leader, quorum.remove_voter(other));
  quorum.run(6'100);
  ASSERT_TRUE(
      quorum.checker.situations.contains(sim::Situation::VoterChangeAndResignationInOneStep));
  quorum.heal();
  must(quorum.create(quorum.leader(), "t"));
  ASSERT_TRUE(everyone_has(quorum, "t"));
  EXPECT_EQ(quorum.kraft(old_leader).image().voters().size(), 3u);
}

TEST(KraftVoters, TheConfiguredOnesLeadABrokerToAControllerThatHasMoved) {
  RaftCluster quorum({.voters = 1, .brokers = 1, .dynamic = false});
  must(quorum.upgrade_kraft_version(1));
  must(quorum.create(1, "before"));
  ASSERT_TRUE(everyone_has(quorum, "before"));
  must(quorum.kraft(2).close());
  quorum.crash(1);
  quorum.crash(2);
  quorum.move(1);
  quorum.restart(1);
  quorum.restart(2);
  ASSERT_NE(quorum.raft(2).voters().at(1).endpoints.front().port, quorum.port(1));
  must(quorum.create(1, "after"));
  EXPECT_TRUE(everyone_has(quorum, "after"));
}

}  // namespace
}  // namespace kafka
