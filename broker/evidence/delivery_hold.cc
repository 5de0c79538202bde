#include "broker/evidence/delivery_hold.h"

#include <algorithm>
#include <string>

#include "broker/evidence/crashes.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/68_consumer_group_heartbeat.h"

namespace kafka {
namespace {

bool is_group_heartbeat(const RequestHeader& header) {
  const auto key = static_cast<ApiKey>(header.api_key);
  return key == ApiKey::Heartbeat || key == ApiKey::ConsumerGroupHeartbeat;
}

bool tells_of_rebalance(const RequestHeader& heartbeat, const Writer& response) {
  const auto key = static_cast<ApiKey>(heartbeat.api_key);
  const auto frame =
      decode_response_frame(response.bytes().subspan(frame_size_bytes), key, heartbeat.api_version);
  if (!frame) {
    return false;
  }
  if (key == ApiKey::Heartbeat) {
    const auto classic = decode<HeartbeatResponse>(frame->body, heartbeat.api_version);
    return classic && classic->error_code != 0;
  }
  const auto told = decode<ConsumerGroupHeartbeatResponse>(frame->body, heartbeat.api_version);
  return told && (told->error_code != 0 || told->assignment);
}

}  // namespace

void DeliveryHold::on_request(Place place, const RequestFrame& request) {
  if (is_group_heartbeat(request.header) || is_fetch_of_client(request)) {
    requests_[place] = request.header;
  }
}

const Fault* DeliveryHold::fault_for(const RequestHeader& fetch, const Writer& response) const {
  for (const Fault& fault : plan_.faults()) {
    const auto is_meant = [&](const std::string& topic) { return fault.reading.contains(topic); };
    if (fault.action == FaultAction::Hold && !fault.is_removed &&
        std::ranges::count(fired_, &fault) == 0 &&
        std::ranges::any_of(topics_delivered(plan_, fetch, response), is_meant)) {
      return &fault;
    }
  }
  return nullptr;
}

DeliveryHold::Delay DeliveryHold::on_response(Place place, int32_t process_group,
                                              const Writer& response) {
  const auto request = requests_.extract(place);
  if (!request) {
    return {};
  }
  if (is_group_heartbeat(request.mapped())) {
    if (!held_ || held_->process_group != process_group ||
        !tells_of_rebalance(request.mapped(), response)) {
      return {};
    }
    held_.reset();
    return {.ms = head_start_ms};
  }
  const Fault* fault = fault_for(request.mapped(), response);
  if (fault == nullptr) {
    return {};
  }
  fired_.push_back(fault);
  held_ = Held{.place = place, .process_group = process_group};
  return {.ms = check_interval_ms, .fired = fault};
}

bool DeliveryHold::goes_on(Place place) {
  if (!held_ || held_->place != place) {
    return false;
  }
  held_->left_ms -= check_interval_ms;
  if (held_->left_ms <= 0) {
    held_.reset();
  }
  return held_.has_value();
}

}  // namespace kafka
