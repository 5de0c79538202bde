// What a dead letter contains if its record is missing or too large, and when the broker gives up.
#include "broker/core/share/dead_letters.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace kafka::test {
namespace {

class DeadLetterBatches : public testing::Test {
 protected:
  using Texts = std::vector<std::string>;

  void append(int64_t offset, const Texts& values, Codec codec = Codec::None) {
    BatchBuilder builder({.base_offset = offset, .codec = codec});
    for (const std::string& value : values) {
      builder.add(1, std::nullopt, kafka::bytes_of(std::string_view(value)));
    }
    builder.append_to(source_);
  }

  // Returns the value of each letter in the first batch, and "-" for a letter without a copy.
  Texts values_of(const std::vector<int64_t>& offsets) {
    std::vector<DeadLetter> letters;
    for (const int64_t offset : offsets) {
      letters.push_back({offset, 1});
    }
    const DeadLetterBatch built = build_dead_letters(letters, source_, {"g", "t", 0, 7, 1'000});
    Texts values;
    EXPECT_TRUE(for_each_record(built.bytes, [&](const RecordView& record) {
      values.emplace_back(record.value ? kafka::text_of(*record.value) : "-");
      EXPECT_EQ(record.timestamp, 7);
      EXPECT_EQ(record.headers.size(), 6);
    }));
    EXPECT_EQ(values.size(), built.count);
    EXPECT_LE(built.bytes.size(), 1'000u);
    return values;
  }

  Bytes source_;
};

TEST_F(DeadLetterBatches, AMissingRecordGetsALetterWithoutACopy) {
  append(2, {"a", "b"}, Codec::Gzip);
  append(6, {"c"});
  EXPECT_EQ(values_of({0, 3, 6}), (Texts{"-", "b", "c"}));
}

TEST_F(DeadLetterBatches, ALetterBeyondTheSourceWaitsForTheNextBatch) {
  EXPECT_EQ(values_of({0, 1}), (Texts{"-", "-"}));
  append(0, {"a"});
  EXPECT_EQ(values_of({0, 1}), Texts{"a"});
}

TEST_F(DeadLetterBatches, ABatchEndsAtTheTopicsLimit) {
  const std::string large(500, 'x');
  append(0, {large, large, "small"});
  EXPECT_EQ(values_of({0, 1, 2}), Texts{large});
}

TEST_F(DeadLetterBatches, ARecordThatCannotFitGetsALetterWithoutACopy) {
  append(0, {std::string(900, 'x')});
  append(1, {std::string(100'000, 'x')}, Codec::Gzip);
  append(2, {"small"});
  EXPECT_EQ(values_of({0, 1, 2}), (Texts{"-", "-", "small"}));
}

TEST(DeadLetterBackoff, OnlyARetriableErrorIsTriedFiveTimes) {
  for (const ErrorCode error : {ErrorCode::NotLeaderOrFollower, ErrorCode::NotEnoughReplicas,
                                ErrorCode::BrokerNotAvailable}) {
    EXPECT_EQ(dead_letter_backoff_ms(error, 1), 1'000);
    EXPECT_EQ(dead_letter_backoff_ms(error, 4), 8'000);
    EXPECT_EQ(dead_letter_backoff_ms(error, 5), std::nullopt);
  }
  EXPECT_EQ(dead_letter_backoff_ms(ErrorCode::InvalidConfig, 1), std::nullopt);
}

}  // namespace
}  // namespace kafka::test
