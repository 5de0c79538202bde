// OrderTally: what became of the numbered orders of one producer in one partition. An order is lost if
// it was acknowledged, and a consumer got past its place without reading it.
//
// Pure. The producer must keep the orders in order.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "labs/console/server/http.h"

namespace kraftlab::console {

class OrderTally {
 public:
  // Records a new order, and returns its number. Numbers begin at 1.
  size_t send() {
    orders_.emplace_back();
    return orders_.size();
  }

  void answer(size_t number, bool is_acknowledged) {
    orders_.at(number - 1).state = is_acknowledged ? State::Acknowledged : State::Refused;
  }

  // Records the orders that the consumer has read. With `is_from_start`, they replace all earlier
  // reads, because a new leader's log may differ from the old one's. Numbers that were never sent
  // belong to another producer, and are ignored.
  void read(std::span<const size_t> numbers, bool is_from_start) {
    for (size_t i = 0; is_from_start && i < orders_.size(); ++i) {
      orders_[i].reads = 0;
    }
    for (const size_t number : numbers) {
      if (number >= 1 && number <= orders_.size()) {
        ++orders_[number - 1].reads;
      }
    }
  }

  size_t sent() const { return orders_.size(); }
  bool has_waiting() const {
    return std::ranges::count(orders_, State::Waiting, &Order::state) > 0;
  }

  // Returns the counts. `is_final` means that nothing more is sent, and the log is read to its end.
  json counts(bool is_final) const {
    int64_t read = 0;
    int64_t repeated = 0;
    int64_t unread = 0;
    std::vector<size_t> lost;
    for (size_t number = orders_.size(); number > 0; --number) {
      const auto [state, reads] = orders_[number - 1];
      if (state == State::Acknowledged && reads == 0 && (is_final || read > 0)) {
        lost.push_back(number);
      } else if (state == State::Acknowledged && reads == 0) {
        ++unread;
      }
      read += reads;
      repeated += std::max(reads - 1, 0);
    }
    const auto count = [&](State state) {
      return std::ranges::count(orders_, state, &Order::state);
    };
    return {{"sent", sent()},
            {"acknowledged", count(State::Acknowledged)},
            {"waiting", count(State::Waiting)},
            {"refused", count(State::Refused)},
            {"read", read},
            {"unread", unread},
            {"repeated", repeated},
            {"lost", lost.size()},
            {"first_lost", lost.empty() ? json() : json(lost.back())}};
  }

 private:
  enum class State : uint8_t { Waiting, Acknowledged, Refused };
  struct Order {
    State state = State::Waiting;
    int reads = 0;
  };

  std::vector<Order> orders_;
};

}  // namespace kraftlab::console
