// The mechanisms that all diagnoses share. Recordings of real clients test each diagnosis.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/error_table.h"
#include "labs/grader/diagnoses/report.h"
#include "tests/support/source_folder.h"
#include "tests/unit/labs/folder_fixture.h"
#include "tests/unit/labs/traffic_fixture.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ErrorCode;
using kafka::evidence::Type;

std::string current_in(Recording recording) {
  History history{kafka::evidence::history_of(recording.entries).value()};
  const Traffic traffic(std::move(recording), std::move(history));
  std::string text;
  for (const Diagnosis& one : diagnose(traffic)) {
    text += one.is_past ? "" : std::string(one.code) + ": " + one.title + "\n";
  }
  return text;
}

std::string printed(Recording recording) {
  History history{kafka::evidence::history_of(recording.entries).value()};
  return report_text(report_on(Traffic(std::move(recording), std::move(history)), "", "", ""), 0,
                     false);
}

Recording through(Window window, const RecordedTraffic& recorded) {
  for (const auto& entry : recorded.entries) {
    window.add(entry);
  }
  return window.recording();
}

std::string current_in(const RecordedTraffic& recorded) {
  return current_in(through(Window(), recorded));
}

void write_with(RecordedTraffic& recorded, ErrorCode error, int requests = 1) {
  recorded.error = static_cast<int16_t>(error);
  for (int i = 0; i < requests; ++i) {
    recorded.now_us += second_us;
    recorded.timestamp_ms = recorded.now_us / 1000;
    recorded.produce({{0, 1}});
  }
}

TEST(Diagnoses, EveryErrorThatPersistsIsNamed) {
  for (int number = -1; number <= static_cast<int>(ErrorCode::ControllerIdNotRegistered);
       ++number) {
    const auto error = static_cast<ErrorCode>(number);
    const ErrorInfo info = error_info(kafka::ApiKey::Produce, error);
    if (number != 0 && info.code != "not-authorized" && info.code != "throttled" &&
        (info.severity == Severity::Routine || info.severity == Severity::Fatal)) {
      RecordedTraffic recorded;
      write_with(recorded, error, 8);
      EXPECT_TRUE(current_in(recorded).contains(kafka::name(error))) << number;
    }
  }
}

TEST(Diagnoses, ARoutineErrorCountsOnlyWhileItPersists) {
  RecordedTraffic recorded;
  write_with(recorded, ErrorCode::NotLeaderOrFollower, 3);
  EXPECT_EQ(current_in(recorded), "");
  write_with(recorded, ErrorCode::NotLeaderOrFollower, 10);
  EXPECT_TRUE(current_in(recorded).starts_with("persistent-error"));
  write_with(recorded, ErrorCode::None);
  EXPECT_EQ(current_in(recorded), "");
}

TEST(Diagnoses, RejectedRecordsCountUntilTheProducerIsRestarted) {
  RecordedTraffic recorded;
  write_with(recorded, ErrorCode::InvalidRecord, 5);
  write_with(recorded, ErrorCode::None);
  EXPECT_TRUE(current_in(recorded).starts_with("key-required: The broker rejected 5 records"));
  recorded.add(Type::Disconnection);
  recorded.client = 2;
  write_with(recorded, ErrorCode::None);
  EXPECT_EQ(current_in(recorded), "");
}

TEST(Diagnoses, AProblemEndsWithItsGroup) {
  RecordedTraffic recorded;
  recorded.error = static_cast<int16_t>(ErrorCode::UnknownMemberId);
  recorded.commit("billing", 0, 1);
  EXPECT_TRUE(current_in(recorded).starts_with("commit-rejected"));
  recorded.event(kafka::evidence::GroupState{.group = "billing", .exists = false});
  EXPECT_EQ(current_in(recorded), "");
}

TEST(Diagnoses, ATruncationIsReportedWithoutItsWrites) {
  RecordedTraffic recorded;
  recorded.event(kafka::evidence::Truncation{{"orders", 0}, 6, 1});
  EXPECT_TRUE(current_in(recorded).contains("truncated 5 offsets of `orders`"));
}

TEST(Diagnoses, AProblemOutlastsLaterTrafficInLimitedSpace) {
  RecordedTraffic recorded;
  write_with(recorded, ErrorCode::None, 50);
  write_with(recorded, ErrorCode::InvalidRecord);
  write_with(recorded, ErrorCode::None, 1000);
  for (recorded.client = 2; recorded.client < 1000; ++recorded.client) {
    recorded.fetch(0, 0, 0);
    recorded.add(Type::Disconnection);
  }
  const Recording kept = through(Window(100'000), recorded);
  EXPECT_FALSE(kept.is_whole);
  EXPECT_LT(kept.entries.size(), 550U);
  EXPECT_TRUE(current_in(kept).starts_with("key-required: The broker rejected at least 1 record"));
}

TEST(Diagnoses, EveryBatchOfARunIsCounted) {
  RecordedTraffic recorded;
  recorded.look_up("orders");
  for (int i = 0; i < 1000; ++i) {
    recorded.timestamp_ms = recorded.now_us / 1000;
    recorded.produce({{0, 1}});
  }
  const std::string text = printed(through(Window(), recorded));
  EXPECT_TRUE(text.contains("sent 1,000 records to `orders` in 1,000 batches")) << text;
  EXPECT_TRUE(text.contains("It sent 1,000 records in 1,000 batches")) << text;
}

TEST(Diagnoses, ClientsThatBehaveAlikeShareASummary) {
  RecordedTraffic recorded;
  for (recorded.client = 1; recorded.client <= 300; ++recorded.client) {
    write_with(recorded, recorded.client == 100 ? ErrorCode::InvalidRecord : ErrorCode::None);
    recorded.add(Type::Disconnection);
  }
  const std::string text = printed(through(Window(), recorded));
  EXPECT_TRUE(text.contains("and 298 more like it")) << text;
  EXPECT_TRUE(text.contains("1 batch got INVALID_RECORD")) << text;
  EXPECT_LT(std::ranges::count(text, '\n'), 24) << text;
}

TEST(Diagnoses, ATimeoutNamesTheFollowerOnlyWhileItIsBehind) {
  RecordedTraffic recorded;
  const auto on_node = [&](int node, const kafka::evidence::State& state) {
    recorded.event(state);
    recorded.entries.back().connection = kafka::evidence::node_connection(node, 0, 0);
  };
  recorded.client = kafka::evidence::node_connection(1, 0, 1);
  recorded.error = static_cast<int16_t>(ErrorCode::CoordinatorNotAvailable);
  for (int i = 0; i < 4; ++i) {
    recorded.now_us += 5 * second_us;
    recorded.commit("billing", 0, 1);
  }
  const kafka::TopicPartition offsets{"__consumer_offsets", 7};
  on_node(1, kafka::evidence::LeaderState{offsets, 1, 0, {1, 2}, {}});
  on_node(1, kafka::evidence::LogState{offsets, 5, 1});
  on_node(2, kafka::evidence::LogState{offsets, 1, 1});
  EXPECT_TRUE(printed(through(Window(), recorded)).contains("its follower, node 2, is behind"));
  on_node(2, kafka::evidence::LogState{offsets, 5, 1});
  const std::string text = printed(through(Window(), recorded));
  EXPECT_TRUE(text.contains("COORDINATOR_NOT_AVAILABLE")) << text;
  EXPECT_FALSE(text.contains("follower") || text.contains("replication.factor")) << text;
}

class DiagnosesOfParts : public FolderTest {};

TEST_F(DiagnosesOfParts, AProblemOutlastsTheDeletionOfItsPart) {
  RecordedTraffic recorded;
  const auto finish_part = [&](const std::string& name) {
    std::ofstream part(folder_ / name, std::ios::binary);
    part << kafka::evidence::magic;
    for (const auto& entry : std::exchange(recorded.entries, {})) {
      part << kafka::evidence::encode(entry);
    }
    recorded.add(Type::Connection, "PLAINTEXT");
  };
  write_with(recorded, ErrorCode::InvalidRecord);
  finish_part("1-1-1");
  EXPECT_TRUE(read_recording(folder_, true).value().is_whole);
  std::filesystem::remove(folder_ / "1-1-1");
  write_with(recorded, ErrorCode::None);
  finish_part("1-1-20");
  const Recording later = read_recording(folder_, true).value();
  EXPECT_FALSE(later.is_whole);
  EXPECT_TRUE(current_in(later).starts_with("key-required"));
  const std::string admission = "deleted about 90 % of the recording before it was examined";
  EXPECT_TRUE(printed(later).contains(admission)) << printed(later);
  EXPECT_TRUE(printed(read_recording(folder_, true).value()).contains(admission));
}

TEST_F(DiagnosesOfParts, ACheckpointChangesNoResult) {
  RecordedTraffic recorded;
  std::ofstream part(folder_ / "1-1-1", std::ios::binary);
  part << kafka::evidence::magic;
  for (size_t requests = 1; requests <= 4; ++requests) {
    write_with(recorded, ErrorCode::InvalidRecord);
    for (const auto& entry : std::exchange(recorded.entries, {})) {
      part << kafka::evidence::encode(entry) << std::flush;
    }
    if (requests == 4) {
      std::ofstream(folder_ / ".checkpoint-1") << "damaged";
    }
    EXPECT_EQ(read_recording(folder_, true).value().entries.size(), 2 + 2 * requests);
  }
}

TEST(Diagnoses, ACommandIsOfferedOnlyIfItsNamesArriveUnchanged) {
  const auto line = [](const std::string& group) {
    return ToolCommand("tool", ToolCommand::Login::IfKnown)
        .option("group", group)
        .line("a:1", "my login");
  };
  EXPECT_EQ(line("-a; b"),
            "tool --bootstrap-server a:1 --command-config 'my login' --group='-a; b'");
  for (const char* group : {"* ", " *", "*\t", "", "a\nb", "a\xe2\x80\x8f", "a\xc2\x9b", "a\xff"}) {
    EXPECT_EQ(line(group), "") << visible_text(group);
  }
}

template <class Number>
concept FitsInSentence = requires(Number number) { sentence("{}", number); };

TEST(Diagnoses, ANumberSaysWhetherItIsExact) {
  static_assert(FitsInSentence<Bounds> && !FitsInSentence<int> && !FitsInSentence<size_t>);
  EXPECT_EQ(sentence("{}, {}, {}", exactly(0), counted(5, false), counted(0, false)),
            "0, at least 5, unknown");
  EXPECT_EQ(amount(exactly(1000), "batch"), "1,000 batches");
  EXPECT_EQ(amount(Bounds{.low = 1, .high = 9}, "time"), "at least once");
  EXPECT_EQ(amount(counted(0, false), "record"), "an unknown number of records");
}

TEST(Diagnoses, ANameStaysVisible) {
  EXPECT_EQ(in_backticks("я\x1b\xe2\x80\x8f\xff` "), "`я\\x1b\\u200f\\xff' `");
}

TEST(Diagnoses, EachLibraryHasEachRemedy) {
  for (int remedy = 1; remedy <= static_cast<int>(Remedy::DisableSasl); ++remedy) {
    for (int library = 0; library <= static_cast<int>(Library::FranzGo); ++library) {
      const std::string text =
          remedy_text(static_cast<Remedy>(remedy), static_cast<Library>(library));
      EXPECT_TRUE(text.ends_with('.') && std::ranges::count(text, '`') % 2 == 0)
          << remedy << ": " << text;
    }
  }
}

TEST(Diagnoses, ThePageOfErrorsHasEachRowOfTheTable) {
  std::ostringstream page;
  page << std::ifstream(source_folder() / "notes/manual/diagnoses.md").rdbuf();
  for (const ErrorInfo& row : error_table()) {
    const std::string line = fmt::format(
        "\n| `{}` ({}){} | {}`{}` |", kafka::name(row.error), static_cast<int>(row.error),
        row.api ? fmt::format(" in {}", kafka::name(*row.api)) : "",
        row.severity == Severity::Routine ? "routine, " : "", row.code);
    EXPECT_TRUE(row.severity == Severity::Expected || page.str().contains(line)) << line;
  }
}

}  // namespace
}  // namespace kraftlab::diagnoses
