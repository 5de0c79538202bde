#include "broker/tools/share/share_options.h"

#include <algorithm>

namespace kafka {

namespace {

auto given(const Options& options, std::initializer_list<std::string_view> names) {
  return std::ranges::count_if(names, [&](std::string_view name) { return options.has(name); });
}

// The complaint begins "Option [ACTION] ".
struct Demand {
  std::string action;
  bool is_met = false;
  std::string complaint;
};

std::vector<Demand> demands_on(const Options& options) {
  const auto scopes = given(options, {"group", "all-groups"});
  const auto modes = given(options, {"execute", "dry-run"});
  const auto partitions = given(options, {"topic", "all-topics", "from-file"});
  const auto targets = given(
      options, {"from-file", "to-current", "to-datetime", "to-earliest", "to-latest", "to-offset"});
  return {
      {"describe", scopes > 0, "takes one of these options: [all-groups], [group]"},
      {"describe", given(options, {"members", "offsets", "state"}) <= 1,
       "takes at most one of these options: [members], [offsets], [state]"},
      {"describe", !options.text("state"), "does not take a value for [state]"},
      {"delete", scopes > 0, "takes the options [group] or [all-groups]."},
      {"delete", scopes < 2, "takes either [group] or [all-groups], not both."},
      {"delete", given(options, {"topic", "all-topics"}) == 0,
       "does not take the options [topic] or [all-topics]."},
      {"delete-offsets", given(options, {"group", "topic"}) == 2,
       "takes the following options: [group], [topic]"},
      {"reset-offsets", modes < 2, "only accepts one of [execute] and [dry-run]"},
      {"reset-offsets", modes > 0, "takes the option: [execute] or [dry-run]"},
      {"reset-offsets", options.has("group"), "takes the option: [group]"},
      {"reset-offsets", partitions == 1,
       "takes one of these options: [all-topics], [from-file], [topic]"},
      {"reset-offsets", targets == 1,
       "takes one of these options: [from-file], [to-current], [to-datetime], [to-earliest], "
       "[to-latest], [to-offset]"},
  };
}

}  // namespace

OptionParser share_groups_parser() {
  OptionParser parser(
      "Lists and describes share groups, deletes them, and moves their start offsets.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("command-config", "file", "Properties for the connection.")
      .flag("list", "Print the share groups.")
      .flag("describe", "Print start offsets and lag (or --members, --state) of groups.")
      .flag("delete", "Delete groups without members.")
      .flag("reset-offsets",
            "Choose new start offsets for a group without members: one of --to-earliest, "
            "--to-latest, --to-datetime, --to-offset, --to-current, --from-file.")
      .flag("delete-offsets", "Delete the start offsets of topics, in a group without members.")
      .repeated("group", "id", "The group; may be repeated with --describe and --delete.")
      .flag("all-groups", "All share groups.")
      .repeated("topic", "topic[:partition,...]", "The topic or partitions; may be repeated.")
      .flag("all-topics", "With --reset-offsets: all topics of the group.")
      .flag("offsets", "With --describe: start offsets and lag, which is the default.")
      .flag("members", "With --describe: the members.")
      .flag("verbose", "With --describe: more columns.")
      .optional_value("state", "states",
                      "With --describe: the state of the group. With --list: print states, only "
                      "these if any are given (Empty, Stable, Dead).")
      .flag("dry-run", "With --reset-offsets: only print the new offsets.")
      .flag("execute", "With --reset-offsets: set them.")
      .flag("export", "With --reset-offsets: print comma separated values.")
      .value("from-file", "file", "To the offsets in a file that --export wrote.")
      .number("to-offset", "offset", "To this offset.", ValueType::Int64)
      .flag("to-current", "To the stored start offset.")
      .flag("to-earliest", "To the oldest record.")
      .flag("to-latest", "To the end of the log.")
      .value("to-datetime", "time",
             "To the first record at or after a time: YYYY-MM-DDThh:mm:ss.sss, UTC.")
      .number("timeout", "ms", "How long to wait for the cluster (30000).", ValueType::Int64)
      .help_and_version();
  return parser;
}

std::optional<std::string> share_groups_complaint(const Options& options) {
  if (auto missing = missing_option(options, {"bootstrap-server"})) {
    return missing;
  }
  for (const Demand& demand : demands_on(options)) {
    if (options.has(demand.action) && !demand.is_met) {
      return "Option [" + demand.action + "] " + demand.complaint;
    }
  }
  if (given(options, {"list", "describe", "delete", "reset-offsets", "delete-offsets"}) != 1) {
    return "Command must include exactly one action: --list, --describe, --delete, "
           "--reset-offsets, --delete-offsets.";
  }
  const auto conflict = option_conflict(options, "group", {"all-groups", "list"});
  return conflict ? conflict : option_conflict(options, "topic", {"list", "describe"});
}

}  // namespace kafka
