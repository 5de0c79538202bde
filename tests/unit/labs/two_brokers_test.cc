// What labs 13 and 14 make of a cluster whose leader moved although nobody had done anything to
// it, on histories made by hand: the deeds of lab 13 follow whoever leads; lab 14 gives no verdict,
// for its records have to be with broker 1.
#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "broker/evidence/format.h"
#include "labs/grader/verdict/rule.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/error.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

template <class M>
std::string body_of(const M& message, int16_t version) {
  kafka::Writer out;
  EXPECT_TRUE(kafka::encode(message, version, out).has_value());
  return {reinterpret_cast<const char*>(out.bytes().data()), out.bytes().size()};
}

class TwoBrokers : public testing::Test {
 protected:
  TwoBrokers(const char* lab, const char* topic) : lab_(*find_lab(lab)), topic_(topic) {
    history_.run = lab_.make_data(42);
  }

  std::vector<std::string> deeds_due() {
    std::vector<std::string> texts;
    for (const Action& due : lab_.cue(model_of(history_))) {
      texts.push_back(to_text(due));
    }
    return texts;
  }

  void deed(const std::string& text) {
    history_.deeds.push_back({now_us_++, 0, text, history_.exchanges.size()});
  }

  template <class Request, class Response>
  void add(int node, const Request& request, const Response& response, int16_t version) {
    Exchange exchange;
    exchange.frame = history_.exchanges.size() + 1;
    exchange.connection = kafka::evidence::node_connection(node, 1, 1);
    exchange.header = {static_cast<int16_t>(Request::key), version, 1, "test"};
    exchange.time_us = now_us_++;
    exchange.sent_time_us = exchange.response_time_us = now_us_++;
    exchange.request = body_of(request, version);
    exchange.response = body_of(response, version);
    history_.exchanges.push_back(std::move(exchange));
  }

  void send(int node, const char* list, kafka::ErrorCode error) {
    kafka::BatchBuilder builder;
    for (const std::string& payment : history_.run.list(list)) {
      builder.add(1000, std::nullopt, kafka::bytes_of(payment));
    }
    kafka::ProduceRequest request;
    request.acks = -1;
    auto& data = request.topic_data.emplace_back();
    data.name = topic_;
    data.partition_data.emplace_back().records = kafka::Records::of(builder.build());
    kafka::ProduceResponse response;
    auto& answered = response.responses.emplace_back();
    answered.name = topic_;
    auto& partition = answered.partition_responses.emplace_back();
    partition.error_code = static_cast<int16_t>(error);
    if (error == kafka::ErrorCode::None) {
      partition.base_offset =
          std::exchange(log_end_, log_end_ + static_cast<int64_t>(history_.run.list(list).size()));
    }
    add(node, request, response, 7);
  }

  // Like a real follower, it names the topic only by its id. Follower -1 is a consumer.
  void follower_fetches(int leader, int follower, int64_t offset) {
    kafka::FetchRequest request;
    request.replica_id = follower;
    auto& asked = request.topics.emplace_back();
    asked.topic_id = topic_id_;
    asked.partitions.emplace_back().fetch_offset = offset;
    open_partition(0);
    add(leader, request, kafka::FetchResponse{}, 13);
    history_.exchanges.back().listener = follower >= 0 ? "INTERNAL" : "PLAINTEXT";
  }

  void event(kafka::evidence::State state) {
    history_.events.push_back({now_us_++, 2, std::move(state), history_.exchanges.size()});
  }

  void open_partition(int32_t index) {
    event(kafka::evidence::PartitionLayout{{topic_, index}, topic_id_, {1, 2}, {0}});
  }

  void elect(int32_t leader, std::vector<int32_t> isr) {
    event(kafka::evidence::LeaderState{{topic_, 0}, leader, 1, std::move(isr), {}});
  }

  Finding found_by(std::string_view rule) {
    return std::ranges::find(lab_.rules, rule, &Rule::id)->check(model_of(history_));
  }

  const LabCode& lab_;
  const char* topic_;
  const kafka::Uuid topic_id_{7, 7};
  History history_;
  int64_t now_us_ = 1;
  int64_t log_end_ = 0;
};

class TwoBrokersLab : public TwoBrokers {
 protected:
  TwoBrokersLab() : TwoBrokers("13", "payments") {}
};

class UncleanElectionLab : public TwoBrokers {
 protected:
  UncleanElectionLab() : TwoBrokers("14", "ledger") {}

  Finding about_the_ledger() { return found_by("14.1"); }

  // As older admin clients do it: what is not named is reset.
  void alter_ledger(const char* name, const char* value) {
    kafka::AlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 2;
    resource.resource_name = "ledger";
    resource.configs.push_back({.name = name, .value = value});
    add(1, request, kafka::AlterConfigsResponse{}, 1);
  }
};

TEST_F(TwoBrokersLab, WhoeverLeadsIsKilled) {
  send(1, "morning", kafka::ErrorCode::None);
  EXPECT_TRUE(deeds_due().empty());
  follower_fetches(1, 2, static_cast<int64_t>(history_.run.list("morning").size()));
  EXPECT_EQ(deeds_due(), (std::vector<std::string>{"cut 1 2", "act 2"}));
  deed("cut 1 2");
  send(2, "afternoon", kafka::ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(deeds_due(), (std::vector<std::string>{"cut 1 2", "act 2", "kill 2"}));
  deed("kill 2");
  send(1, "afternoon", kafka::ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(deeds_due().back(), "kill 2");
  now_us_ += 6'000'000;  // the outage outlasts a flush(5)
  send(1, "afternoon", kafka::ErrorCode::NotEnoughReplicas);
  EXPECT_EQ(deeds_due(),
            (std::vector<std::string>{"cut 1 2", "act 2", "kill 2", "heal", "restart 2"}));
}

TEST_F(UncleanElectionLab, WhatBrokerTwoTookWhileBrokerOneLivedGivesNoVerdict) {
  send(1, "ledger-morning", kafka::ErrorCode::None);
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Inconclusive);
  EXPECT_TRUE(about_the_ledger().is_unreached);
  elect(2, {2});
  send(2, "ledger-noon", kafka::ErrorCode::None);
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Inconclusive);
  EXPECT_EQ(about_the_ledger().saw.english(),
            "frame 1: broker 2 led too early, while broker 1 was still running: this machine was "
            "too busy");
}

TEST_F(UncleanElectionLab, WhatBrokerTwoTookAfterwardsIsNoReason) {
  send(1, "ledger-morning", kafka::ErrorCode::None);
  send(1, "ledger-noon", kafka::ErrorCode::None);
  deed("kill 1");
  elect(-1, {});
  elect(2, {1, 2});
  send(2, "ledger-evening", kafka::ErrorCode::None);
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Pass);
}

TEST_F(UncleanElectionLab, TheOlderRequestSaysAPolicyToo) {
  deed("setting unclean.leader.election.enable=True");
  deed("kill 1");
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Fail);
  alter_ledger("unclean.leader.election.enable", "false");
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Pass);
  alter_ledger("retention.ms", "1000");
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Fail);
  alter_ledger("unclean.leader.election.enable", "TRUE");
  EXPECT_NE(about_the_ledger().saw.english().find("=true for ledger"), std::string::npos);
}

TEST_F(UncleanElectionLab, AReaderNeedsNeitherItsNameNorAnAnswer) {
  topic_ = "clicks";
  follower_fetches(1, 2, 9);
  deed("kill 1");
  EXPECT_TRUE(found_by("14.3").is_unreached);
  elect(2, {2});
  follower_fetches(2, -1, 20);
  EXPECT_EQ(found_by("14.3").outcome, Outcome::Fail);
  follower_fetches(2, -1, 9);
  history_.exchanges.back().response.reset();
  EXPECT_EQ(found_by("14.3").outcome, Outcome::Pass);
}

TEST_F(UncleanElectionLab, ElectionsAreKnownWithoutMetadataRequests) {
  deed("kill 1");
  elect(2, {2});
  EXPECT_EQ(about_the_ledger().outcome, Outcome::Fail);
  topic_ = "clicks";
  elect(-1, {});
  EXPECT_EQ(found_by("14.2").outcome, Outcome::Fail);
}

TEST_F(TwoBrokersLab, OnePartitionIsJudged) {
  kafka::MetadataResponse response;
  auto& topic = response.topics.emplace_back();
  topic.name = "payments";
  topic.partitions.push_back({.partition_index = 0, .replica_nodes = {1, 2}});
  add(1, kafka::MetadataRequest{}, response, 8);
  EXPECT_EQ(found_by("13.1").outcome, Outcome::Pass);
  open_partition(1);
  EXPECT_EQ(found_by("13.1").saw.english(), "frame 1: payments has 2 partitions");
}

TEST_F(TwoBrokersLab, AFactorThatTwoBrokersCannotHaveIsNamed) {
  deed("setting default.replication.factor=3");
  EXPECT_NE(found_by("13.1").saw.english().find("default.replication.factor=3"), std::string::npos);
}

TEST_F(TwoBrokersLab, AnAfternoonThatWasSentInTheMorningFails) {
  send(1, "morning", kafka::ErrorCode::None);
  send(1, "afternoon", kafka::ErrorCode::None);
  deed("cut 1 2");
  EXPECT_EQ(found_by("13.4").outcome, Outcome::Fail);
}

TEST_F(TwoBrokersLab, AStepThatTheGraderDidNotTakeIsNotTheProgramsFault) {
  history_.end = RunEnd{};
  send(1, "morning", kafka::ErrorCode::None);
  EXPECT_TRUE(found_by("13.4").is_unreached);
  deed("cut 1 2");
  EXPECT_EQ(found_by("13.4").outcome, Outcome::Fail);
  send(1, "afternoon", kafka::ErrorCode::NotEnoughReplicas);
  deed("kill 1");
  EXPECT_TRUE(found_by("13.4").is_unreached);
  elect(2, {2});
  EXPECT_EQ(found_by("13.4").outcome, Outcome::Fail);
}

TEST_F(TwoBrokersLab, OnlyAPaymentWithoutAnAnswerMayBeRepeated) {
  send(1, "morning", kafka::ErrorCode::None);
  send(1, "morning", kafka::ErrorCode::None);
  EXPECT_EQ(found_by("13.4").outcome, Outcome::Fail);
  history_.exchanges[0].sent_time_us = 0;
  EXPECT_TRUE(found_by("13.4").is_unreached);
}

}  // namespace
}  // namespace kraftlab
