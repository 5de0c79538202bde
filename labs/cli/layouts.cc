#include "labs/cli/layouts.h"

#include <fmt/format.h>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/local_services.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

std::string first_port_of_layout(const Places& places) {
  const std::string address = is_cluster_running(places)
                                  ? Cluster::find(places.dist, cluster_folder(places))->address(1)
                                  : broker_address(places);
  return address.empty() ? ClusterOptions().port : address.substr(address.rfind(':') + 1);
}

int stop_layout(const Places& places) {
  std::filesystem::remove(places.state / "switched");  // which tells ./lab down to stop the cluster
  const int status = is_cluster_running(places) ? run_cluster(places, {"stop"}, {}) : 0;
  return status == 0 && find_broker(places)
             ? run_service_command(broker_commands(), {"_stop-broker"}).value_or(1)
             : status;
}

int start_layout(const Places& places, const std::string& layout, const std::string& port) {
  if (layout != "single") {
    const int status = start_cluster(places, layout == "three-nodes" ? "3" : layout, port);
    const auto noted = status == 0 ? write_run_file(places.state / "switched", "") : Result<>();
    return noted ? status : refuse(noted.error().message);
  }
  Arguments up = {"_up", port};
  if (is_broker_secure(places)) {
    up.emplace_back("--secure");
  }
  return run_service_command(broker_commands(), up).value_or(1);
}

}  // namespace

std::string running_layout(const Places& places) {
  if (!is_cluster_running(places)) {
    return find_broker(places) ? "single" : "";
  }
  const int size = Cluster::find(places.dist, cluster_folder(places))->size();
  return cluster_folder(places).filename() == "two-brokers" ? "two-brokers"
         : size == 3                                        ? "three-nodes"
                                                            : std::to_string(size);
}

int switch_layout(const Places& places, const std::string& wanted) {
  const std::string before = running_layout(places);
  const std::string port = first_port_of_layout(places);
  if (before == wanted) {
    fmt::print("The layout {} is running already.\n", wanted);
    return 0;
  }
  if (const int status = stop_layout(places); status != 0) {
    return status;
  }
  const int status = start_layout(places, wanted, port);
  if (status != 0 && !before.empty() && stop_layout(places) == 0) {
    fmt::print("The previous layout starts again.\n");
    start_layout(places, before, port);
  }
  return status;
}

}  // namespace kraftlab
