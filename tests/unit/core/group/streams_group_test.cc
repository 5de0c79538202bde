// Streams groups (KIP-1071) under disorder: threads come and go, responses are lost, appends fail, topics
// grow, and the coordinator moves and reads a compacted log. And the assignor and the limits on their own.
#include <gtest/gtest.h>

#include <map>
#include <memory>

#include "broker/core/group/coordinator.h"
#include "broker/core/group/streams/sticky_assignor.h"
#include "tests/unit/core/group/streams_model.h"
#include "tests/unit/core/test_time.h"

namespace kafka::test {
namespace {

size_t count_role(const TaskSet& tasks, TaskRole role) {
  return static_cast<size_t>(std::ranges::count(tasks, role, &StreamsTask::role));
}

void expect_single_owners(const std::vector<StreamThread>& threads) {
  TaskSet active;
  std::map<std::string, TaskSet> by_process;
  for (const StreamThread& thread : threads) {
    for (const StreamsTask& task : thread.tasks) {
      EXPECT_TRUE(task.role != TaskRole::Active || active.insert(task).second)
          << thread.id << " is the second owner of " << task.subtopology << "_" << task.partition;
      EXPECT_TRUE(by_process[thread.process_id].insert(task.as(TaskRole::Active)).second)
          << "the process of " << thread.id << " has a task twice";
    }
  }
}

// Of a word count with so many partitions: two tasks for each, one of them with state.
void expect_fair_shares(const std::vector<StreamThread>& threads, size_t width, size_t standbys) {
  std::set<std::string> processes;
  size_t active = 0;
  size_t standby = 0;
  for (const StreamThread& thread : threads) {
    const size_t share = count_role(thread.tasks, TaskRole::Active);
    EXPECT_GE(share, 2 * width / threads.size()) << thread.id;
    EXPECT_LE(share, 2 * width / threads.size() + 1) << thread.id;
    active += share;
    standby += count_role(thread.tasks, TaskRole::Standby);
    processes.insert(thread.process_id);
  }
  EXPECT_EQ(active, 2 * width);
  EXPECT_EQ(standby, width * std::min(standbys, processes.size() - 1));
}

class StreamsDisorder {
 public:
  explicit StreamsDisorder(uint64_t seed) : random_(seed), standbys_(seed % 3) {
    settings_.image = [this]() -> const MetadataImage& { return image_; };
    settings_.streams.standby_replicas = static_cast<int32_t>(standbys_);
    move_coordinator();
    grow(1 + random_.below(6));
  }

  void run() {
    for (int step = 0; step < 800 && !testing::Test::HasFailure(); ++step) {
      now_ms_ += static_cast<int64_t>(random_.below(1500));
      take_step(random_.below(100));
    }
    take_step(0);
    for (int round = 0; round < 10; ++round) {
      now_ms_ += 2000;
      for (StreamThread& thread : threads_) {
        beat(thread, false);
      }
    }
    expect_fair_shares(threads_, width_, standbys_);
    EXPECT_EQ(coordinator_->find("g")->state_name(), "Stable");
    const size_t counted = coordinator_->find("g")->bytes();
    move_coordinator();
    EXPECT_EQ(coordinator_->find("g")->bytes(), counted);
  }

 private:
  void take_step(uint64_t dice) {
    if (dice < 6 || threads_.empty()) {
      threads_.push_back({"m" + std::to_string(joined_++), "p" + std::to_string(random_.below(4))});
      return beat(threads_.back(), false);
    }
    const auto thread = threads_.begin() + static_cast<ptrdiff_t>(random_.below(threads_.size()));
    if (dice < 12) {
      thread->epoch = leaving_epoch;
      beat(*thread, false);
      threads_.erase(thread);
    } else if (dice < 14) {
      move_coordinator();
    } else if (dice < 15) {
      grow(1);
    } else {
      appends_fail_ = dice < 20;
      beat(*thread, dice >= 90);
      appends_fail_ = false;
    }
  }

  void beat(StreamThread& thread, bool response_is_lost) {
    GroupOutput out = coordinator_->streams_heartbeat(thread.heartbeat(), {"c", "/h"}, {}, now_ms_);
    for (const GroupAppend& append : std::exchange(out.appends, {})) {
      store(append, out);
    }
    const auto& response = std::get<StreamsGroupHeartbeatResponse>(out.replies.at(0).response);
    const auto error = static_cast<ErrorCode>(response.error_code);
    if (response_is_lost || (appends_fail_ && error == ErrorCode::NotCoordinator)) {
      return;
    }
    if (error == ErrorCode::FencedMemberEpoch) {
      thread = {thread.id, thread.process_id};
      return;
    }
    ASSERT_EQ(error, ErrorCode::None) << thread.id;
    EXPECT_GE(response.member_epoch, thread.epoch) << thread.id;
    thread.hear(response);
    expect_single_owners(threads_);
  }

  // Half of the records compact away the earlier ones of their key.
  void store(const GroupAppend& append, GroupOutput& out) {
    if (appends_fail_) {
      return coordinator_->appended(append, ErrorCode::NotLeaderOrFollower, now_ms_, out);
    }
    for (const GroupRecord& record : *append.records) {
      KeyAndValue bytes = encode_group_record(record);
      if (random_.below(2) == 0) {
        std::erase_if(log_, [&](const KeyAndValue& earlier) { return earlier.key == bytes.key; });
      }
      log_.push_back(std::move(bytes));
    }
    coordinator_->appended(append, ErrorCode::None, now_ms_, out);
  }

  void move_coordinator() {
    coordinator_ = std::make_unique<GroupCoordinator>(settings_, random_);
    coordinator_->set_partition_count(1);
    GroupOutput none;
    GroupShard& shard = coordinator_->begin_loading(0, 0, none);
    for (const auto& [key, value] : log_) {
      shard.apply(decode_group_record(key, value).value().value(), now_ms_, {});
    }
    coordinator_->finish_loading(0, now_ms_);
  }

  void grow(size_t more) {
    width_ += more;
    for (const char* topic : {"t", "words", "counts"}) {
      grow_topic(image_, topic, static_cast<int64_t>(width_));
    }
    coordinator_->topics_changed();
  }

  SeededRandom random_;
  size_t standbys_;
  GroupSettings settings_;
  MetadataImage image_;
  size_t width_ = 0;
  TestTime now_ms_{1000};
  std::unique_ptr<GroupCoordinator> coordinator_;
  std::vector<KeyAndValue> log_;
  bool appends_fail_ = false;
  std::vector<StreamThread> threads_;
  int joined_ = 0;
};

TEST(StreamsGroupUnderDisorder, NoActiveTaskHasTwoOwners) {
  const uint64_t seeds = std::getenv("KRAFTLAB_LONG") != nullptr ? 500 : 12;
  for (uint64_t seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    StreamsDisorder(seed).run();
  }
}

// Returns how many active tasks went to a member that did not have their state.
size_t reassign(std::vector<StreamThread>& threads, int32_t width, int32_t standbys) {
  std::vector<TaskCandidate> members;
  for (const StreamThread& thread : threads) {
    members.push_back({thread.process_id, &thread.tasks});
  }
  const auto targets =
      assign_tasks(members, {.tasks = {{"0", {width, false}}, {"1", {width, true}}}}, standbys);
  size_t moved = 0;
  for (size_t i = 0; i < threads.size(); ++i) {
    const TaskSet had = std::exchange(threads[i].tasks, targets[i]);
    moved += static_cast<size_t>(std::ranges::count_if(targets[i], [&](const StreamsTask& task) {
      return task.role == TaskRole::Active && !had.contains(task) &&
             !had.contains(task.as(TaskRole::Standby));
    }));
  }
  expect_single_owners(threads);
  expect_fair_shares(threads, static_cast<size_t>(width), static_cast<size_t>(standbys));
  return moved;
}

TEST(StickyTaskAssignor, OnlyTheShareOfANewMemberMoves) {
  std::vector<StreamThread> threads;
  for (size_t count = 1; count <= 30; ++count) {
    threads.push_back({std::to_string(count), std::to_string(count % 7)});
    EXPECT_EQ(reassign(threads, 25, 0), 50 / count) << count << " members";
    EXPECT_EQ(reassign(threads, 25, 0), 0U) << count << " members";
  }
}

TEST(StickyTaskAssignor, AStandbyBecomesActive) {
  std::vector<StreamThread> threads = {{"a", "a"}, {"b", "b"}, {"c", "c"}, {"d", "d"}};
  threads[0].tasks = {{TaskRole::Active, "0", 0}};
  threads[2].tasks = {{TaskRole::Standby, "1", 0}};
  EXPECT_EQ(reassign(threads, 1, 1), 0U);
}

TEST(StreamsTopology, TheOrderOfJoinedTopicsDoesNotCount) {
  Topology one = to_topology(word_count());
  one.subtopologies[0].source_topics = {"a", "b", "c", "d"};
  Topology other = one;
  one.subtopologies[0].copartition_groups = {{.source_topics = {0, 1}}, {.source_topics = {2, 3}}};
  auto& joins = other.subtopologies[0].copartition_groups;
  joins = {{.source_topics = {3, 2}}, {.source_topics = {1, 0}}};
  EXPECT_TRUE(is_same_topology(one, other));
  joins = {{.source_topics = {0, 2}}, {.source_topics = {1, 3}}};
  EXPECT_FALSE(is_same_topology(one, other));
}

TEST(StreamsTopology, OnlyItsOwnFixedTopicsDecideThePartitionsOfAJoin) {
  MetadataImage image;
  grow_topic(image, "t", 2);
  const auto partitions_of_left = [&](int32_t fixed_right) {
    StreamsGroupHeartbeatRequest::Topology sent;
    sent.subtopologies = {
        {.subtopology_id = "0",
         .source_topics = {"t"},
         .repartition_sink_topics = {"left", "right", "unrelated"}},
        {.subtopology_id = "1",
         .repartition_source_topics = {{.name = "left"},
                                       {.name = "right", .partitions = fixed_right}},
         .copartition_groups = {{.repartition_source_topics = {0, 1}}}},
        {.subtopology_id = "2",
         .repartition_source_topics = {{.name = "unrelated", .partitions = 7}}}};
    return plan_topology(to_topology(sent), image).value().partitions.at("left");
  };
  EXPECT_EQ(partitions_of_left(0), 2);
  EXPECT_EQ(partitions_of_left(3), 3);
}

TEST(StreamsTopology, ANegativeEpochIsRefused) {
  auto sent = word_count();
  sent.epoch = -1;
  EXPECT_EQ(check_topology(sent).error().code, ErrorCode::StreamsInvalidTopology);
}

TEST(StreamsTopology, NumbersFromTheClientAreChecked) {
  MetadataImage image;
  grow_topic(image, "t", 2);
  const auto error_of = [&](auto change) {
    auto sent = word_count();
    change(sent.subtopologies[1]);
    if (const auto checked = check_topology(sent); !checked) {
      return checked.error().code;
    }
    const auto plan = plan_topology(to_topology(sent), image);
    return plan ? ErrorCode::None : plan.error().code;
  };
  constexpr ErrorCode invalid = ErrorCode::StreamsInvalidTopology;
  EXPECT_EQ(error_of([](auto&) {}), ErrorCode::None);
  EXPECT_EQ(error_of([](auto& s) { s.subtopology_id = "0"; }), invalid);
  EXPECT_EQ(error_of([](auto& s) { s.repartition_source_topics[0].partitions = -1; }), invalid);
  EXPECT_EQ(error_of([](auto& s) { s.repartition_source_topics[0].partitions = INT32_MAX; }),
            invalid);
  EXPECT_EQ(error_of([](auto& s) { s.copartition_groups = {{.source_topics = {0}}}; }), invalid);
  EXPECT_EQ(error_of([](auto& s) { s.copartition_groups.resize(20'000); }), invalid);
}

}  // namespace
}  // namespace kafka::test
