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
  std::string source;  // empty: an anonymous volume
  std::string target;
  std::string key;  // in the service's own list; empty: `extends` brings it
};

struct Service {
  std::string name;
  std::string base;                     // the service of this file that it extends
  std::vector<const YamlNode*> layers;  // itself, then what it extends
  Variables own;                        // its `environment`
  Variables inherited;                  // from env_file and `extends`
  Variables known;                      // from .env, for ${NAME}
  std::vector<std::string> unread;      // files that it names, which cannot be read
  std::vector<std::shared_ptr<YamlNode>> other_files;

  const YamlNode* field(std::string_view key) const;
  bool owns(std::string_view key) const { return layers.front()->find(key) != nullptr; }
  std::string text(std::string_view key) const;  // with variables replaced where they are known
  Variables variables() const;
  std::vector<Mount> mounts() const;
  // The names under which containers find it, the best one first.
  std::vector<std::string> hosts() const;
  // Its entrypoint and its command, as a shell would take them.
  std::string script() const;
  YamlPath path(YamlPath below = {}) const;
};

std::vector<Service> services_in(const YamlNode& root, const ReadFile& read_file);

// Whether the path is that folder, or below it.
bool is_within(const std::string& path, const std::string& folder);

// The jar of a -javaagent in these options of a JVM, if no volume brings it; else empty.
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
