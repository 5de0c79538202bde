#include "broker/node/clients/client_throttle.h"

#include <algorithm>
#include <utility>

#include "protocol/api_keys.h"

namespace kafka {

namespace {

// Only coordinators send it.
bool is_exempt(const ReplyTo& request) {
  return request.api_key == static_cast<int16_t>(ApiKey::WriteTxnMarkers);
}

}  // namespace

void ClientThrottle::begin_work(const ReplyTo& request) {
  end_work();
  if (quotas_.has(QuotaType::Request) && !is_exempt(request)) {
    working_for_ = request.connection_id;
    since_us_ = clock_us_();
  }
}

void ClientThrottle::end_work() {
  if (working_for_ != 0) {
    (void)charge_time(working_for_);  // what came after the answer: its client waits next time
    working_for_ = 0;
  }
}

int32_t ClientThrottle::charge_time(const ReplyTo& to) {
  return quotas_.has(QuotaType::Request) && !is_exempt(to) ? charge_time(to.connection_id) : 0;
}

int32_t ClientThrottle::charge_time(uint64_t connection_id) {
  double percent_seconds = 0;
  if (connection_id == working_for_) {
    const int64_t now_us = clock_us_();
    percent_seconds = static_cast<double>(now_us - std::exchange(since_us_, now_us)) * 100 / 1e6;
  }
  const Caller* caller = server_.caller_of(connection_id);
  return caller == nullptr || caller->exempt_from_quotas
             ? 0
             : quotas_.charge(QuotaType::Request, quota_client(*caller), percent_seconds, now_ms_);
}

int32_t ClientThrottle::before_answer(const ReplyTo& to, int32_t by_quota_ms) {
  const int32_t wait_ms = std::max(by_quota_ms, charge_time(to));
  if (wait_ms > 0) {
    server_.mute(to.connection_id, wait_ms);
  }
  return wait_ms;
}

}  // namespace kafka
