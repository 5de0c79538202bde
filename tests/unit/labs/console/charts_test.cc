#include "labs/console/cluster/charts.h"

#include <gtest/gtest.h>

#include "labs/console/cluster/metadata_survey.h"

namespace kraftlab::console {
namespace {

// A partition of "orders" for each end; -1: its leader did not answer.
Reading reading_of(int64_t second, const std::vector<int64_t>& ends) {
  Reading reading{.time_ms = second * 1000, .next_in_ms = 5000, .has_all_groups = true};
  kafka::MetadataResponse metadata;
  auto& topic = metadata.topics.emplace_back();
  topic.name = "orders";
  for (const int64_t end : ends) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = static_cast<int32_t>(topic.partitions.size()) - 1;
    if (end >= 0) {
      reading.ends[{"orders", partition.partition_index}] = end;
    }
  }
  reading.metadata = std::make_shared<const kafka::MetadataResponse>(std::move(metadata));
  return reading;
}

Reading with_commit(Reading reading, const std::string& group, int64_t offset) {
  reading.groups[group].offsets[{"orders", 0}] = offset;
  return reading;
}

std::string charted(const json& chart, const char* name) {
  return chart["series"][name].dump();
}

TEST(ConsoleCharts, AMissingPartitionIsAGapAndNoSmallerRate) {
  Charts charts;
  charts.add(reading_of(0, {10, 10}));
  charts.add(reading_of(5, {20, 15}));
  charts.add(reading_of(10, {30, -1}));
  charts.add(reading_of(15, {40, 500}));
  charts.add(reading_of(20, {40, 400, 5}));  // a truncated log, and a new partition
  EXPECT_EQ(charted(charts.of_topic("orders"), "in"), "[null,3.0,null,null,1.0]");
}

TEST(ConsoleCharts, OutCountsNeitherAFirstCommitNorARewind) {
  Charts charts;
  charts.add(reading_of(0, {100}));
  charts.add(with_commit(reading_of(5, {100}), "billing", 50));
  charts.add(with_commit(reading_of(10, {100}), "billing", 100));
  charts.add(with_commit(reading_of(15, {100}), "billing", 0));
  Reading partial = reading_of(20, {100});
  partial.has_all_groups = false;
  charts.add(partial);
  EXPECT_EQ(charted(charts.of_topic("orders"), "out"), "[null,0.0,10.0,0.0,null]");
  EXPECT_EQ(charted(charts.of_group("billing"), "lag"), "[null,50.0,0.0,100.0,null]");
}

TEST(ConsoleCharts, TheLagIsAGapWhileRecordsHaveNoCommittedOffset) {
  Charts charts;
  charts.add(with_commit(reading_of(0, {100, 0}), "billing", 60));
  charts.add(with_commit(reading_of(5, {100, 50}), "billing", 60));
  charts.add(with_commit(reading_of(10, {100, -1}), "billing", 60));
  EXPECT_EQ(charted(charts.of_group("billing"), "lag"), "[40.0,null,null]");
}

TEST(ConsoleCharts, APauseOfTheConsoleIsAGap) {
  Charts charts;
  charts.add(reading_of(0, {0}));
  charts.add(reading_of(120, {1000}));
  EXPECT_EQ(charted(charts.of_cluster(), "offline"), "[0.0,null,0.0]");
  EXPECT_EQ(charted(charts.of_topic("orders"), "in"), "[null,null,null]");
  charts.add(reading_of(60, {1000}));  // the clock was set back
  EXPECT_EQ(charts.of_cluster()["times"].dump(), "[60000]");
}

TEST(ConsoleCharts, KeepsTenMinutesOfALimitedNumberOfNames) {
  Charts charts;
  Reading crowded = reading_of(0, {1});
  for (size_t group = 0; group < Charts::names_max; ++group) {
    crowded = with_commit(std::move(crowded), "a" + std::to_string(group), 0);
  }
  charts.add(with_commit(crowded, "late", 0));
  EXPECT_TRUE(charts.of_group("late")["omitted"].get<bool>());
  for (int64_t second = 5; second <= 700; second += 5) {
    charts.add(with_commit(reading_of(second, {1}), "late", 0));
  }
  const json chart = charts.of_group("late");
  EXPECT_EQ(chart["times"].front(), 100'000);
  EXPECT_EQ(chart["series"]["lag"].size(), 121u);
  EXPECT_EQ(chart["series"]["lag"].back(), 1);  // the others are gone, and made room
}

std::shared_ptr<const kafka::MetadataResponse> view_listing(const std::vector<int32_t>& live,
                                                            int32_t leader_epoch) {
  kafka::MetadataResponse view;
  for (const int32_t node : live) {
    view.brokers.emplace_back().node_id = node;
  }
  view.topics.emplace_back().partitions.emplace_back().leader_epoch = leader_epoch;
  return std::make_shared<const kafka::MetadataResponse>(std::move(view));
}

TEST(ConsoleMetadata, ABrokerThatIsOutOfDateIsNotBelieved) {
  EXPECT_EQ(most_current({{1, view_listing({1, 2}, 0)}, {2, view_listing({2}, 0)}}), 2);
  EXPECT_EQ(most_current({{1, view_listing({1, 2}, 3)}, {2, view_listing({1, 2}, 4)}}), 2);
}

}  // namespace
}  // namespace kraftlab::console
