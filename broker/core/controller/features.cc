#include "broker/core/controller/features.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace kafka {
namespace {

constexpr std::array<FeatureRange, 7> features = {{
    {elr_feature, 0, 1},
    {"group.version", 0, 1},
    {kraft_version_feature, 0, 1},
    {metadata_version_feature, metadata_version::oldest, metadata_version::latest},
    {share_feature, 0, 2},
    {"streams.version", 0, 1},
    {"transaction.version", 0, 2},
}};

// By level, from metadata_version::oldest on.
constexpr std::array<std::string_view, 27> version_names = {
    "3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1",
    "3.6-IV2", "3.7-IV0", "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0",
    "3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2", "4.0-IV3", "4.1-IV0", "4.1-IV1",
    "4.2-IV0", "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2",
};
static_assert(version_names.size() == metadata_version::latest - metadata_version::oldest + 1);

// From which metadata.version on a new cluster has a feature at a level. A feature's rows ascend.
struct DefaultLevel {
  std::string_view feature;
  int16_t since_metadata_level;
  int16_t level;
};
constexpr std::array<DefaultLevel, 7> default_levels = {{
    {kraft_version_feature, 21, 1},
    {"group.version", 22, 1},
    {"transaction.version", 24, 2},
    {elr_feature, 26, 1},
    {share_feature, 28, 1},
    {share_feature, 31, share_version_dead_letters},
    {"streams.version", 29, 1},
}};

}  // namespace

std::span<const FeatureRange> supported_features() {
  return features;
}

const FeatureRange* find_feature(std::string_view name) {
  const auto found = std::ranges::find(features, name, &FeatureRange::name);
  return found == features.end() ? nullptr : &*found;
}

Error newer_release(std::string_view what) {
  return {ErrorCode::UnsupportedVersion,
          fmt::format("{}, and this broker works like Kafka 4.4. To keep the data, go on with that "
                      "release of Apache Kafka. To use this broker, format new folders for all "
                      "nodes with: kafka-storage.sh format --release-version 4.4",
                      what)};
}

Result<> check_finalized_level(std::string_view feature, int16_t level) {
  const FeatureRange* range = find_feature(feature);
  if (range != nullptr && level >= range->min_level && level <= range->max_level) {
    return {};
  }
  const std::string used = fmt::format("the cluster uses {} at level {}", feature, level);
  if (range != nullptr && level < range->min_level) {
    return fail(ErrorCode::UnsupportedVersion,
                fmt::format("{}, this broker supports levels {} to {}", used, range->min_level,
                            range->max_level));
  }
  return std::unexpected(newer_release(used + " (Kafka 4.5 or later)"));
}

std::vector<SupportedFeature> registered_features() {
  std::vector<SupportedFeature> registered;
  for (const FeatureRange& feature : features) {
    registered.push_back({std::string(feature.name), feature.min_level, feature.max_level});
  }
  return registered;
}

std::string_view metadata_version_name(int16_t level) {
  const bool known = level >= metadata_version::oldest && level <= metadata_version::latest;
  return known ? version_names[static_cast<size_t>(level - metadata_version::oldest)]
               : std::string_view{};
}

std::optional<int16_t> metadata_version_level(std::string_view name) {
  name = name.substr(0, name.find('.', name.find('.') + 1));  // 4.3.0 is 4.3
  for (size_t i = version_names.size(); i-- > 0;) {
    const std::string_view known = version_names[i];
    const std::string_view release = known.substr(0, known.find('-'));
    if (name == known || name == release) {
      return static_cast<int16_t>(metadata_version::oldest + static_cast<int16_t>(i));
    }
  }
  return std::nullopt;
}

std::string all_metadata_version_names() {
  std::string all;
  for (const std::string_view name : version_names) {
    all += all.empty() ? "" : ", ";
    all += name;
  }
  return all;
}

int16_t default_feature_level(std::string_view feature, int16_t metadata_level) {
  int16_t level = 0;
  for (const DefaultLevel& row : default_levels) {
    if (row.feature == feature && metadata_level >= row.since_metadata_level) {
      level = row.level;
    }
  }
  return level;
}

}  // namespace kafka
