// kafka-groups.sh: the groups of all kinds, with type and protocol.
//
// As in Apache Kafka 4.3, every column is as wide as the longest entry. There the groups come in the order
// of a hash map; here they are sorted.
#include <fmt/format.h>

#include <algorithm>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/groups/group_admin.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr std::string_view groups_about = "This tool helps to list groups of all types.";

OptionParser parser_of_groups() {
  OptionParser parser{std::string(groups_about)};
  parser
      .value("bootstrap-server", "server to connect to",
             "REQUIRED: The Kafka server to connect to.")
      .value("command-config", "command config property file",
             "Property file containing configs to be passed to Admin Client.")
      .flag(
          "consumer",
          "Filter the groups to show all kinds of consumer groups, including classic and simple "
          "consumer groups. This matches group type 'consumer', and group type 'classic' where the "
          "protocol type is 'consumer' or empty.")
      .value(
          "group-type", "type",
          "Filter the groups based on group type. Valid types are: 'classic', 'consumer', 'share' "
          "and 'streams'.")
      .flag("list", "List the groups.")
      .value("protocol", "protocol", "Filter the groups based on protocol type.")
      .flag("share", "Filter the groups to show share groups.")
      .flag("streams", "Filter the groups to show streams groups.")
      .help_and_version();
  return parser;
}

std::optional<std::string> groups_complaint(const Options& options) {
  if (const auto missing = missing_option(options, {"bootstrap-server"})) {
    return missing;
  }
  if (!options.has("list")) {
    return "Command must include exactly one action: --list.";
  }
  const std::vector<std::string> filters = {"consumer", "share", "streams"};
  for (const std::string& used : filters) {
    std::vector<std::string> others = {"group-type", "protocol"};
    std::ranges::copy_if(filters, std::back_inserter(others),
                         [&](const std::string& other) { return other != used; });
    if (auto conflict = option_conflict(options, used, others)) {
      return conflict;
    }
  }
  return std::nullopt;
}

bool is_wanted(const GroupListing& group, const Options& options) {
  const std::string type = lower_case(group.type);
  if (options.has("consumer")) {
    return type == "consumer" || group.protocol == "consumer" || group.protocol.empty();
  }
  if (options.has("share") || options.has("streams")) {
    return type == (options.has("share") ? "share" : "streams");
  }
  return type == lower_case(options.text_or("group-type", type)) &&
         group.protocol == options.text_or("protocol", group.protocol);
}

std::string groups_table(const std::vector<GroupListing>& groups) {
  size_t width = 20;
  for (const GroupListing& group : groups) {
    width = std::max({width, group.id.size(), group.type.size(), group.protocol.size()});
  }
  std::string table =
      fmt::format("{:<{}} {:<{}} {:<{}}\n", "GROUP", width, "TYPE", width, "PROTOCOL", width);
  for (const GroupListing& group : groups) {
    table += fmt::format("{:<{}} {:<{}} {:<{}} \n", group.id, width, group.type, width,
                         group.protocol, width);
  }
  return table;
}

int report_groups(const ToolError& error) {
  fmt::print("Error while executing groups command : {}\n", error.message);
  return 1;
}

}  // namespace

int run_groups(const Words& words) {
  const OptionParser parser = parser_of_groups();
  auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto complaint = groups_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  const std::vector<std::string> types = {"classic", "consumer", "share", "streams"};
  if (options->has("group-type") &&
      std::ranges::count(types, lower_case(options->text_or("group-type", ""))) == 0) {
    return print_uncaught(
        {"java.lang.IllegalArgumentException", "--group-type must be a valid group type.", {}});
  }
  auto client = open_client(*options);
  if (!client) {
    return report_groups(client.error());
  }
  auto groups = list_all_groups(*client, {}, {});
  if (!groups) {
    return report_groups(groups.error());
  }
  std::erase_if(*groups, [&](const GroupListing& group) { return !is_wanted(group, *options); });
  fmt::print("{}", groups_table(*groups));
  return 0;
}

}  // namespace kafka
