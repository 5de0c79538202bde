// Which changes of the brokers' state get a mark.
#include "labs/grader/story/marks.h"

#include <gtest/gtest.h>

namespace kraftlab {
namespace {

TEST(Marks, ATopicThatIsCreatedAgainBeginsWithNewEpochs) {
  const kafka::TopicPartition orders{"orders", 0};
  MarkReader reader(true);
  const auto elections = [&](const kafka::Uuid& id, int32_t epoch) {
    Model piece;
    piece.events.push_back({.state = kafka::evidence::PartitionLayout{orders, id}});
    piece.events.push_back({.state = kafka::evidence::LeaderState{orders, 2, epoch}});
    return reader.take(piece, {}).size();
  };
  EXPECT_EQ(elections({}, 3), 1U);
  EXPECT_EQ(elections({}, 1), 0U);  // from a node that is behind
  EXPECT_EQ(elections(kafka::one_uuid, 1), 1U);
}

// Lab 22's verdicts depend on the stored words, so only the shown sentence may be reworded.
TEST(Marks, ARefusedLookupIsShownInOtherWordsThanItIsStored) {
  Model piece;
  piece.deeds.push_back({.text = "The registry refuses to look up a schema, attempt 3"});
  const std::vector<Mark> marks = MarkReader(false).take(piece, {});
  ASSERT_EQ(marks.size(), 1U);
  EXPECT_EQ(marks[0].text, "The registry refuses a schema lookup (attempt 3)");
}

}  // namespace
}  // namespace kraftlab
