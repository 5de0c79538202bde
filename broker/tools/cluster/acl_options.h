// Parses the command line of kafka-acls.sh into the resources and ACLs that it selects.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/core/security/acl.h"
#include "broker/tools/common/options.h"

namespace kafka {

struct ResourcePattern {
  ResourceType type;
  std::optional<std::string> name;  // Without a name, the pattern matches any resource.
  PatternType pattern;

  auto operator<=>(const ResourcePattern&) const = default;
};

struct AclEntry {
  std::string principal;
  std::string host;
  AclOperation operation;
  AclPermission permission;

  auto operator<=>(const AclEntry&) const = default;
};

using AclsByPattern = std::map<ResourcePattern, std::set<AclEntry>>;

struct AclCommand {
  AclsByPattern acls;  // A pattern without entries stands for all of its ACLs.
  std::vector<std::string> listed_principals;
};

OptionParser acl_option_parser();

// An error is the message that the tool prints above its table of options.
std::expected<AclCommand, std::string> read_acl_command(const Options& options);

}  // namespace kafka
