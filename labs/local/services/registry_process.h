// The schema registry as a process beside a broker.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "labs/local/os/process.h"

namespace kraftlab {

// The name of a file in the plan's folder. While its first line is a schema's id, the registry
// refuses each lookup of that id with HTTP status 403, and adds a line to the file.
inline constexpr const char* registry_fault_file = "registry-fault";

struct RegistryPlan {
  std::filesystem::path dist;
  std::filesystem::path folder;  // The folder for registry.log and registry.pid.
  std::string bootstrap;
  // A file with client properties, or empty if the broker needs no login.
  std::filesystem::path login = {};
  std::string_view client_id = "schema-registry";
  uint16_t port = 0;  // The port on 127.0.0.1, or 0 for any free port.
  bool lasting = false;
  bool takes_faults = false;  // Whether the registry obeys registry_fault_file.
};

struct RegistryProcess {
  Process process;
  std::string url;
};

// Starts the registry, and returns once it responds.
Result<RegistryProcess> start_registry(const RegistryPlan& plan);

// Finds the registry that was started in that folder with `lasting`.
std::optional<RegistryProcess> find_registry(const std::filesystem::path& folder);
void stop_registry(const std::filesystem::path& folder);

}  // namespace kraftlab
