// The schema registry as a process beside a broker.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "labs/local/os/process.h"

namespace kraftlab {

// In the plan's folder. While its first line is a schema's id, the registry refuses each lookup of that
// id with HTTP status 403, and adds a line to the file.
inline constexpr const char* registry_fault_file = "registry-fault";

struct RegistryPlan {
  std::filesystem::path dist;
  std::filesystem::path folder;  // for registry.log and registry.pid
  std::string bootstrap;
  std::filesystem::path login = {};  // a file with client properties; empty: none is needed
  std::string_view client_id = "schema-registry";
  uint16_t port = 0;  // of 127.0.0.1; 0: any
  bool lasting = false;
  bool takes_faults = false;  // from registry_fault_file
};

struct RegistryProcess {
  Process process;
  std::string url;
};

// Returns once it answers.
Result<RegistryProcess> start_registry(const RegistryPlan& plan);

// The lasting one of that folder.
std::optional<RegistryProcess> find_registry(const std::filesystem::path& folder);
void stop_registry(const std::filesystem::path& folder);

}  // namespace kraftlab
