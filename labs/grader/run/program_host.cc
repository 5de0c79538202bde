#include "labs/grader/run/program_host.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <memory>
#include <vector>

#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/session_expiry.h"
#include "labs/grader/sandbox/sandbox.h"
#include "labs/local/os/port_claim.h"
#include "labs/local/os/process.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// Creates an empty folder that everybody may write, because a sandboxed program runs as another
// user.
Result<> make_empty_folder(const fs::path& folder) {
  std::error_code error;
  fs::remove_all(folder, error);
  if (!error && fs::create_directory(folder, error)) {
    fs::permissions(folder, fs::perms::all, error);
  }
  return error ? kafka::fail(kafka::ErrorCode::KafkaStorageError,
                             fmt::format("cannot empty {}: {}", folder.string(), error.message()))
               : Result<>{};
}

using PortClaims = std::vector<std::unique_ptr<PortClaim>>;

// Claims a free port above the clusters' ports, and below the system's ephemeral range. An outgoing
// connection could take an ephemeral port while its program restarts.
Result<uint16_t> claim_port(PortClaims& claims) {
  for (uint16_t port = 31'000; port < 32'768; ++port) {
    if (auto claim = PortClaim::of(port); claim && is_free(port)) {
      claims.emplace_back(std::move(claim));
      return port;
    }
  }
  return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, "no port from 31000 to 32767 is free");
}

// Returns the complete lines of a small regular file. Anything else has no lines, because the
// learner's program may have put a link or a pipe there.
std::vector<std::string> whole_lines_of(const fs::path& file) {
  constexpr uintmax_t bytes_max = 1U << 16U;
  std::error_code error;  // The file may not exist yet.
  if (!fs::is_regular_file(fs::symlink_status(file, error)) ||
      fs::file_size(file, error) > bytes_max) {
    return {};
  }
  std::vector<std::string> lines = split_at('\n', read_file(file));
  lines.pop_back();
  return lines;
}

class ProgramHost : public RunFixture {
 public:
  using RunFixture::RunFixture;

  Result<> start(CrewPlan& crew, RunData& data) override {
    for (const std::string& variable : data.ports) {
      const uint16_t port = TRY(claim_port(claims_));
      crew.program.environment[variable] = std::to_string(port);
    }
    if (!data.services.empty()) {
      crew.program.environment["STATE_DIR"] = writable("state");
      TRY(make_empty_folder(writable("state")));
    }
    for (size_t act = 0; act < data.acts.size(); ++act) {
      if (state_folder(act) != writable("state")) {
        data.acts[act]["STATE_DIR"] = state_folder(act);
        TRY(make_empty_folder(state_folder(act)));
      }
    }
    if (!data.watched_files.empty()) {
      crew.program.environment["LAB_OUT"] = writable("out");
      TRY(make_empty_folder(writable("out")));
      crew.fixtures_record = true;
    }
    return {};
  }

  Result<> before_restart(size_t act) override {
    if (run_.data.services.empty()) {
      return {};
    }
    if (run_.is_whole()) {
      TRY(expire_latest_start(run_.folder / "evidence", run_.bootstrap, act));
    }
    return make_empty_folder(state_folder(act));
  }

  Result<> poll() override {
    for (const std::string& file : run_.data.watched_files) {
      const std::vector<std::string> lines = whole_lines_of(writable("out") / file);
      for (size_t& at = seen_[file]; at < lines.size(); ++at) {
        TRY(add_deed(run_.folder, action::FileLine{.file = file, .text = lines[at]}));
      }
    }
    return {};
  }

 private:
  fs::path writable(const std::string& name) const {
    const fs::path solution = fs::absolute(run_.plan.solution);
    return (needs_sandbox(solution) ? solution.parent_path() : run_.folder) / name;
  }

  // The copies of a service run as if on different machines.
  fs::path state_folder(size_t act) const {
    const bool is_copy = act > 0 && run_.data.acts.at(act).contains("INSTANCE");
    return writable(is_copy ? fmt::format("state-{}", act + 1) : "state");
  }

  PortClaims claims_;
  std::map<std::string, size_t> seen_;  // How many lines of each watched file have been recorded.
};

}  // namespace

std::unique_ptr<RunFixture> program_host(const FixtureRun& run) {
  return std::make_unique<ProgramHost>(run);
}

}  // namespace kraftlab
