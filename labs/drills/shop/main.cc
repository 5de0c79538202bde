// kraftlab-shop SERVICE BOOTSTRAP: one service of the drills' shop, in the shop's folder (shop.h).
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <map>
#include <string>

#include "broker/client/common/stop_signal.h"
#include "labs/drills/shop/shop.h"

namespace kraftlab::drills {
namespace {

using Service = ToolResult<> (*)(const ClientProperties&);

ToolResult<> run_service(const std::string& name, Service service, const std::string& bootstrap) {
  auto settings = TRY(kafka::read_client_properties(name + ".properties"));
  settings["bootstrap.servers"] = bootstrap;
  TRY(check_service_settings(name, settings));
  shop_log(Severity::Info, fmt::format("Starting {}", name));
  fmt::print("ready\n");
  std::fflush(stdout);
  return service(settings);
}

}  // namespace
}  // namespace kraftlab::drills

int main(int argc, char** argv) {
  using namespace kraftlab::drills;
  const std::map<std::string, Service> services = {{"checkout", run_checkout},
                                                   {"shipping", run_shipping},
                                                   {"payments", run_payments},
                                                   {"analytics", run_analytics},
                                                   {"backfill", run_backfill}};
  const std::string name = argc == 3 ? argv[1] : "";
  if (!services.contains(name)) {
    kafka::print_error("kraftlab-shop is a part of the drills. See: lab drill --help\n");
    return 1;
  }
  const std::string file = name + ".log";
  const int log = open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (log < 0 || dup2(log, STDERR_FILENO) < 0) {
    std::perror(file.c_str());
    return 1;
  }
  kafka::heed_stop_signals();
  const auto ended = run_service(name, services.at(name), argv[2]);
  shop_log(ended ? Severity::Info : Severity::Error,
           ended ? "Stopped" : "Exiting after " + ended.error().to_string());
  return ended ? 0 : 1;
}
