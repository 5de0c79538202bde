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

std::optional<Process> find_registry_daemon(const std::filesystem::path& folder) {
  return find_daemon(folder / "registry.pid", "libs/kraftlab-registry");
}

bool await_registry(Process& registry, const std::filesystem::path& folder) {
  return wait_for_text(folder / "registry.log", "Server started", registry,
                       std::chrono::steady_clock::now() + broker_start_max);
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
  if (plan.takes_faults) {
    line.insert(line.end(), {"--fault-file", plan.folder / registry_fault_file});
  }
  const std::filesystem::path log = plan.folder / "registry.log";
  auto process = TRY(start_daemon({.arguments = line, .output = log, .lasting = plan.lasting},
                                  plan.folder / "registry.pid"));
  if (!await_registry(process, plan.folder)) {
    process.signal_group(SIGKILL);
    return refusal("the schema registry did not start", last_lines(log));
  }
  return RegistryProcess{std::move(process), registry_url_in(plan.folder)};
}

std::optional<RegistryProcess> find_registry(const std::filesystem::path& folder) {
  auto process = find_registry_daemon(folder);
  if (!process) {
    return std::nullopt;
  }
  await_registry(*process, folder);  // the command that started it may have been interrupted
  return RegistryProcess{std::move(*process), registry_url_in(folder)};
}

void stop_registry(const std::filesystem::path& folder) {
  if (auto registry = find_registry_daemon(folder)) {
    ask_to_stop(*registry);
    await_end(*registry, folder / "registry.pid",
              std::chrono::steady_clock::now() + broker_stop_max);
  }
}

}  // namespace kraftlab
