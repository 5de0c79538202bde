// A service of a compose file as Docker Compose sees it: with `extends` and `env_file`. Pure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "labs/cli/modernize/modernize.h"
#include "labs/cli/modernize/variables.h"
#include "labs/cli/modernize/yaml_editor.h"

namespace kraftlab {

struct Mount {
  std::string source;  // The source is empty for an anonymous volume.
  std::string target;
  // The mount's key in the service's own list, or empty if it comes from `extends`.
  std::string key;
};

struct Service {
  std::string name;
  std::string base;  // The service of the same file that this one extends.
  // The service's own node, followed by the nodes that it extends.
  std::vector<const YamlNode*> layers;
  Variables own;                    // The variables in the service's own `environment`.
  Variables inherited;              // The variables from env_file and `extends`.
  Variables known;                  // The variables from .env, which replace ${NAME}.
  std::vector<std::string> unread;  // The files that the service names, but that cannot be read.
  std::vector<std::shared_ptr<YamlNode>> other_files;

  const YamlNode* field(std::string_view key) const;
  bool owns(std::string_view key) const { return layers.front()->find(key) != nullptr; }
  // Returns a field's text, with the known variables replaced.
  std::string text(std::string_view key) const;
  Variables variables() const;
  std::vector<Mount> mounts() const;
  // Returns the host names under which containers find the service, the best one first.
  std::vector<std::string> hosts() const;
  // Returns the service's entrypoint and command as a shell script.
  std::string script() const;
  YamlPath path(YamlPath below = {}) const;
};

std::vector<Service> services_in(const YamlNode& root, const ReadFile& read_file);

// Whether the path is that folder, or below it.
bool is_within(const std::string& path, const std::string& folder);

// Returns the jar of a -javaagent in these JVM options if no volume provides it, and otherwise an
// empty string.
std::string unmounted_agent(const std::string& options, const Service& service);

// A command in either of Compose's forms, as a shell would take it.
std::string as_script(const YamlNode& command);

// The changes of a compose file, with the wording of their reasons.
class ComposeChanges {
 public:
  void comment(YamlPath path, std::string words);
  void mark(YamlPath path, std::string_view what);
  void set(YamlPath path, YamlValue value, std::string why, std::string old_key = "");
  void add_item(YamlPath list, const std::string& item, std::string why, std::string old_key = "");
  void leave_out(YamlPath path, std::string_view why);
  // An inherited variable is overridden with no value, which unsets it.
  void unset(const Service& service, const std::string& variable, bool is_inherited,
             std::string_view why);

  std::vector<YamlChange> all;
};

}  // namespace kraftlab
