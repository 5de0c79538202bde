// A replica moves to another log directory, and the process ends at any file operation of it: the
// next one finds one log with everything that was acknowledged, and goes on.
#include <fmt/format.h>

#include "tests/unit/node/directory_moves_fixture.h"

namespace kafka {
namespace {

struct Killed {};

TEST_F(DirectoryMovesTest, AReplicaMovesWhileItIsWrittenTo) {
  const auto process = start();
  for (int i = 0; i < 100; ++i) {
    process->produce();
  }
  const std::string from = process->directory();
  const std::string to = from == "/a" ? "/b" : "/a";
  process->move_to(to);
  int64_t produced = 100;
  while (process->partition().future() != nullptr) {
    process->produce();
    process->run_event();
    ASSERT_LT(++produced, 1000);
  }
  EXPECT_EQ(process->directory(), to);
  EXPECT_EQ(process->check_records(), produced);
  process->produce();
  EXPECT_EQ(process->check_records(), produced + 1);
  EXPECT_EQ(logs_of_orders(), std::vector<std::string>{to});
  process->pass_time(120'000);
  process->storage().run_deletions({INT64_MAX, INT64_MAX});
  EXPECT_TRUE(files_.paths_under(from + "/orders").empty());
}

// A move with a produce in each event, that ends at its nth file operation. True when it never did.
bool run_until_killed(SimFiles& files, MovingBroker& process, const std::string& to, int operation,
                      int64_t& acknowledged) {
  files.before_each([&, left = operation](FileOperation) mutable {
    if (left-- == 0) {
      throw Killed();
    }
  });
  bool finished = false;
  try {
    process.move_to(to);
    while (process.partition().future() != nullptr) {
      process.run_event();
      if (acknowledged < 30) {
        process.produce();
        ++acknowledged;
      }
    }
    process.finish_event();
    finished = true;
  } catch (const Killed&) {
  }
  files.before_each(nullptr);
  return finished;
}

TEST_F(DirectoryMovesTest, AKillAtAnyFileOperationLeavesOneLogWithEverything) {
  bool finished = false;
  int operation = 0;
  for (; !finished; ++operation) {
    SCOPED_TRACE(fmt::format("killed at operation {}", operation));
    begin_again();
    auto process = start();
    int64_t acknowledged = 15;
    for (int64_t i = 0; i < acknowledged; ++i) {
      process->produce();
    }
    const std::string to = process->directory() == "/a" ? "/b" : "/a";
    finished = run_until_killed(files_, *process, to, operation, acknowledged);
    process.reset();
    EXPECT_LE(logs_of_orders().size(), 1u);

    process = start();
    ASSERT_EQ(logs_of_orders().size(), 1u);
    // One record more may be there: written, but not acknowledged any more.
    const int64_t found = process->check_records();
    EXPECT_GE(found, acknowledged);
    EXPECT_LE(found, acknowledged + 1);
    process->produce();
    process->run_until_moved();
    EXPECT_EQ(process->check_records(), found + 1);
    if (HasFailure()) {
      return;
    }
  }
  EXPECT_GT(operation, 50);
}

TEST_F(DirectoryMovesTest, APowerLossAtAnyFileOperationLeavesWhatWasSynced) {
  bool finished = false;
  for (int operation = 0; !finished; ++operation) {
    SCOPED_TRACE(fmt::format("power lost at operation {}", operation));
    begin_again();
    auto process = start();
    int64_t acknowledged = 15;
    for (int64_t i = 0; i < acknowledged; ++i) {
      process->produce();
    }
    MovingBroker::must(process->partition().log().flush());
    MovingBroker::must(files_.sync_directory("/a"));
    MovingBroker::must(files_.sync_directory("/b"));
    const std::string to = process->directory() == "/a" ? "/b" : "/a";
    finished = run_until_killed(files_, *process, to, operation, acknowledged);
    process.reset();
    files_.power_loss(random_);
    EXPECT_LE(logs_of_orders().size(), 1u);

    process = start();
    ASSERT_EQ(logs_of_orders().size(), 1u);
    const int64_t found = process->check_records();
    EXPECT_GE(found, 15);
    process->run_until_moved();
    EXPECT_EQ(process->check_records(), found);
    if (HasFailure()) {
      return;
    }
  }
}

TEST_F(DirectoryMovesTest, ARestartGoesOnWithTheCopyWhereItWas) {
  auto process = start();
  for (int i = 0; i < 30; ++i) {
    process->produce();
  }
  const std::string to = process->directory() == "/a" ? "/b" : "/a";
  metadata_.answers = false;  // so that it cannot finish
  process->move_to(to);
  for (int i = 0; i < 20; ++i) {
    process->run_event();
  }
  MovingBroker::must(process->storage().close(1));
  process.reset();
  process = start();
  ASSERT_NE(process->partition().future(), nullptr);
  EXPECT_EQ(process->partition().future()->log().log_end_offset(), 30);
  EXPECT_EQ(process->partition().future()->log().recovered_bytes(), 0);
  metadata_.answers = true;
  process->run_until_moved();
  EXPECT_EQ(process->directory(), to);
  EXPECT_EQ(process->check_records(), 30);
}

TEST_F(DirectoryMovesTest, ACopyWhoseFilesChangedDoesNotReplaceTheReplica) {
  using Change = std::function<void(const std::vector<std::string>& segments)>;
  for (const Change& change : std::vector<Change>{
           [&](const auto& segments) { files_.cut(segments.at(1), 100); },
           [&](const auto& segments) { ASSERT_TRUE(files_.remove(segments.at(1))); },
           [&](const auto& segments) { files_.exchange(segments.at(0), segments.at(1)); }}) {
    begin_again();
    auto process = start();
    for (int i = 0; i < 30; ++i) {
      process->produce();
    }
    const std::string to = process->directory() == "/a" ? "/b" : "/a";
    metadata_.answers = false;  // so that it cannot finish
    process->move_to(to);
    for (int i = 0; i < 20; ++i) {
      process->run_event();
    }
    MovingBroker::must(process->storage().close(1));
    process.reset();
    std::vector<std::string> segments = files_.paths_under(to);
    std::erase_if(segments, [](const std::string& path) { return !path.ends_with(".log"); });
    change(segments);

    process = start();
    metadata_.answers = true;
    process->run_until_moved();
    EXPECT_EQ(process->directory(), to);
    EXPECT_EQ(process->check_records(), 30);
  }
}

TEST_F(DirectoryMovesTest, TheReplicaStaysUntilTheControllerKnows) {
  const auto process = start();
  process->produce();
  const std::string from = process->directory();
  metadata_.answers = false;
  process->move_to(from == "/a" ? "/b" : "/a");
  for (int i = 0; i < 100; ++i) {
    process->run_event();
    process->produce();
  }
  EXPECT_EQ(process->directory(), from);
  ASSERT_NE(process->partition().future(), nullptr);
  EXPECT_TRUE(process->partition().future()->announced);
  const Log& copy = process->partition().future()->log();
  metadata_.directory = process->storage().directory_of(copy)->properties.directory_id;
  process->moves().on_assigned(process->partition());
  process->run_until_moved();
  EXPECT_EQ(process->check_records(), 101);
  EXPECT_NE(process->directory(), from);
}

TEST_F(DirectoryMovesTest, ItsPresentDirectoryEndsAMove) {
  const auto process = start();
  for (int i = 0; i < 30; ++i) {
    process->produce();
  }
  const std::string from = process->directory();
  const std::string to = from == "/a" ? "/b" : "/a";
  process->move_to(to);
  process->run_event();
  process->move_to(to);  // again: it just goes on
  EXPECT_NE(process->partition().future(), nullptr);
  process->move_to(from);
  EXPECT_EQ(process->partition().future(), nullptr);
  for (int i = 0; i < 10; ++i) {
    process->run_event();
  }
  EXPECT_EQ(process->directory(), from);
  EXPECT_EQ(process->check_records(), 30);
  process->storage().run_deletions({INT64_MAX, INT64_MAX});
  EXPECT_TRUE(files_.paths_under(to + "/orders").empty());
}

TEST_F(DirectoryMovesTest, ADeletedReplicaTakesItsCopyAlong) {
  auto process = start();
  process->produce();
  process->move_to(process->directory() == "/a" ? "/b" : "/a");
  process->run_event();
  process->moves().forget({moving_topic_id, 0});
  const auto gone = process->replicas().remove(moving_topic_id);
  process->storage().remove_partition(*gone->partitions.at(0), start_ms);
  process->run_event();
  process->storage().run_deletions({INT64_MAX, INT64_MAX});
  EXPECT_TRUE(files_.paths_under("/a/orders").empty());
  EXPECT_TRUE(files_.paths_under("/b/orders").empty());
}

TEST_F(DirectoryMovesTest, ADirectoryThatFailsEndsTheMoveToIt) {
  const auto process = start();
  for (int i = 0; i < 30; ++i) {
    process->produce();
  }
  const std::string from = process->directory();
  const std::string to = from == "/a" ? "/b" : "/a";
  process->move_to(to);
  while (!process->partition().future()->announced) {
    process->run_event();
  }
  EXPECT_EQ(metadata_.directory, process->storage().find_directory(to)->properties.directory_id);
  process->produce();
  MovingBroker::must(process->partition().log().flush());  // so that the copy has to be synced, too
  files_.fail_next(FileOperation::Sync, to + "/orders");
  for (int i = 0; i < 50; ++i) {
    process->run_event();
    process->produce();
  }
  EXPECT_EQ(process->partition().future(), nullptr);
  EXPECT_EQ(process->directory(), from);
  EXPECT_EQ(process->check_records(), 81);
  EXPECT_EQ(metadata_.directory, process->storage().find_directory(from)->properties.directory_id);
  EXPECT_TRUE(process->storage().find_directory(to)->offline);
}

TEST_F(DirectoryMovesTest, ACopyIsThrottled) {
  const auto process = start();
  for (int i = 0; i < 100; ++i) {
    process->produce();
  }
  // 7 KB at 1 KB/s, and eleven seconds' worth were used a moment ago.
  process->replicas().directory_quota().set_rate(1000);
  process->replicas().directory_quota().record(11'000, start_ms);
  process->move_to(process->directory() == "/a" ? "/b" : "/a");
  for (int i = 0; i < 500; ++i) {
    process->run_event();
  }
  EXPECT_EQ(process->partition().future()->log().log_end_offset(), 0);
  process->pass_time(11'000);
  int seconds = 0;
  for (; process->partition().future() != nullptr && seconds < 20; ++seconds) {
    for (int i = 0; i < 1000; ++i) {
      process->run_event();
    }
  }
  EXPECT_GE(seconds, 5);
  EXPECT_LE(seconds, 9);
  EXPECT_EQ(process->check_records(), 100);
}

}  // namespace
}  // namespace kafka
