#include "labs/grader/story/call_faults.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "labs/grader/model/action.h"

namespace kraftlab {
namespace {

struct FaultWords {
  FaultAction action;
  std::string_view words;
  Call::Tone tone = Call::Tone::Ok;  // With Tone::Ok, the call keeps the tone that it has.
  bool is_remark = true;
};

constexpr auto fault_words = std::to_array<FaultWords>({
    {FaultAction::Lose, "answer lost", Call::Tone::Lost},
    {FaultAction::Refuse, "connection closed", Call::Tone::Lost},
    {FaultAction::Stall, "never answered", Call::Tone::Silent},
    {FaultAction::Mute, "never answered", Call::Tone::Silent},
    {FaultAction::Delay, "answered late"},
    {FaultAction::Hold, "answered late"},
    {FaultAction::Twice, "answered twice"},
    {FaultAction::Error, "rejected", Call::Tone::Ok, false},
    {FaultAction::Reject, "rejected", Call::Tone::Ok, false},
    {FaultAction::FailWrite, "disk fails", Call::Tone::Ok, false},
    {FaultAction::FailSync, "disk fails", Call::Tone::Ok, false},
    {FaultAction::SlowDisk, "slow disk"},
    {FaultAction::MoveClock, "clock jumps", Call::Tone::Ok, false},
    {FaultAction::Rebalance, "rebalance", Call::Tone::Ok, false},
});

void remark_on_call(Call& call, std::string_view remark, Call::Tone tone) {
  call.remark = remark;
  call.tone = tone == Call::Tone::Ok ? call.tone : tone;
}

void tell_crash(Call& call, CrashMoment moment) {
  call.fault = moment == CrashMoment::Dropped ? "" : "crash";
  if (moment == CrashMoment::After) {
    call.answer = call.answer.empty() ? "handled" : call.answer;
    remark_on_call(call, "then the crash", Call::Tone::Silent);
  } else {
    remark_on_call(call, "lost in the crash", Call::Tone::Silent);
  }
}

}  // namespace

// Finds the request of each UnansweredCall event by its correlation id. A node that restarts counts
// its requests from 1 again, so the backward search ends at a restart.
CallFaults::CallFaults(const Model& model) : model_(model) {
  for (const Event& event : model.events) {
    const auto* missed = std::get_if<kafka::evidence::UnansweredCall>(&event.state);
    if (missed == nullptr) {
      continue;
    }
    uint64_t earliest = 0;
    for (const Deed& deed : model.deeds) {
      if (deed.time_us < event.time_us && deed.text == to_text(action::RestartNode{event.node})) {
        earliest = deed.after_frame;
      }
    }
    for (uint64_t frame = event.after_frame; frame > earliest; --frame) {
      const kafka::RequestHeader& header = model.exchanges[frame - 1].header;
      if (header.correlation_id == missed->correlation_id &&
          header.client_id == missed->client_id) {
        never_arrived_.insert(frame);
        break;
      }
    }
  }
}

void CallFaults::apply(const Exchange& exchange, Call& call) const {
  if (call.is_unanswered) {
    // Without a response, only the log can show a result, and only for records. Outside a lab, the
    // response may still come.
    call.answer = call.records > 0 ? call.answer : "";
    remark_on_call(
        call, "no answer",
        call.is_routine || model_.run.lab.empty() ? Call::Tone::Wait : Call::Tone::Silent);
  } else if (exchange.response && exchange.sent_time_us == 0) {
    remark_on_call(call, "but the client had left", Call::Tone::Lost);
  } else if (never_arrived_.contains(exchange.frame)) {
    remark_on_call(call, "never arrived", Call::Tone::Lost);
  }
  const kafka::Fault& plan = exchange.fault.plan();
  if (exchange.fault.empty() || (call.error == 0 && plan.is_in_one_partition())) {
    return;
  }
  const auto* known = std::ranges::find(fault_words, plan.action, &FaultWords::action);
  if (plan.action == FaultAction::Crash) {
    tell_crash(call, exchange.fault.moment());
  } else if (known != fault_words.end()) {
    call.fault = known->words;
    if (call.answer.empty()) {
      call.answer = model_.fact_of(exchange).is_dropped ? "not handled" : "handled";
    }
    if (known->is_remark && (known->tone != Call::Tone::Ok || call.remark.empty())) {
      remark_on_call(call, known->words, known->tone);
    }
  }
}

}  // namespace kraftlab
