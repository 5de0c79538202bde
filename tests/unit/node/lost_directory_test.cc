// Log directories that are not as the broker left them: one that vanishes under it, one that is
// missing or cannot be read at the start, and two that hold the same partition.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <functional>

#include "protocol/api/35_describe_log_dirs.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

namespace fs = std::filesystem;

constexpr int16_t storage_error = static_cast<int16_t>(ErrorCode::KafkaStorageError);

class LostDirectoryTest : public NodeTest {
 protected:
  LostDirectoryTest()
      : first_(folder_ + "/data"),
        second_(folder_ + "/second"),
        properties_{{"log.dirs", first_ + "," + second_},
                    {"replica.high.watermark.checkpoint.interval.ms", "20"}} {}

  // Topic numbers with a partition in each directory, and one record in each partition.
  void start_with_records() {
    start(properties_);
    create_topic("numbers", 2);
    TestClient client = connect();
    EXPECT_EQ(produce(client, 0), 0);
    EXPECT_EQ(produce(client, 1), 0);
    lost_ = fs::exists(second_ + "/numbers-0") ? 0 : 1;
    ASSERT_TRUE(fs::exists(path_in(second_)));
  }

  std::string path_in(const std::string& directory) const {
    return directory + "/numbers-" + std::to_string(lost_);
  }

  static int16_t produce(TestClient& client, int32_t partition, int64_t* offset = nullptr) {
    const auto answer =
        client.ask<ProduceResponse>(produce_request("numbers", make_batch(), -1, partition), 9);
    const auto& first = answer.responses.at(0).partition_responses.at(0);
    if (offset != nullptr) {
      *offset = first.base_offset;
    }
    return first.error_code;
  }

  // Produces until it is refused: the error.
  static int16_t refusal(TestClient& client, int32_t partition) {
    constexpr int attempts = 1000;  // at 10 ms of the client's waiting
    for (int i = 0; i < attempts; ++i) {
      if (const int16_t error = produce(client, partition); error != 0) {
        return error;
      }
      (void)client.is_silent_for(10);
    }
    return 0;
  }

  static int16_t state_of(TestClient& client, const std::string& directory) {
    const auto all = client.ask<DescribeLogDirsResponse>(DescribeLogDirsRequest{}, 4);
    for (const auto& result : all.results) {
      if (result.log_dir == directory) {
        return result.error_code;
      }
    }
    return -1;
  }

  std::string first_;
  std::string second_;
  ConfigMap properties_;
  int32_t lost_ = -1;  // the partition in second_
};

// --- while the broker runs

struct Loss {
  const char* name;
  std::function<void(const std::string& directory, const std::string& partition)> strike;
};

// The broker goes on making files there until it notices.
void remove_whole(const std::string& path) {
  for (std::error_code error; fs::exists(path);) {
    fs::remove_all(path, error);
  }
}

class VanishingTest : public LostDirectoryTest, public testing::WithParamInterface<Loss> {};

INSTANTIATE_TEST_SUITE_P(
    , VanishingTest,
    testing::Values(
        Loss{"Removed", [](const auto& directory, const auto&) { remove_whole(directory); }},
        Loss{"Renamed", [](const auto& path, const auto&) { fs::rename(path, path + "_away"); }},
        Loss{"Emptied",
             [](const auto& directory, const auto&) {
               for (const auto& entry : fs::directory_iterator(directory)) {
                 remove_whole(entry.path());
               }
             }},
        Loss{"Replaced",
             [](const auto& directory, const auto&) {
               fs::rename(directory, directory + "_away");
               fs::copy(directory + "_away", directory, fs::copy_options::recursive);
             }},
        Loss{"OnePartitionRemoved",
             [](const auto&, const auto& partition) { remove_whole(partition); }},
        // A checkpoint cannot be written any more.
        Loss{"NoCheckpoint",
             [](const auto& directory, const auto&) {
               fs::create_directory(directory + "/replication-offset-checkpoint.tmp");
             }}),
    [](const auto& loss) { return loss.param.name; });

TEST_P(VanishingTest, TheDirectoryIsOfflineAndTheOtherGoesOn) {
  start_with_records();
  GetParam().strike(second_, path_in(second_));
  TestClient client = connect();
  EXPECT_EQ(refusal(client, lost_), storage_error);
  EXPECT_EQ(produce(client, 1 - lost_), 0);
  EXPECT_EQ(state_of(client, second_), storage_error);
  EXPECT_EQ(state_of(client, first_), 0);
  create_topic("more", 2);  // has its place in what is left
}

// --- at the start

struct Defect {
  const char* name;
  std::function<void(const std::string& directory)> make;
};

class UnusableTest : public LostDirectoryTest, public testing::WithParamInterface<Defect> {};

void put_text(const std::string& path, const std::string& text) {
  std::ofstream(path, std::ios::binary) << text;
}

INSTANTIATE_TEST_SUITE_P(
    , UnusableTest,
    testing::Values(Defect{"Missing", [](const auto&) {}}, Defect{"NotInLogDirs", nullptr},
                    Defect{"NotFormatted", [](const auto& path) { fs::create_directory(path); }},
                    Defect{"AFile", [](const auto& path) { put_text(path, "x"); }},
                    Defect{"CheckpointUnreadable",
                           [](const auto& path) {
                             fs::copy(path + "_away", path, fs::copy_options::recursive);
                             fs::remove(path + "/replication-offset-checkpoint");
                             fs::create_directory(path + "/replication-offset-checkpoint");
                           }}),
    [](const auto& defect) { return defect.param.name; });

TEST_P(UnusableTest, TheOthersAreServedAndNothingIsMadeAnewInThem) {
  start_with_records();
  stop();
  fs::rename(second_, second_ + "_away");
  ConfigMap properties = properties_;
  if (GetParam().make) {
    GetParam().make(second_);
  } else {
    properties["log.dirs"] = first_;
  }
  start(properties, Formatted::No);
  {
    TestClient client = connect();
    EXPECT_EQ(produce(client, 1 - lost_), 0);
    EXPECT_EQ(produce(client, lost_), storage_error);
    EXPECT_EQ(state_of(client, second_), GetParam().make ? storage_error : -1);
  }
  EXPECT_FALSE(fs::exists(path_in(first_)));
  stop();
  fs::remove_all(second_);
  fs::rename(second_ + "_away", second_);
  start(properties_, Formatted::No);
  TestClient client = connect();
  int64_t offset = -1;
  EXPECT_EQ(produce(client, lost_, &offset), 0);
  EXPECT_EQ(offset, 1);
}

TEST_F(LostDirectoryTest, WithoutTheMetadatasDirectoryThereIsNoStart) {
  start_with_records();
  stop();
  fs::rename(first_, first_ + "_away");
  const std::string error = start_error(properties_, Formatted::No);
  EXPECT_NE(error.find(first_ + "/meta.properties is missing"), std::string::npos) << error;
}

TEST_F(LostDirectoryTest, TheMetadataLogIsNotStartedAnewInAnotherDirectory) {
  start_with_records();
  stop();
  properties_["log.dirs"] = second_ + "," + first_;  // the first one is that of the metadata
  const std::string error = start_error(properties_, Formatted::No);
  EXPECT_NE(error.find(first_ + "/__cluster_metadata-0"), std::string::npos) << error;
}

// --- twice the same

TEST_F(LostDirectoryTest, APartitionInTwoDirectoriesIsRefusedAndBothAreNamed) {
  start_with_records();
  stop();
  fs::copy(path_in(second_), path_in(first_), fs::copy_options::recursive);
  fs::resize_file(path_in(first_) + "/00000000000000000000.log", 0);
  const std::string error = start_error(properties_);
  EXPECT_NE(error.find(path_in(first_) + " (0 bytes"), std::string::npos) << error;
  EXPECT_NE(error.find(path_in(second_) + " ("), std::string::npos) << error;
  // Nothing was touched: without the copy it starts, with all records.
  fs::remove_all(path_in(first_));
  start(properties_);
  TestClient client = connect();
  int64_t offset = -1;
  EXPECT_EQ(produce(client, lost_, &offset), 0);
  EXPECT_EQ(offset, 1);
}

// Whichever directory is read first.
TEST_F(LostDirectoryTest, ACopyOfAnotherTopicIsSetAside) {
  start_with_records();
  stop();
  const std::string own = lost_ == 0 ? "/numbers-1" : "/numbers-0";
  for (const auto& [from, to] :
       {std::pair(path_in(second_), path_in(first_)), std::pair(first_ + own, second_ + own)}) {
    fs::copy(from, to, fs::copy_options::recursive);
    put_text(to + "/partition.metadata", "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAABBQ");
  }
  start(properties_);
  TestClient client = connect();
  for (const int32_t partition : {0, 1}) {
    int64_t offset = -1;
    EXPECT_EQ(produce(client, partition, &offset), 0);
    EXPECT_EQ(offset, 1);
  }
  EXPECT_FALSE(fs::exists(path_in(first_)));
  EXPECT_FALSE(fs::exists(second_ + own));
}

TEST_F(LostDirectoryTest, ADirectoryOfAnotherNodeOrClusterAndACopyAreRefused) {
  start_with_records();
  stop();
  const auto text_of = [](const std::string& directory) {
    std::ifstream file(directory + "/meta.properties", std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(file), {});
  };
  const std::string own = text_of(second_);
  const auto with = [&](const std::string& key, const std::string& value) {
    const size_t begin = own.find(key + "=") + key.size() + 1;
    return own.substr(0, begin) + value + own.substr(own.find('\n', begin));
  };
  for (const auto& [text, complaint] :
       {std::pair(with("node.id", "7"), std::string("belongs to node 7, but node.id is 1")),
        std::pair(with("cluster.id", "another"), std::string("belongs to cluster another")),
        std::pair(text_of(first_), std::string("have the same directory.id"))}) {
    put_text(second_ + "/meta.properties", text);
    const std::string error = start_error(properties_, Formatted::No);
    EXPECT_NE(error.find(complaint), std::string::npos) << error;
    EXPECT_NE(error.find(second_), std::string::npos) << error;
  }
}

TEST_F(LostDirectoryTest, OneDirectoryUnderTwoNamesIsRefused) {
  fs::create_directory(second_);
  fs::create_directory_symlink(second_, folder_ + "/link");
  properties_["log.dirs"] += "," + folder_ + "/link";
  const std::string error = start_error(properties_);
  EXPECT_NE(error.find(second_ + " and as " + folder_ + "/link"), std::string::npos) << error;
}

}  // namespace
}  // namespace kafka
