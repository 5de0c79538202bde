// ClientThrottle: makes clients wait that are above a quota (core/quota/quotas.h), as KIP-219 has it.
//
//   client --Produce--> broker          appended as always
//   client <--answer--- broker          throttle_time_ms = 700: a good client now waits by itself
//                         |  700 ms     and the connection is not read, in case it does not
//   client --Produce--> broker          handled after that
//
// It also measures the time that the core thread works for each client (request_percentage). That is
// only done while such a quota exists.
//
// Requests of other brokers and controllers are exempt (Caller::exempt_from_quotas).
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "broker/core/quota/quotas.h"
#include "broker/core/reply_to.h"
#include "broker/io/request.h"
#include "broker/io/server.h"

namespace kafka {

// "User:alice" is the user alice.
inline QuotaClient quota_client(const Caller& caller) {
  const std::string_view principal = caller.principal;
  return {principal.substr(principal.find(':') + 1), caller.client_id};
}

class ClientThrottle {
 public:
  ClientThrottle(Quotas& quotas, Server& server, const int64_t& now_ms,
                 std::function<int64_t()> clock_us)
      : quotas_(quotas), server_(server), now_ms_(now_ms), clock_us_(std::move(clock_us)) {}

  // The core thread begins to work for this connection; it ends with the next call of either.
  void begin_work(const ReplyTo& request);
  void end_work();

  // Charges the time since begin_work(). Returns how long the client has to wait.
  int32_t charge_time(const ReplyTo& to);

  // Before an answer: `by_quota_ms` is what its handler found. Returns the longer wait of the two
  // and does not read from the connection until it is over.
  int32_t before_answer(const ReplyTo& to, int32_t by_quota_ms);

 private:
  int32_t charge_time(uint64_t connection_id);

  Quotas& quotas_;
  Server& server_;
  const int64_t& now_ms_;
  std::function<int64_t()> clock_us_;
  uint64_t working_for_ = 0;  // 0: nobody who is measured
  int64_t since_us_ = 0;
};

}  // namespace kafka
