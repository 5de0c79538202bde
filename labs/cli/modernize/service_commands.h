// The commands in a compose file: entrypoints, commands and health checks. Pure.
#pragma once

#include <functional>
#include <string>

#include "labs/cli/modernize/cluster.h"
#include "labs/cli/modernize/commands.h"

namespace kraftlab {

// Whether the image apache/kafka has every program that the script calls, once it is translated.
bool runs_in_todays_image(std::string_view script, const Words& also = {});

// Applies todays_command(), and turns a wait for ZooKeeper into a wait for a broker.
Rewritten for_cluster(std::string_view script, const OldCluster& cluster, Place place);

// Applies `rewrite` to a command in either of Compose's forms, and records the change, if any.
// Returns the new command as a script.
std::string change_command(const YamlNode& command, const YamlPath& path,
                           const std::function<Rewritten(std::string_view)>& rewrite,
                           ComposeChanges& changes);

// Translates a service on a broker's image that runs tools, such as one that creates topics.
void change_tool(const Service& service, const OldCluster& cluster, const ReadFile& read_file,
                 ComposeChanges& changes);

// Sets Apache Kafka's current image, unless the service has kraftlab's.
void replace_image(const Service& service, ComposeChanges& changes);

}  // namespace kraftlab
