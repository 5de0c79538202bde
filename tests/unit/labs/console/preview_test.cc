// Record contents as a browser gets them, and the filters.
#include "labs/console/cluster/preview.h"

#include <gtest/gtest.h>

#include "labs/console/cluster/record_filter.h"

namespace kraftlab::console {
namespace {

json preview(const std::string& text, size_t most = preview_bytes) {
  return preview_of(kafka::bytes_of(text), most);
}

Request query(Query parameters) {
  return {.query = std::move(parameters)};
}

bool passes(const Request& request, const std::optional<std::string>& value) {
  kafka::RecordView record;
  record.key = kafka::bytes_of("k-17");
  record.value = value ? std::optional(kafka::bytes_of(*value)) : std::nullopt;
  return RecordFilter::of(request).passes(record);
}

TEST(ConsolePreview, NullIsNotEmpty) {
  EXPECT_EQ(preview_of(std::optional<kafka::BytesView>()), json());
  EXPECT_EQ(preview(""), (json{{"text", ""}, {"size", 0}}));
}

TEST(ConsolePreview, TextIsCutBetweenCharacters) {
  EXPECT_EQ(preview("größe", 10), (json{{"text", "größe"}, {"size", 7}}));
  EXPECT_EQ(preview("größe", 3), (json{{"text", "gr"}, {"size", 7}, {"cut", true}}));
  EXPECT_EQ(preview("größe", 4), (json{{"text", "grö"}, {"size", 7}, {"cut", true}}));
}

TEST(ConsolePreview, OtherBytesAreBase64) {
  EXPECT_EQ(preview("\xff\x01"), (json{{"base64", "/wE="}, {"size", 2}}));
  EXPECT_EQ(preview("\xff\x01\x02\x03", 3), (json{{"base64", "/wEC"}, {"size", 4}, {"cut", true}}));
}

TEST(ConsolePreview, ARecordToWriteHasNullTextOrBytes) {
  EXPECT_EQ(bytes_in(nullptr, "key"), std::nullopt);
  EXPECT_EQ(bytes_in("", "key"), "");
  EXPECT_EQ(bytes_in(json{{"base64", "/wE="}}, "key"), "\xff\x01");
  EXPECT_THROW(bytes_in(7, "key"), Refusal);
  EXPECT_THROW(bytes_in(json{{"base64", "?"}}, "key"), Refusal);
}

TEST(ConsoleFilter, TextIsFoundInKeyAndValue) {
  EXPECT_TRUE(passes(query({}), std::nullopt));
  EXPECT_TRUE(passes(query({{"contains", "k-1"}}), std::nullopt));
  EXPECT_TRUE(passes(query({{"contains", "paid"}}), "is paid"));
  EXPECT_FALSE(passes(query({{"contains", "paid"}}), "is open"));
}

TEST(ConsoleFilter, APathNamesAValueInADocument) {
  const std::string order = R"({"customer":{"name":"Ada"},"items":[{"id":7}],"a/b":null})";
  EXPECT_TRUE(passes(query({{"path", "customer.name"}}), order));
  EXPECT_TRUE(passes(query({{"path", "$.customer.name"}, {"equals", "Ada"}}), order));
  EXPECT_TRUE(passes(query({{"path", "$.items[0].id"}, {"equals", "7"}}), order));
  EXPECT_TRUE(passes(query({{"path", "a/b"}, {"equals", "null"}}), order));
  EXPECT_FALSE(passes(query({{"path", "$.items[1].id"}}), order));
  EXPECT_FALSE(passes(query({{"path", "$.items.id"}}), order));
  EXPECT_FALSE(passes(query({{"path", "customer.name"}, {"equals", "Bob"}}), order));
  EXPECT_FALSE(passes(query({{"path", "customer.name"}}), "no JSON"));
  EXPECT_FALSE(passes(query({{"path", "customer.name"}}), std::nullopt));
  EXPECT_THROW(passes(query({{"path", "$"}}), order), Refusal);
}

TEST(ConsoleFilter, TextIsFoundAsTheJsonViewShowsIt) {
  const std::string order =
      R"({"name":"\u0418\u0432\u0430\u043d \ud83d\ude00","url":"a\/b","ids":[1,2],"none":{}})";
  for (const char* seen : {"Иван 😀", R"("name": "Иван)", "a/b", "[ 1, 2 ]", R"("none": {} })"}) {
    EXPECT_TRUE(passes(query({{"contains", seen}}), order)) << seen;
  }
  EXPECT_FALSE(passes(query({{"contains", "Пётр"}}), order));
  EXPECT_FALSE(passes(query({{"contains", "x"}}), R"({"cut off\)"));
}

TEST(ConsoleFilter, BytesAreFoundAsTheChosenViewShowsThem) {
  const std::string minus_seven = "\xff\xff\xff\xf9";
  EXPECT_TRUE(passes(query({{"contains", "ff f9"}, {"view", "text"}}), minus_seven));
  EXPECT_TRUE(passes(query({{"contains", "-7"}, {"view", "integer"}}), minus_seven));
  EXPECT_TRUE(passes(query({{"contains", "61 62"}, {"view", "hex"}}), "ab"));
  EXPECT_FALSE(passes(query({{"contains", "61 62"}, {"view", "text"}}), "ab"));
  EXPECT_FALSE(passes(query({{"contains", "-7"}, {"view", "text"}}), minus_seven));
}

TEST(ConsoleFilter, AValueCanBeWrittenAsJson) {
  const std::string order = R"({"name":"Ada","id":7,"zip":"7","a.b":[1,2]})";
  EXPECT_TRUE(passes(query({{"path", "$.name"}, {"equals", R"("Ada")"}}), order));
  EXPECT_TRUE(passes(query({{"path", "$.id"}, {"equals", "7.0"}}), order));
  EXPECT_TRUE(passes(query({{"path", "$.zip"}, {"equals", "7"}}), order));
  EXPECT_TRUE(passes(query({{"path", "$['a.b']"}, {"equals", "[ 1, 2 ]"}}), order));
  EXPECT_FALSE(passes(query({{"path", "$.id"}, {"equals", R"("7")"}}), order));
}

TEST(ConsoleFilter, APathThatCannotBeEvaluatedIsRefused) {
  for (const char* path : {"$.items[*].id", "$..id", "$.id > 5", "$.id !", "$.items[0", "$['a"}) {
    EXPECT_THROW(pointer_of(path), Refusal) << path;
  }
}

TEST(ConsoleFilter, ADocumentThatIsNestedTooDeeplyIsOnlyText) {
  const std::string deep = R"({"a":)" + std::string(200'000, '[') + std::string(200'000, ']') + "}";
  EXPECT_FALSE(passes(query({{"path", "a"}, {"equals", "7"}}), deep));
  EXPECT_FALSE(passes(query({{"path", "a"}}), deep));
  EXPECT_TRUE(passes(query({{"contains", "[]"}}), deep));
}

}  // namespace
}  // namespace kraftlab::console
