#include "labs/console/course/grading.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <csignal>
#include <cstring>

#include "labs/grader/model/json_text.h"
#include "labs/local/os/descriptor.h"

namespace kraftlab::console {
namespace {

constexpr std::chrono::milliseconds grading_look_interval{100};
// Watching survives this long without a listener, because a page may be reloading.
constexpr std::chrono::seconds unseen_watch_max{5};
constexpr std::chrono::seconds grader_stop_max{2};

// On SIGTERM the grader kills the groups that it started, as on Ctrl-C. `timeout` and `setsid` take
// a learner's program out of its group; LAB_START, which begins with the grader's pid, finds it.
void end_grader(Process& grader) {
  grader.signal_group(SIGTERM);
  grader.wait_until(std::chrono::steady_clock::now() + grader_stop_max);
  signal_all_with(fmt::format("LAB_START={}-*", grader.pid()), SIGKILL);
}

}  // namespace

class Grading::Listener : public web::Feed {
 public:
  explicit Listener(Grading& grading) : grading_(grading), pause_(grading.context_) {
    ++grading_.listeners_;
  }
  ~Listener() override { --grading_.listeners_; }

  asio::awaitable<std::string> next() override {
    bool has_news = seen_ == 0;
    while (!has_news) {  // Always pause before an update, because a program may print continuously.
      pause_.expires_after(grading_look_interval);
      co_await pause_.async_wait(asio::use_awaitable);
      has_news = seen_ != grading_.version_;
    }
    seen_ = grading_.version_;
    co_return json_line(grading_.state());
  }

 private:
  Grading& grading_;
  asio::steady_timer pause_;
  uint64_t seen_ = 0;
};

std::unique_ptr<web::Feed> Grading::follow() {
  return std::make_unique<Listener>(*this);
}

json Grading::state() const {
  const std::lock_guard lock(state_mutex_);
  json state = output_.describe();
  state.update({{"lab", lab_},
                {"watching", is_watching_},
                {"stopped", is_stopped_},
                {"trying", is_trying_}});
  return state;
}

bool Grading::is_running(const std::string& lab) const {
  const std::lock_guard lock(state_mutex_);
  return output_.is_running() && lab_ == lab;
}

json Grading::begin(const std::string& lab, const std::string& language,
                    std::optional<bool> watches, bool tries) {
  const std::lock_guard one_order(orders_mutex_);
  std::unique_lock lock(state_mutex_);
  if (output_.is_running() && lab_ != lab) {
    throw Refusal(409, fmt::format("lab {} is being graded", lab_),
                  "wait for its verdict, or stop it on its page");
  }
  const bool will_watch = watches.value_or(is_watching_ && lab_ == lab);
  const bool joins = output_.is_running() && will_watch == is_watching_ && tries == is_trying_;
  lock.unlock();
  if (joins) {
    return state();
  }
  end_worker();
  lock.lock();
  lab_ = lab;
  is_watching_ = will_watch;
  is_trying_ = tries;
  is_stopped_ = false;
  listened_ = Clock::now();
  output_ = GraderOutput();
  output_.begin();
  ++version_;
  lock.unlock();
  const json asked = {{"lab", lab}, {"lang", language}, {"watch", will_watch}, {"try", tries}};
  // COLUMNS is large, because the page folds lines itself.
  Command command{.arguments = {program_.string(), "_grade", json_line(asked)},
                  .environment = {{"COLUMNS", "1000"}}};
  worker_ = std::jthread(
      [this, command = std::move(command)](const std::stop_token& stop) { work(stop, command); });
  return state();
}

json Grading::stop_watching(const std::string& lab) {
  const std::lock_guard one_order(orders_mutex_);
  std::unique_lock lock(state_mutex_);
  is_watching_ = is_watching_ && lab_ != lab;
  ++version_;
  lock.unlock();
  return state();
}

json Grading::stop(const std::string& lab) {
  const std::lock_guard one_order(orders_mutex_);
  // Only holders of orders_mutex_ write lab_, so this read is safe.
  if (lab.empty() || lab == lab_) {
    end_worker();
  }
  return state();
}

void Grading::end_worker() {
  worker_ = std::jthread();  // The assignment asks the old thread to stop, and joins it.
}

void Grading::work(const std::stop_token& stop, Command command) {
  std::array ends = {-1, -1};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) {
    take(fmt::format("the console cannot make a pipe: {}\n", std::strerror(errno)));
  } else {
    const Descriptor reading(ends[0]);
    const Descriptor writing(ends[1]);
    command.output = fmt::format("/proc/self/fd/{}", writing.get());
    if (auto grader = Process::start(command)) {
      read_from(*grader, reading.get(), stop);
      end_grader(*grader);
    } else {
      take(grader.error().message + "\n");
    }
  }
  const std::lock_guard lock(state_mutex_);
  is_stopped_ = output_.is_running() && stop.stop_requested();
  is_watching_ = false;
  output_.end();
  ++version_;
}

// Reads until the grader exits, not until the end of the pipe: a process that the learner's program
// left behind may keep the pipe open.
void Grading::read_from(Process& grader, int pipe, const std::stop_token& stop) {
  std::string bytes(size_t{64} << 10, '\0');
  while (!stop.stop_requested() && is_wanted()) {
    const bool has_ended = grader.wait_until(Clock::now());
    pollfd ready{.fd = pipe, .events = POLLIN, .revents = 0};
    if (poll(&ready, 1, has_ended ? 0 : static_cast<int>(grading_look_interval.count())) > 0) {
      const ssize_t size = read(pipe, bytes.data(), bytes.size());
      take({bytes.data(), static_cast<size_t>(std::max<ssize_t>(size, 0))});
    }
    if (has_ended) {  // one read has emptied the pipe
      return;
    }
  }
}

bool Grading::is_wanted() {
  const std::lock_guard lock(state_mutex_);
  if (listeners_ > 0) {
    listened_ = Clock::now();
  } else if (is_watching_ && Clock::now() - listened_ > unseen_watch_max) {
    is_watching_ = false;
    ++version_;
  }
  return output_.is_running() || is_watching_;
}

void Grading::take(std::string_view bytes) {
  const std::lock_guard lock(state_mutex_);
  output_.add(bytes);
  ++version_;
}

}  // namespace kraftlab::console
