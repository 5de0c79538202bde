// Formats a node's directories: kafka-storage.sh format and info.
//
// format_storage() refuses or skips directories that are already formatted, and writes
//
//   meta.properties        every log directory: cluster id, node id, directory id
//   __cluster_metadata-0/00000000000000000000-0000000000.checkpoint
//                          a controller's metadata.log.dir: the records that the first
//                          controller will write, and the voters of a dynamic quorum
//
// Note: notes/metadata_log.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/env.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/uuids.h"
#include "broker/core/log/log_directory.h"
#include "broker/core/raft/voters.h"
#include "protocol/cluster_records.h"
#include "protocol/result.h"
#include "protocol/uuid.h"

namespace kafka {

struct FormatOptions {
  std::string cluster_id;
  bool ignore_formatted = false;
  bool standalone = false;
  bool no_initial_controllers = false;
  std::optional<std::string> initial_controllers;         // id@host:port:directoryId,...
  std::optional<std::string> release_version;             // 4.3, 4.3-IV0, 3.9, ...
  std::vector<std::pair<std::string, int16_t>> features;  // --feature name=level
  std::vector<std::string> scram_users;                   // --add-scram: core/security/scram_option.h
};

// Where a new quorum finds its voters.
enum class VoterSource {
  Static,    // controller.quorum.voters: kraft.version 0
  Snapshot,  // --standalone, --initial-controllers: kraft.version 1, the 0-0 checkpoint
  Elsewhere  // --no-initial-controllers, or a broker: the quorum's log will tell
};

// The FeatureLevel records of a new cluster: metadata.version first, then by name, without
// features at level 0. kraft.version is checked but left out: it is stored with the voters.
Result<std::vector<MetadataRecord>> format_features(const FormatOptions& options,
                                                    VoterSource voters);

struct FormatReport {
  std::vector<std::string> lines;      // the report, for standard output
  std::vector<std::string> formatted;  // directories written now; empty: all were formatted before
};

// Creates missing directories. The error message can be printed as it is.
Result<FormatReport> format_storage(Files& files, Random& random, const BrokerConfig& config,
                                    const FormatOptions& options, int64_t wall_ms);

// The output of kafka-storage.sh info, and whether it found a problem (exit code 1).
struct StorageInfo {
  std::vector<std::string> lines;
  bool has_problems = false;
};
Result<StorageInfo> storage_info(Files& files, const BrokerConfig& config);

// Reads meta.properties of all log directories. Fails if cluster ids or node ids differ, or if two
// directories have the same id or are the same directory: a node cannot start with those. A
// directory that cannot be read or is not formatted is an error, too. If `unusable` is given, it
// goes there instead: a node can start without it, unless it holds the metadata log.
Result<std::map<std::string, MetaProperties>> load_meta_properties(
    Files& files, const BrokerConfig& config, std::map<std::string, Error>* unusable = nullptr);

}  // namespace kafka
