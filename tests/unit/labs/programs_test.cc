#include "labs/grader/run/programs.h"

#include <gtest/gtest.h>
#include <poll.h>

#include <filesystem>

#include "labs/local/os/temporary_folder.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

TEST(Programs, AnExitAfterTheLastLookCountsAsStopped) {
  const auto folder = TemporaryFolder::make().value();
  const ProgramPlan plan{.solution = folder->path(), .evidence = folder->path() / "evidence"};
  ASSERT_TRUE(write_run_file(plan.evidence, ""));
  std::filesystem::create_symlink("/bin/false", plan.solution / "run");
  const RunData data;
  Programs programs(plan, data);
  ASSERT_TRUE(programs.start(0));
  pollfd exited{.fd = programs.members().front().process.pidfd(), .events = POLLIN, .revents = 0};
  ASSERT_EQ(poll(&exited, 1, -1), 1);

  ASSERT_TRUE(programs.stop_all(&Start::stopped));

  EXPECT_TRUE(programs.members().front().start.stopped);
}

}  // namespace
}  // namespace kraftlab
