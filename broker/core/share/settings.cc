#include "broker/core/share/settings.h"

#include <algorithm>
#include <cctype>

#include "broker/base/text.h"
#include "broker/config/config_def.h"
#include "broker/core/controller/features.h"

namespace kafka {

DeliverySettings DeliverySettings::of_group(const MetadataImage& image,
                                            const std::string& group_id) const {
  const OwnConfigs own(image, group_id);
  const auto text = [&](std::string_view name) {
    const std::string* value = own.find(name);
    return value == nullptr ? std::string_view() : trim(*value);
  };
  const auto is = [&](std::string_view name, std::string_view word) {
    return std::ranges::equal(text(name), word, {},
                              [](unsigned char c) { return std::tolower(c); });
  };
  DeliverySettings settings = *this;
  own.take_number("share.record.lock.duration.ms", lock_duration_bounds, settings.lock_duration_ms);
  own.take_number("share.delivery.count.limit", delivery_count_bounds,
                  settings.delivery_count_limit);
  own.take_number("share.partition.max.record.locks", record_locks_bounds,
                  settings.record_locks_max);
  settings.may_renew = !is("share.renew.acknowledge.enable", "false");
  settings.read_committed = is("share.isolation.level", "read_committed");
  settings.from_earliest = is("share.auto.offset.reset", "earliest");
  settings.from_age_ms = reset_duration_ms(text("share.auto.offset.reset"));
  if (image.feature_level(share_feature) >= share_version_dead_letters) {
    settings.dead_letter_topic = text("errors.deadletterqueue.topic.name");
  }
  settings.copies_into_dead_letters = is("errors.deadletterqueue.copy.record.enable", "true");
  return settings;
}

}  // namespace kafka
