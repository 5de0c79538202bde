// One broker as a process: its data folder is formatted, it is started, awaited and stopped.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>

#include "labs/local/os/msgid.h"
#include "labs/local/os/process.h"

namespace kraftlab {

inline constexpr std::chrono::seconds broker_start_max{30};
inline constexpr std::chrono::seconds broker_stop_max{10};

// Verdicts recognize these sentences (labs/grader/language/recorded_text.h).
inline constexpr auto broker_did_not_format =
    msgid("the broker could not format its data folder: {}");
inline constexpr auto broker_died = msgid("the run's broker was ended by signal {}. Its log is {}");
inline constexpr auto broker_did_not_stop = msgid("the run's broker did not stop");

Result<std::string> new_cluster_id(const std::filesystem::path& dist);

// Formats the data folder that a properties file names.
inline constexpr std::string_view run_cluster_id = "5L6g3nShT-eMCtK--X86sw";
Result<> format_storage(const std::filesystem::path& dist, const std::filesystem::path& properties,
                        const std::string& cluster_id = std::string(run_cluster_id));

Command broker_command(const std::filesystem::path& dist, const std::filesystem::path& properties,
                       const std::filesystem::path& log);

// Starts a broker whose output goes to `log`. await_broker() waits until it is ready, or returns an
// Error with the last lines of that log.
Result<Process> launch_broker(const std::filesystem::path& dist,
                              const std::filesystem::path& properties,
                              const std::filesystem::path& log);
Result<> await_broker(Process& broker, const std::filesystem::path& log);
// Returns an Error if a signal has ended the broker, as after a crash or when memory ran out.
Result<> check_broker(Process& broker);
Result<> stop_broker(Process& broker);

}  // namespace kraftlab
