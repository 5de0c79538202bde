// Files that somebody changes while the broker is stopped: no offset is used twice, and the log
// says what is missing. The rules for one log: tests/unit/core/log/lost_records_test.cc.
#include <gtest/gtest.h>

#include <filesystem>

#include "broker/io/log_format.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {
namespace {

namespace fs = std::filesystem;

std::string warnings;

class ChangedFilesTest : public NodeTest {
 protected:
  ChangedFilesTest() {
    warnings.clear();
    set_log_sink([](LogLevel level, std::string_view, std::string_view message) {
      if (level == LogLevel::Warning) {
        warnings.append(message).append("\n");
      }
    });
  }
  ~ChangedFilesTest() override {
    stop();
    set_log_sink(nullptr);
  }

  // The offset of the first of `batches` batches.
  int64_t produce(const std::string& topic, int batches = 1) {
    TestClient client = connect();
    int64_t first = -1;
    for (int i = 0; i < batches; ++i) {
      const auto answer =
          client.ask<ProduceResponse>(produce_request(topic, make_batch({.value_bytes = 500})), 9);
      const auto& partition = answer.responses.at(0).partition_responses.at(0);
      EXPECT_EQ(partition.error_code, 0);
      first = first < 0 ? partition.base_offset : first;
    }
    return first;
  }
  std::string directory_of(const std::string& topic) const {
    return folder_ + "/data/" + topic + "-0";
  }
  std::string log_of(const std::string& topic) const {
    return directory_of(topic) + "/00000000000000000000.log";
  }
};

TEST_F(ChangedFilesTest, NoOffsetIsUsedTwice) {
  start();
  for (const char* topic : {"cut", "emptied", "gone", "whole"}) {
    create_topic(topic);
    produce(topic, 6);
  }
  create_topic("other");
  produce("other", 9);
  stop();
  fs::resize_file(log_of("cut"), fs::file_size(log_of("cut")) - 700);
  fs::remove(log_of("emptied"));
  fs::remove_all(directory_of("gone"));
  start();
  EXPECT_EQ(produce("cut"), 6);
  EXPECT_EQ(produce("emptied"), 6);
  EXPECT_EQ(produce("gone"), 6);
  EXPECT_EQ(produce("whole"), 6);
  EXPECT_NE(warnings.find("cut-0: offsets 4 to 5 are missing"), std::string::npos) << warnings;
  EXPECT_NE(warnings.find("gone-0: offsets 0 to 5 are missing"), std::string::npos) << warnings;
  EXPECT_EQ(warnings.find("whole-0"), std::string::npos) << warnings;

  stop();
  warnings.clear();
  fs::copy_file(log_of("other"), log_of("whole"), fs::copy_options::overwrite_existing);
  start();
  EXPECT_EQ(warnings.find(": offsets "), std::string::npos) << "said once: " << warnings;
  EXPECT_EQ(produce("whole"), 9);
  EXPECT_EQ(produce("cut"), 7);
}

// A topic that was deleted takes its offsets with it.
TEST_F(ChangedFilesTest, ANewTopicOfTheSameNameStartsAtZero) {
  start();
  create_topic("numbers");
  produce("numbers", 5);
  stop();
  const std::string aside =
      folder_ + "/data/numbers-0." + std::string(32, 'a') + "-delete";  // a crash after that
  fs::rename(directory_of("numbers"), aside);
  start();
  EXPECT_EQ(produce("numbers"), 0);
}

}  // namespace
}  // namespace kafka
