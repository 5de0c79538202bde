// DeliveryHold: makes a rebalance reach a consumer that has just received records.
//
//   hold reading TOPIC,... [then DEED]
//
// A member learns of a rebalance only from a heartbeat, by default every three seconds. By then it
// has usually finished its records, and has nothing to lose. So the first delivery of such a topic
// waits until a heartbeat response tells the same program of a rebalance. That response is then
// delayed briefly, so that the program takes the records first. The fault starts no rebalance
// itself. Without one, the wait ends after hold_ms_max.
//
// Pure: requests and responses in, delays out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "broker/evidence/faults.h"
#include "protocol/wire.h"

namespace kafka {

class DeliveryHold {
 public:
  using Place = std::pair<uint64_t, uint64_t>;  // A request's connection id and sequence number.

  static constexpr int64_t check_interval_ms = 20;
  // This is longer than any client's default heartbeat interval.
  static constexpr int64_t hold_ms_max = 6000;
  // How long the heartbeat response waits, so that the program can take the records. With a longer
  // wait, the program's own timer is more likely to write them before the rebalance.
  static constexpr int64_t head_start_ms = 150;

  struct Delay {
    int64_t ms = 0;                // 0 means that the response is sent at once.
    const Fault* fired = nullptr;  // The fault that this response triggered, or null.
  };

  explicit DeliveryHold(const FaultPlan& plan) : plan_(plan) {}  // `plan` must outlive this object.

  // Call this even if the plan has no `hold` fault, because one may be added while a Fetch waits.
  void on_request(Place place, const RequestFrame& request);
  Delay on_response(Place place, int32_t process_group, const Writer& response);

  // Called when a delayed response is due. If it returns true, keep holding the response, and call
  // it again after check_interval_ms.
  bool goes_on(Place place);

 private:
  struct Held {
    Place place;
    int32_t process_group = 0;
    int64_t left_ms = hold_ms_max;
  };

  [[nodiscard]] const Fault* fault_for(const RequestHeader& fetch, const Writer& response) const;

  const FaultPlan& plan_;
  std::map<Place, RequestHeader> requests_;  // The fetches and heartbeats that await a response.
  std::vector<const Fault*> fired_;
  std::optional<Held> held_;
};

}  // namespace kafka
