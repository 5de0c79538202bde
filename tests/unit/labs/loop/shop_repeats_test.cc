// Lab 26: a slow restore explains a repeated order only if an earlier start wrote the first copy.
#include "labs/26_shop/audit.h"
#include "protocol/api/01_fetch.h"
#include "tests/unit/labs/loop/simulated_run.h"

namespace kraftlab {
namespace {

class ShopRepeats : public SimulatedRun {
 protected:
  ShopRepeats() {
    begin(shop::make_data(42), [](const RunData& run) { return LoopPlan{.data = run}; });
  }

  void ship_first_order(int process) {
    const shop::Books books = shop::books_of(model_of(history_));
    for (const auto& [id, order] : books.orders) {
      if (order.paid) {
        write(process, "shipments", id + ":" + order.placed.value.value_or(""), "");
        return;
      }
    }
  }

  // The start does not wait for the response.
  void fetch_slowly(int process) {
    add("program", kafka::FetchRequest{.topics = {{.topic = "stock", .partitions = {{}}}}},
        kafka::FetchResponse{}, 11)
        .sent_time_us = 0;
    sent_by(process, "delay Fetch of stock at offset 0 after 6000 ms");
  }

  std::string advice() const {
    const Model model = model_of(history_);
    return shop::audit(model, shop::books_of(model)).value().finding.advice.english();
  }
};

TEST_F(ShopRepeats, WithinOneStartAreNotBlamedOnItsRestore) {
  fetch_slowly(101);
  ship_first_order(101);
  ship_first_order(101);
  EXPECT_EQ(advice(), "a payment can come twice. Remember which orders are settled");
}

TEST_F(ShopRepeats, AfterARestartAreBlamedOnARestoreThatDidNotWait) {
  ship_first_order(101);
  commit("program", "orders", 0, 1);
  sent_by(101, "crash reading orders: after OffsetCommit orders");
  turn(100);
  fetch_slowly(102);
  ship_first_order(102);
  EXPECT_TRUE(advice().starts_with("the program went on before that fetch of stock")) << advice();
}

}  // namespace
}  // namespace kraftlab
