// SlowEvents: logs what kept the core thread busy for too long, by name.
//
// All clients share one thread, so an event that takes 300 ms delays every client by 300 ms. Each
// part of an event names itself, which costs one store; only a slow event is turned into words.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/core/reply_to.h"

namespace kafka {

class SlowEvents {
 public:
  static constexpr int64_t slow_ms = 100;
  static constexpr int64_t between_lines_ms = 1000;

  // "client.id of address", or "" for a connection that is gone.
  using NameOf = std::function<std::string(uint64_t connection_id)>;
  explicit SlowEvents(NameOf client_name) : client_name_(std::move(client_name)) {}

  void begin() {
    apis_.reset();
    connection_id_ = 0;
    works_noted_ = 0;
  }
  void note(const ReplyTo& request) {
    apis_.set(static_cast<size_t>(request.api_key) % apis_.size());
    connection_id_ = request.connection_id;
  }
  // Work of no client: a few words, or a function by its signature.
  // The text lives until the event ends.
  void note(std::string_view work) { works_[works_noted_++ % works_.size()] = work; }

  // What to log of an event that was slow; nothing if there was a line within the last second.
  std::optional<std::string> describe(int64_t took_ms, int64_t now_ms);

 private:
  NameOf client_name_;
  int64_t next_line_ms_ = INT64_MIN;
  int unnamed_ = 0;  // slow events since the last line
  std::bitset<128> apis_;
  uint64_t connection_id_ = 0;
  std::array<std::string_view, 4> works_;  // the last ones
  size_t works_noted_ = 0;
};

}  // namespace kafka
