#include "labs/22_schemas/registry_outage.h"

#include <algorithm>
#include <filesystem>

#include "labs/grader/model/durations.h"
#include "labs/grader/run/run.h"
#include "labs/grader/run/run_kit.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/registry_process.h"

namespace kraftlab::order_versions {
namespace {

class RegistryOutage : public RunFixture {
 public:
  using RunFixture::RunFixture;

  Result<> start(CrewPlan& /*crew*/, RunData& data) override {
    return write_run_file(file(), data.list(refused_id_list).at(0) + "\n");
  }

  Result<> poll() override {
    const auto refused = std::ranges::count(read_file(file()), '\n') - 1;
    while (noted_ < std::min<int64_t>(refused, rejected_tries)) {
      TRY(add_deed(run_.folder, action::RefuseLookup{++noted_}));
    }
    return refused >= rejected_tries ? end_outage() : Result<>{};
  }

  Result<> before_restart(size_t /*act*/) override { return end_outage(); }
  Result<> finish() override { return poll(); }

 private:
  [[nodiscard]] std::filesystem::path file() const { return run_.folder / registry_fault_file; }
  Result<> end_outage() const { return write_run_file(file(), ""); }

  int noted_ = 0;
};

}  // namespace

std::unique_ptr<RunFixture> registry_outage(const FixtureRun& run) {
  return run.plan.is_trial || run.data.list(refused_id_list).empty()
             ? nullptr
             : std::make_unique<RegistryOutage>(run);
}

bool has_refused_lookup(const Model& model) {
  return find_deed<action::RefuseLookup>(model) != nullptr;
}

}  // namespace kraftlab::order_versions
