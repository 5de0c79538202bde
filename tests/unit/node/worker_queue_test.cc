#include "broker/node/scheduling/worker_queue.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/unit/node/stepwise_disk.h"

namespace kafka {
namespace {

TEST(WorkerQueue, JobsOfClientsThatLeftAreDoneOnTheOtherThread) {
  StepwiseDisk worker;
  StepwiseDisk background;
  bool first_have_left = false;
  WorkerQueue queue(worker, background, [&](uint64_t id) { return first_have_left && id < 6; });
  std::string worked;
  std::string done;
  for (uint64_t id = 1; id <= 6; ++id) {
    queue.add(
        id, [&, id] { worked += std::to_string(id); }, [&, id] { done += std::to_string(id); });
  }
  first_have_left = true;
  while (worker.run_next()) {
  }
  EXPECT_EQ(done, "126");
  while (background.run_next()) {
  }
  EXPECT_EQ(done, "126345");
  EXPECT_EQ(worked, done);
}

}  // namespace
}  // namespace kafka
