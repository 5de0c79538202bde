// Both brokers must derive the same state from one metadata log. Comparing their logs cannot show
// that, because a value such as a partition's epoch is in no record.
#include <charconv>
#include <cstddef>
#include <sstream>

#include "broker/core/controller/image_records.h"
#include "tests/unit/core/controller/controller_fixture.h"

namespace kafka {
namespace {

// A record of the log, and Apache Kafka's snapshot after it.
struct DerivedStep {
  MetadataRecord record;
  std::vector<MetadataRecord> snapshot;
};

std::vector<DerivedStep> derived_steps() {
  const Bytes file = golden_file("metadata/derived_state.txt");
  std::istringstream lines(std::string(file.begin(), file.end()));
  std::vector<DerivedStep> steps;
  for (std::string kind, digits; lines >> kind >> digits;) {
    Bytes value(digits.size() / 2);
    for (size_t i = 0; i < value.size(); ++i) {
      const char* pair = &digits.at(2 * i);
      EXPECT_EQ(std::from_chars(pair, pair + 2, value[i], 16).ptr, pair + 2);
    }
    MetadataRecord record = must(decode_metadata_record(value));
    if (kind == "log") {
      steps.push_back({std::move(record), {}});
    } else {
      steps.back().snapshot.push_back(std::move(record));
    }
  }
  return steps;
}

TEST(DerivedState, IsApacheKafkasAfterEveryTypeOfRecord) {
  const std::vector<DerivedStep> steps = derived_steps();
  ASSERT_GT(steps.size(), std::variant_size_v<MetadataRecord>);
  MetadataImage ours;
  for (size_t offset = 0; offset < steps.size(); ++offset) {
    const DerivedStep& step = steps[offset];
    must(ours.apply(step.record));
    // The snapshot passes through an image, because the order of its records is not defined.
    MetadataImage theirs;
    for (const MetadataRecord& record : step.snapshot) {
      must(theirs.apply(record));
    }
    const std::vector<MetadataRecord> derived = image_records(ours);
    ASSERT_EQ(derived.size(), step.snapshot.size()) << offset << ": " << text_of(step.record);
    ASSERT_TRUE(derived == image_records(theirs)) << offset << ": " << text_of(step.record);
  }
}

}  // namespace
}  // namespace kafka
