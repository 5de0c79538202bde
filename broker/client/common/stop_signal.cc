#include "broker/client/common/stop_signal.h"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>
#include <ctime>
#include <initializer_list>

namespace kafka {

namespace {

// Handlers run in any thread: what they touch is written once, before they are set, or atomic.
volatile std::sig_atomic_t first_signal = 0;
int64_t first_signal_ms = 0;
int wake_pipe[2] = {-1, -1};

int64_t now_in_handler_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

void on_stop_signal(int signal) {
  if (first_signal != 0) {
    if (now_in_handler_ms() - first_signal_ms >= impatience_ms) {
      ::_exit(128 + signal);
    }
    return;
  }
  first_signal_ms = now_in_handler_ms();
  first_signal = signal;
  [[maybe_unused]] const ssize_t written = ::write(wake_pipe[1], "", 1);  // an empty pipe has room
}

}  // namespace

void heed_stop_signals() {
  if (::pipe2(wake_pipe, O_CLOEXEC | O_NONBLOCK) != 0) {
    return;  // no descriptors left: signals keep their usual effect
  }
  struct sigaction action{};
  action.sa_handler = on_stop_signal;
  action.sa_flags = SA_RESTART;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction before{};
    ::sigaction(signal, nullptr, &before);
    if (signal != SIGHUP || before.sa_handler != SIG_IGN) {
      ::sigaction(signal, &action, nullptr);
    }
  }
}

int stop_signal() {
  return first_signal;
}

int stop_descriptor() {
  return wake_pipe[0];
}

}  // namespace kafka
