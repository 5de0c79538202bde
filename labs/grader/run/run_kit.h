// Pieces that every kind of run is made of: files of the run's folder, brokers as processes,
// entries that the grader itself writes into the evidence.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "broker/evidence/format.h"
#include "broker/evidence/state.h"
#include "labs/grader/os/process.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/run.h"

namespace kraftlab {

inline constexpr std::chrono::seconds broker_start_max{30};
inline constexpr std::chrono::seconds broker_stop_max{10};

Result<> write_run_file(const std::filesystem::path& path, std::string_view content,
                        bool append = false);

// True when nobody listens there now.
bool is_free(uint16_t port);

int64_t realtime_us();
std::string entry_text(kafka::evidence::Type type, std::string json);

// Writes down in the run's evidence what the grader did or found.
Result<> add_deed(const std::filesystem::path& folder, const std::string& text);

// The same for a structure of broker/evidence/state.h.
Result<> add_event(const std::filesystem::path& folder, const kafka::evidence::State& state);

// A deed in the folder of a live recording (broker/evidence/live.h), where it has its own file.
Result<> add_live_deed(const std::filesystem::path& live, const std::string& text);

// PATH with the Kafka tools in front.
std::string tools_path(const std::filesystem::path& dist);

// Formats the data folder that a properties file names.
inline constexpr std::string_view run_cluster_id = "5L6g3nShT-eMCtK--X86sw";
Result<> format_storage(const std::filesystem::path& dist, const std::filesystem::path& properties,
                        const std::string& cluster_id = std::string(run_cluster_id));

// Starts a broker; what it says goes to `log`. It is ready when await_broker says so: an Error
// holds its last words.
Result<Process> launch_broker(const std::filesystem::path& dist,
                              const std::filesystem::path& properties,
                              const std::filesystem::path& log);
Result<> await_broker(Process& broker, const std::filesystem::path& log);
Result<> stop_broker(Process& broker);

// Runs a shell script with the Kafka tools, in the run's folder.
Result<> run_tools(const std::filesystem::path& dist, const std::filesystem::path& folder,
                   const std::string& command);

// How the learner's program is started, but for what its acts add.
ProgramPlan program_plan(const RunPlan& plan, const std::filesystem::path& folder,
                         const std::string& bootstrap);

}  // namespace kraftlab
