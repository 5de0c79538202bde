// What stands in the log directories: kafka-storage.sh info, and the check at a node's start.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/core/controller/format.h"

namespace kafka {
namespace {

std::vector<std::string> all_directories(const BrokerConfig& config) {
  std::set<std::string> paths(config.log_dirs.begin(), config.log_dirs.end());
  paths.insert(config.metadata_log_dir);
  return {paths.begin(), paths.end()};
}

std::string properties_path(const std::string& directory) {
  return directory + "/meta.properties";
}

struct Findings {
  std::vector<std::string> found;
  std::optional<MetaProperties> first;
  std::vector<std::string> problems;
};

Result<> look_at(Files& files, const std::string& directory, Findings& findings) {
  const auto status = files.status(directory);
  if (!status || !status->has_value()) {
    findings.problems.push_back(fmt::format("{} does not exist", directory));
    return {};
  }
  if (!(*status)->is_directory) {
    findings.problems.push_back(fmt::format("{} is not a directory", directory));
    return {};
  }
  findings.found.push_back(directory);
  const auto text = TRY(read_file(files, properties_path(directory), 1 << 20));
  if (!text.has_value()) {
    findings.problems.push_back(fmt::format("{} is not formatted.", directory));
    return {};
  }
  auto properties = parse_meta_properties(*text);
  if (!properties) {
    findings.problems.push_back(fmt::format("Error loading {}: {}", properties_path(directory),
                                            properties.error().message));
  } else if (!findings.first) {
    findings.first = std::move(*properties);
  } else if (findings.first->cluster_id != properties->cluster_id ||
             findings.first->node_id != properties->node_id) {
    findings.problems.push_back(
        fmt::format("{} belongs to node {} in cluster {}, others belong to node {} in cluster {}",
                    directory, properties->node_id, properties->cluster_id, findings.first->node_id,
                    findings.first->cluster_id));
  }
  return {};
}

void add_list(std::string_view one, std::string_view many, const std::vector<std::string>& items,
              std::vector<std::string>& lines) {
  if (items.empty()) {
    return;
  }
  lines.emplace_back(items.size() == 1 ? one : many);
  for (const std::string& item : items) {
    lines.push_back("  " + item);
  }
  lines.emplace_back();
}

}  // namespace

Result<StorageInfo> storage_info(Files& files, const BrokerConfig& config) {
  Findings findings;
  for (const std::string& directory : all_directories(config)) {
    TRY(look_at(files, directory, findings));
  }
  StorageInfo info;
  info.has_problems = !findings.problems.empty();
  add_list("Found log directory:", "Found log directories:", findings.found, info.lines);
  if (findings.first) {
    info.lines.push_back(
        fmt::format("Found metadata: {{cluster.id={}, directory.id={}, node.id={}, version=1}}",
                    findings.first->cluster_id, findings.first->directory_id.to_string(),
                    findings.first->node_id));
    info.lines.emplace_back();
  }
  add_list("Found problem:", "Found problems:", findings.problems, info.lines);
  return info;
}

namespace {

// Two names for one directory are found before the lock of the first keeps the second out.
Result<> check_named_once(Files& files, const BrokerConfig& config) {
  std::map<uint32_t, std::string> names;
  for (const std::string& directory : config.log_dirs) {
    const auto status = files.status(directory);
    if (!status || !status->has_value()) {
      continue;  // reading its properties says why
    }
    const auto [first, is_new] = names.emplace((*status)->identity, directory);
    if (!is_new) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("log.dirs names one directory twice, as {} and as {}: remove one of "
                              "the two",
                              first->second, directory));
    }
  }
  return {};
}

Result<MetaProperties> load_properties_of(Files& files, const std::string& directory) {
  const std::string path = properties_path(directory);
  const auto text = TRY(read_file(files, path, 1 << 20));
  if (!text.has_value()) {
    return fail(ErrorCode::InvalidConfig,
                fmt::format("{} is missing. If the directory is on a disk that is not mounted, "
                            "mount it. If it is new, format it: kafka-storage.sh format "
                            "--ignore-formatted --cluster-id <id> --config <server.properties>",
                            path));
  }
  auto properties = parse_meta_properties(*text);
  if (!properties) {
    return fail(properties.error().code, fmt::format("{}: {}", path, properties.error().message));
  }
  return properties;
}

// A directory belongs to one node of one cluster, and no other directory is a copy of it.
Result<> check_ownership(const std::string& directory, const MetaProperties& properties,
                         const BrokerConfig& config,
                         const std::map<std::string, MetaProperties>& others) {
  if (properties.node_id != config.node_id) {
    return fail(ErrorCode::InvalidConfig,
                fmt::format("{} belongs to node {}, but node.id is {}", properties_path(directory),
                            properties.node_id, config.node_id));
  }
  for (const auto& [other, its] : others) {
    if (its.cluster_id != properties.cluster_id) {
      return fail(ErrorCode::InconsistentClusterId,
                  fmt::format("{} belongs to cluster {}, but {} belongs to cluster {}", directory,
                              properties.cluster_id, other, its.cluster_id));
    }
    if (its.directory_id == properties.directory_id && !its.directory_id.is_zero()) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("{} and {} have the same directory.id {}: one is a copy of the "
                              "other. Remove the copy from log.dirs",
                              other, directory, properties.directory_id.to_string()));
    }
  }
  return {};
}

}  // namespace

Result<std::map<std::string, MetaProperties>> load_meta_properties(
    Files& files, const BrokerConfig& config, std::map<std::string, Error>* unusable) {
  TRY(check_named_once(files, config));
  std::map<std::string, MetaProperties> loaded;
  for (const std::string& directory : all_directories(config)) {
    const auto properties = load_properties_of(files, directory);
    if (!properties) {
      if (unusable == nullptr || directory == config.metadata_log_dir) {
        return std::unexpected(properties.error());
      }
      unusable->emplace(directory, properties.error());
      continue;
    }
    TRY(check_ownership(directory, *properties, config, loaded));
    loaded.emplace(directory, *properties);
  }
  return loaded;
}

}  // namespace kafka
