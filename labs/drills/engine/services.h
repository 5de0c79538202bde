// The shop's services as processes. The caller of a function that starts or stops one holds the
// RunningLayout.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/drills/engine/attempt.h"
#include "labs/drills/shop/shop.h"

namespace kraftlab::drills {

DrillResult<ServiceDefinition> find_service(const Attempt& attempt, const std::string& name);

// "running", "stopped" or "crashed"
std::string service_state(const Attempt& attempt, const std::string& name);
// Does nothing if the service runs.
DrillResult<> start_service(const Attempt& attempt, const std::string& name);
// Returns when the process has exited. A consumer has left its group then.
void stop_service(const Attempt& attempt, const std::string& name);

std::filesystem::path settings_file(const Attempt& attempt, const std::string& name);
DrillResult<ClientProperties> read_settings(const Attempt& attempt, const std::string& name);
// `changes` are words NAME=VALUE. It changes nothing unless the service would accept all of them.
DrillResult<> change_settings(const Attempt& attempt, const ServiceDefinition& service,
                              const std::vector<std::string>& changes);
// Whether the service runs with other settings than its file has.
bool needs_restart(const Attempt& attempt, const std::string& name);

// Asks checkout for so many more orders, and returns the number of the last one.
DrillResult<int64_t> request_orders(const Attempt& attempt, int64_t count);

}  // namespace kraftlab::drills
