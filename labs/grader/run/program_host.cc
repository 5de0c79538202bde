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

// In the sandbox, the program is another user.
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

using PortClaims = std::vector<std::shared_ptr<PortClaim>>;

// Above the clusters' ports, and below those that the system gives to outgoing connections: one of
// these could take the port while its program restarts.
Result<uint16_t> claim_port(PortClaims& claims) {
  for (uint16_t port = 31'000; port < 32'768; ++port) {
    if (auto claim = PortClaim::of(port); claim && is_free(port)) {
      claims.emplace_back(std::move(claim));
      return port;
    }
  }
  return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, "no port from 31000 to 32767 is free");
}

// The program may have put a link or a pipe there.
std::vector<std::string> whole_lines_of(const fs::path& file) {
  constexpr uintmax_t bytes_max = 1U << 16U;
  std::error_code error;  // it need not exist yet
  if (!fs::is_regular_file(fs::symlink_status(file, error)) ||
      fs::file_size(file, error) > bytes_max) {
    return {};
  }
  std::vector<std::string> lines = split_at('\n', read_file(file));
  lines.pop_back();
  return lines;
}

}  // namespace

Result<> add_program_host(CrewPlan& crew, const RunData& data, const std::string& bootstrap,
                          const std::function<bool()>& is_whole) {
  const fs::path run = crew.program.evidence.parent_path();
  const fs::path solution = fs::absolute(crew.program.solution);
  const fs::path writable = needs_sandbox(solution) ? solution.parent_path() : run;
  PortClaims claims;
  for (const std::string& variable : data.ports) {
    const uint16_t port = TRY(claim_port(claims));
    crew.program.environment[variable] = std::to_string(port);
  }
  if (!data.services.empty()) {
    const fs::path state = writable / "state";
    TRY(make_empty_folder(state));
    crew.program.environment["STATE_DIR"] = state;
    crew.before_restart = [=, held = std::move(claims),
                           evidence = crew.program.evidence](size_t act) -> Result<> {
      if (is_whole == nullptr || is_whole()) {
        TRY(expire_latest_start(evidence, bootstrap, act));
      }
      return make_empty_folder(state);
    };
  }
  if (!data.watched_files.empty()) {
    const fs::path out = writable / "out";
    TRY(make_empty_folder(out));
    crew.program.environment["LAB_OUT"] = out;
    crew.before_look = [&data, run, out,
                        seen = std::map<std::string, size_t>()]() mutable -> Result<> {
      for (const std::string& file : data.watched_files) {
        const std::vector<std::string> lines = whole_lines_of(out / file);
        for (size_t& at = seen[file]; at < lines.size(); ++at) {
          TRY(add_deed(run, action::FileLine{.file = file, .text = lines[at]}));
        }
      }
      return {};
    };
  }
  return {};
}

}  // namespace kraftlab
