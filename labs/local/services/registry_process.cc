#include "labs/local/services/registry_process.h"

#include <fmt/format.h>

#include "labs/local/os/text_file.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/daemon.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

std::string registry_url_in(const std::filesystem::path& folder) {
  const std::string log = read_file(folder / "registry.log");
  const size_t start = std::min(log.find("http://"), log.size());
  return log.substr(start, log.find(' ', start) - start);
}

}  // namespace

Result<RegistryProcess> start_registry(const RegistryPlan& plan) {
  Arguments line = {plan.dist / "libs/kraftlab-registry",
                    fmt::format("--override=listeners=http://127.0.0.1:{}", plan.port),
                    fmt::format("--override=kafkastore.bootstrap.servers={}", plan.bootstrap),
                    fmt::format("--override=kafkastore.client.id={}", plan.client_id)};
  if (!plan.login.empty()) {
    line.insert(line.end(), {"--command-config", plan.login});
  }
  const std::filesystem::path log = plan.folder / "registry.log";
  auto process = TRY(start_daemon({.arguments = line, .output = log, .lasting = plan.lasting},
                                  plan.folder / "registry.pid"));
  if (!wait_for_text(log, "Server started", process,
                     std::chrono::steady_clock::now() + broker_start_max)) {
    process.signal_group(SIGKILL);
    return refusal("the schema registry did not start", last_lines(log));
  }
  return RegistryProcess{std::move(process), registry_url_in(plan.folder)};
}

std::optional<RegistryProcess> find_registry(const std::filesystem::path& folder) {
  auto process = find_daemon(folder / "registry.pid", "libs/kraftlab-registry");
  return process ? std::optional(RegistryProcess{std::move(*process), registry_url_in(folder)})
                 : std::nullopt;
}

void stop_registry(const std::filesystem::path& folder) {
  if (auto registry = find_registry(folder)) {
    ask_to_stop(registry->process);
    await_end(registry->process, folder / "registry.pid",
              std::chrono::steady_clock::now() + broker_stop_max);
  }
}

}  // namespace kraftlab
