// Requests that a broker forwards to the active controller, and the advice for their failures.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// A broker holds such a request while the quorum has no leader, even after the request's timeout.
inline constexpr const char* change_may_still_happen =
    "the change may still happen; it needs the active controller: see the Cluster page";

template <class Response, class Change>
Response ask_controller(KafkaCalls& client, const Change& request) {
  const HostPort broker = client.any();
  try {
    return client.ask<Response>(broker, request).message;
  } catch (const Refusal& refusal) {
    if (refusal.status() != 504) {
      throw;
    }
    throw Refusal(504, refusal.what(), change_may_still_happen);
  }
}

// As check(), with a next step for a change that the broker finds invalid.
inline void check_change(int16_t error_code, const std::string& what,
                         const std::optional<std::string>& message, const char* if_invalid) {
  try {
    check(error_code, what, message);
  } catch (const Refusal& refusal) {
    const int status = refusal.status();
    const char* next = status == 404   ? "see the Topics page for the topics that exist"
                       : status == 504 ? change_may_still_happen
                       : status >= 500
                           ? "a change needs the active controller: see the Cluster page"
                           : if_invalid;
    throw Refusal(status, refusal.what(),
                  Advice{.text = refusal.next().empty() ? next : refusal.next()}, refusal.code());
  }
}

}  // namespace kraftlab::console
