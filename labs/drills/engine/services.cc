#include "labs/drills/engine/services.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/daemon.h"
#include "labs/local/services/local_services.h"

namespace kraftlab::drills {
namespace {

constexpr std::chrono::seconds service_stop_max{20};

std::filesystem::path service_file(const Attempt& attempt, const std::string& name,
                                   const char* extension) {
  return attempt.shop() / (name + extension);
}

// A value with other characters would need escapes in the file.
bool is_plain_value(std::string_view value) {
  return std::ranges::all_of(value, [](char c) { return c > ' ' && c < '\x7f' && c != '\\'; });
}

}  // namespace

DrillResult<ServiceDefinition> find_service(const Attempt& attempt, const std::string& name) {
  std::vector<std::string> names;
  for (const ServiceDefinition& service : attempt.drill.services) {
    if (service.name == name) {
      return service;
    }
    names.push_back(service.name);
  }
  return drill_error("unknown-service", {{"name", name}, {"names", kafka::join_with(", ", names)}});
}

std::string service_state(const Attempt& attempt, const std::string& name) {
  return find_shop_service(attempt.folder(), name)                      ? "running"
         : std::filesystem::exists(service_file(attempt, name, ".pid")) ? "crashed"
                                                                        : "stopped";
}

DrillResult<> start_service(const Attempt& attempt, const std::string& name) {
  if (find_shop_service(attempt.folder(), name)) {
    return {};
  }
  TRY(replace_file(service_file(attempt, name, ".started"),
                   read_file(settings_file(attempt, name))));
  const Command command{.arguments = {program_beside("kraftlab-shop"), name, attempt.bootstrap()},
                        .folder = attempt.shop(),
                        .output = service_file(attempt, name, ".out"),
                        .lasting = true};
  auto process = TRY(start_daemon(command, service_file(attempt, name, ".pid")));
  if (!wait_for_text(command.output, "ready", process,
                     std::chrono::steady_clock::now() + broker_start_max)) {
    return drill_failure(
        fmt::format("{} did not start: {}", name,
                    read_file(command.output) + last_lines(service_file(attempt, name, ".log"))));
  }
  return {};
}

void stop_service(const Attempt& attempt, const std::string& name) {
  const std::filesystem::path pid_file = service_file(attempt, name, ".pid");
  if (auto process = find_shop_service(attempt.folder(), name)) {
    ask_to_stop(*process);
    await_end_or_kill(*process, pid_file, std::chrono::steady_clock::now() + service_stop_max);
  }
  std::filesystem::remove(pid_file);
}

std::filesystem::path settings_file(const Attempt& attempt, const std::string& name) {
  return service_file(attempt, name, ".properties");
}

DrillResult<ClientProperties> read_settings(const Attempt& attempt, const std::string& name) {
  auto settings = TRY(kafka::read_client_properties(settings_file(attempt, name)));
  return settings;
}

DrillResult<> change_settings(const Attempt& attempt, const ServiceDefinition& service,
                              const std::vector<std::string>& changes) {
  const auto refuse = [&](const std::string& reason) {
    return drill_error("bad-setting", {{"name", service.name}, {"reason", reason}});
  };
  ClientProperties settings = TRY(read_settings(attempt, service.name));
  const ClientProperties usual = kafka::parse_key_values(service.settings);
  for (const auto& [key, value] : kafka::parse_key_values(changes)) {
    if (!usual.contains(key) && !settings.contains(key)) {
      return refuse(fmt::format("It has no setting '{}'.", key));
    }
    if (value.empty() || !is_plain_value(value)) {
      return refuse(fmt::format("{} needs a value of ASCII characters without spaces.", key));
    }
    settings[key] = value;
  }
  const auto checked = check_service_settings(
      service.name, with_defaults(settings, {{"bootstrap.servers", attempt.bootstrap()}}));
  if (!checked) {
    return refuse(checked.error().message);
  }
  std::string text;
  for (const auto& [key, value] : settings) {
    text += fmt::format("{}={}\n", key, value);
  }
  TRY(replace_file(settings_file(attempt, service.name), text));
  return {};
}

bool needs_restart(const Attempt& attempt, const std::string& name) {
  return find_shop_service(attempt.folder(), name) &&
         read_file(settings_file(attempt, name)) !=
             read_file(service_file(attempt, name, ".started"));
}

DrillResult<int64_t> request_orders(const Attempt& attempt, int64_t count) {
  const int64_t last = read_ledger(attempt.shop()).last_placed() + count;
  TRY(replace_file(attempt.shop() / "wanted", std::to_string(last)));
  return last;
}

}  // namespace kraftlab::drills
