// The partition epochs of a cluster that is upgraded from a release that did not count ClearElr.
#include "broker/core/controller/features.h"
#include "broker/core/controller/image_records.h"
#include "tests/unit/core/controller/controller_fixture.h"

namespace kafka {
namespace {

class PartitionEpochs : public ControllerTest {
 protected:
  PartitionEpochs() {
    add_broker(1);
    add_broker(2);
    add_broker(3);
    create_topic("shrunk", {{1, 2}}, {{"min.insync.replicas", "2"}});
    create_topic("untouched", {{1, 3}});
    fence(2);
  }

  void register_controller_of_0_10() {
    RegisterControllerRecord old;
    old.controller_id = 4;
    old.features.push_back({std::string(metadata_version_feature), metadata_version::oldest,
                            metadata_version::cordoned_dirs});
    apply({old});
  }

  static const PartitionImage& shrunk_in(const MetadataImage& image) {
    return image.topic("shrunk")->partitions.at(0);
  }

  // The image of a node whose count of the epoch differs from the controller's.
  MetadataImage image_ahead_by(int32_t difference) const {
    MetadataImage image = state().clone();
    PartitionRecord record = record_of_partition(image.topic("shrunk")->id, 0, shrunk_in(image));
    record.partition_epoch += difference;
    must(image.apply(record));
    return image;
  }
};

TEST_F(PartitionEpochs, AreNotRestatedAmongNodesOfThisRelease) {
  apply({ClearElrRecord{}});
  EXPECT_EQ(shrunk_in(state()).partition_epoch, 2);
  EXPECT_TRUE(controller_.decide_restate_epochs().empty());
  EXPECT_TRUE(controller_.run_upkeep(now_ms_).empty());
}

TEST_F(PartitionEpochs, RiseToOneValueOnEveryNode) {
  register_controller_of_0_10();
  PartitionImage before = shrunk_in(state());
  std::vector<MetadataImage> others;
  others.push_back(image_ahead_by(-1));
  others.push_back(image_ahead_by(1));

  const RecordBatches batches = controller_.decide_restate_epochs();
  ASSERT_EQ(batches.size(), 1u);
  ASSERT_EQ(batches.front().size(), 1u);
  apply(batches);
  before.partition_epoch = shrunk_in(state()).partition_epoch;
  EXPECT_EQ(partition("shrunk", 0), text_of(before));
  for (MetadataImage& other : others) {
    const int32_t counted = shrunk_in(other).partition_epoch;
    must(other.apply(batches.front().front()));
    EXPECT_GT(shrunk_in(other).partition_epoch, counted);
    EXPECT_EQ(shrunk_in(other).partition_epoch, shrunk_in(state()).partition_epoch);
  }
}

TEST_F(PartitionEpochs, AreRestatedOnceAfterClearElrWhileAnOldNodeIsRegistered) {
  register_controller_of_0_10();
  ASSERT_TRUE(controller_.run_upkeep(now_ms_).empty());
  apply({ClearElrRecord{}});
  EXPECT_EQ(controller_.next_upkeep_ms(), 0);
  const RecordBatches batches = controller_.run_upkeep(now_ms_);
  EXPECT_EQ(batches.size(), 1u);
  apply(batches);
  EXPECT_TRUE(controller_.run_upkeep(now_ms_).empty());
}

}  // namespace
}  // namespace kafka
