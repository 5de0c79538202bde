#include "labs/10_groups/membership.h"

#include <algorithm>

#include "labs/grader/model/group_view.h"
#include "protocol/error.h"

namespace kraftlab {

std::vector<Dropout> dropouts_of(const Model& model) {
  std::vector<Dropout> all;
  for (const Leave& left : leaves_of(model)) {
    if (left.rejoined != 0) {
      all.push_back({left.frame, left.client_id,
                     msg("leaves the group and is back at frame {}", left.rejoined), true});
    }
  }
  for (const MemberFact& told : evictions_of(model)) {
    all.push_back({told.frame, told.client_id,
                   msg("is answered {} to its {}",
                       kafka::name(static_cast<kafka::ErrorCode>(told.error)), told.request)});
  }
  std::ranges::stable_sort(all, {}, &Dropout::frame);
  return all;
}

}  // namespace kraftlab
