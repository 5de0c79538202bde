#include "labs/local/services/stop_commands.h"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdio>

#include "labs/local/os/installation.h"
#include "labs/local/services/local_services.h"
#include "labs/local/services/status_command.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// The words after ./lab that start the cluster in that folder.
std::string start_words(const Places& places, const fs::path& folder, bool is_switched = false) {
  if (folder.filename() == "two-brokers") {
    return "switch two-brokers";
  }
  const int size = cluster_size(folder);
  return size == 3 && (is_switched || is_cluster_secure(places)) ? "switch three-nodes"
                                                                 : fmt::format("cluster {}", size);
}

void print_stopped(const Places& places, const fs::path& data, const std::string& words) {
  fmt::print("{}", adapted("Stopped. Its data stays in {}; ./lab {} starts it again.\n",
                           short_path(places, data), words));
}

void print_stopped_clusters(const Places& places, const std::vector<fs::path>& folders) {
  for (const fs::path& folder : folders) {
    if (folder == drill_folder(places)) {
      fmt::print("The drill has ended. The data of your own brokers is unchanged.\n");
    } else {
      print_stopped(places, folder, start_words(places, folder));
    }
  }
}

void print_stopped_broker(const Places& places) {
  print_stopped(places, broker_folder(places) / "data",
                is_broker_secure(places) ? "up --secure" : "up");
}

// Stops what ./lab down stops besides the broker. Returns the folders of the stopped clusters.
std::vector<fs::path> stop_all_but_broker(RunningLayout& layout) {
  stop_console(layout.places());
  layout.end_switch();
  return layout.has_cluster() && !layout.has_switched_cluster() ? layout.stop_leftovers()
                                                                : layout.stop_clusters();
}

// Deletes only what the cluster wrote: extra.properties and the files that it names are the user's.
// Node 1 goes last, so that the command still finds the cluster after a failure.
void delete_cluster_data(const fs::path& folder) {
  const HeldEndings held;
  for (const char* name : {"live", "cluster.id", "port", "status.properties", "links.log",
                           "links.pid", "links.sock", "registry.log", "registry.pid"}) {
    fs::remove_all(folder / name);
  }
  for (int node = cluster_size(folder); node > 0; --node) {
    fs::remove_all(folder / std::to_string(node));
  }
  if (!fs::is_symlink(folder) && fs::is_empty(folder)) {
    fs::remove(folder);
  }
}

// --- reset-broker --------------------------------------------------------------------------------

struct ResetPlan {
  fs::path broker_data;  // The broker's data folder to delete, or empty if it stays.
  fs::path cluster;      // The cluster's folder to delete, or empty if it stays.
  bool operator==(const ResetPlan&) const = default;
};

// Chooses the data to delete: that of what ./lab down stops or, if nothing runs, that of the broker
// of ./lab up.
Result<ResetPlan> plan_reset(RunningLayout& layout) {
  TRY(layout.require_no_drill());
  const Places& places = layout.places();
  const bool has_broker = find_broker(places).has_value();
  const bool is_switched = layout.has_switched_cluster();
  if (!has_broker && !is_switched && layout.has_cluster()) {
    return refusal(adapted("nothing was deleted: the nodes of ./lab cluster run, not the broker"),
                   adapted("to delete their data: ./lab cluster reset\n     to delete the stopped "
                           "broker's data: ./lab cluster stop; ./lab reset-broker"));
  }
  return ResetPlan{.broker_data = has_broker || !is_switched ? broker_folder(places) / "data" : "",
                   .cluster = is_switched ? cluster_folder(places) : ""};
}

std::string folders_in(const Places& places, const ResetPlan& plan) {
  std::string names;
  for (const fs::path& folder : {plan.broker_data, plan.cluster}) {
    if (!folder.empty()) {
      names += (names.empty() ? "" : " and in ") + short_path(places, folder);
    }
  }
  return names;
}

Result<ResetPlan> lock_and_plan_reset(const Places& places) {
  auto layout = TRY(RunningLayout::lock(places));
  return plan_reset(layout);
}

// An open question must not hold up other commands, so it is asked without the lock.
Result<ResetPlan> confirm_reset(const Places& places) {
  const ResetPlan plan = TRY(lock_and_plan_reset(places));
  if (isatty(STDIN_FILENO) != 1) {
    return refusal(
        fmt::format("deleting the data in {} needs your confirmation", folders_in(places, plan)),
        "run again with --yes");
  }
  fmt::print(stderr, "Delete every topic in {}? [y/N] ", folders_in(places, plan));
  std::array<char, 256> answer{};
  if (std::fgets(answer.data(), answer.size(), stdin) == nullptr ||
      (answer[0] != 'y' && answer[0] != 'Y')) {
    return refusal("nothing was deleted");
  }
  return plan;
}

Result<> carry_out_reset(RunningLayout& layout, const ResetPlan& plan) {
  const Places& places = layout.places();
  fmt::print(stderr, "Deleting every topic in {}.\n", folders_in(places, plan));
  const bool had_cluster = !stop_all_but_broker(layout).empty();
  const bool had_broker = TRY(layout.stop_own_broker());
  fmt::print("{}\n", had_broker || had_cluster ? "Stopped." : "The broker is not running.");
  if (!plan.broker_data.empty()) {
    // Defer Ctrl-C, because no broker could start from a half-deleted folder.
    const HeldEndings held;
    fs::remove_all(plan.broker_data);
    fs::remove_all(broker_folder(places) / "live");
    fmt::print("{}",
               adapted("The broker's data in {} is deleted. ./lab up starts an empty broker.\n",
                       short_path(places, plan.broker_data)));
  }
  if (!plan.cluster.empty()) {
    const std::string words = start_words(places, plan.cluster, /*is_switched=*/true);
    delete_cluster_data(plan.cluster);
    fmt::print("{}",
               adapted("The cluster's data in {} is deleted. ./lab {} starts an empty cluster.\n",
                       short_path(places, plan.cluster), words));
  } else if (cluster_size(cluster_folder(places)) > 0) {
    fmt::print("{}", adapted("The cluster's data in {} stays. ./lab cluster reset deletes it.\n",
                             short_path(places, cluster_folder(places))));
  }
  return {};
}

Result<int> stop_or_reset_cluster(const Places& places, bool deletes_data) {
  const std::string none = deletes_data ? adapted("There is no cluster. Start one: ./lab cluster 3")
                                        : "There is no cluster.";
  if (!fs::exists(places.state)) {
    fmt::print("{}\n", none);
    return 0;
  }
  auto layout = TRY(RunningLayout::lock(places));
  if (deletes_data && is_drill_active(places)) {  // the user may mean the drill's nodes
    return refusal("nothing was deleted, because a drill is active",
                   adapted("end it first: ./lab drill end"));
  }
  stop_console(places);
  layout.end_switch();
  const fs::path folder = cluster_folder(places);
  layout.stop_clusters();
  if (cluster_size(folder) == 0) {
    fmt::print("{}\n", none);
  } else if (deletes_data) {
    delete_cluster_data(folder);
    fmt::print("The cluster and its data in {} are deleted.\n", short_path(places, folder));
  } else {
    print_stopped_clusters(places, {folder});
  }
  return 0;
}

}  // namespace

Result<int> run_down(const Places& places, const Arguments&) {
  if (fs::exists(places.state)) {
    auto layout = TRY(RunningLayout::lock(places));
    const auto clusters = stop_all_but_broker(layout);
    print_stopped_clusters(places, clusters);
    const bool had_broker = TRY(layout.stop_own_broker());
    if (had_broker) {
      print_stopped_broker(places);
    }
    if (layout.has_cluster()) {
      mention_cluster(places);
      fmt::print("{}", adapted("./lab down leaves it running. To stop it: ./lab cluster stop\n"));
    }
    if (had_broker || !clusters.empty() || layout.has_cluster()) {
      return 0;
    }
  }
  fmt::print("The broker is not running.\n");
  return 0;
}

Result<int> run_reset_broker(const Places& places, const Arguments& arguments) {
  for (const std::string& argument : arguments) {
    if (argument != "--yes" && argument != "-y") {
      return refusal_with_usage(places, "reset-broker",
                                "reset-broker: unknown argument '" + argument + "'");
    }
  }
  std::optional<ResetPlan> confirmed;
  if (arguments.empty() && from_environment("CI") != "true") {
    confirmed = TRY(confirm_reset(places));
  }
  auto layout = TRY(RunningLayout::lock(places));
  const ResetPlan plan = TRY(plan_reset(layout));
  if (confirmed && *confirmed != plan) {
    return refusal("nothing was deleted: another command has changed the layout since the question",
                   adapted("run ./lab reset-broker again"));
  }
  TRY(carry_out_reset(layout, plan));
  return 0;
}

Result<int> run_cluster_stop(const Places& places) {
  return stop_or_reset_cluster(places, /*deletes_data=*/false);
}

Result<int> run_cluster_reset(const Places& places) {
  return stop_or_reset_cluster(places, /*deletes_data=*/true);
}

Result<> stop_all_brokers(RunningLayout& layout) {
  print_stopped_clusters(layout.places(), layout.stop_clusters());
  const bool had_broker = TRY(layout.stop_own_broker());
  if (had_broker) {
    print_stopped_broker(layout.places());
  }
  return {};
}

}  // namespace kraftlab
