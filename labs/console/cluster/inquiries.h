// Inquiries: one question to each of several nodes, asked again and again. A node has at most one
// question open, so a node that hangs costs one thread, and delays only the round that asked it.
//
//   inquiries.start(node, [=] { return client.ask<...>(address, request).message; });
//   inquiries.await(deadline);
//   if (const auto answer = inquiries.of(node).answer_since(began)) ...
//
// Thread: one at a time. Each question runs on a thread of its own, and may outlast its round.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "labs/console/server/http.h"

namespace kraftlab::console {

using Moment = std::chrono::steady_clock::time_point;

// A node is forgotten when it has not been heard of for this long.
inline constexpr std::chrono::minutes node_memory{15};

template <class Value>
struct QueryState {
  std::shared_ptr<const Value> last;  // The node's latest response, however old it is.
  Moment last_at;
  std::optional<Refusal> refusal;      // The error of the latest finished request, if it failed.
  std::optional<Moment> silent_since;  // When the first request after the response `last` was sent.

  std::shared_ptr<const Value> answer_since(Moment oldest) const {
    return !refusal && last_at >= oldest ? last : nullptr;
  }
};

template <class Value>
class Inquiries {
 public:
  // Runs `ask` for the node in a new thread. Does nothing while the node's previous request is
  // open.
  void start(int32_t node, std::function<Value()> ask) {
    Inquiry& inquiry = inquiries_[node];
    collect(inquiry);
    if (inquiry.open.valid()) {
      return;
    }
    inquiry.asked_at = std::chrono::steady_clock::now();
    inquiry.is_awaited = !inquiry.has_timed_out;
    inquiry.heard.silent_since = inquiry.heard.silent_since.value_or(inquiry.asked_at);
    inquiry.open = std::async(std::launch::async, &Inquiries::outcome_of, std::move(ask));
  }

  // Waits for the questions of this round, but not for nodes that are known to hang.
  void await(Moment deadline) {
    for (auto& [node, inquiry] : inquiries_) {
      if (std::exchange(inquiry.is_awaited, false) && inquiry.open.valid()) {
        inquiry.open.wait_until(deadline);
      }
    }
    for (auto& [node, inquiry] : inquiries_) {
      collect(inquiry);
    }
    std::erase_if(inquiries_, [&](const auto& each) {
      return !each.second.open.valid() && each.second.asked_at + node_memory < deadline;
    });
  }

  QueryState<Value> of(int32_t node) const {
    const auto found = inquiries_.find(node);
    return found == inquiries_.end() ? QueryState<Value>{} : found->second.heard;
  }

 private:
  static constexpr std::chrono::seconds slow_failure{2};

  struct Outcome {
    std::shared_ptr<const Value> answer;
    std::optional<Refusal> refusal;
    Moment at;
  };
  struct Inquiry {
    std::future<Outcome> open;
    Moment asked_at;
    bool is_awaited = false;
    bool has_timed_out = false;
    QueryState<Value> heard;
  };

  static Outcome outcome_of(const std::function<Value()>& ask) {
    Outcome outcome;
    try {
      outcome.answer = std::make_shared<const Value>(ask());
    } catch (const Refusal& refusal) {
      outcome.refusal = refusal;
    }
    outcome.at = std::chrono::steady_clock::now();
    return outcome;
  }

  static void collect(Inquiry& inquiry) {
    if (!inquiry.open.valid() ||
        inquiry.open.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
      return;
    }
    Outcome outcome = inquiry.open.get();
    inquiry.has_timed_out = outcome.refusal && outcome.at - inquiry.asked_at > slow_failure;
    if (outcome.refusal) {
      inquiry.heard.refusal = std::move(outcome.refusal);
    } else {
      inquiry.heard = {.last = std::move(outcome.answer), .last_at = outcome.at};
    }
  }

  std::map<int32_t, Inquiry> inquiries_;
};

}  // namespace kraftlab::console
