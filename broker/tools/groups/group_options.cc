#include "broker/tools/groups/group_options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace kafka {

namespace {

const std::vector<std::string> actions = {"list",          "describe",       "delete",
                                          "reset-offsets", "delete-offsets", "validate-regex"};

std::string in_brackets(const std::vector<std::string>& names) {
  return fmt::format("[{}]", fmt::join(names, "], ["));
}

size_t count_given(const Options& options, const std::vector<std::string>& names) {
  return static_cast<size_t>(
      std::ranges::count_if(names, [&](const std::string& name) { return options.has(name); }));
}

std::optional<std::string> needs_a_group(const Options& options, const std::string& action) {
  if (options.has(action) && !options.has("group") && !options.has("all-groups")) {
    return fmt::format("Option [{}] takes one of these options: [group], [all-groups]", action);
  }
  return std::nullopt;
}

std::optional<std::string> describe_complaint(const Options& options,
                                              const std::vector<std::string>& views) {
  if (auto complaint = needs_a_group(options, "describe")) {
    return complaint;
  }
  if (count_given(options, views) > 1) {
    return "Option [describe] takes at most one of these options: " + in_brackets(views);
  }
  return std::nullopt;
}

std::optional<std::string> reset_complaint(const Options& options,
                                           const std::vector<std::string>& scopes) {
  if (options.has("dry-run") && options.has("execute")) {
    return "Option [reset-offsets] only accepts one of [execute] and [dry-run]";
  }
  if (auto complaint = needs_a_group(options, "reset-offsets")) {
    return complaint;
  }
  const auto& scenarios = reset_scenarios();
  if (count_given(options, scenarios) == 0) {
    return fmt::format("Option '[reset-offsets]' requires one of the following scenarios: [{}]",
                       in_brackets(scenarios));
  }
  for (const std::string& used : scenarios) {
    std::vector<std::string> others = scenarios;
    std::erase(others, used);
    if (auto conflict = option_conflict(options, used, others)) {
      return conflict;
    }
  }
  if (count_given(options, scopes) == 0 && !options.has("from-file")) {
    return fmt::format("One of the reset scopes should be defined: --{}.",
                       fmt::join(scopes, ", --"));
  }
  return std::nullopt;
}

std::optional<std::string> delete_complaint(const Options& options) {
  if (auto complaint = needs_a_group(options, "delete")) {
    return complaint;
  }
  if (options.has("topic")) {
    return "The consumer does not support topic-specific offset deletion from a consumer group.";
  }
  return std::nullopt;
}

OptionParser& add_reset_options(OptionParser& parser) {
  return parser.flag("dry-run", "With --reset-offsets: only print what would be done.")
      .flag("execute", "With --reset-offsets: do it.")
      .flag("export", "With --reset-offsets: print comma separated values.")
      .flag("to-earliest", "To the oldest record.")
      .flag("to-latest", "To the end of the log.")
      .flag("to-current", "To the current committed offset.")
      .number("to-offset", "offset", "To this offset.", ValueType::Int64)
      .number("shift-by", "count", "Shift by this many records, forward or (if negative) back.",
              ValueType::Int64)
      .value("to-datetime", "time",
             "To the first record at or after a time: YYYY-MM-DDThh:mm:ss.sss, UTC.")
      .value("by-duration", "duration", "To this long before now: PnDTnHnMnS.")
      .value("from-file", "file", "To the offsets in a file that --export wrote.");
}

std::optional<std::string> streams_deletion_complaint(const Options& options) {
  const bool has_topics = options.has("input-topic") || options.has("all-input-topics");
  const bool resets = options.has("reset-offsets");
  if (options.has("delete") && has_topics) {
    return "Kafka Streams does not support topic-specific offset deletion from a streams group.";
  }
  if (options.has("delete-offsets") && !(has_topics && options.has("group"))) {
    return "Option [delete-offsets] takes the [group] and one of these options: "
           "[all-input-topics], [input-topic]";
  }
  if (options.has("delete-offsets") && options.all("group").size() > 1) {
    return fmt::format(
        "Option [delete-offsets] supports only one [group] at a time, but found: [{}]",
        fmt::join(options.all("group"), ", "));
  }
  if (options.has("delete-all-internal-topics") && !resets && !options.has("delete")) {
    return "Option [delete-all-internal-topics] takes one of these options: [delete], "
           "[reset-offsets]";
  }
  if (options.has("delete-all-internal-topics") && resets && !options.has("execute")) {
    return "Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.";
  }
  if (options.has("delete-internal-topic") && !(resets && options.has("execute"))) {
    return "Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.";
  }
  return std::nullopt;
}

std::optional<std::string> streams_action_complaint(const Options& options) {
  const bool has_mode = options.has("execute") || options.has("dry-run");
  if (count_given(options, actions) != 1) {
    return "Command must include exactly one action: --list, --describe, --delete, "
           "--reset-offsets, or --delete-offsets.";
  }
  if (options.has("reset-offsets")) {
    return has_mode ? reset_complaint(options, {"all-input-topics", "input-topic"})
                    : "Option [reset-offsets] takes the option: [execute] or [dry-run]";
  }
  if (has_mode) {
    return "Only Option [reset-offsets] accepts [execute] or [dry-run]";
  }
  if (options.has("describe")) {
    return options.text("state")
               ? "Option [describe] does not take a value for [state]"
               : describe_complaint(options, {"members", "offsets", "state", "topology"});
  }
  return options.has("delete") ? needs_a_group(options, "delete") : std::nullopt;
}

}  // namespace

const std::vector<std::string>& reset_scenarios() {
  static const std::vector<std::string> all = {"to-offset",   "to-datetime", "by-duration",
                                               "to-earliest", "to-latest",   "shift-by",
                                               "from-file",   "to-current"};
  return all;
}

OptionParser group_option_parser() {
  OptionParser parser(
      "Lists and describes consumer groups, deletes them, and moves their committed offsets.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("command-config", "file", "Properties for the connection.")
      .flag("list", "Print the groups.")
      .flag("describe", "Print offsets and lag (or --members, --state) of groups.")
      .flag("delete", "Delete groups without members, with their offsets.")
      .flag("reset-offsets",
            "Choose new offsets for a group without members: one of --to-earliest, --to-latest, "
            "--to-offset, --shift-by, --to-datetime, --by-duration, --to-current, --from-file.")
      .flag("delete-offsets", "Delete offsets of topics that the group does not read.")
      .value("validate-regex", "expression", "Check whether the regular expression is valid.")
      .repeated("group", "id", "The group; may be repeated.")
      .flag("all-groups", "All groups.")
      .repeated("topic", "topic[:partition,...]", "The topic or partitions; may be repeated.")
      .flag("all-topics", "All topics of which the group has offsets.")
      .flag("offsets", "With --describe: offsets and lag, which is the default.")
      .flag("members", "With --describe: the members.")
      .flag("verbose", "With --describe: more columns.")
      .optional_value("state", "states",
                      "With --describe: the state of the group. With --list: print states, only "
                      "these if any are given.")
      .optional_value("type", "types",
                      "With --list: print the kind of group, only these if any are given.");
  add_reset_options(parser)
      .number("timeout", "ms", "How long to wait for the cluster (30000).", ValueType::Int64)
      .help_and_version();
  return parser;
}

std::optional<std::string> group_options_complaint(const Options& options) {
  if (count_given(options, actions) == 0) {
    return "Command must include exactly one action: --list, --describe, --delete, "
           "--reset-offsets, --delete-offsets, --validate-regex";
  }
  if (auto missing = missing_option(options, {"bootstrap-server"})) {
    return missing;
  }
  if (options.has("describe")) {
    if (auto complaint = describe_complaint(options, {"members", "offsets", "state"})) {
      return complaint;
    }
  }
  if (options.has("delete")) {
    if (auto complaint = delete_complaint(options)) {
      return complaint;
    }
  }
  if (options.has("delete-offsets") && (!options.has("group") || !options.has("topic"))) {
    return "Option [delete-offsets] takes the following options: [topic], [group]";
  }
  if (options.has("reset-offsets")) {
    if (auto complaint = reset_complaint(options, {"all-topics", "topic"})) {
      return complaint;
    }
  }
  for (const char* action : {"list", "describe"}) {
    const std::string option = action == std::string_view("list") ? "group" : "topic";
    if (auto conflict = option_conflict(options, option, {action}); conflict) {
      return conflict;
    }
  }
  if (auto conflict = option_conflict(options, "group", {"all-groups"})) {
    return conflict;
  }
  if (count_given(options, actions) > 1) {
    return "Command must include exactly one action: --list, --describe, --delete, "
           "--reset-offsets, --delete-offsets, --validate-regex";
  }
  return std::nullopt;
}

OptionParser streams_option_parser() {
  OptionParser parser(
      "Lists and describes streams groups, deletes them, and moves their committed offsets.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("command-config", "file", "Properties for the connection.")
      .flag("list", "Print the streams groups.")
      .flag("describe", "Print the lag (or --members, --state) of groups.")
      .flag("delete", "Delete groups without members, with their offsets.")
      .flag("reset-offsets", "Choose new offsets for a group without members.")
      .flag("delete-offsets", "Delete offsets of one group without members.")
      .repeated("group", "id", "The group, which is the application.id; may be repeated.")
      .flag("all-groups", "All streams groups.")
      .repeated("input-topic", "topic[:partition,...]", "The topic or partitions; may be repeated.")
      .flag("all-input-topics", "All source topics of which the group has offsets.")
      .repeated("delete-internal-topic", "topic", "With --reset-offsets: delete this topic, too.")
      .flag("delete-all-internal-topics",
            "With --delete or --reset-offsets: delete the repartition and changelog topics, too.")
      .flag("offsets", "With --describe: the lag, which is the default.")
      .flag("members", "With --describe: the members and their tasks.")
      .flag("topology", "With --describe: the topology, if a plug-in of the broker has stored it.")
      .flag("verbose", "With --describe: more columns.")
      .optional_value("state", "states",
                      "With --describe: the state of the group. With --list: print states, only "
                      "these if any are given.");
  add_reset_options(parser)
      .number("timeout", "ms", "How long to wait for the cluster (30000).", ValueType::Int64)
      .help_and_version();
  return parser;
}

std::optional<std::string> streams_options_complaint(const Options& options) {
  for (const auto& complaint :
       {unavailable_options(options), missing_option(options, {"bootstrap-server"}),
        streams_action_complaint(options), streams_deletion_complaint(options),
        option_conflict(options, "group", {"all-groups", "list"}),
        option_conflict(options, "input-topic", {"list", "describe"})}) {
    if (complaint) {
      return complaint;
    }
  }
  return std::nullopt;
}

std::optional<std::string> unavailable_options(const Options& options) {
  std::vector<std::string> names;
  for (const char* name : {"members", "offsets", "topology", "verbose"}) {
    if (options.has(name) && !options.has("describe")) {
      names.emplace_back(name);
    }
  }
  if (options.has("state") && !options.has("describe") && !options.has("list")) {
    names.emplace_back("state");
  }
  if (options.has("type") && !options.has("list")) {
    names.emplace_back("type");
  }
  if (names.empty()) {
    return std::nullopt;
  }
  return fmt::format("Option(s) [{}] are unavailable given other options on the command line",
                     fmt::join(names, ", "));
}

}  // namespace kafka
