#include "labs/cli/layouts.h"

#include <fmt/format.h>

#include <cstdlib>
#include <sstream>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/local_services.h"
#include "labs/local/services/registry_process.h"
#include "labs/local/services/secure_broker.h"
#include "labs/local/services/service_command.h"
#include "labs/local/services/status_command.h"

namespace kraftlab {
namespace {

struct LayoutOptions {
  uint16_t port = 0;
  uint16_t registry_port = 0;  // 0: there is no registry
  bool is_secure = false;
};

// It has the options while nothing that runs can tell them, so that a switch can be repeated.
std::filesystem::path switching_file(const Places& places) {
  return places.state / "switching";
}

uint16_t port_of_address(const std::string& address) {
  return static_cast<uint16_t>(std::atoi(&address[address.rfind(':') + 1]));
}

LayoutOptions options_to_keep(const Places& places) {
  LayoutOptions kept;
  std::istringstream interrupted(read_file(switching_file(places)));
  if (interrupted >> kept.port >> kept.registry_port >> kept.is_secure) {
    return kept;
  }
  const bool has_cluster = is_cluster_running(places);
  const std::string address = has_cluster
                                  ? Cluster::find(places.dist, cluster_folder(places))->address(1)
                                  : broker_address(places);
  kept.port = port_of_address(address.empty() ? ClusterOptions().port : address);
  for (const auto& folder : {broker_folder(places), cluster_folder(places)}) {
    if (const auto registry = find_registry(folder)) {
      kept.registry_port = port_of_address(registry->url);
    }
  }
  kept.is_secure = (has_cluster && is_cluster_secure(places)) ||
                   ((!has_cluster || find_broker(places)) && is_broker_secure(places));
  return kept;
}

bool is_layout_unfinished(const Places& places) {
  const auto cluster = Cluster::find(places.dist, cluster_folder(places));
  return std::filesystem::exists(switching_file(places)) || (cluster && cluster->is_unfinished());
}

int stop_layout(const Places& places) {
  const int status = is_cluster_running(places) ? run_cluster(places, {"stop"}, {}) : 0;
  std::filesystem::remove(places.state / "switched");
  stop_registry(broker_folder(places));  // also one that has outlived its broker
  return status == 0 && find_broker(places)
             ? run_service_command(broker_commands(), {"_stop-broker"}).value_or(1)
             : status;
}

int start_nodes_of(const Places& places, const std::string& layout, const LayoutOptions& options) {
  const std::string port = std::to_string(options.port);
  if (layout != "single") {
    const auto noted = write_run_file(places.state / "switched", "");  // for ./lab down
    return noted ? start_cluster(places, layout == "three-nodes" ? "3" : layout, port,
                                 options.is_secure)
                 : refuse(noted.error().message);
  }
  Arguments up = {"_up", port};
  if (options.is_secure || is_broker_secure(places)) {
    up.emplace_back("--secure");
  }
  return run_service_command(broker_commands(), up).value_or(1);
}

int start_layout(const Places& places, const std::string& layout, const LayoutOptions& options) {
  const int status = start_nodes_of(places, layout, options);
  if (status != 0 || options.registry_port == 0) {
    return status;
  }
  const bool is_single = layout == "single";
  const bool needs_login = is_single ? is_broker_secure(places) : options.is_secure;
  const auto folder = is_single ? broker_folder(places) : cluster_folder(places);
  const auto registry =
      start_registry({.dist = places.dist,
                      .folder = folder,
                      .bootstrap = is_single ? broker_address(places) : cluster_bootstrap(places),
                      .login = needs_login ? admin_properties(places) : "",
                      .port = options.registry_port,
                      .lasting = true});
  print_registry(folder);
  return registry ? 0 : refuse(registry.error().message);
}

void announce_kept(const LayoutOptions& options) {
  if (options.is_secure) {
    fmt::print("TLS and the client files stay. Each layout has its own ACLs and SCRAM users.\n");
  }
  if (options.registry_port != 0) {
    fmt::print("The schema registry restarts on its port. Each layout has its own schemas.\n");
  }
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
  if (before == wanted && !is_layout_unfinished(places)) {
    fmt::print("The layout {} is running already.\n", wanted);
    return 0;
  }
  const LayoutOptions options = options_to_keep(places);
  const std::string line =
      fmt::format("{} {} {:d}\n", options.port, options.registry_port, options.is_secure);
  std::filesystem::create_directories(places.state);
  if (const auto noted = write_run_file(switching_file(places), line); !noted) {
    return refuse(noted.error().message);
  }
  announce_kept(options);
  if (const int status = stop_layout(places); status != 0) {
    return status;
  }
  const int status = start_layout(places, wanted, options);
  if (status != 0 && stop_layout(places) == 0 && !before.empty() && before != wanted) {
    fmt::print("The previous layout starts again.\n");
    start_layout(places, before, options);
  }
  std::filesystem::remove(switching_file(places));
  return status;
}

}  // namespace kraftlab
