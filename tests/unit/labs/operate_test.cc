// Lab 25 on histories made by hand: for how long the new broker stays slow.
#include <string>

#include "labs/25_operate/brokers.h"
#include "tests/unit/labs/history_fixture.h"

namespace kraftlab {
namespace {

class OperateLab : public HandMadeHistory {
 protected:
  OperateLab() : HandMadeHistory("25") {
    deed("line in nodes.txt: start " + std::to_string(newcomer_));
    deed(to_text(action::RestartNode{newcomer_}));
    model_ = model_of(history_);
    AdminChange& move = model_.changes.emplace_back();
    move.arrived_us = 1'000'000;
    move.targets[newcomer_] = {0};
  }

  bool heals_after_a_look_at(int64_t time_ms) {
    model_.requests.emplace_back().arrived_us = time_ms * 1000;
    return std::ranges::any_of(operate::cue(model_), [&](const Action& due) {
      return to_text(due) == to_text(action::HealNode{newcomer_});
    });
  }

  int newcomer_ = history_.run.spare_nodes.at(0);
  Model model_;
};

TEST_F(OperateLab, LooksCountOnceTheFirstPartitionHasMoved) {
  EXPECT_FALSE(heals_after_a_look_at(1'000));
  EXPECT_FALSE(heals_after_a_look_at(3'000));
  kafka::evidence::LeaderState moved;
  moved.isr = {newcomer_};
  model_.events.push_back({3'500'000, 0, moved});
  EXPECT_FALSE(heals_after_a_look_at(3'600));
  EXPECT_TRUE(heals_after_a_look_at(5'200));
}

TEST_F(OperateLab, LooksCountLaterIfNoPartitionCanMove) {
  EXPECT_FALSE(heals_after_a_look_at(1'000));
  EXPECT_FALSE(heals_after_a_look_at(6'000));
  EXPECT_TRUE(heals_after_a_look_at(7'600));
}

}  // namespace
}  // namespace kraftlab
