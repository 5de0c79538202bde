#include "broker/credentials/refresher.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <utility>

namespace kafka {
namespace {

// Pauses are capped at a year, so that adding one to a clock cannot overflow.
constexpr int64_t pause_ms_max = int64_t{365} * 24 * 3600 * 1000;

}  // namespace

Refresher::Refresher(Fetch fetch, Backoff backoff, Warn warn)
    : fetch_(std::move(fetch)),
      backoff_{std::clamp<int64_t>(backoff.first_ms, 1, pause_ms_max),
               std::clamp<int64_t>(backoff.total_ms, 0, pause_ms_max)},
      warn_(std::move(warn)),
      text_(fail(ErrorCode::NetworkException, "the identity provider has not answered yet")),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

Result<std::string> Refresher::text() const {
  const std::scoped_lock lock(mutex_);
  return text_;
}

void Refresher::await_first_fetch() const {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return has_tried_; });
}

void Refresher::refresh_soon() {
  const std::scoped_lock lock(mutex_);
  is_wanted_ = true;
  changed_.notify_all();
}

void Refresher::run(const std::stop_token& stop) {
  sigset_t all{};
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  for (bool is_first = true; !stop.stop_requested(); is_first = false) {
    const Result<Fetched> fetched = fetch_with_retries(stop);
    {
      const std::scoped_lock lock(mutex_);
      if (fetched) {
        text_ = fetched->text;
      } else if (!text_) {
        text_ = std::unexpected(fetched.error());
      }
      has_tried_ = true;
      changed_.notify_all();
    }
    if (!fetched && !is_first && !stop.stop_requested()) {
      warn_(fetched.error().message + ". What it has sent before stays in use");
    }
    const int64_t due_in_ms = fetched ? fetched->due_in_ms : backoff_.total_ms;
    pause(stop, interval_ms_min, false);
    pause(stop, std::max(due_in_ms, interval_ms_min) - interval_ms_min, true);
  }
}

Result<Refresher::Fetched> Refresher::fetch_with_retries(const std::stop_token& stop) {
  const auto began = std::chrono::steady_clock::now();
  for (int64_t pause_ms = backoff_.first_ms;; pause_ms *= 2) {
    Result<Fetched> fetched = fetch_(stop);
    const int64_t left_ms = backoff_.total_ms - (std::chrono::steady_clock::now() - began) /
                                                    std::chrono::milliseconds(1);
    if (fetched || fetched.error().code != ErrorCode::NetworkException || left_ms <= 0) {
      return fetched;
    }
    pause(stop, std::min(pause_ms, left_ms), false);
    if (stop.stop_requested()) {
      return fetched;
    }
  }
}

void Refresher::pause(const std::stop_token& stop, int64_t pause_ms, bool ends_if_wanted) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, stop, std::chrono::milliseconds(std::min(pause_ms, pause_ms_max)),
                    [&] { return ends_if_wanted && is_wanted_; });
  is_wanted_ = is_wanted_ && !ends_if_wanted;
}

}  // namespace kafka
