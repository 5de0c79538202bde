#include "broker/io/event_loop.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <bit>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <utility>
#include <vector>

#include "broker/base/check.h"
#include "broker/io/network.h"

namespace kafka {

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

// Signals that arrived and were not told yet, a bit for each, and what wakes the loop for them. The
// loop looks here before every event: a signal does not queue behind thousands of clients.
std::atomic<uint64_t> arrived_signals = 0;
std::atomic<int> signal_wake_fd = -1;

void note_signal(int signal) {
  const int error = errno;
  arrived_signals.fetch_or(uint64_t{1} << signal);
  const uint64_t one = 1;
  (void)!::write(signal_wake_fd, &one, sizeof(one));
  errno = error;
}

}  // namespace

class AsioLoop::Implementation {
 public:
  explicit Implementation(AsioLoop& loop) : loop_(loop) {}
  ~Implementation() {
    for (const int signal : signals_) {
      std::signal(signal, SIG_DFL);
    }
  }

  template <class Function>
  void event(Function&& function) {
    if (arrived_signals.load(std::memory_order_relaxed) != 0 && on_signal_) [[unlikely]] {
      for (uint64_t signals = arrived_signals.exchange(0); signals != 0; signals &= signals - 1) {
        run([&] { on_signal_(std::countr_zero(signals)); });
      }
    }
    run(function);
  }

  template <class Function>
  void run(Function&& function) {
    if (loop_.before_event) {
      loop_.before_event();
    }
    function();
    if (loop_.after_event) {
      loop_.after_event();
    }
  }

  void take_signals(std::initializer_list<int> signals);
  void await_signal();

  AsioLoop& loop_;
  // One thread touches descriptors and timers; only post() comes from others.
  asio::io_context context_{BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO};
  asio::executor_work_guard<asio::io_context::executor_type> work_ = make_work_guard(context_);
  asio::steady_timer alarm_{context_};
  std::vector<int> signals_;
  asio::posix::stream_descriptor signal_wake_{context_};
  std::function<void(int)> on_signal_;
};

class AsioWatch final : public Watch {
 public:
  AsioWatch(AsioLoop::Implementation& loop, int fd, ReadyHandler& handler)
      : state_(std::make_shared<State>(loop, fd, &handler)) {}
  ~AsioWatch() override {
    state_->handler = nullptr;
    error_code ignored;  // the descriptor is closed, whatever close says
    state_->descriptor.close(ignored);
  }
  AsioWatch(const AsioWatch&) = delete;
  AsioWatch& operator=(const AsioWatch&) = delete;

  int fd() const override { return state_->fd; }
  void await_readable() override {
    wait<&State::awaits_input>(asio::posix::descriptor_base::wait_read, &ReadyHandler::on_readable);
  }
  void await_writable() override {
    wait<&State::awaits_room>(asio::posix::descriptor_base::wait_write, &ReadyHandler::on_writable);
  }

 private:
  // What a wait holds on to: it outlives the Watch until its waits have ended.
  struct State {
    State(AsioLoop::Implementation& its_loop, int its_fd, ReadyHandler* its_handler)
        : loop(its_loop), descriptor(its_loop.context_, its_fd), fd(its_fd), handler(its_handler) {}
    AsioLoop::Implementation& loop;
    asio::posix::stream_descriptor descriptor;
    int fd;
    ReadyHandler* handler;  // null once the Watch is gone
    bool awaits_input = false;
    bool awaits_room = false;
  };

  template <bool State::* awaits>
  void wait(asio::posix::descriptor_base::wait_type type, void (ReadyHandler::*call)()) {
    if (state_.get()->*awaits) {
      return;
    }
    state_.get()->*awaits = true;
    state_->descriptor.async_wait(type, [state = state_, call](error_code) {
      state.get()->*awaits = false;
      // An error is news too: the handler's next system call finds it.
      if (state->handler != nullptr) {
        state->loop.event([&] {
          if (state->handler != nullptr) {  // a signal's callback runs first, and may destroy it
            (state->handler->*call)();
          }
        });
      }
    });
  }

  std::shared_ptr<State> state_;
};

AsioLoop::AsioLoop() : implementation_(std::make_unique<Implementation>(*this)) {}
AsioLoop::~AsioLoop() = default;

void AsioLoop::run() {
  implementation_->context_.run();
}

void AsioLoop::stop() {
  implementation_->context_.stop();
}

void AsioLoop::post(std::function<void()> work) {
  asio::post(implementation_->context_,
             [loop = implementation_.get(), work = std::move(work)] { loop->event(work); });
}

Network& AsioLoop::network() {
  return posix_network();
}

std::unique_ptr<Watch> AsioLoop::watch(int fd, ReadyHandler& handler) {
  return std::make_unique<AsioWatch>(*implementation_, fd, handler);
}

void AsioLoop::set_alarm(int64_t delay_ms) {
  asio::steady_timer& alarm = implementation_->alarm_;
  if (delay_ms < 0) {
    alarm.cancel();
    return;
  }
  alarm.expires_after(std::chrono::milliseconds(delay_ms));  // what was set before is cancelled
  alarm.async_wait([this](error_code error) {
    if (!error && on_alarm) {
      implementation_->event(on_alarm);
    }
  });
}

// nohup starts a program with SIGHUP ignored, so that it outlives its terminal.
static bool outlives_terminal() {
  struct sigaction now{};
  return ::sigaction(SIGHUP, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
}

void AsioLoop::on_signals(std::initializer_list<int> signals, std::function<void(int)> function) {
  CHECK(!implementation_->on_signal_, "signal handlers are already installed");
  implementation_->on_signal_ = std::move(function);
  implementation_->take_signals(signals);
  implementation_->await_signal();
}

void AsioLoop::Implementation::take_signals(std::initializer_list<int> signals) {
  signal_wake_.assign(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
  signal_wake_fd = signal_wake_.native_handle();
  struct sigaction action = {};
  action.sa_handler = note_signal;
  action.sa_flags = SA_RESTART;
  for (const int signal : signals) {
    if (signal == SIGHUP && outlives_terminal()) {
      continue;
    }
    ::sigaction(signal, &action, nullptr);
    signals_.push_back(signal);
  }
}

void AsioLoop::Implementation::await_signal() {
  signal_wake_.async_wait(asio::posix::descriptor_base::wait_read, [this](error_code error) {
    if (error) {
      return;  // the loop is going
    }
    uint64_t count = 0;
    (void)!::read(signal_wake_.native_handle(), &count, sizeof(count));
    event([] {});
    await_signal();
  });
}

}  // namespace kafka
