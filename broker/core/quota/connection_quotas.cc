#include "broker/core/quota/connection_quotas.h"

#include <algorithm>

namespace kafka {

ConnectionLimits::Limit ConnectionQuotas::limit_of_listener(const std::string& listener) const {
  const auto own = limits_.by_listener.find(listener);
  return own == limits_.by_listener.end() ? ConnectionLimits::Limit{} : own->second;
}

bool ConnectionQuotas::has_room(const std::string& listener) const {
  const auto use = by_listener_.find(listener);
  const int32_t open = use == by_listener_.end() ? 0 : use->second.open;
  return open < limit_of_listener(listener).open_max &&
         (is_protected(listener) || all_.open < limits_.of_all.open_max);
}

int32_t ConnectionQuotas::record_creation(const std::string& listener, int64_t now_ms) {
  const int32_t for_all_ms =
      is_protected(listener) ? 0 : record_creation(all_, limits_.of_all.per_second_max, now_ms);
  const int32_t for_listener_ms =
      record_creation(by_listener_[listener], limit_of_listener(listener).per_second_max, now_ms);
  return std::max(for_all_ms, for_listener_ms);
}

int32_t ConnectionQuotas::record_creation(Use& use, int32_t per_second_max, int64_t now_ms) const {
  use.creations.record(1, now_ms, limits_.window);
  return std::min(use.creations.wait_ms(per_second_max, now_ms, limits_.window),
                  limits_.window.wait_ms_max());
}

int32_t ConnectionQuotas::limit_of(const std::string& address) const {
  const auto exception = limits_.by_address_max.find(address);
  return exception != limits_.by_address_max.end() ? exception->second : limits_.per_address_max;
}

bool ConnectionQuotas::admits(const std::string& address) const {
  const auto open = by_address_.find(address);
  return (open == by_address_.end() ? 0 : open->second) < limit_of(address);
}

void ConnectionQuotas::opened(const std::string& listener, const std::string& address) {
  ++all_.open;
  ++by_listener_[listener].open;
  ++by_address_[address];
}

void ConnectionQuotas::closed(const std::string& listener, const std::string& address) {
  --all_.open;
  --by_listener_[listener].open;
  if (--by_address_[address] == 0) {
    by_address_.erase(address);
  }
}

}  // namespace kafka
