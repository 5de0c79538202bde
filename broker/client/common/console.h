// What every tool prints alike: log lines on stderr, its version, the way out.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "broker/client/common/tool_error.h"

namespace kafka {

enum class Severity { Info, Warning, Error };

// To stderr, which may be a terminal that was closed: fmt::print would throw then, and what a tool
// still has to finish would stay undone.
template <class... Args>
void print_error(fmt::format_string<Args...> format, Args&&... args) {
  std::fputs(fmt::format(format, std::forward<Args>(args)...).c_str(), stderr);
}

// One line on stderr: [2026-11-21 12:00:00,000] WARN <text> (<logger>)
void tool_log(Severity level, std::string_view text, std::string_view logger);
// The same without flushing stdout first: a full pipe must not stop a client's thread.
void log_from_worker(Severity level, std::string_view text, std::string_view logger);

// "4.4.0 (kraftlab VERSION)": the level of Kafka that the tools speak, then who they are.
std::string version_line();
int print_version();

// What a tool prints when nothing better is known: Exception in thread "main" <exception>.
int print_uncaught(const ToolError& error);

// <message>, then the whole exception, as Kafka's tools without a better idea do.
int print_failure(const ToolError& error);

int64_t wall_clock_ms();
int64_t steady_clock_ms();

}  // namespace kafka
