// A run keeps all of its fixtures, and calls each of them.
#include <algorithm>

#include "labs/16_postgres/database.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/run.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/session_expiry.h"
#include "tests/support/source_folder.h"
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
  const std::string head =
      std::string(kafka::evidence::magic) + entry_text(kafka::evidence::Type::Run, to_json(data));
  CrewPlan crew{.program = {.solution = folder_, .evidence = write("evidence", head)},
                .fixtures = fixtures_of(*find_lab("17"), run)};  // it names no fixture itself
  EXPECT_TRUE(dynamic_cast<Database*>(crew.fixtures.at(0).get()));
  EXPECT_TRUE(dynamic_cast<ExpiryAtRestart*>(crew.fixtures.at(1).get()));

  for (auto& fixture : crew.fixtures) {
    fixture = std::make_unique<RestartCounter>(run);
  }
  // The first start sleeps until it is killed. The second finds the file `done`, and exits.
  std::filesystem::permissions(write("run", "#!/bin/sh\ntest -e done || exec sleep 600\n"),
                               std::filesystem::perms::owner_all);
  crew.in_turn = true;
  crew.cue = [](const Model&) -> std::vector<Action> {
    return {action::AddFaultAtRestart{"a fault"}, action::CrashProgram{1, "a test"}};
  };
  crew.carry_out = [&](const Action&) -> Result<> {
    write("done", "");
    return {};
  };
  crew.program.helpers = source_folder() / "labs/runtime/bin";
  const auto end = run_crew(crew, data);
  ASSERT_TRUE(end) << end.error().message;
  EXPECT_EQ(end->starts.size(), 2);
  for (const auto& fixture : crew.fixtures) {
    EXPECT_EQ(dynamic_cast<RestartCounter&>(*fixture).restarts, 1);
  }
}

}  // namespace
}  // namespace kraftlab
