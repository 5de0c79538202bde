#include "labs/local/services/broker_process.h"

#include <fmt/format.h>
#include <signal.h>

#include "broker/base/text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/user_settings.h"

namespace kraftlab {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

Result<std::string> new_cluster_id(const fs::path& dist) {
  const ProgramOutput made = TRY(output_of(
      {.arguments = {dist / "bin/kafka-storage.sh", "random-uuid"}, .shares_stderr = true},
      steady_clock::now() + broker_start_max));
  if (made.exit_code != 0) {
    return kafka::fail(
        kafka::ErrorCode::KafkaStorageError,
        adapted("kafka-storage.sh random-uuid failed\n     ./lab build builds what is missing"));
  }
  return std::string(kafka::trim(made.text));
}

Result<> format_storage(const fs::path& dist, const fs::path& properties,
                        const std::string& cluster_id) {
  // In log.dirs, a comma separates folders and a backslash escapes: the data would be elsewhere.
  if (properties.string().find_first_of(",\\") != std::string::npos) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig,
                       "Kafka cannot keep data in a path with a comma or a backslash: " +
                           properties.parent_path().string() +
                           ". Set KRAFTLAB_STATE to another folder");
  }
  const fs::path log = properties.parent_path() / "format.log";
  TRY(write_run_file(log, ""));
  // The option and its value are one argument, because a cluster id may begin with '-'.
  const Command command{.arguments = {(dist / "bin/kafka-storage.sh").string(), "format",
                                      "--cluster-id=" + cluster_id, "-c", properties.string()},
                        .environment = {},
                        .folder = {},
                        .output = log,
                        .drops = points_elsewhere};
  // Defer Ctrl-C, because no node could start from a half-formatted folder.
  const HeldEndings held;
  auto process = TRY(Process::start(command));
  if (!process.wait_until(steady_clock::now() + broker_start_max) || process.exit_code() != 0) {
    return kafka::fail(kafka::ErrorCode::KafkaStorageError,
                       fmt::format(broker_did_not_format, last_lines(log)));
  }
  return {};
}

Command broker_command(const fs::path& dist, const fs::path& properties, const fs::path& log) {
  return {.arguments = {dist / "bin/kafka-server-start.sh", properties},
          .environment = {{"KRAFTLAB_LOG_FILE", ""}},
          .output = log,
          .drops = points_elsewhere};
}

Result<Process> launch_broker(const fs::path& dist, const fs::path& properties,
                              const fs::path& log) {
  TRY(write_run_file(log, ""));
  return Process::start(broker_command(dist, properties, log));
}

Result<> await_broker(Process& broker, const fs::path& log) {
  if (wait_for_text(log, "Kafka Server started", broker, steady_clock::now() + broker_start_max)) {
    return {};
  }
  return kafka::fail(kafka::ErrorCode::BrokerNotAvailable, last_lines(log));
}

Result<> check_broker(Process& broker) {
  const int signal = broker.wait_until(steady_clock::now()) ? signal_of(broker.exit_code()) : 0;
  if (signal != 0) {
    return kafka::fail(kafka::ErrorCode::BrokerNotAvailable,
                       fmt::format(broker_died, signal, broker.output().string()));
  }
  return {};
}

Result<> stop_broker(Process& broker) {
  broker.signal_group(SIGTERM);
  return broker.wait_until(steady_clock::now() + broker_stop_max)
             ? Result<>{}
             : kafka::fail(kafka::ErrorCode::UnknownServerError, broker_did_not_stop);
}

}  // namespace kraftlab
