// Refresher: holds a text that a background thread fetches at once, and again whenever it is due.
//
// A fetch that fails with NETWORK_EXCEPTION is retried with exponential backoff. If all retries
// fail, the last good text stays in use. The class is thread-safe.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "broker/base/warn.h"
#include "protocol/result.h"

namespace kafka {

class Refresher {
 public:
  // The shortest time between refreshes. It is needed because unauthenticated clients can trigger a
  // refresh, and a provider may issue tokens that have already expired.
  static constexpr int64_t interval_ms_min = 1000;

  struct Fetched {
    std::string text;
    int64_t due_in_ms = 0;
  };
  using Fetch = std::function<Result<Fetched>(const std::stop_token&)>;
  struct Backoff {
    int64_t first_ms = 0;
    // Retries stop after this time, and start again after an equally long pause.
    int64_t total_ms = 0;
  };

  Refresher(Fetch fetch, Backoff backoff, Warn warn);

  // Returns the latest text, without waiting for a fetch.
  Result<std::string> text() const;
  void await_first_fetch() const;
  void refresh_soon();

 private:
  void run(const std::stop_token& stop);
  Result<Fetched> fetch_with_retries(const std::stop_token& stop);
  void pause(const std::stop_token& stop, int64_t pause_ms, bool ends_if_wanted);

  Fetch fetch_;
  Backoff backoff_;
  Warn warn_;
  mutable std::mutex mutex_;  // Guards text_, has_tried_ and is_wanted_.
  Result<std::string> text_;
  bool has_tried_ = false;
  bool is_wanted_ = false;
  mutable std::condition_variable_any changed_;
  std::jthread thread_;  // Declared last, because the thread uses all other members.
};

}  // namespace kafka
