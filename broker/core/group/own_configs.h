// OwnConfigs: what one group has set for itself, with kafka-configs.sh --entity-type groups.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/base/text.h"
#include "broker/core/controller/image.h"

namespace kafka {

// What a group may set for itself: group.consumer.min.session.timeout.ms and its like.
struct GroupConfigBounds {
  int32_t min = 0;
  int32_t max = INT32_MAX;
};

class OwnConfigs {
 public:
  OwnConfigs(const MetadataImage& image, const std::string& group_id)
      : configs_(image.configs({ConfigResourceType::Group, group_id})) {}

  // Null: the group has not set it.
  const std::string* find(std::string_view name) const {
    const auto found = configs_.find(name);
    return found == configs_.end() ? nullptr : &found->second;
  }

  // Replaces `value` if the group has its own. The controller accepts only numbers. One that was set
  // under other bounds counts as the nearest one that they allow now.
  void take_number(std::string_view name, const GroupConfigBounds& bounds, int32_t& value) const {
    if (const std::string* text = find(name)) {
      std::from_chars(text->data(), text->data() + text->size(), value);
      value = std::clamp(value, bounds.min, bounds.max);
    }
  }
  void take_number(std::string_view name, int64_t& value) const {
    if (const std::string* text = find(name)) {
      std::from_chars(text->data(), text->data() + text->size(), value);
    }
  }
  void take_list(std::string_view name, std::vector<std::string>& items) const {
    if (const std::string* text = find(name)) {
      items.clear();
      for (const std::string& item : split_at(',', *text)) {
        if (!trim(item).empty()) {
          items.emplace_back(trim(item));
        }
      }
    }
  }

 private:
  const ConfigMap& configs_;
};

}  // namespace kafka
