#include "broker/tools/cluster/acl_options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/base/text.h"

namespace kafka {
namespace {

template <class Value>
using OrComplaint = std::expected<Value, std::string>;
using AclOperations = std::set<AclOperation>;

// Parses an enum's name in any case, with or without underscores, such as "DescribeConfigs".
template <class Enum>
Enum acl_word(std::string_view word, Enum last) {
  for (auto number = static_cast<int8_t>(last); number > 0; --number) {
    const std::string_view constant = name(Enum{number});
    const std::string given = lower_case(trim(word));
    if (given == lower_case(constant) || given == lower_case(in_pascal_case(constant))) {
      return Enum{number};
    }
  }
  return Enum::Unknown;
}

AclOperations operations_for(ResourceType type) {
  using enum AclOperation;
  switch (type) {
    case ResourceType::Topic:
      return {All, Read, Write, Create, Describe, Delete, Alter, DescribeConfigs, AlterConfigs};
    case ResourceType::Group:
      return {All, Read, Describe, Delete, DescribeConfigs, AlterConfigs};
    case ResourceType::Cluster:
      return {All,          Create,          ClusterAction, DescribeConfigs,
              AlterConfigs, IdempotentWrite, Alter,         Describe};
    case ResourceType::TransactionalId:
      return {All, Describe, Write, TwoPhaseCommit};
    case ResourceType::DelegationToken:
      return {All, Describe};
    default:
      return {All, CreateTokens, DescribeTokens};
  }
}

// Returns the operations that the options --producer and --consumer stand for.
AclOperations operations_of_roles(const Options& options, ResourceType type) {
  using enum AclOperation;
  AclOperations operations;
  if (options.has("producer") && type == ResourceType::Topic) {
    operations = {Write, Describe, Create};
  } else if (options.has("producer") && type == ResourceType::TransactionalId) {
    operations = {Write, Describe};
  } else if (options.has("idempotent") && type == ResourceType::Cluster) {
    operations = {IdempotentWrite};
  }
  if (options.has("consumer") && type == ResourceType::Topic) {
    operations.insert({Read, Describe});
  } else if (options.has("consumer") && type == ResourceType::Group) {
    operations.insert(Read);
  }
  return operations;
}

OrComplaint<AclOperations> named_operations(const Options& options, ResourceType type) {
  const AclOperations valid = operations_for(type);
  AclOperations operations;
  for (const std::string& word : options.all("operation")) {
    operations.insert(acl_word(word, AclOperation::TwoPhaseCommit));
  }
  if (!std::ranges::includes(valid, operations)) {
    std::vector<std::string_view> names;
    for (const AclOperation operation : valid) {
      names.push_back(name(operation));
    }
    return std::unexpected(fmt::format("ResourceType {} only supports operations [{}]", name(type),
                                       fmt::join(names, ", ")));
  }
  return operations.empty() ? AclOperations{AclOperation::All} : operations;
}

void add_entries(const Options& options, AclPermission permission, const AclOperations& operations,
                 std::set<AclEntry>& entries) {
  const std::string prefix = lower_case(name(permission));
  std::vector<std::string> hosts = options.all(prefix + "-host");
  if (hosts.empty()) {
    hosts.emplace_back(acl_wildcard);
  }
  for (const std::string& principal : options.all(prefix + "-principal")) {
    for (const std::string& host : hosts) {
      for (const AclOperation operation : operations) {
        entries.insert(
            {std::string(trim(principal)), std::string(trim(host)), operation, permission});
      }
    }
  }
}

std::vector<ResourcePattern> named_patterns(const Options& options, PatternType pattern) {
  std::vector<ResourcePattern> patterns;
  for (const auto& [option, type] :
       {std::pair("topic", ResourceType::Topic), std::pair("group", ResourceType::Group),
        std::pair("transactional-id", ResourceType::TransactionalId),
        std::pair("delegation-token", ResourceType::DelegationToken),
        std::pair("user-principal", ResourceType::User)}) {
    for (const std::string& resource : options.all(option)) {
      patterns.push_back({type, std::string(trim(resource)), pattern});
    }
  }
  if (options.has("cluster") || options.has("idempotent")) {
    patterns.push_back(
        {ResourceType::Cluster, std::string(cluster_resource_name), PatternType::Literal});
  }
  return patterns;
}

std::optional<std::string> complaint_about_roles(const Options& options) {
  for (const char* role : {"producer", "consumer"}) {
    if (auto conflict =
            option_conflict(options, role, {"operation", "deny-principal", "deny-host"})) {
      return conflict;
    }
  }
  if (options.has("producer") && !options.has("topic")) {
    return "With --producer you must specify a --topic";
  }
  if (options.has("idempotent") && !options.has("producer")) {
    return "The --idempotent option is only available if --producer is set";
  }
  const bool names_others = options.has("cluster") || options.has("transactional-id");
  if (options.has("consumer") && (!options.has("topic") || !options.has("group") ||
                                  (!options.has("producer") && names_others))) {
    return "With --consumer you must specify a --topic and a --group and no --cluster or "
           "--transactional-id option should be specified.";
  }
  return std::nullopt;
}

std::optional<std::string> complaint_about_acl_options(const Options& options) {
  if (options.has("bootstrap-server") == options.has("bootstrap-controller")) {
    return options.has("bootstrap-server")
               ? "Only one of --bootstrap-server or --bootstrap-controller must be specified"
               : "One of --bootstrap-server or --bootstrap-controller must be specified";
  }
  const auto is_given = [&](const char* option) { return options.has(option); };
  if (std::ranges::count_if(std::array{"add", "remove", "list"}, is_given) != 1) {
    return "Command must include exactly one action: --list, --add, --remove. ";
  }
  if (auto conflict = option_conflict(options, "list",
                                      {"producer", "consumer", "allow-host", "allow-principal",
                                       "deny-host", "deny-principal"})) {
    return conflict;
  }
  if (options.has("principal") && !options.has("list")) {
    return "The --principal option is only available if --list is set";
  }
  for (const char* option : {"allow-principal", "deny-principal", "principal"}) {
    for (const std::string& principal : options.all(option)) {
      if (!principal.contains(':')) {
        return fmt::format(
            "expected a string in format principalType:principalName but got {0}. Write User:{0}",
            principal);
      }
    }
  }
  return complaint_about_roles(options);
}

}  // namespace

OptionParser acl_option_parser() {
  OptionParser parser("Adds, removes and lists the ACLs of a cluster.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first.")
      .value("bootstrap-controller", "host:port,...", "Controllers to ask instead.")
      .value("command-config", "file", "Properties for the connection.")
      .flag("add", "Add ACLs.")
      .flag("remove", "Remove ACLs; without a principal, all of the resource.")
      .flag("list", "List the ACLs of the named resources, or of all.")
      .flag("force", "Remove without asking.")
      .repeated("topic", "topic", "A topic; * stands for all.")
      .repeated("group", "group", "A group; * stands for all.")
      .repeated("transactional-id", "id", "A transactional id; * stands for all.")
      .repeated("delegation-token", "token", "A delegation token; * stands for all.")
      .repeated("user-principal", "User:name", "The user whose delegation tokens are meant.")
      .flag("cluster", "The cluster.")
      .value("resource-pattern-type", "type",
             "literal (the default) or prefixed. To list or remove also any, and match: every ACL "
             "that covers the resource.")
      .repeated("operation", "operation",
                "Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, "
                "AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens, TwoPhaseCommit, or "
                "All (the default).")
      .repeated("allow-principal", "User:name", "Who is allowed; User:* is everybody.")
      .repeated("deny-principal", "User:name", "Who is denied, even if another ACL allows it.")
      .repeated("allow-host", "address", "From where it is allowed; * by default.")
      .repeated("deny-host", "address", "From where it is denied; * by default.")
      .repeated("principal", "User:name", "List only this principal's ACLs.")
      .flag("producer",
            "Write, Describe and Create on the topic; Write and Describe on the transactional id.")
      .flag("idempotent", "With --producer: also IdempotentWrite on the cluster.")
      .flag("consumer", "Read and Describe on the topic, and Read on the group.")
      .help_and_version();
  return parser;
}

OrComplaint<AclCommand> read_acl_command(const Options& options) {
  if (auto complaint = complaint_about_acl_options(options)) {
    return std::unexpected(std::move(*complaint));
  }
  const std::string pattern_word = options.text_or("resource-pattern-type", "literal");
  const PatternType pattern = acl_word(pattern_word, PatternType::Prefixed);
  if (pattern == PatternType::Unknown || (options.has("add") && pattern < PatternType::Literal)) {
    return std::unexpected(fmt::format(
        "A '--resource-pattern-type' value of '{}' is not valid here. Use literal or prefixed.",
        pattern_word));
  }
  AclCommand command{.listed_principals = options.all("principal")};
  const bool has_role = options.has("producer") || options.has("consumer");
  for (const ResourcePattern& resource : named_patterns(options, pattern)) {
    const AclOperations operations = TRY(has_role ? operations_of_roles(options, resource.type)
                                                  : named_operations(options, resource.type));
    if (operations.empty()) {
      continue;  // --producer and --consumer need no operation on this resource.
    }
    std::set<AclEntry>& entries = command.acls[resource];
    add_entries(options, AclPermission::Allow, operations, entries);
    add_entries(options, AclPermission::Deny, operations, entries);
    if (entries.empty() && options.has("add")) {
      return std::unexpected(
          "You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.");
    }
  }
  if (command.acls.empty() && !options.has("list")) {
    return std::unexpected(
        "You must provide at least one resource: --topic <topic> or --cluster or --group <group> "
        "or --delegation-token <Delegation Token ID>");
  }
  return command;
}

}  // namespace kafka
