// Refresher: a text that its own thread fetches at once, and again whenever it is due.
//
// A fetch that fails with NETWORK_EXCEPTION is tried again, with pauses that double. If that does
// not help, the last good text stays. Any thread may ask.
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
  // Strangers can cause a refresh, and a provider may hand out tokens that have expired.
  static constexpr int64_t interval_ms_min = 1000;

  struct Fetched {
    std::string text;
    int64_t due_in_ms = 0;
  };
  using Fetch = std::function<Result<Fetched>(const std::stop_token&)>;
  struct Backoff {
    int64_t first_ms = 0;
    int64_t total_ms = 0;  // then it gives up, and begins anew after as long
  };

  Refresher(Fetch fetch, Backoff backoff, Warn warn);

  // Never waits.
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
  mutable std::mutex mutex_;  // for the three below
  Result<std::string> text_;
  bool has_tried_ = false;
  bool is_wanted_ = false;
  mutable std::condition_variable_any changed_;
  std::jthread thread_;  // last: it uses all others
};

}  // namespace kafka
