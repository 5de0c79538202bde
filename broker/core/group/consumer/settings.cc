#include "broker/core/group/consumer/settings.h"

namespace kafka {

ConsumerGroupSettings ConsumerGroupSettings::of_group(const MetadataImage& image,
                                                      const std::string& group_id) const {
  ConsumerGroupSettings settings = *this;
  const OwnConfigs own(image, group_id);
  own.take_number("consumer.session.timeout.ms", session_timeout_bounds,
                  settings.session_timeout_ms);
  own.take_number("consumer.heartbeat.interval.ms", heartbeat_interval_bounds,
                  settings.heartbeat_interval_ms);
  own.take_number("consumer.assignment.interval.ms", assignment_interval_bounds,
                  settings.assignment_interval_ms);
  return settings;
}

}  // namespace kafka
