// Lab 12 on histories made by hand: which records were committed, and who may start a producer.
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class ExactlyOnceLab : public HandMadeHistory {
 protected:
  ExactlyOnceLab() : HandMadeHistory("12") {
    produce(grader_client_id, "orders", history_.run.list("orders"));
    produce(grader_client_id, "orders", history_.run.list(".later"));
  }

  void start(const std::string& id) {
    kafka::InitProducerIdResponse response;
    response.producer_id = id_of(id);
    add("worker", kafka::InitProducerIdRequest{.transactional_id = id}, response, 4);
  }

  void end(const std::string& id, bool committed) {
    add("worker", kafka::EndTxnRequest{.transactional_id = id, .committed = committed},
        kafka::EndTxnResponse{}, 3);
  }

  void send(const std::string& id, const std::string& topic, const std::string& value) {
    kafka::BatchBuilder builder(
        {.transactional = true, .producer_id = id_of(id), .producer_epoch = 0});
    builder.add(1000, std::nullopt, kafka::bytes_of(value));
    produce("worker", topic, builder, id);
  }

  // The whole work of the two workers.
  void do_all() {
    for (const Record& record : model_of(history_).log("orders")) {
      const std::string order = *record.value;
      send("invoice", "invoices", "invoice: " + order);
      end("invoice", true);
      send("mail", "mails", "mail: invoice: " + order);
      end("mail", true);
    }
  }

 private:
  static int64_t id_of(const std::string& id) { return std::ssize(id); }
};

TEST_F(ExactlyOnceLab, WhatWasAbortedDoesNotCount) {
  start("invoice");
  start("mail");
  send("invoice", "invoices", "invoice: " + history_.run.list("orders").front());
  start("invoice");  // aborts it
  do_all();
  EXPECT_EQ(found_by("12.6").outcome, Outcome::Pass);
}

TEST_F(ExactlyOnceLab, WhatWasCommittedTwiceIsNotExactlyOnce) {
  start("invoice");
  start("mail");
  do_all();
  send("invoice", "invoices", "invoice: " + history_.run.list("orders").front());
  EXPECT_EQ(found_by("12.6").outcome, Outcome::Pass) << "still open";
  end("invoice", true);
  EXPECT_EQ(found_by("12.6").outcome, Outcome::Fail);
}

TEST_F(ExactlyOnceLab, AReplacedWorkerMayNotStartAgain) {
  start("invoice");
  send("invoice", "invoices", "x");
  program(1, ProgramState::Is::Suspended);
  start("invoice");
  EXPECT_TRUE(found_by("12.5").is_unreached);
  program(1, ProgramState::Is::Resumed);
  start("mail");  // it was slow
  program(1, ProgramState::Is::Ended);
  EXPECT_EQ(found_by("12.5").outcome, Outcome::Pass);
  history_.events.pop_back();
  start("invoice");
  program(1, ProgramState::Is::Ended);
  EXPECT_EQ(found_by("12.5").outcome, Outcome::Fail);
}

TEST_F(ExactlyOnceLab, AReplacedWorkerHasToEnd) {
  start("invoice");
  send("invoice", "invoices", "x");
  program(1, ProgramState::Is::Suspended);
  program(1, ProgramState::Is::Resumed);
  EXPECT_EQ(found_by("12.5").outcome, Outcome::Fail);
}

TEST_F(ExactlyOnceLab, TheGradersOrdersAreItsOwnAlsoIfItsProcessWasNotFoundAtFirst) {
  program(1, ProgramState::Is::Started);
  produce(grader_client_id, "orders", {"order late of 1 EUR"}).process = {618, 600};
  EXPECT_FALSE(model_of(history_).log("orders").back().by_program());
  history_.exchanges[1].process = {618, 600};
  EXPECT_FALSE(model_of(history_).log("orders").back().by_program());
  history_.exchanges[1].process = {617, 600};
  EXPECT_TRUE(model_of(history_).log("orders").back().by_program()) << "it only has the client id";
}

TEST_F(ExactlyOnceLab, AnIdForEachStartFailsOnlyIfTheReplacedWorkerCommits) {
  constexpr int32_t successor = 702;
  program(1, ProgramState::Is::Started);
  start("invoice-17");
  history_.exchanges.back().connection = 17;
  send("invoice-17", "invoices", "x");
  history_.exchanges.back().connection = 17;
  program(1, ProgramState::Is::Suspended);
  program(2, ProgramState::Is::Started);
  std::get<ProgramState>(history_.events.back().state).process = successor;
  start("invoice-190");
  history_.exchanges.back().connection = 190;
  history_.exchanges.back().process = {successor, successor};
  program(1, ProgramState::Is::Resumed);
  EXPECT_EQ(found_by("12.3").outcome, Outcome::Pass);
  end("invoice-17", true);
  history_.exchanges.back().connection = 17;
  EXPECT_EQ(found_by("12.3").outcome, Outcome::Fail);
}

}  // namespace
}  // namespace kraftlab
