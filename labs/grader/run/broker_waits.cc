#include "labs/grader/run/broker_waits.h"

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/run/run_monitor.h"

namespace kraftlab {
namespace {

// Returns whether that start of a program got a planned error between the two frames.
bool has_planned_error(const Model& model, int incarnation, uint64_t after, uint64_t before) {
  return std::ranges::any_of(model.requests, [&](const Fact& request) {
    return request.incarnation == incarnation && after < request.frame && request.frame < before &&
           is_planned_error(model.exchanges.at(request.frame - 1));
  });
}

int64_t sessions_end_us(const Model& model) {
  std::map<int, const Incarnation*> latest;  // The latest start of each program.
  for (const Incarnation& incarnation : model.incarnations) {
    latest[incarnation.program] = &incarnation;
  }
  // After a node is cut off, the grader no longer expires a dead service's session early
  // (program_host.h).
  const int64_t cut_us =
      model.run.services.empty() ? INT64_MAX : deed_time_us<action::CutNode>(model);
  int64_t end_us = 0;
  for (const Join& join : joins_of(model)) {
    const int64_t session_us =
        int64_t{1000} *
        (join.session_timeout_ms > 0 ? join.session_timeout_ms : session_timeout_of(model.run));
    if (const Incarnation* member = latest[join.program];
        member != nullptr && member->is == ProgramState::Is::Killed) {
      end_us = std::max(end_us, member->ended_us + session_us);
    }
    if (join.incarnation < 0) {
      continue;
    }
    if (const int64_t ended_us = model.incarnations[static_cast<size_t>(join.incarnation)].ended_us;
        ended_us > cut_us && ended_us != INT64_MAX) {
      end_us = std::max(end_us, ended_us + session_us);
    }
    if (is_held(model, join) && has_planned_error(model, join.incarnation, 0, join.frame)) {
      end_us = std::max(end_us, join.arrived_us + session_us);
    }
  }
  return end_us;
}

// Returns whether the grader has killed that start of a program, and has not started another.
bool is_gone(const Model& model, int incarnation) {
  if (incarnation < 0) {
    return false;
  }
  const auto starts = std::span(model.incarnations).subspan(static_cast<size_t>(incarnation));
  return starts.front().is == ProgramState::Is::Killed &&
         std::ranges::count(starts, starts.front().program, &Incarnation::program) == 1;
}

int64_t transactions_end_us(const Model& model) {
  const bool has_lost_node = find_deed<action::CutNode>(model) != nullptr;
  int64_t end_us = 0;
  for (const Transaction& open : model.transactions) {
    const auto init = std::ranges::find(model.producer_inits, open.transactional_id,
                                        &ProducerInit::transactional_id);
    if (open.end == Transaction::End::Open && init != model.producer_inits.end() &&
        (has_lost_node || is_gone(model, open.began.incarnation) ||
         has_planned_error(model, open.began.incarnation, open.began.frame, UINT64_MAX))) {
      end_us = std::max(end_us, open.began.arrived_us + (int64_t{init->timeout_ms} * 1000));
    }
  }
  return end_us;
}

}  // namespace

int64_t broker_wait_end_us(const Model& model) {
  return std::max(sessions_end_us(model),
                  model.run.services.empty() ? 0 : transactions_end_us(model));
}

}  // namespace kraftlab
