// How a partition's leader delivers records to one share group: the broker's group.share.* settings,
// and the group's own configurations on top.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/core/group/own_configs.h"

namespace kafka {

struct DeliverySettings {
  int32_t lock_duration_ms = 30'000;
  int32_t delivery_count_limit = 5;
  int32_t record_locks_max = 2'000;
  GroupConfigBounds lock_duration_bounds = {};
  GroupConfigBounds delivery_count_bounds = {};
  GroupConfigBounds record_locks_bounds = {};
  bool may_renew = true;
  bool read_committed = false;
  // share.auto.offset.reset; with neither of them the group starts from the end.
  bool from_earliest = false;
  std::optional<int64_t> from_age_ms = {};
  // errors.deadletterqueue.topic.name. It is empty if the group has none, or share.version is 1.
  std::string dead_letter_topic = {};
  bool copies_into_dead_letters = false;  // errors.deadletterqueue.copy.record.enable

  DeliverySettings of_group(const MetadataImage& image, const std::string& group_id) const;
};

}  // namespace kafka
