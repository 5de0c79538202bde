#include <gtest/gtest.h>

#include "labs/grader/verdict/diagnosis.h"

namespace kraftlab {
namespace {

std::string advice_for_idempotent(Client client) {
  Model model;
  model.client = client;
  Record& record = model.records.emplace_back();
  record.producer_id = 7;
  return advice_for_failed_write(model).english();
}

// tests/clients/resend_test.py shows that the clients behave like this.
TEST(AdviceForFailedWrite, OnlyKafkaPythonFailsEachLaterWrite) {
  EXPECT_TRUE(advice_for_idempotent(Client::KafkaPython).contains("producer fails each write."));
  EXPECT_TRUE(advice_for_idempotent(Client::Aiokafka).contains("each write to that partition."));
}

}  // namespace
}  // namespace kraftlab
