#include "labs/drills/engine/lifecycle.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <random>

#include "broker/base/shell_quote.h"
#include "broker/base/text.h"
#include "labs/cli/command_kit.h"
#include "labs/cli/layouts.h"
#include "labs/drills/engine/services.h"
#include "labs/drills/engine/setup.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/broker_process.h"
#include "labs/local/services/local_services.h"
#include "labs/local/services/port_owner.h"

namespace kraftlab::drills {
namespace {

namespace fs = std::filesystem;

// While it lives, stdout and stderr go to a file. The functions that start and stop layouts print
// their first steps, which would be wrong here and would break --json.
class RedirectedOutput {
 public:
  explicit RedirectedOutput(const fs::path& file) {
    const Descriptor target(open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    point_at(target.get(), target.get());
  }
  RedirectedOutput(const RedirectedOutput&) = delete;
  RedirectedOutput& operator=(const RedirectedOutput&) = delete;
  ~RedirectedOutput() { point_at(out_.get(), err_.get()); }

 private:
  static void point_at(int out, int err) {
    std::fflush(stdout);
    dup2(out, STDOUT_FILENO);
    dup2(err, STDERR_FILENO);
  }

  Descriptor out_{fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0)};
  Descriptor err_{fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
};

std::string shell_word(const std::string& path) {
  const bool is_plain = std::ranges::all_of(path, [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("._-/").contains(static_cast<char>(c));
  });
  return is_plain ? path : kafka::shell_quoted(path);
}

fs::path layout_log(const Places& places) {
  return places.state / "drill.log";
}

// The seed also chooses among several drills. Without a seed, a drill that is not passed comes first.
DrillResult<std::pair<std::string, uint64_t>> choose_drill(const Places& places,
                                                           const StartOptions& options) {
  constexpr uint64_t seed_max = 99'999;
  auto drills = TRY(load_drills(places));
  std::erase_if(drills, [&](const Drill& drill) {
    return !options.wanted.empty() && drill.name != options.wanted &&
           drill.complaint != options.wanted;
  });
  if (drills.empty()) {
    return drill_error("unknown-drill", {{"name", options.wanted}});
  }
  const auto name_for = [&](uint64_t seed) {
    return drills[std::mt19937_64(~seed)() % drills.size()].name;
  };
  const Progress progress = progress_of(places);
  const auto is_passed = [&](const std::string& name) {
    return progress.passed(progress_name(name));
  };
  const bool has_new_drill = !std::ranges::all_of(drills, is_passed, &Drill::name);
  uint64_t seed = options.seed.value_or(std::random_device()() % seed_max);
  while (!options.seed && has_new_drill && is_passed(name_for(seed))) {
    ++seed;
  }
  return std::pair(name_for(seed), seed);
}

DrillResult<> require_free_ports(const Attempt& attempt) {
  std::optional<uint16_t> taken = Cluster::taken_port(attempt.port, drill_nodes);
  for (int node = 1; !taken && node <= drill_nodes; ++node) {
    const auto port = static_cast<uint16_t>(attempt.metrics_port(node));
    taken = is_free(port) ? taken : port;
  }
  if (taken) {
    return drill_error("port-in-use",
                       {{"port", std::to_string(*taken)}, {"owner", port_owner(*taken)}});
  }
  return {};
}

DrillResult<> set_up(RunningLayout& layout, Attempt& attempt) {
  TRY(require_free_ports(attempt));
  for (const ServiceDefinition& service : attempt.drill.services) {
    TRY(replace_file(settings_file(attempt, service.name),
                     kafka::join_with("\n", service.settings) + "\n"));
  }
  const std::string cluster_id = TRY(new_cluster_id(attempt.places.dist));
  const auto cluster = TRY(Cluster::start(
      attempt.places.dist, attempt.folder(),
      {.roles = std::vector<std::string>(drill_nodes, "broker,controller"),
       .settings = fmt::format("{}{}kraftlab.metrics.port={}\n", replication_settings(drill_nodes),
                               attempt.drill.node_settings, attempt.metrics_port(1)),
       .cluster_id = cluster_id,
       .base_port = attempt.port,
       .lasting = true}));
  TRY(run_setup(attempt, *cluster));
  TRY(attempt.save());
  TRY(replace_file(attempt.shop() / "open", std::to_string(kafka::wall_clock_ms())));
  layout.end_cluster_start();
  return {};
}

// The caller redirects the output.
DrillResult<> return_to_own_layouts(RunningLayout& layout) {
  const Places& places = layout.places();
  const std::string previous = read_file(drill_folder(places) / "previous");
  layout.stop_clusters();
  fs::remove_all(drill_folder(places));
  if (restore_layouts(layout, previous) != 0) {
    std::fflush(stdout);
    return drill_error("not-restored", {{"reason", last_lines(layout_log(places))}});
  }
  return {};
}

// From here on, ./lab drill end can bring back the layouts that `previous` describes.
DrillResult<> replace_layouts(RunningLayout& layout, const Attempt& attempt,
                              const std::string& previous) {
  const HeldEndings held;
  layout.stop_clusters();
  TRY(layout.stop_own_broker());
  layout.end_switch();
  fs::remove_all(attempt.folder());
  fs::create_directories(attempt.shop());
  TRY(replace_file(attempt.folder() / "previous", previous));
  TRY(attempt.save());
  TRY(layout.begin_drill(attempt.id));
  return {};
}

}  // namespace

DrillResult<Attempt> start_drill(const Places& places, StartOptions options) {
  auto layout = TRY(RunningLayout::lock(places));
  if (const auto active = Attempt::load(places)) {
    if (active->is_running() && !options.replaces_running) {
      return drill_error("already-running", {{"name", active->drill.name}});
    }
    if (options.replaces_running && options.wanted.empty()) {
      options.wanted = active->drill.name;
      options.seed = options.seed.value_or(active->seed);
    }
    options.port = options.port.value_or(active->port);
  }
  const auto chosen = TRY(choose_drill(places, options));
  Attempt attempt{.places = places,
                  .id = fmt::format("{}-{}", getpid(), kafka::wall_clock_ms()),
                  .seed = chosen.second,
                  .port = options.port ? *options.port : options_to_keep(layout).port,
                  .variables = {{"folder", shell_word(fs::absolute(drill_folder(places)))}}};
  attempt.drill = TRY(load_drill(places, chosen.first, attempt.seed, attempt.variables));
  const std::string previous =
      is_drill_active(places) ? read_file(attempt.folder() / "previous") : save_layouts(layout);
  const RedirectedOutput quiet(layout_log(places));
  TRY(replace_layouts(layout, attempt, previous));
  if (const auto ready = set_up(layout, attempt); !ready) {
    TRY(return_to_own_layouts(layout));
    return std::unexpected(ready.error());
  }
  return Attempt::load(places);
}

DrillResult<bool> end_drill(const Places& places) {
  auto layout = TRY(RunningLayout::lock(places));
  if (!is_drill_active(places)) {
    return false;
  }
  const RedirectedOutput quiet(layout_log(places));
  TRY(return_to_own_layouts(layout));
  return true;
}

}  // namespace kraftlab::drills
