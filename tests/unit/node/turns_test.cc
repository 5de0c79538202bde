// Turns, with a clock that the work itself moves and a loop that runs when the test says so.
#include "broker/node/scheduling/turns.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace kafka {
namespace {

class TurnsTest : public testing::Test {
 protected:
  // `pieces` of work, each of which takes so long; writes its name down at each.
  Task work(char name, int pieces, int64_t piece_us) {
    for (int i = 0; i < pieces; ++i) {
      co_await turns_.pause();
      clock_us_ += piece_us;
      done_ += name;
    }
    ended_ += name;
  }
  Task waiting_work() {
    const Turns::Begin begin = [this](Turns::Wake wake) { wake_ = std::move(wake); };
    co_await turns_.until(begin);
    ended_ += 'w';
  }

  // Runs what was posted; false when there was nothing.
  bool run_event() {
    if (posted_.empty()) {
      return false;
    }
    const auto event = std::move(posted_.front());
    posted_.erase(posted_.begin());
    event();
    return true;
  }

  int64_t clock_us_ = 0;
  std::string done_;
  std::string ended_;
  Turns::Wake wake_;
  std::vector<std::function<void()>> posted_;
  std::set<uint64_t> held_;
  std::set<uint64_t> left_;
  Turns turns_{{.clock_us = [this] { return clock_us_; },
                .post = [this](std::function<void()> event) { posted_.push_back(event); },
                .hold = [this](uint64_t id) { held_.insert(id); },
                .release = [this](uint64_t id) { held_.erase(id); },
                .has_left = [this](uint64_t id) { return left_.contains(id); },
                .on_turn = [](const ReplyTo&) {}}};
};

TEST_F(TurnsTest, SmallWorkEndsAtOnceAndHoldsNobody) {
  turns_.start({.connection_id = 1}, "a", work('a', 3, 10));
  EXPECT_EQ(ended_, "a");
  EXPECT_TRUE(held_.empty());
  EXPECT_FALSE(run_event());
}

TEST_F(TurnsTest, LargeWorkGoesOnInLaterEventsThatEndInTime) {
  turns_.start({.connection_id = 1}, "a", work('a', 100, 400));
  EXPECT_TRUE(ended_.empty());
  EXPECT_TRUE(held_.contains(1));
  int events = 0;
  for (int64_t before_us = clock_us_; run_event(); before_us = clock_us_, ++events) {
    EXPECT_LT(clock_us_ - before_us, Turns::event_us_max + Turns::turn_us_max + 400);
  }
  EXPECT_EQ(ended_, "a");
  EXPECT_GE(events, 8);
  EXPECT_TRUE(held_.empty());
  EXPECT_EQ(turns_.size(), 0U);
}

TEST_F(TurnsTest, AddressesTakeTurnsHoweverManyRequestsOneOfThemHas) {
  for (uint64_t id = 1; id <= 20; ++id) {
    turns_.start({.connection_id = id}, "greedy", work('g', 50, 1000));
  }
  turns_.start({.connection_id = 100}, "modest", work('m', 5, 1000));
  const size_t before = done_.size();
  while (!ended_.contains('m') && run_event()) {
  }
  EXPECT_LE(done_.size() - before, 12U) << "every second turn is the modest one's";
}

TEST_F(TurnsTest, ManyThatBeginAtOnceTakeNoLongerThanOneEvent) {
  for (uint64_t id = 1; id <= 1000; ++id) {
    turns_.start({.connection_id = id}, "a", work('a', 2, 900));
  }
  EXPECT_LE(clock_us_, Turns::event_us_max + 2 * 900);
  while (run_event()) {
  }
  EXPECT_EQ(ended_.size(), 1000U);
}

TEST_F(TurnsTest, WorkOfClientsThatLeftIsFinishedAndCountsAsThatOfOneAddress) {
  for (uint64_t id = 1; id <= 20; ++id) {
    turns_.start({.connection_id = id}, "a", work('l', 50, 1000));
    left_.insert(id);
  }
  turns_.start({.connection_id = 100}, "a", work('w', 5, 1000));
  while (run_event()) {
  }
  EXPECT_EQ(ended_, "w" + std::string(20, 'l'));
  EXPECT_LE(done_.rfind('w'), 35U) << "each of the others would have had five turns";
  EXPECT_TRUE(held_.empty());
}

TEST_F(TurnsTest, WorkThatWaitsGoesOnWhenItIsWoken) {
  turns_.start({.connection_id = 1}, "a", waiting_work());
  EXPECT_FALSE(run_event());
  EXPECT_TRUE(held_.contains(1));
  wake_();
  EXPECT_TRUE(run_event());
  EXPECT_EQ(ended_, "w");
}

TEST_F(TurnsTest, AWakeAfterTheStopIsNothing) {
  turns_.start({.connection_id = 1}, "a", waiting_work());
  turns_.stop();
  wake_();
  EXPECT_FALSE(run_event());
  EXPECT_TRUE(ended_.empty());
}

}  // namespace
}  // namespace kafka
