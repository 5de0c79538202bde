// Lab 16 on histories made by hand: its tables, the crashes at commits, and the grader's steps.
#include <fmt/format.h>

#include "labs/16_postgres/scenario.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/table_view.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class PostgresLab : public HandMadeHistory {
 protected:
  using Rows = std::vector<TableSnapshot::Row>;

  PostgresLab() : HandMadeHistory("16") {}

  void invoices(const postgres::Orders& orders) { table("invoices", "order_id", orders); }

  void table(const char* name, const char* key, const postgres::Orders& orders) {
    std::string rows;
    for (const std::string& order : orders) {
      rows += fmt::format(R"({}["{}",{}])", rows.empty() ? "" : ",", postgres::id_of(order),
                          order.substr(order.find(' ')));
    }
    deed(fmt::format(R"(table {{"name": "{}", "columns": ["{}", "amount"], "rows": [{}]}})", name,
                     key, rows));
  }

  postgres::Orders all_orders() const {
    postgres::Orders orders = postgres::accepted_orders(history_.run);
    for (const auto& more : {history_.run.list("branch"), postgres::other_orders(history_.run)}) {
      orders.insert(orders.end(), more.begin(), more.end());
    }
    return orders;
  }

  bool is_cued(std::string_view start) const {
    return std::ranges::any_of(lab_.cue(model_of(history_)),
                               [&](const Action& one) { return to_text(one).starts_with(start); });
  }
};

TEST_F(PostgresLab, ReadsTablesInBothFormats) {
  deed("invoices: abc|17 def|3 ");
  EXPECT_EQ(latest_table(history_, "invoices").rows, (Rows{{"abc", "17"}, {"def", "3"}}));
  deed(R"(table {"name": "invoices", "columns": ["a", "b"], "rows": [["x| y", null], ["z"]]})");
  EXPECT_EQ(latest_table(history_, "invoices").rows, (Rows{{"x| y", "null"}, {"z", ""}}));
  for (const char* other : {"kill 1", "orders", "table {", "table []", R"(table {"name": 1})"}) {
    deed(other);
  }
  EXPECT_EQ(table_snapshots(history_).size(), 2U);
}

TEST_F(PostgresLab, AHeldCommitCuesItsCrash) {
  deed(to_text(action::CrashAtCommit{3, "after", "handled, invoices"}));
  EXPECT_TRUE(is_cued("crash program 3: after its database commit to handled, invoices"));
}

TEST_F(PostgresLab, TheBranchRepeatsAnEventOnlyIfTheRelayDoes) {
  EXPECT_FALSE(is_cued("sql "));
  produce("relay", "events", all_orders());
  EXPECT_TRUE(is_cued("sql commit prepared"));
  EXPECT_FALSE(is_cued("send "));
  produce("relay", "events", {all_orders().front()});
  EXPECT_FALSE(is_cued("send ")) << "the sink has not had its first invoice";
  deed(to_text(action::CrashAtCommit{3, "after", "invoices"}));
  EXPECT_TRUE(is_cued("send "));
}

TEST_F(PostgresLab, ASlowRelayMayPublishTheLowestNumberBeforeTheLateOrder) {
  const std::string& lowest = postgres::second_late_order(history_.run);
  table("orders", "id", {postgres::late_order(history_.run), lowest});
  produce("relay", "events", {lowest});
  EXPECT_NE(found_by("16.3").outcome, Outcome::Fail) << found_by("16.3").saw.english();
}

TEST_F(PostgresLab, ASinkThatNeverCrashedHasNotPassed) {
  produce("relay", "events", all_orders());
  invoices(all_orders());
  EXPECT_TRUE(found_by("16.5").is_unreached);
  deed(to_text(action::CrashAtCommit{3, "after", "invoices"}));
  EXPECT_EQ(found_by("16.5").outcome, Outcome::Pass);
}

TEST_F(PostgresLab, ASecondInvoiceFailsEvenIfItIsDeleted) {
  produce("relay", "events", all_orders());
  invoices({all_orders().front(), all_orders().front()});
  invoices(all_orders());
  EXPECT_TRUE(found_by("16.5").saw.english().contains("has 2 invoices"));
}

TEST_F(PostgresLab, AnInvoiceBeforeItsEventFails) {
  invoices(all_orders());
  produce("relay", "events", all_orders());
  EXPECT_TRUE(found_by("16.5").saw.english().contains("had its invoice before frame 1"));
}

}  // namespace
}  // namespace kraftlab
