// Lines into records, records into lines.
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>

#include "broker/tools/console/formatter.h"
#include "broker/tools/console/input_lines.h"
#include "broker/tools/console/line_reader.h"

namespace kafka {
namespace {

LineReader reader_with(const ClientProperties& properties) {
  auto reader = LineReader::make(properties);
  EXPECT_TRUE(reader);
  return *reader;
}

TEST(LineReader, WholeLineIsTheValue) {
  auto reader = reader_with({});
  EXPECT_EQ(reader.parse("a\tb"), (ProducerRecord{{}, "a\tb", {}}));
  EXPECT_EQ(reader.parse(""), (ProducerRecord{{}, "", {}}));
}

TEST(LineReader, KeyStandsBeforeTheSeparator) {
  auto reader = reader_with({{"parse.key", "true"}, {"key.separator", "::"}});
  EXPECT_EQ(reader.parse("k::v::w"), (ProducerRecord{"k", "v::w", {}}));
  const auto missing = reader.parse("no key");
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().to_string(),
            "org.apache.kafka.common.KafkaException: No key separator found on line number 2: "
            "'no key'");
}

TEST(LineReader, ForgivenLineIsAValue) {
  auto reader =
      reader_with({{"parse.key", "true"}, {"parse.headers", "true"}, {"ignore.error", "true"}});
  EXPECT_EQ(reader.parse("plain"), (ProducerRecord{{}, "plain", {}}));
  EXPECT_EQ(reader.parse("h:1\tvalue"), (ProducerRecord{{}, "value", {{"h", "1"}}}));
  EXPECT_EQ(reader.parse("h:1,x\tk\tv"), (ProducerRecord{"k", "v", {{"h", "1"}, {"x", std::nullopt}}}));
}

TEST(LineReader, HeadersAreAList) {
  auto reader = reader_with({{"parse.headers", "true"}});
  EXPECT_EQ(reader.parse("a:1,b:2:3,\tv"), (ProducerRecord{{}, "v", {{"a", "1"}, {"b", "2:3"}}}));
  EXPECT_EQ(reader.parse("a\tv").error().message,
            "No header key separator found in pair 'a' on line number 2");
  EXPECT_EQ(reader.parse("v").error().message, "No headers delimiter found on line number 3: 'v'");
}

TEST(LineReader, MarkerIsNull) {
  auto reader =
      reader_with({{"parse.key", "true"}, {"parse.headers", "true"}, {"null.marker", "NULL"}});
  EXPECT_EQ(reader.parse("NULL\tNULL\tNULL"), (ProducerRecord{{}, {}, {}}));
  EXPECT_EQ(reader.parse("h:NULL\tk\tv"), (ProducerRecord{"k", "v", {{"h", std::nullopt}}}));
}

TEST(LineReader, EqualSeparatorsAreRefused) {
  EXPECT_EQ(LineReader::make({{"headers.delimiter", ","}}).error().message,
            "headers.delimiter and headers.separator may not be equal");
  EXPECT_EQ(LineReader::make({{"null.marker", ":"}, {"key.separator", ":"}}).error().message,
            "null.marker and key.separator may not be equal");
}

TEST(InputLines, EndAsInJava) {
  std::FILE* file = std::tmpfile();
  ASSERT_NE(file, nullptr);
  std::fputs("a\nb\r\n\rc\r\n\nlast", file);
  std::rewind(file);  // and flushed
  InputLines lines(::fileno(file));
  for (const char* line : {"a", "b", "", "c", "", "last"}) {
    EXPECT_EQ(lines.next(), line);
  }
  EXPECT_EQ(lines.next(), std::nullopt);
  std::fclose(file);
}

TEST(InputLines, AStopEndsAWaitAndDropsHalfALine) {
  int input[2];
  int stop[2];
  ASSERT_EQ(::pipe(input) + ::pipe(stop), 0);
  ASSERT_EQ(::write(input[1], "whole\nhal", 9), 9);
  ASSERT_EQ(::write(stop[1], "", 1), 1);
  InputLines lines(input[0], stop[0]);
  EXPECT_EQ(lines.next(), std::nullopt) << "asked to stop before anything was read";
  InputLines before(input[0]);
  EXPECT_EQ(before.next(), "whole");
  ::close(input[1]);
  EXPECT_EQ(before.next(), "hal") << "the last line needs no end";
  for (const int descriptor : {input[0], stop[0], stop[1]}) {
    ::close(descriptor);
  }
}

ConsumedRecord record() {
  ConsumedRecord made;
  made.partition = 3;
  made.offset = 42;
  made.timestamp_type = ConsumedRecord::TimestampType::CreateTime;
  made.timestamp = 1000;
  made.key = "k";
  made.value = "v";
  made.headers = {{"a", "1"}, {"b", std::nullopt}};
  return made;
}

std::string formatted(const ClientProperties& properties, const ConsumedRecord& shown = record()) {
  std::string out;
  const auto formatter = make_formatter(default_formatter, properties);
  EXPECT_TRUE((*formatter)(shown, out));
  return out;
}

TEST(Formatter, PrintsTheValue) {
  EXPECT_EQ(formatted({}), "v\n");
  ConsumedRecord empty = record();
  empty.value = std::nullopt;
  EXPECT_EQ(formatted({}, empty), "null\n");
}

TEST(Formatter, PrintsColumnsInKafkasOrder) {
  EXPECT_EQ(formatted({{"print.key", "true"},
                       {"print.timestamp", "true"},
                       {"print.offset", "true"},
                       {"print.partition", "true"},
                       {"print.headers", "true"},
                       {"print.delivery", "true"},
                       {"print.epoch", "true"}}),
            "CreateTime:1000\tPartition:3\tOffset:42\tDelivery:NOT_PRESENT\tEpoch:NOT_PRESENT\t"
            "a:1,b:null\tk\tv\n");
  EXPECT_EQ(formatted({{"print.value", "false"}, {"print.key", "true"}}), "k\n");
  EXPECT_EQ(formatted({{"print.value", "false"}}), "");
}

TEST(Formatter, SeparatorsCanBeChanged) {
  EXPECT_EQ(formatted({{"print.key", "true"},
                       {"print.headers", "true"},
                       {"key.separator", "|"},
                       {"line.separator", ";"},
                       {"headers.separator", "+"},
                       {"null.literal", "-"}}),
            "a:1+b:-|k|v;");
}

TEST(Formatter, DeserializersAreChecked) {
  std::string out;
  const auto formatter = make_formatter(
      default_formatter,
      {{"value.deserializer", "org.apache.kafka.common.serialization.LongDeserializer"}});
  ConsumedRecord number = record();
  constexpr std::string_view bytes("\0\0\0\0\0\0\1\2", 8);
  number.value = bytes;
  EXPECT_TRUE((*formatter)(number, out));
  EXPECT_EQ(out, "258\n");
  EXPECT_EQ((*formatter)(record(), out).error().message,
            "Size of data received by LongDeserializer is not 8");
  EXPECT_FALSE(make_formatter("kafka.tools.DefaultMessageFormatter", {}));
}

}  // namespace
}  // namespace kafka
