#include "tests/sim/session_history.h"

#include <fmt/format.h>

#include "tests/sim/plan.h"

namespace kafka::sim {

namespace {

// A coordinator counts whole milliseconds.
constexpr int64_t certain_session_us = int64_t{member_session_timeout_ms - 2} * 1000;

}  // namespace

bool SessionHistory::is_alive(const Session& session, int32_t broker) const {
  return session.broker == broker && world_.now_us() - session.heard_us < certain_session_us;
}

void SessionHistory::renewed(const Heartbeat& heartbeat) {
  sessions_[heartbeat.member] = {heartbeat.broker, heartbeat.sent_us, heartbeat.sent_us};
}

void SessionHistory::answered(const Heartbeat& heartbeat, ErrorCode error) {
  const bool is_accepted = error == ErrorCode::None || error == ErrorCode::RebalanceInProgress;
  const bool has_arrived = is_accepted || error == ErrorCode::CoordinatorNotAvailable ||
                           error == ErrorCode::CoordinatorLoadInProgress;
  const auto found = sessions_.find(heartbeat.member);
  if (!has_arrived || found == sessions_.end() || !is_alive(found->second, heartbeat.broker)) {
    return;
  }
  Session& session = found->second;
  session.heard_us = heartbeat.sent_us;
  if (is_accepted) {
    session.accepted_us = heartbeat.sent_us;
  } else if (session.heard_us - session.accepted_us > certain_session_us) {
    world_.reach(Situation::HeartbeatsRefusedForASession);
  }
}

void SessionHistory::removed(const std::string& member, int32_t broker) {
  const auto session = sessions_.extract(member);
  if (session && is_alive(session.mapped(), broker)) {
    throw Violation(
        "a member that sends heartbeats stays",
        fmt::format("node {} removes {}, and has answered its heartbeat of {} ms ago", broker,
                    member, (world_.now_us() - session.mapped().heard_us) / 1000));
  }
}

}  // namespace kafka::sim
