#include "labs/grader/story/pictures/pictures.h"

#include <gtest/gtest.h>

#include "labs/grader/model/share_view.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/79_share_acknowledge.h"

namespace kraftlab {
namespace {

// A model made fact by fact. The n-th request or event has the time n.
class Pictures : public testing::Test {
 protected:
  using Data = nlohmann::ordered_json;

  Fact request(const std::string& fault = "") {
    const uint64_t frame = model_.requests.size() + 1;
    model_.exchanges.push_back({.frame = frame, .time_us = ++now_us_, .fault = FiredFault(fault)});
    return model_.requests.emplace_back(
        Fact{.frame = {frame},
             .program = program_,
             .incarnation = static_cast<int>(model_.incarnations.size()) - 1,
             .arrived_us = now_us_,
             .handled_us = now_us_,
             .answered_us = now_us_,
             .error = 0});
  }

  Record& append(const char* key, std::optional<std::string> value) {
    Record record{request(), "t", 0, std::ssize(model_.records), key, std::move(value)};
    record.fate = Fate::Stored;
    return model_.records.emplace_back(record);
  }

  void commit(const char* group, int64_t offset, bool has_effect = true) {
    Commit& made = model_.commits.emplace_back(Commit{request(), group, "", "t", 0, offset});
    made.effective = has_effect ? made.frame : Frame{};
  }

  void transact(const char* id, const char* value, Transaction::End end) {
    Record& record = append("k", value);
    record.transaction = static_cast<int>(model_.transactions.size());
    record.fate = end == Transaction::End::Committed ? Fate::Stored : Fate::Aborted;
    model_.transactions.push_back({id, 0, record, request(), end, {model_.records.size() - 1}});
  }

  void report(int64_t start, int64_t compacted_to) {
    const int64_t end = std::ssize(model_.records);
    model_.events.push_back({++now_us_, 0,
                             kafka::evidence::LogState{{"t", 0}, end, end, start, compacted_to},
                             model_.requests.size()});
  }

  void pass_three_days() { request("move-clock Produce at request 1 by 259200000 ms"); }

  template <class Request>
  void exchange(const Request& asked, const auto& answer) {
    const auto body = [](const auto& message) {
      kafka::Writer out;
      EXPECT_TRUE(kafka::encode(message, 1, out).has_value());
      return std::string(out.bytes().begin(), out.bytes().end());
    };
    request();
    model_.topic_names[topic_id_] = "t";
    model_.exchanges.back().header = {static_cast<int16_t>(Request::key), 1};
    model_.exchanges.back().request = body(asked);
    model_.exchanges.back().response = body(answer);
  }

  void acquire(const char* member, int16_t delivery_count) {
    kafka::ShareFetchResponse answer{.acquisition_lock_timeout_ms = 2000};
    answer.responses.push_back({.topic_id = topic_id_});
    answer.responses[0].partitions.emplace_back().acquired_records.push_back(
        {0, 0, delivery_count});
    exchange(kafka::ShareFetchRequest{.group_id = "g", .member_id = member}, answer);
  }

  void acknowledge(const char* member, AcknowledgeType type, int16_t error = 0) {
    kafka::ShareAcknowledgeRequest asked{.group_id = "g", .member_id = member};
    asked.topics.push_back({.topic_id = topic_id_});
    asked.topics[0].partitions.emplace_back().acknowledgement_batches.push_back(
        {0, 0, {static_cast<int8_t>(type)}});
    exchange(asked, kafka::ShareAcknowledgeResponse{.error_code = error});
  }

  // One field of each element of a list in the pictures; "-" where it is missing.
  std::string column(const char* list, const char* field) const {
    const Data all = pictures_of(model_);
    std::string text;
    for (const Data& item : all.at(Data::json_pointer(list))) {
      const Data value = item.value(Data::json_pointer(field), Data("-"));
      text += (text.empty() ? "" : ", ") +
              (value.is_string() ? value.get<std::string>() : value.dump());
    }
    return text;
  }

  const kafka::Uuid topic_id_{0, 7};
  Model model_;
  int64_t now_us_ = 0;
  int program_ = 1;
};

TEST_F(Pictures, PlainRunHasNone) {
  append("ada", "1");
  commit("g", 1);
  EXPECT_EQ(pictures_of(model_).dump(), "[]");
}

TEST_F(Pictures, RetentionIsToldFromDeleteRecords) {
  append("ada", "1");
  pass_three_days();
  append("bob", "2");
  append("cy", "3");
  model_.events.push_back(
      {++now_us_, 0, kafka::evidence::PartitionLayout{.partition = {"t", 0}, .segments = {0, 1}}});
  report(1, 0);
  model_.changes.push_back({request(), kafka::ApiKey::DeleteRecords, "t"});
  report(2, 0);
  EXPECT_EQ(column("/0/logs/0/records", "/day"), "1, 4, 4");
  EXPECT_EQ(column("/0/logs/0/records", "/removed/by"), "retention, DeleteRecords, -");
  EXPECT_EQ(column("/0/logs/0/records", "/removed/time_us"), "6, 8, -");
  EXPECT_EQ(column("/0/logs/0/layouts", "/bases"), "[0,1]");
}

TEST_F(Pictures, TombstoneOutlivesOneCleaning) {
  append("ada", "1");
  append("ada", std::nullopt);
  append("bob", "");
  append("bob", "in the active segment");
  report(0, 2);
  pass_three_days();
  report(0, 3);
  EXPECT_EQ(column("/0/logs/0/records", "/removed/time_us"), "5, 7, -, -");
}

TEST_F(Pictures, LongValueIsCutBetweenCharacters) {
  append("ada", std::string(79, 'x') + "яя");
  pass_three_days();
  EXPECT_EQ(column("/0/logs/0/records", "/value"), std::string(79, 'x') + "…");
}

TEST_F(Pictures, WorkerKeepsItsTransactionsAcrossCrashesAndIds) {
  model_.run.acts = {{{"WORKER", "a"}}, {{"WORKER", "a"}}, {{"WORKER", "b"}}};
  transact("first", "x", Transaction::End::Fenced);
  model_.crashes.push_back({request(), 0, false, "EndTxn of Produce t"});
  program_ = 2;
  transact("second", "x", Transaction::End::Committed);
  commit("g", 1);
  transact("second", "x", Transaction::End::Committed);
  program_ = 3;
  transact("other", "y", Transaction::End::Open);
  EXPECT_EQ(column("/0/items", "/type"), "transaction, fault, transaction, plain, transaction");
  EXPECT_EQ(column("/0/items", "/end/how"), "fenced, -, committed, -, committed");
  EXPECT_EQ(column("/0/items", "/text"), "-, crashes before the end of its transaction, -, -, -");
  EXPECT_EQ(column("/0/items", "/records/0/also_at"), "-, -, -, -, 1");
  EXPECT_EQ(column("/1/items", "/end"), "-");
}

TEST_F(Pictures, UpdatedRowKeepsItsPlaceAndCopyIsMarked) {
  model_.deeds.push_back({0, 0, R"(table {"name":"invoices","columns":["id"],"rows":[]})"});
  for (const std::string rows :
       {R"([["1","no"],["2","no"]])", R"([["2","no"],["2","no"],["1","yes"]])"}) {
    model_.deeds.push_back(
        {++now_us_, 0, R"(table {"name":"outbox","columns":["id","sent"],"rows":)" + rows + "}"});
  }
  append("k", "event");
  append("k", "event");
  EXPECT_EQ(column("/0/tables", "/name"), "outbox, t[0], invoices");
  EXPECT_EQ(column("/0/tables/0/rows", "/place"), "0, 1, 1, 0");
  EXPECT_EQ(column("/0/tables/0/rows", "/until_us"), "2, -, -, -");
  EXPECT_EQ(column("/0/tables/0/rows", "/is_duplicate"), "false, false, true, false");
  EXPECT_EQ(column("/0/tables/1/rows", "/is_duplicate"), "false, true");
}

TEST_F(Pictures, LagFollowsEachGroupsOwnCommitsAndThrottlesMerge) {
  model_.run.acts = {{{"GROUP", "billing"}}};
  append("k", "1");
  append("k", "2");
  commit("billing", 2, false);
  commit("other", 9);
  for (int i = 0; i < 2; ++i) {
    Fetch& fetch = model_.fetches.emplace_back(Fetch{request(), "t"});
    fetch.next = 2;
    fetch.throttle_ms = 3;
  }
  EXPECT_EQ(column("/0/groups", "/group"), "billing, other");
  EXPECT_EQ(column("/0/groups/0/partitions/0/lag", "/value"), "1, 2");
  EXPECT_EQ(column("/0/groups/1/partitions/0/lag", "/value"), "1, 2, 0");
  EXPECT_EQ(column("/0/fetched", "/value"), "2, 4");
  EXPECT_EQ(column("/0/throttles", "/until_us"), "3006");
}

TEST_F(Pictures, LateAcceptDoesNotFinishAnotherMembersRecord) {
  append("k", "order");
  acquire("slow", 1);
  now_us_ = 3'000'000;
  acquire("fast", 2);
  acknowledge("slow", AcknowledgeType::Accept, 121);
  acknowledge("fast", AcknowledgeType::Reject);
  const char* changes = "/0/records/0/changes";
  EXPECT_EQ(column(changes, "/why"), "acquired, lock expired, acquired, Accept refused, rejected");
  EXPECT_EQ(column(changes, "/state"), "acquired, released, acquired, acquired, archived");
  EXPECT_EQ(column(changes, "/time_us"), "2, 2000002, 3000001, 3000002, 3000003");
}

TEST_F(Pictures, CrashReleasesAndTheFifthFailureArchives) {
  append("k", "order");
  model_.incarnations.push_back({.ended_us = 3});
  acquire("dead", 4);
  model_.incarnations.emplace_back();
  acquire("next", 5);
  acknowledge("next", AcknowledgeType::Release);
  EXPECT_EQ(column("/0/records/0/changes", "/why"), "acquired, session ended, acquired, released");
  EXPECT_EQ(column("/0/records/0/changes", "/state"), "acquired, released, acquired, archived");
}

}  // namespace
}  // namespace kraftlab
