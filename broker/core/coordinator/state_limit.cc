#include "broker/core/coordinator/state_limit.h"

#include <algorithm>
#include <bit>

namespace kafka {

bool StateLimit::admits(const ClientKey& client, const StateCharge* target,
                        size_t more_bytes) const {
  if (more_bytes == 0 || !is_exceeded_by(more_bytes)) {
    return true;
  }
  // A client can also flood a group that another client created.
  const size_t held = std::max(added_.of(client), target != nullptr ? target->added_bytes : 0);
  if (held + more_bytes <= allowance_of(client)) {
    return true;
  }
  refusals_ += 1;
  has_warning_ = has_warning_ || std::has_single_bit(refusals_);
  return false;
}

// The allowance shrinks with the reserve, so small requests outlast a flood that reconnects.
size_t StateLimit::allowance_of(const ClientKey& client) const {
  constexpr size_t parts = 16;
  const auto left = [](size_t most, size_t used) { return most - std::min(most, used); };
  return std::min(left(bytes_max_ + (bytes_max_ / 2), added_.of_host(client.host)),
                  left(2 * bytes_max_, added_.total())) /
         parts;
}

void StateLimit::resize(StateCharge& charge, size_t bytes, bool is_loading) {
  if (bytes == charge.loaded_bytes + charge.added_bytes) {
    return;
  }
  loaded_bytes_ -= charge.loaded_bytes;
  added_.remove(charge.creator, charge.added_bytes);
  charge.loaded_bytes = is_loading ? bytes : std::min(charge.loaded_bytes, bytes);
  charge.added_bytes = bytes - charge.loaded_bytes;
  loaded_bytes_ += charge.loaded_bytes;
  added_.add(charge.creator, charge.added_bytes);
}

}  // namespace kafka
