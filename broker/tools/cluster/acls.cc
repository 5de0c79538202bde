// kafka-acls.sh: adds, removes and lists ACLs.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <iostream>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/cluster/acl_options.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/tools.h"
#include "protocol/api/29_describe_acls.h"
#include "protocol/api/30_create_acls.h"
#include "protocol/api/31_delete_acls.h"

namespace kafka {
namespace {

std::string pattern_text(const ResourcePattern& pattern) {
  return fmt::format("ResourcePattern(resourceType={}, name={}, patternType={})",
                     name(pattern.type), pattern.name.value_or("<any>"), name(pattern.pattern));
}

std::string entry_text(const AclEntry& entry) {
  return fmt::format("(principal={}, host={}, operation={}, permissionType={})", entry.principal,
                     entry.host, name(entry.operation), name(entry.permission));
}

std::string entry_lines(const std::set<AclEntry>& entries) {
  std::string lines;
  for (const AclEntry& entry : entries) {
    lines += "\t" + entry_text(entry) + "\n";
  }
  return lines;
}

// Builds a filter for one ACL, or for all ACLs of the pattern if `entry` is null.
template <class Filter>
Filter acl_filter(const ResourcePattern& pattern, const AclEntry* entry = nullptr) {
  Filter filter;
  filter.resource_type_filter = static_cast<int8_t>(pattern.type);
  filter.resource_name_filter = pattern.name;
  filter.pattern_type_filter = static_cast<int8_t>(pattern.pattern);
  filter.principal_filter = entry != nullptr ? std::optional(entry->principal) : std::nullopt;
  filter.host_filter = entry != nullptr ? std::optional(entry->host) : std::nullopt;
  filter.operation = static_cast<int8_t>(entry != nullptr ? entry->operation : AclOperation::Any);
  filter.permission_type =
      static_cast<int8_t>(entry != nullptr ? entry->permission : AclPermission::Any);
  return filter;
}

ToolResult<> outcome_of_acl(const auto& result) {
  if (result.error_code != 0) {
    return std::unexpected(server_error(result.error_code, result.error_message));
  }
  return {};
}

ToolResult<AclsByPattern> existing_acls(AdminClient& client, const ResourcePattern& pattern) {
  const auto response = TRY(
      client.ask<DescribeAclsResponse>(controller_node, acl_filter<DescribeAclsRequest>(pattern)));
  TRY(outcome_of_acl(response));
  AclsByPattern found;
  for (const auto& resource : response.resources) {
    auto& entries = found[{ResourceType{resource.resource_type}, resource.resource_name,
                           PatternType{resource.pattern_type}}];
    for (const auto& acl : resource.acls) {
      entries.insert({acl.principal, acl.host, AclOperation{acl.operation},
                      AclPermission{acl.permission_type}});
    }
  }
  return found;
}

ToolResult<> add_acls(AdminClient& client, const ResourcePattern& pattern,
                      const std::set<AclEntry>& wanted) {
  AclsByPattern existing = TRY(existing_acls(client, pattern));
  std::set<AclEntry> missing;
  CreateAclsRequest request;
  for (const AclEntry& entry : wanted) {
    if (existing[pattern].contains(entry)) {
      fmt::print("Acl (pattern={}, entry={}) already exists.\n", pattern_text(pattern),
                 entry_text(entry));
      continue;
    }
    missing.insert(entry);
    request.creations.push_back({static_cast<int8_t>(pattern.type), pattern.name.value_or(""),
                                 static_cast<int8_t>(pattern.pattern), entry.principal, entry.host,
                                 static_cast<int8_t>(entry.operation),
                                 static_cast<int8_t>(entry.permission)});
  }
  if (missing.empty()) {
    return {};
  }
  fmt::print("Adding ACLs for resource `{}`: \n {}\n", pattern_text(pattern), entry_lines(missing));
  const auto response = TRY(client.ask<CreateAclsResponse>(controller_node, request));
  for (const auto& result : response.results) {
    TRY(outcome_of_acl(result));
  }
  return {};
}

bool confirms_removal(const ResourcePattern& pattern, const std::set<AclEntry>& entries) {
  if (entries.empty()) {
    fmt::print("Are you sure you want to delete all ACLs for resource filter `{}`? (y/n)\n",
               pattern_text(pattern));
  } else {
    fmt::print("Are you sure you want to remove ACLs: \n {} from resource filter `{}`? (y/n)\n",
               entry_lines(entries), pattern_text(pattern));
  }
  std::string answer;
  return std::fflush(stdout) == 0 && std::getline(std::cin, answer) &&
         lower_case(trim(answer)) == "y";
}

ToolResult<> remove_acls(AdminClient& client, const ResourcePattern& pattern,
                         const std::set<AclEntry>& entries) {
  using Filter = DeleteAclsRequest::DeleteAclsFilter;
  DeleteAclsRequest request;
  for (const AclEntry& entry : entries) {
    request.filters.push_back(acl_filter<Filter>(pattern, &entry));
  }
  if (entries.empty()) {
    request.filters.push_back(acl_filter<Filter>(pattern));
  }
  const auto response = TRY(client.ask<DeleteAclsResponse>(controller_node, request));
  for (const auto& result : response.filter_results) {
    TRY(outcome_of_acl(result));
  }
  return {};
}

void print_acls(const AclsByPattern& acls, const std::optional<std::string>& principal) {
  for (auto [pattern, entries] : acls) {
    std::erase_if(
        entries, [&](const AclEntry& entry) { return principal && entry.principal != *principal; });
    if (!entries.empty()) {
      fmt::print("Current ACLs for resource `{}`:\n{}\n", pattern_text(pattern),
                 entry_lines(entries));
    }
  }
}

ToolResult<> list_acls(AdminClient& client, AclCommand command) {
  if (command.acls.empty()) {
    command.acls.try_emplace({ResourceType::Any, std::nullopt, PatternType::Any});
  }
  AclsByPattern found;
  for (const auto& [pattern, none] : command.acls) {
    AclsByPattern more = TRY(existing_acls(client, pattern));
    found.merge(more);
  }
  if (command.listed_principals.empty()) {
    print_acls(found, std::nullopt);
  }
  for (const std::string& principal : command.listed_principals) {
    fmt::print("ACLs for principal `{}`\n", principal);
    print_acls(found, principal);
  }
  return {};
}

ToolResult<> run_acl_command(const Options& options, const AclCommand& command) {
  auto client = TRY(open_client(options));
  if (options.has("list")) {
    return list_acls(client, command);
  }
  for (const auto& [pattern, entries] : command.acls) {
    if (options.has("add")) {
      TRY(add_acls(client, pattern, entries));
    } else if (options.has("force") || confirms_removal(pattern, entries)) {
      TRY(remove_acls(client, pattern, entries));
    }
  }
  return {};
}

}  // namespace

int run_acls(const Words& words) {
  const OptionParser parser = acl_option_parser();
  const auto options = read_command_line(parser, words);
  if (!options) {
    return options.error();
  }
  if (const auto valid = options->check_values(); !valid) {
    return print_failure(valid.error());
  }
  const auto command = read_acl_command(*options);
  if (!command) {
    return print_usage(parser, command.error());
  }
  const auto done = run_acl_command(*options, *command);
  return done ? 0 : print_failure(done.error());
}

}  // namespace kafka
