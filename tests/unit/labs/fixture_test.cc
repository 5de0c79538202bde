// A run keeps all of its fixtures, and calls each of them.
#include <algorithm>

#include "labs/16_postgres/database.h"
#include "labs/grader/run/run.h"
#include "labs/grader/run/session_expiry.h"
#include "labs/grader/run/supervisor.h"
#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab {
namespace {

using RunFixtures = FolderTest;

struct RestartCounter : RunFixture {
  using RunFixture::RunFixture;
  Result<> before_restart(size_t /*act*/) override {
    ++restarts;
    return {};
  }
  int restarts = 0;
};

TEST_F(RunFixtures, ALabWithADatabaseAndAnErrorProbeKeepsBoth) {
  const RunPlan plan;
  const RunData data{.database = {.schema = {"create table orders (id text);"}}};
  const FixtureRun run{.plan = plan, .data = data, .folder = folder_};
  CrewPlan crew{.program = {.solution = folder_, .evidence = write("evidence", "")},
                .fixtures = fixtures_of(*find_lab("17"), run)};  // it names no fixture itself
  EXPECT_TRUE(dynamic_cast<Database*>(crew.fixtures.at(0).get()));
  EXPECT_TRUE(dynamic_cast<ExpiryAtRestart*>(crew.fixtures.at(1).get()));

  for (auto& fixture : crew.fixtures) {
    fixture = std::make_unique<RestartCounter>(run);
  }
  std::filesystem::create_symlink("/bin/true", folder_ / "run");
  Programs programs(crew.program, data);
  ASSERT_TRUE(programs.start(0));
  ASSERT_TRUE(Supervisor(crew, programs, false).carry_out(action::CrashProgram{1, "a test"}));
  for (const auto& fixture : crew.fixtures) {
    EXPECT_EQ(dynamic_cast<RestartCounter&>(*fixture).restarts, 1);
  }
}

TEST_F(RunFixtures, AFaultForTheNextStartIsAddedWhileNoProgramRuns) {
  const RunData data;
  CrewPlan crew{.program = {.solution = folder_, .evidence = write("evidence", "")}};
  std::filesystem::permissions(write("run", "#!/bin/sh\nexec sleep 600\n"),
                               std::filesystem::perms::owner_all);
  Programs programs(crew.program, data);
  std::vector<std::string> added;
  crew.carry_out = [&](const Action& due) -> Result<> {
    EXPECT_TRUE(std::ranges::all_of(programs.members(), &Programs::Member::ended));
    added.push_back(to_text(due));
    return {};
  };
  Supervisor supervisor(crew, programs, false);
  ASSERT_TRUE(programs.start(0));
  ASSERT_TRUE(supervisor.carry_out(action::AddFaultAtRestart{"delay Fetch at request 1"}));
  for (const char* why : {"the first crash", "the second crash"}) {
    ASSERT_TRUE(supervisor.carry_out(action::CrashProgram{1, why}));
    EXPECT_EQ(added, std::vector<std::string>{"add delay Fetch at request 1"}) << why;
  }
  EXPECT_TRUE(programs.kill(2));
}

}  // namespace
}  // namespace kraftlab
