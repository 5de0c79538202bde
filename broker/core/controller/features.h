// Features: what this version of the broker supports, and what a cluster has agreed to use.
//
// A feature has levels. Each node registers the range that it supports. The metadata log holds the
// cluster's finalized level as a FeatureLevel record. metadata.version decides in which versions
// other metadata records are written; its levels have names such as 4.3-IV0. kraft.version is
// different: it is a control record of the log itself.
//
// Note: notes/metadata_log.md
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/controller/image.h"

namespace kafka {

struct FeatureRange {
  std::string_view name;
  int16_t min_level;
  int16_t max_level;
};

// All seven, ordered by name. Registrations and ApiVersions show this list.
std::span<const FeatureRange> supported_features();
const FeatureRange* find_feature(std::string_view name);

// UNSUPPORTED_VERSION unless this broker knows the level: records of a newer one could be misread.
Result<> check_finalized_level(std::string_view feature, int16_t level);
// That error: `what` is too new, and what the user can do.
Error newer_release(std::string_view what);

// For RegisterBroker and RegisterController records.
std::vector<SupportedFeature> registered_features();

inline constexpr std::string_view metadata_version_feature = "metadata.version";
inline constexpr std::string_view kraft_version_feature = "kraft.version";
inline constexpr std::string_view elr_feature = "eligible.leader.replicas.version";
inline constexpr std::string_view share_feature = "share.version";

// The lowest level of share.version at which share groups write dead letters (KIP-1191).
inline constexpr int16_t share_version_dead_letters = 2;

// The lowest levels of metadata.version at which something is written.
namespace metadata_version {
inline constexpr int16_t oldest = 7;                   // 3.3-IV3
inline constexpr int16_t migration_flag = 8;           // 3.4-IV0: RegisterBroker v2
inline constexpr int16_t scram = 11;                   // 3.5-IV2: SCRAM credentials
inline constexpr int16_t isr_shrink_keeps_epoch = 12;  // 3.6-IV0
inline constexpr int16_t transactions = 13;            // 3.6-IV1: Begin- and EndTransaction
inline constexpr int16_t delegation_tokens = 14;       // 3.6-IV2
inline constexpr int16_t register_controller = 15;     // 3.7-IV0
inline constexpr int16_t directories = 17;             // 3.7-IV2: directory ids of replicas
inline constexpr int16_t elr = 23;                     // 4.0-IV1: eligible leader replicas
inline constexpr int16_t cordoned_dirs = 30;           // 4.3-IV0: RegisterBroker v4
inline constexpr int16_t cidr_acls = 32;               // 4.4-IV1: address ranges in ACLs
inline constexpr int16_t unregister_controller = 33;   // 4.4-IV2
inline constexpr int16_t latest = 33;
}  // namespace metadata_version

// 30 -> "4.3-IV0"; "" for an unknown level.
std::string_view metadata_version_name(int16_t level);
// "4.3-IV0" -> 30. A release such as "4.3" means its last level. nullopt for an unknown name.
std::optional<int16_t> metadata_version_level(std::string_view name);
// "3.3-IV3, 3.4-IV0, ..." for messages.
std::string all_metadata_version_names();

// A feature's default level in a cluster with this metadata.version.
int16_t default_feature_level(std::string_view feature, int16_t metadata_level);

}  // namespace kafka
