// The pure parts of the tools' producer and consumer.
#include <gtest/gtest.h>

#include "broker/client/common/java_pattern.h"
#include "broker/client/consumer/consumer_config.h"
#include "broker/client/producer/accumulator.h"
#include "broker/tools/perf/date_format.h"

namespace kafka {
namespace {

ClientProperties with_bootstrap(ClientProperties properties) {
  properties["bootstrap.servers"] = "127.0.0.1:1";
  return properties;
}

TEST(ClientConfig, RefusesWhatJavaRefuses) {
  EXPECT_EQ(ProducerConfig::make(with_bootstrap({{"acks", "5"}})).error().to_string(),
            "org.apache.kafka.common.config.ConfigException: Invalid value 5 for configuration "
            "acks: String must be one of: all, -1, 0, 1");
  EXPECT_EQ(ConsumerConfig::make(with_bootstrap({{"fetch.min.bytes", "x"}})).error().message,
            "Invalid value x for configuration fetch.min.bytes: Not a number of type INT");
}

TEST(ClientConfig, TakesLibrdkafkasNames) {
  const auto producer = ProducerConfig::make(with_bootstrap(
      {{"acks", "all"}, {"request.required.acks", "1"}, {"queue.buffering.max.kbytes", "2"}}));
  EXPECT_EQ(producer->acks, 1);
  EXPECT_EQ(producer->buffer_bytes, 2048);
  EXPECT_EQ(ConsumerConfig::make(with_bootstrap({{"auto.offset.reset", "smallest"}}))->reset.kind,
            ResetPolicy::Kind::Earliest);
}

// One partition on broker 1, and a batch for each record.
class Sequences : public testing::Test {
 protected:
  Sequences() {
    accumulator_.set_leaders({{1, 0}});
    accumulator_.set_identity({7, 0});
    for (const char* value : {"a", "b", "c", "d"}) {
      accumulator_.append(0, {.value = value}, 0);
    }
    answer(next(), ErrorCode::None);
  }

  BatchPointer next() {
    const auto batches = accumulator_.drain(1, 10'000);
    return batches.empty() ? nullptr : batches.front();
  }
  void answer(const BatchPointer& batch, ErrorCode code) {
    accumulator_.complete(batch, {.error_code = std::to_underlying(code)}, 0);
  }

  ProducerConfig config_ = *ProducerConfig::make(with_bootstrap({{"batch.size", "0"}}));
  std::string outcomes_;
  Accumulator accumulator_{config_, "t", [this](const auto& record, const Delivery& delivery) {
                             outcomes_ += delivery.error ? "-" : *record.value;
                           }};
};

TEST_F(Sequences, ARetryKeepsItsSequenceAndWaitsForLaterBatches) {
  const auto b = next();
  const auto c = next();
  answer(b, ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(next(), nullptr);
  answer(c, ErrorCode::OutOfOrderSequenceNumber);
  EXPECT_EQ(next(), b);
  EXPECT_EQ(next(), c);
  EXPECT_EQ(c->base_sequence, 2);
  EXPECT_EQ(c->producer.epoch, 0);
}

TEST_F(Sequences, AGapStartsANewEpoch) {
  const auto b = next();
  const auto c = next();
  answer(b, ErrorCode::InvalidRecord);
  answer(c, ErrorCode::OutOfOrderSequenceNumber);
  EXPECT_EQ(next(), c);
  EXPECT_EQ(c->base_sequence, 0);
  EXPECT_EQ(c->producer.epoch, 1);
  EXPECT_EQ(next(), nullptr) << "the first batch of an epoch goes alone";
  EXPECT_EQ(outcomes_, "a-");
}

TEST_F(Sequences, ABatchThatMayBeInTheLogKeepsItsEpoch) {
  config_.retries = 1;
  const auto b = next();
  const auto c = next();
  b->failures = 1;
  answer(b, ErrorCode::NetworkException);
  answer(c, ErrorCode::NetworkException);
  EXPECT_EQ(next(), c);
  EXPECT_EQ(c->producer.epoch, 0);
}

TEST_F(Sequences, AnExpiredBatchIsReportedOnce) {
  const auto b = next();
  accumulator_.expire(config_.delivery_timeout_ms);
  answer(b, ErrorCode::None);
  EXPECT_EQ(outcomes_, "a---");
  EXPECT_EQ(accumulator_.buffered_bytes(), 0);
}

// "a:01 b:2" for the partitions of one topic.
std::string assigned(Assignor assignor, const std::vector<Subscriber>& members, int32_t count) {
  std::string text;
  for (const auto& [member, share] : assign_partitions(assignor, members, {{"t", count}})) {
    text += (text.empty() ? "" : " ") + member + ":";
    for (const TopicPartition& partition : share) {
      text += std::to_string(partition.partition);
    }
  }
  return text;
}

TEST(Assignors, RangeAndRoundRobinOrderByInstanceId) {
  const std::vector<Subscriber> members = {{"a", {}, {"t"}}, {"b", "x", {"t"}}, {"c", {}, {"u"}}};
  EXPECT_EQ(assigned(Assignor::Range, members, 5), "a:34 b:012 c:");
  EXPECT_EQ(assigned(Assignor::RoundRobin, members, 5), "a:13 b:024 c:");
}

TEST(Assignors, StickyOnesMoveOnlyWhatBalanceNeeds) {
  const std::vector<Subscriber> members = {{"a", {}, {"t"}, {{"t", 0}, {"t", 1}, {"t", 2}}, 1},
                                           {"b", {}, {"t"}, {{"t", 3}, {"t", 4}}, 1},
                                           {"c", {}, {"t"}}};
  EXPECT_EQ(assigned(Assignor::Sticky, members, 6), "a:01 b:34 c:25");
  EXPECT_EQ(assigned(Assignor::CooperativeSticky, members, 6), "a:01 b:34 c:5");
}

TEST(JavaPatterns, WhatCannotBeTranslatedIsNamed) {
  EXPECT_NE(JavaPattern::parse(R"(\p{IsGreek})").error().message.find(R"(support \p{IsGreek})"),
            std::string::npos);
  for (const char* invalid : {"[", "a{,3}", "(", "*", R"(\y)", "(?P<x>a)"}) {
    EXPECT_FALSE(JavaPattern::parse(invalid)) << invalid;
  }
}

TEST(JavaPatterns, SeparatorsSplitAsInJava) {
  using Pieces = std::vector<std::string_view>;
  EXPECT_EQ(Separator::parse(",", "")->split(",a,,b,,"), (Pieces{"", "a", "", "b"}));
  EXPECT_EQ(Separator::parse(R"(\r?\n)", "")->split("a\r\nb\n"), (Pieces{"a", "b"}));
  EXPECT_EQ(Separator::parse("|", "")->split("ab|c"), (Pieces{"ab", "c"}));
}

TEST(DateFormat, KnowsNamesAndQuotes) {
  constexpr int64_t in_july = 1'784'116'800'000;  // in every time zone
  EXPECT_EQ(format_date("MMM MMMM 'o''clock' yy", in_july), "Jul July o'clock 26");
  EXPECT_FALSE(format_date("w", in_july));
}

}  // namespace
}  // namespace kafka
