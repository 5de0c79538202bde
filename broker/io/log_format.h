// The broker's own log, on stdout, in Kafka's log4j layout, because existing tools parse that:
//
//   [2026-11-21 12:00:00,123] INFO [KafkaRaftServer nodeId=1] Kafka Server started (kafka.server.X)
//    ^ local time             ^ level ^ message, often with a [context] first       ^ logger
//
// A message is always one line. Text from clients is made printable here,
// for all loggers (base/printable.h).
//
// spdlog writes the log. This header hides it, so that other files compile faster.
// A logger has the name of Kafka's class if its lines mean the same as Kafka's.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace kafka {

enum class LogLevel { Debug, Info, Warning, Error, Fatal };

// Drops lines below this level; the default is Info.
void set_log_level(LogLevel level);
LogLevel log_level();
std::string_view level_name(LogLevel level);  // as Kafka prints it: INFO
std::optional<LogLevel> parse_log_level(std::string_view text);
bool logs(LogLevel level);

// Copies the lines to this file too, or warns that it cannot. Call it before a second thread starts.
void copy_log_to(const std::string& file);

// Lines go to this function instead of stdout: a simulation adds them to its trace.
using LogSink = void (*)(LogLevel level, std::string_view logger, std::string_view message);
void set_log_sink(LogSink sink);

void log_line(LogLevel level, std::string_view logger, std::string_view message);

template <class... Args>
void log_debug(std::string_view logger, fmt::format_string<Args...> format, Args&&... args) {
  if (logs(LogLevel::Debug)) {
    log_line(LogLevel::Debug, logger, fmt::format(format, std::forward<Args>(args)...));
  }
}
template <class... Args>
void log_info(std::string_view logger, fmt::format_string<Args...> format, Args&&... args) {
  if (logs(LogLevel::Info)) {
    log_line(LogLevel::Info, logger, fmt::format(format, std::forward<Args>(args)...));
  }
}
template <class... Args>
void log_warn(std::string_view logger, fmt::format_string<Args...> format, Args&&... args) {
  log_line(LogLevel::Warning, logger, fmt::format(format, std::forward<Args>(args)...));
}
template <class... Args>
void log_error(std::string_view logger, fmt::format_string<Args...> format, Args&&... args) {
  log_line(LogLevel::Error, logger, fmt::format(format, std::forward<Args>(args)...));
}
template <class... Args>
void log_fatal(std::string_view logger, fmt::format_string<Args...> format, Args&&... args) {
  log_line(LogLevel::Fatal, logger, fmt::format(format, std::forward<Args>(args)...));
}

}  // namespace kafka
