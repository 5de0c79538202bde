// kraftlab-sim: whole clusters under virtual time, by seed.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/io/log_format.h"
#include "tests/sim/quorum/quorum_run.h"
#include "tests/sim/scenarios.h"
#include "tests/sim/seed_processes.h"
#include "tests/sim/shrink.h"
#include "tests/sim/simulation.h"

namespace kafka::sim {
namespace {

constexpr std::string_view usage =
    "USAGE: kraftlab-sim [options]\n"
    "Runs clusters of real brokers and controllers in one thread under virtual time, with faults\n"
    "that a seed decides, and checks at every step that nothing is lost, doubled or contradicted.\n"
    "A run of 1,000 seeds or more also fails if it never reaches one of the rare situations.\n"
    "\n"
    "  --seeds N      the number of seeds (100)\n"
    "  --from S       the first seed (1)\n"
    "  --seed S       run one seed, and print its events\n"
    "  --seconds T    simulated seconds for each seed (60)\n"
    "  --nodes N      3 or 5 combined nodes; by default, the seed decides\n"
    "  --shape NAME   three, five, separate, two-brokers or mixed\n"
    "  --moves        replicas move between two log directories all the time\n"
    "  --replays      the only faults are clean stops and repeated requests\n"
    "  --damage       the only faults are files that change while their broker is down\n"
    "  --lost-broker  after the faults, a broker dies and never returns\n"
    "  --scenario S   the shape and the faults of a scenario in tests/sim/scenario_seeds.txt\n"
    "  --pin          find a new seed for each scenario whose seed no longer reaches it\n"
    "  --quorum       the fast simulation: the metadata quorum alone, with faults of its own\n"
    "  --jobs N       run N seeds in parallel processes (1)\n"
    "  --shrink       remove faults from a failing seed as long as it still fails\n"
    "  --trace        with --seed: print all events and the nodes' logs\n"
    "  --budget T     stop after T seconds of real time\n"
    "  --hunt T       stop at the first seed that breaks a rule, or after T seconds of processor\n"
    "                 time\n"
    "  --at-least N   with --hunt: try N seeds, even if they take longer (1)\n"
    "  --help         prints this\n";

struct Arguments {
  uint64_t seeds = 100;
  uint64_t from = 1;
  int jobs = 1;
  bool one_seed = false;
  bool shrink = false;
  bool quorum = false;
  bool pin = false;
  std::string scenario;
  double budget_s = 0;
  double hunt_s = 0;
  uint64_t hunted_min = 1;  // seeds
  std::string program;
  RunOptions run;
};

template <class Number>
bool read_number(std::string_view text, Number& number) {
  return std::from_chars(text.data(), text.data() + text.size(), number).ptr ==
         text.data() + text.size();
}

bool take_value(Arguments& arguments, std::string_view name, std::string_view value) {
  if (name == "--seeds") {
    return read_number(value, arguments.seeds);
  }
  if (name == "--from") {
    return read_number(value, arguments.from);
  }
  if (name == "--seed") {
    arguments.one_seed = true;
    arguments.seeds = 1;
    return read_number(value, arguments.from);
  }
  if (name == "--seconds") {
    return read_number(value, arguments.run.seconds) && arguments.run.seconds >= 20;
  }
  if (name == "--nodes") {
    arguments.run.shape = value == "5" ? "five" : "three";
    return value == "3" || value == "5";
  }
  if (name == "--shape") {
    arguments.run.shape = value;
    return true;
  }
  if (name == "--scenario") {
    const std::vector<Scenario> all = scenarios();
    const auto named = std::ranges::find(all, value, &Scenario::name);
    if (named != all.end()) {
      arguments.scenario = value;
      arguments.run.trace = std::exchange(arguments.run, named->options).trace;
    }
    return named != all.end();
  }
  if (name == "--jobs") {
    return read_number(value, arguments.jobs) && arguments.jobs >= 1;
  }
  if (name == "--budget") {
    return read_number(value, arguments.budget_s);
  }
  if (name == "--hunt") {
    return read_number(value, arguments.hunt_s) && arguments.hunt_s > 0;
  }
  if (name == "--at-least") {
    return read_number(value, arguments.hunted_min);
  }
  return false;
}

// Nothing: the program ends with *exit_code.
std::optional<Arguments> parse(int count, char** values, int& exit_code) {
  Arguments arguments;
  arguments.program = values[0];
  for (int i = 1; i < count; ++i) {
    const std::string_view word = values[i];
    if (word == "--help" || word == "-h") {
      fmt::print("{}", usage);
      exit_code = 0;
      return std::nullopt;
    }
    if (word == "--shrink") {
      arguments.shrink = true;
    } else if (word == "--quorum") {
      arguments.quorum = true;
    } else if (word == "--moves") {
      arguments.run.moves = true;
    } else if (word == "--replays") {
      arguments.run.replays = true;
    } else if (word == "--damage") {
      arguments.run.damage = true;
    } else if (word == "--lost-broker") {
      arguments.run.loses_broker = true;
    } else if (word == "--pin") {
      arguments.pin = true;
    } else if (word == "--trace") {
      arguments.run.trace = true;
    } else if (i + 1 < count && take_value(arguments, word, values[i + 1])) {
      ++i;
    } else {
      fmt::print(stderr, "kraftlab-sim: {} is not understood\n{}", word, usage);
      exit_code = 2;
      return std::nullopt;
    }
  }
  const RunOptions& run = arguments.run;
  if (arguments.quorum && (arguments.shrink || run.moves || run.replays || run.damage ||
                           run.loses_broker || !run.shape.empty() ||
 run.seconds != RunOptions().seconds)) {
    fmt::print(stderr, "kraftlab-sim: with --quorum, the seed alone decides the run\n");
    exit_code = 2;
    return std::nullopt;
  }
  return arguments;
}

Outcome simulate(const Arguments& arguments, const RunOptions& options) {
  return arguments.quorum ? test::run_quorum_seed(options.seed) : run_seed(options);
}

double seconds_now() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

void tell(const Outcome& outcome) {
  fmt::print(
      "\nseed {} ({}) broke a rule after {:.3f} simulated seconds\n  rule   {}\n  what   {}\n",
      outcome.seed, outcome.shape, outcome.simulated_s, outcome.rule, outcome.what);
}

std::string command_for(const Arguments& arguments, uint64_t seed) {
  const RunOptions& run = arguments.run;
  if (arguments.quorum) {
    return fmt::format("{} --quorum --seed {}", arguments.program, seed);
  }
  if (!arguments.scenario.empty()) {
    return fmt::format("{} --scenario {} --seed {}", arguments.program, arguments.scenario, seed);
  }
  return fmt::format("{} --seed {} --seconds {}{}{}{}{}{}", arguments.program, seed, run.seconds,
                     run.shape.empty() ? "" : " --shape " + run.shape, run.moves ? " --moves" : "",
                     run.replays ? " --replays" : "", run.damage ? " --damage" : "",
                     run.loses_broker ? " --lost-broker" : "");
}

// A failing seed once more, with its story; the run is the same.
void explain(const Arguments& arguments, const Outcome& failed) {
  RunOptions options = arguments.run;
  options.seed = failed.seed;
  options.trace = true;
  std::set<size_t> without;
  if (arguments.shrink) {
    without = shrink(options, failed, [](const std::string& line) { fmt::print("{}\n", line); });
    options.without = without;
  }
  const Outcome again = simulate(arguments, options);
  fmt::print("\nthe last of its story:\n");
  const size_t shown = arguments.run.trace ? again.story.size() : 60;
  const size_t first = again.story.size() > shown ? again.story.size() - shown : 0;
  for (size_t i = first; i < again.story.size(); ++i) {
    fmt::print("{}\n", again.story[i]);
  }
  fmt::print("\nits faults:\n");
  for (size_t i = 0; i < again.faults.size(); ++i) {
    if (!without.contains(i) &&
        static_cast<double>(again.faults[i].at_us) / 1e6 <= again.simulated_s) {
      fmt::print("{}\n", to_string(again.faults[i]));
    }
  }
  tell(again);
  fmt::print("\nagain: {}\n", command_for(arguments, failed.seed));
}

SeedSummary run_and_tell(const Arguments& arguments, uint64_t seed, bool explains) {
  RunOptions options = arguments.run;
  options.seed = seed;
  options.trace = options.trace && arguments.one_seed;
  const Outcome outcome = simulate(arguments, options);
  if (!outcome.ok()) {
    tell(outcome);
    if (explains) {
      explain(arguments, outcome);
    }
  } else if (arguments.one_seed) {
    for (const std::string& line : outcome.story) {
      fmt::print("{}\n", line);
    }
  }
  if (outcome.ok() && arguments.one_seed && !arguments.quorum) {
    fmt::print(
        "seed {} ({}): hash {:016x}, {} events, {} faults, {} starts of nodes, {} records "
        "acknowledged, {} transactions committed, {} read, {} batches committed\n",
        outcome.seed, outcome.shape, outcome.hash, outcome.events, outcome.faults.size(),
        outcome.starts, outcome.acknowledged, outcome.transactions, outcome.reads, outcome.batches);
  }
  return {outcome.ok(), outcome.faults.size(), outcome.acknowledged, outcome.situations};
}

struct Totals {
  uint64_t seeds = 0;
  uint64_t failed = 0;
  uint64_t faults = 0;
  int64_t acknowledged = 0;
  std::array<uint64_t, situation_names.size()> reached{};  // by how many seeds

  void add(const SeedSummary& summary) {
    ++seeds;
    failed += summary.ok ? 0 : 1;
    faults += summary.faults;
    acknowledged += summary.acknowledged;
    for (size_t i = 0; i < reached.size(); ++i) {
      reached[i] += summary.situations.contains(static_cast<Situation>(i)) ? 1 : 0;
    }
  }
};

// False if the run should have reached a situation, and did not. Some options exclude situations.
bool tell_situations(const Totals& totals, const Arguments& arguments) {
  const RunOptions& options = arguments.run;
  constexpr uint64_t long_run_seeds = 1'000;
  const bool needs_all = totals.seeds >= long_run_seeds && options.shape.empty() &&
                         !options.replays && !options.damage &&
                         options.seconds >= RunOptions().seconds;
  bool ok = true;
  fmt::print("\nseeds  situation\n");
  for (size_t i = 0; i < totals.reached.size(); ++i) {
    if (arguments.quorum &&
        std::ranges::count(test::quorum_situations, static_cast<Situation>(i)) == 0) {
      continue;
    }
    // A group coordinator also counts its groups' share state, so it nearly always refuses first.
    const bool needs_scenario = static_cast<Situation>(i) == Situation::ShareLimitRefuses;
    const bool is_missing = needs_all && !needs_scenario && totals.reached[i] == 0;
    fmt::print("{:>5}  {}{}\n", totals.reached[i], situation_names[i],
               is_missing ? ": NEVER REACHED" : "");
    ok = ok && !is_missing;
  }
  return ok;
}

// A busy machine is no excuse: the time is this process's own.
int hunt(const Arguments& arguments) {
  const auto spent_s = [] { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; };
  RunOptions options = arguments.run;
  options.seed = arguments.from;
  const auto tried = [&] { return options.seed - arguments.from + 1; };
  Outcome outcome = simulate(arguments, options);
  while (outcome.ok() && (spent_s() < arguments.hunt_s || tried() < arguments.hunted_min)) {
    ++options.seed;
    outcome = simulate(arguments, options);
  }
  if (outcome.ok()) {
    fmt::print("nothing in {} seeds, {:.1f} s\n", tried(), spent_s());
    return 0;
  }
  fmt::print("seed {:<4} {:5.1f} s  {}\n", outcome.seed, spent_s(), outcome.rule);
  return 1;
}

int run_all(const Arguments& arguments) {
  if (arguments.one_seed && arguments.seeds == 1) {  // in this process, for a debugger
    return run_and_tell(arguments, arguments.from, true).ok ? 0 : 1;
  }
  const double began = seconds_now();
  double told = began;
  Totals totals;
  const auto per_minute = [&] {
    return static_cast<double>(totals.seeds) * 60 / (seconds_now() - began);
  };
  const auto run = [&](uint64_t seed) { return run_and_tell(arguments, seed, totals.failed == 0); };
  const auto on_end = [&](uint64_t seed, const SeedSummary& summary, const std::string& crash) {
    totals.add(summary);
    if (!crash.empty()) {
      fmt::print("\nseed {} crashed with {}\nagain: {}\n", seed, crash,
                 command_for(arguments, seed));
    }
    const double now = seconds_now();
    if (now - told > 5) {
      told = now;
      fmt::print("{} seeds (up to {}), {} failed, {:.0f} seeds a minute\n", totals.seeds, seed,
                 totals.failed, per_minute());
    }
    return arguments.budget_s <= 0 || now - began <= arguments.budget_s;
  };
  run_seeds(arguments.from, arguments.seeds, {arguments.jobs, run, on_end});
  const bool reached_all = tell_situations(totals, arguments);
  const std::string work =
      arguments.quorum ? "the quorum alone"
                       : fmt::format("{} simulated seconds, {} faults, {} records acknowledged",
                                     arguments.run.seconds, totals.faults, totals.acknowledged);
  fmt::print("\n{} seeds of {}, {} failed, {:.1f} s, {:.0f} seeds a minute\n", totals.seeds, work,
             totals.failed, seconds_now() - began, per_minute());
  return totals.failed == 0 && reached_all ? 0 : 1;
}

}  // namespace
}  // namespace kafka::sim

int main(int count, char** values) {
  using namespace kafka::sim;
  int exit_code = 0;
  const auto arguments = parse(count, values, exit_code);
  if (!arguments) {
    return exit_code;
  }
  if (arguments->pin) {
    return pin_seeds() ? 0 : 1;
  }
  return arguments->hunt_s > 0 ? hunt(*arguments) : run_all(*arguments);
}
