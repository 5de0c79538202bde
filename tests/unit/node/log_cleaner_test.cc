// The log cleaner: which log it takes, how fast, what it remembers, and __consumer_offsets.
#include "broker/node/storage/log_cleaner.h"

#include <filesystem>

#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "broker/base/cleanup_client.h"
#include "protocol/api/02_list_offsets.h"
#include "tests/unit/node/log_cleaner_fixture.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

TEST_F(LogCleanerTest, TheDirtiestLogIsCompactedFirst) {
  const auto broker = start_cleaning(3);
  for (int32_t partition = 0; partition < 3; ++partition) {
    broker->fill(partition, 100);
  }
  broker->cleaner().start();
  for (int32_t partition = 0; partition < 3; ++partition) {
    broker->run_until_cleaned(partition, 100);
    EXPECT_LT(broker->log(partition).size_bytes(), 200);
  }
  EXPECT_LT(broker->storage().next_deletion_ms(), INT64_MAX);
  broker->fill(0, 1);
  broker->fill(1, 5);
  broker->run_until_cleaned(1, 105);
  EXPECT_EQ(broker->log(0).cleaned_to(), 100);
  broker->run_until_cleaned(0, 101);
}

TEST_F(LogCleanerTest, ALookOutOfTurnDoesNotMoveTheTurnOfOtherLogs) {
  config_.log_cleaner_backoff_ms = 15'000;
  const auto broker = start_cleaning(2);
  broker->cleaner().start();
  broker->run_for(1'000);
  broker->fill(0, 100);
  broker->fill(1, 100);
  broker->cleaner().look_at(broker->partition(0));
  broker->run_for(10'000);
  EXPECT_EQ(broker->log(0).cleaned_to(), 100);
  EXPECT_EQ(broker->log(1).cleaned_to(), 0);
  broker->run_for(5'000);
  EXPECT_EQ(broker->log(1).cleaned_to(), 100);
}

TEST_F(LogCleanerTest, AfterARestartOnlyWhatIsNewIsDirty) {
  auto broker = start_cleaning();
  broker->fill(0, 100);
  broker->cleaner().start();
  broker->run_until_cleaned(0, 100);
  broker->cleaner().stop();
  broker->close();
  broker.reset();
  EXPECT_TRUE(files_.exists("/a/cleaner-offset-checkpoint") ||
              files_.exists("/b/cleaner-offset-checkpoint"));
  broker = start_cleaning();
  EXPECT_EQ(broker->log(0).cleaned_to(), 100);
}

TEST_F(LogCleanerTest, ALogThatIsMadeAnewIsAllDirty) {
  auto broker = start_cleaning();
  broker->fill(0, 100);
  broker->cleaner().start();
  broker->run_until_cleaned(0, 100);
  broker->cleaner().stop();
  const std::string directory = broker->log(0).directory();
  broker->close();
  broker.reset();
  ASSERT_TRUE(remove_tree(files_, directory));
  // After a crash, the recovery point can be behind the cleaner's checkpoint.
  ASSERT_TRUE(files_.remove(directory.substr(0, 2) + "/recovery-point-offset-checkpoint"));
  EXPECT_EQ(start_cleaning()->log(0).cleaned_to(), 0);
}

TEST_F(LogCleanerTest, ItMovesNoMoreBytesThanItMay) {
  config_.log_cleaner_io_max_bytes_per_second = 1'000'000;
  const auto broker = start_cleaning();
  broker->fill(0, 10'000);
  const int64_t bytes = broker->log(0).size_bytes();
  broker->cleaner().start();
  const int64_t took_ms = broker->run_until_cleaned(0, 10'000);
  EXPECT_GE(took_ms, 2 * bytes / 1'000 - 300);  // it reads everything twice
  EXPECT_LE(took_ms, 2 * bytes / 1'000 + 300);
}

TEST_F(LogCleanerTest, RetentionWaitsForACleaningInsteadOfEndingIt) {
  const auto broker = start_cleaning();
  broker->log(0).set_config(
      std::make_shared<const LogConfig>(LogConfig{.compact = true, .retention_bytes = 10'000}));
  broker->fill(0, 100);
  broker->cleaner().start();
  for (int event = 0; event < 100 && broker->log(0).cleaned_to() == 0; ++event) {
    broker->run_event();
    broker->fill(0, 100);
    broker->check_retention();
  }
  EXPECT_EQ(broker->log(0).cleaned_to(), 100);
  EXPECT_GE(broker->log(0).log_start_offset(), 100);
}

TEST_F(LogCleanerTest, ALogThatIsAlwaysTheDirtiestKeepsNoOtherOneWaiting) {
  const auto broker = start_cleaning(2);
  broker->fill(1, 100);
  broker->cleaner().start();
  broker->run_until_cleaned(1, 100);
  broker->fill(1, 1);
  for (int event = 0; event < 100 && broker->log(1).cleaned_to() == 100; ++event) {
    broker->fill(0, 10);
    broker->run_event();
  }
  EXPECT_EQ(broker->log(1).cleaned_to(), 101);
}

TEST_F(LogCleanerTest, ItAppliesRetentionWhenThereIsNothingToCompact) {
  const auto broker = start_cleaning();
  broker->log(0).set_config(std::make_shared<const LogConfig>(
      LogConfig{.compact = true, .retention_bytes = 0, .min_cleanable_dirty_ratio = 1}));
  broker->fill(0, 100);
  broker->check_retention();
  EXPECT_EQ(broker->log(0).log_start_offset(), 0);
  broker->cleaner().start();
  broker->run_event();
  EXPECT_EQ(broker->log(0).log_start_offset(), 100);
}

// ---- A whole node ----

class CompactedOffsetsTest : public NodeTest {
 protected:
  void commit(TestClient& client, int64_t offset) {
    OffsetCommitRequest request;
    request.group_id = "team";
    request.generation_id_or_member_epoch = -1;
    auto& topic = request.topics.emplace_back();
    topic.name = "orders";
    auto& partition = topic.partitions.emplace_back();
    partition.committed_offset = offset;
    ErrorCode error = ErrorCode::CoordinatorLoadInProgress;
    while (error == ErrorCode::CoordinatorLoadInProgress || error == ErrorCode::NotCoordinator) {
      const auto response = client.ask<OffsetCommitResponse>(request, 8);
      error = static_cast<ErrorCode>(response.topics.at(0).partitions.at(0).error_code);
    }
    ASSERT_EQ(error, ErrorCode::None);
  }

  uintmax_t bytes_of_offsets() const {
    uintmax_t bytes = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder_)) {
      const std::string path = entry.path();
      if (path.find("__consumer_offsets-0/") != path.npos && path.ends_with(".log")) {
        std::error_code was_removed;
        const uintmax_t size = entry.file_size(was_removed);
        bytes += was_removed ? 0 : size;
      }
    }
    return bytes;
  }
};

TEST_F(CompactedOffsetsTest, CommittedOffsetsStaySmall) {
  start({{"offsets.topic.num.partitions", "1"},
         {"log.roll.ms", "100"},
         {"log.cleaner.backoff.ms", "20"},
         {"file.delete.delay.ms", "0"}});
  create_topic("orders");
  TestClient client = connect();
  FindCoordinatorRequest find;
  find.coordinator_key = "team";
  client.ask<FindCoordinatorResponse>(find, 3);
  int64_t offset = 0;
  for (; offset < 2'000; ++offset) {
    commit(client, offset);
  }
  constexpr uintmax_t small = 50'000;  // 2,000 commits take more than 200,000
  for (; bytes_of_offsets() > small && offset < 1'000'000; ++offset) {
    commit(client, offset);
  }
  EXPECT_LT(offset, 1'000'000);
  OffsetFetchRequest fetch;
  fetch.group_id = "team";
  fetch.topics->push_back({"orders", {0}});
  stop();
  start({}, Formatted::No);
  TestClient again = connect();
  again.ask<FindCoordinatorResponse>(find, 3);
  OffsetFetchResponse fetched;
  do {
    fetched = again.ask<OffsetFetchResponse>(fetch, 5);
  } while (fetched.error_code == static_cast<int16_t>(ErrorCode::CoordinatorLoadInProgress) ||
           fetched.error_code == static_cast<int16_t>(ErrorCode::NotCoordinator));
  EXPECT_EQ(fetched.topics.at(0).partitions.at(0).committed_offset, offset - 1);
}

std::shared_ptr<const LogConfig> compacted_and_limited_to(int64_t bytes) {
  LogConfig config{.delete_old = true, .compact = true, .min_cleanable_dirty_ratio = 0.2};
  config.retention_bytes = bytes;
  return std::make_shared<const LogConfig>(config);
}

TEST_F(LogCleanerTest, ALookOutOfTurnCompactsBeforeItAppliesRetention) {
  const auto broker = start_cleaning(2);
  broker->cleaner().start();
  broker->run_for(10);
  for (const int32_t index : {0, 1}) {
    broker->log(index).set_config(compacted_and_limited_to(index == 0 ? 1'000 : 0));
    broker->fill(index, 100);
    broker->fill(index, 100);
    broker->cleaner().look_at(broker->partition(index));
    broker->run_for(1'000);
  }
  EXPECT_EQ(broker->log(0).cleaned_to(), 200);
  EXPECT_EQ(broker->log(0).log_start_offset(), 0);
  EXPECT_EQ(broker->log(1).log_start_offset(), 200);
}

class CleanupClientTest : public NodeTest {
 protected:
  int64_t log_start_after_cleanup(const std::string& topic, const std::string& policy) {
    create_topic(topic, 1, {{"cleanup.policy", policy}, {"retention.bytes", "0"}});
    TestClient client = connect();
    const Bytes batch = keyed_batch();
    const auto produced = client.ask<ProduceResponse>(produce_request(topic, batch), 9);
    EXPECT_EQ(produced.responses.at(0).partition_responses.at(0).error_code, 0);
    ListOffsetsRequest request;
    request.replica_id = -1;
    request.topics = {{topic, {{0, -1, -2}}}};
    client.send(request, 7, std::string(cleanup_client_id));
    return client.receive<ListOffsetsResponse>(7).value().topics.at(0).partitions.at(0).offset;
  }

 private:
  static Bytes keyed_batch() {
    BatchBuilder builder;
    builder.add(1, bytes_of("key"), bytes_of("value"));
    return builder.build();
  }
};

TEST_F(CleanupClientTest, WithoutACleanerItLeavesCompactedLogsAlone) {
  ASSERT_NO_FATAL_FAILURE(start({{"log.cleaner.enable", "false"}}));
  EXPECT_EQ(log_start_after_cleanup("events", "delete"), 1);
  EXPECT_EQ(log_start_after_cleanup("table", "compact,delete"), 0);
}

TEST_F(CleanupClientTest, WithACleanerItAppliesRetentionToCompactedLogs) {
  ASSERT_NO_FATAL_FAILURE(start());
  EXPECT_EQ(log_start_after_cleanup("table", "compact,delete"), 1);
}

}  // namespace
}  // namespace kafka
