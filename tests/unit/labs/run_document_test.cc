// The run document: what the console's page reads of a recorded run.
#include "labs/grader/story/run_document.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <vector>

#include "labs/grader/story/run_entries.h"
#include "protocol/api/00_produce.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

using kafka::evidence::Entry;
using kafka::evidence::Type;

constexpr int16_t produce_version = 9;

std::string without_length(const kafka::Writer& frame) {
  return std::string(kafka::text_of(frame.bytes())).substr(kafka::frame_size_bytes);
}

Entry entry_of(Type type, int64_t time_us, const std::string& text = "") {
  Entry entry;
  entry.type = type;
  entry.time_us = time_us;
  entry.connection = 7;
  entry.sequence = 1;
  entry.text = text;
  return entry;
}

Entry produce_request(const std::string& client, const std::string& value) {
  kafka::BatchBuilder batch;
  batch.fields().producer_id = 4000;
  batch.fields().base_sequence = 40;
  batch.add(1000, std::nullopt, kafka::bytes_of(value));
  kafka::ProduceRequest request;
  auto& topic = request.topic_data.emplace_back();
  topic.name = "payments";
  topic.partition_data.emplace_back().records = kafka::Records::of(batch.build());
  kafka::Writer out;
  EXPECT_TRUE(kafka::encode_request_frame({0, produce_version, 5, client}, request, out));
  Entry entry = entry_of(Type::Request, 20);
  entry.frame = without_length(out);
  return entry;
}

Entry produce_response(int64_t base_offset) {
  kafka::ProduceResponse response;
  auto& topic = response.responses.emplace_back();
  topic.name = "payments";
  topic.partition_responses.emplace_back().base_offset = base_offset;
  kafka::Writer out;
  EXPECT_TRUE(kafka::encode_response_frame(produce_version, 5, response, out));
  Entry entry = entry_of(Type::Response, 30);
  entry.frame = without_length(out);
  return entry;
}

nlohmann::json document_of(const std::vector<Entry>& entries) {
  return nlohmann::json::parse(run_document(entries, nullptr));
}

TEST(RunDocument, AnExchangeHasItsClientItsRecordsAndItsAnswer) {
  Entry connection = entry_of(Type::Connection, 10, "PLAINTEXT");
  connection.peer = "127.0.0.1:5000";
  const auto document =
      document_of({connection, produce_request("shop", "97 EUR"), produce_response(142)});
  ASSERT_EQ(document["entries"].size(), 2u);
  EXPECT_EQ(document["entries"][0]["kind"], "connect");
  const auto& exchange = document["entries"][1];
  EXPECT_EQ(exchange["client_id"], "shop");
  EXPECT_EQ(exchange["peer"], "127.0.0.1:5000");
  EXPECT_EQ(exchange["response_time_us"], 30);
  const auto& batch = exchange["request"]["topic_data"][0]["partition_data"][0]["batches"][0];
  EXPECT_EQ(batch["producer_id"], 4000);
  EXPECT_EQ(batch["sequence"], 40);
  EXPECT_EQ(batch["records"], nlohmann::json::parse(R"([[0,0,null,"97 EUR"]])"));
  EXPECT_EQ(exchange["response"]["responses"][0]["partition_responses"][0]["base_offset"], 142);
}

TEST(RunDocument, AnAnswerFindsItsRequestBehindManyOtherEntries) {
  std::vector<Entry> entries(1000, entry_of(Type::Deed, 25, "kill \xff"));
  entries.front() = produce_request("shop", "\xff");
  entries.back() = produce_response(INT64_MAX);
  const auto document = document_of(entries);
  ASSERT_EQ(document["entries"].size(), 999u);
  const auto& answer = document["entries"][0].at("response")["responses"][0];
  EXPECT_EQ(answer["partition_responses"][0]["base_offset"].dump(), "9223372036854775807");
}

TEST(RunDocument, ADescriptionOrEndThatIsNestedTooDeeplyIsLeftOut) {
  const std::string deep = R"({"a":)" + std::string(200'000, '[') + std::string(200'000, ']') + "}";
  const auto document = document_of({entry_of(Type::Run, 1, deep), entry_of(Type::End, 2, deep)});
  EXPECT_TRUE(document.at("run").is_null());
  EXPECT_TRUE(document.at("end").is_null());
}

TEST(RunDocument, AFaultStandsAtItsExchangeAndALostAnswerIsMissing) {
  const auto document =
      document_of({produce_request("shop", "x"), entry_of(Type::Fault, 21, "lose Produce")});
  ASSERT_EQ(document["entries"].size(), 1u);
  EXPECT_EQ(document["entries"][0]["fault"], "lose Produce");
  EXPECT_FALSE(document["entries"][0].contains("response"));
}

TEST(RunDocument, AFindingHasTheFramesThatItNamesAndTheDecisiveOneFirst) {
  Verdict verdict;
  verdict.findings.push_back({.rule = "08.3",
                              .sentence = {},
                              .fault = msg("the answer to frame {} was lost", Frame{12}),
                              .expected = {},
                              .saw = msg("frame {} repeated frame {}", Frame{23}, Frame{12}),
                              .advice = {}});
  const auto document = nlohmann::json::parse(run_document({}, &verdict));
  EXPECT_EQ(document["verdict"]["findings"][0]["frames"], nlohmann::json({23, 12}));
}

TEST(RunDocument, TheHeadLeavesOutLongListsAndKeepsTheEnd) {
  const nlohmann::json run = {{"lab", "08"}, {"lists", std::string(5000, 'x')}};
  const auto document = document_of(
      {entry_of(Type::Run, 0, run.dump()), entry_of(Type::End, 0, R"({"exit_code":3})")});
  EXPECT_EQ(document["run"], nlohmann::json({{"lab", "08"}}));
  EXPECT_EQ(document["end"]["exit_code"], 3);
  EXPECT_TRUE(document["verdict"].is_null());
  EXPECT_TRUE(document["entries"].empty());
}

TEST(RunDocument, BytesThatAreNoTextAndQuotesStayJson) {
  const auto document = document_of({produce_request("\"},{\"", "</script>\n\"records\":1,\xff")});
  ASSERT_EQ(document["entries"].size(), 1u);
  const auto& exchange = document["entries"][0];
  EXPECT_EQ(exchange["client_id"], "\"},{\"");
  EXPECT_EQ(
      exchange["request"]["topic_data"][0]["partition_data"][0]["batches"][0]["records"][0][3],
      "</script>\n\"records\":1,\xEF\xBF\xBD");
}

TEST(RunDocument, ThePackedFormNamesASenderOnceAndCountsTimesFromTheOneBefore) {
  const std::vector<Entry> entries = {
      produce_request("shop", "97 EUR"), produce_response(142),
      entry_of(Type::Event, 35, "payments-0: log end 143, high watermark 140"),
      produce_request("shop", "x"), produce_request("bank", "x")};
  const auto packed =
      nlohmann::json::parse(run_document(entries, nullptr, EntryForm::Packed))["entries"];
  ASSERT_EQ(packed.size(), 4u);
  EXPECT_EQ(packed[0]["asks"][2]["client_id"], "shop");
  EXPECT_EQ(packed[0]["asks"][4].dump(),
            R"([0,null,"payments",0,1,4000,-1,40,1000,"none",[[0,0,null,"97 EUR"]]])");
  EXPECT_EQ(packed[0]["gets"].dump(), R"([10,["payments",0,0,142]])");
  EXPECT_EQ(packed[1]["log"].dump(), R"([15,0,"payments",0,143,140,0])");
  EXPECT_EQ(packed[2]["asks"][2], 0);
  EXPECT_EQ(packed[3]["asks"][2]["client_id"], "bank");
}

TEST(RunDocument, AConnectionNumberThatIsUsedAgainIsANewSender) {
  Entry connection = entry_of(Type::Connection, 10, "PLAINTEXT");
  connection.peer = "127.0.0.1:6000";
  const std::vector<Entry> entries = {produce_request("shop", "x"), connection,
                                      produce_request("shop", "x")};
  const auto packed = nlohmann::json::parse(run_document(entries, nullptr, EntryForm::Packed));
  EXPECT_EQ(packed["entries"][2]["asks"][2]["peer"], "127.0.0.1:6000");
}

TEST(RunDocument, OneExchangeIsPrintedAsInTheWholeDocument) {
  const std::vector<Entry> entries = {produce_request("shop", "a"), produce_response(0),
                                      produce_request("shop", "b"), produce_response(1)};
  EXPECT_EQ(nlohmann::json::parse(exchange_document(entries, 2)),
            document_of(entries)["entries"][1]);
  EXPECT_EQ(exchange_document(entries, 3), "");
}

TEST(RunEntries, AFollowerGetsTheAnswerAsMoreOfTheSameFrame) {
  RunEntries entries;
  EXPECT_EQ(nlohmann::json::parse(object_of(entries.next(produce_request("shop", "x"))))["frame"],
            1);
  const auto more = nlohmann::json::parse(object_of(entries.next(produce_response(3))));
  EXPECT_EQ(more["kind"], "more");
  EXPECT_EQ(more["frame"], 1);
  EXPECT_EQ(more["response_time_us"], 30);
}

}  // namespace
}  // namespace kraftlab
