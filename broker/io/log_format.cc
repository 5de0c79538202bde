#include "broker/io/log_format.h"

#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <filesystem>
#include <memory>

#include "broker/base/printable.h"

namespace kafka {

namespace {

constexpr const char* line_pattern = "[%Y-%m-%d %H:%M:%S,%e] %v";
constexpr size_t log_file_bytes_max = size_t{50} << 20;
constexpr size_t older_log_files = 4;

LogLevel lowest = LogLevel::Info;
LogSink log_sink = nullptr;

spdlog::logger& output() {
  static const std::shared_ptr<spdlog::logger> logger = [] {
    auto made = spdlog::stdout_logger_mt("kafka");
    made->set_pattern(line_pattern);
    made->set_level(spdlog::level::trace);
    made->flush_on(spdlog::level::trace);  // whoever waits for a line must see it
    return made;
  }();
  return *logger;
}

}  // namespace

void set_log_level(LogLevel level) {
  lowest = level;
}

LogLevel log_level() {
  return lowest;
}

std::string_view level_name(LogLevel level) {
  switch (level) {
    case LogLevel::Debug:
      return "DEBUG";
    case LogLevel::Info:
      return "INFO";
    case LogLevel::Warning:
      return "WARN";
    case LogLevel::Error:
      return "ERROR";
    case LogLevel::Fatal:
      return "FATAL";
  }
  return "INFO";
}

std::optional<LogLevel> parse_log_level(std::string_view text) {
  for (LogLevel level :
       {LogLevel::Debug, LogLevel::Info, LogLevel::Warning, LogLevel::Error, LogLevel::Fatal}) {
    if (text == level_name(level)) {
      return level;
    }
  }
  return text == "TRACE" ? std::optional(LogLevel::Debug) : std::nullopt;  // the finest there is
}

bool logs(LogLevel level) {
  return level >= lowest;
}

void copy_log_to(const std::string& file) {
  std::error_code absent;
  if (std::filesystem::equivalent(file, "/dev/stdout", absent)) {
    return;
  }
  try {
    output().sinks().push_back(std::make_shared<spdlog::sinks::rotating_file_sink_mt>(
        file, log_file_bytes_max, older_log_files));
    output().set_pattern(line_pattern);
  } catch (const spdlog::spdlog_ex& error) {
    log_warn("kafka.Kafka$",
             "The log goes to the output only. {}. Set LOG_DIR to a folder of yours", error.what());
  }
}

void set_log_sink(LogSink sink) {
  log_sink = sink;
}

void log_line(LogLevel level, std::string_view logger, std::string_view message) {
  if (log_sink != nullptr) {
    log_sink(level, logger, printable(message));
  } else if (logs(level)) {
    const std::string line =
        fmt::format("{} {} ({})", level_name(level), printable(message), logger);
    output().log(spdlog::level::info, spdlog::string_view_t(line));
  }
}

}  // namespace kafka
