// Grading: the one `kraftlab _grade` that the console has running, and what every open page is told
// about it. A run goes on when its page is closed. Grading on each save ends soon after the last
// page has left, so that nothing is run unseen.
//
// Thread: follow() on the server's; the other functions block, and run on any other. The process
// belongs to a thread of its own, because it ends with the thread that started it.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "labs/console/course/grader_output.h"
#include "labs/console/server/http.h"
#include "labs/http/server.h"
#include "labs/local/os/process.h"

namespace kraftlab::console {

class Grading {
 public:
  Grading(asio::io_context& context, std::filesystem::path program)
      : context_(context), program_(std::move(program)) {}

  // begin(), stop_watching() and stop() return the state: `lab`, `watching`, `stopped`, and the
  // fields of GraderOutput.

  // Starts grading, or joins a running grade of this lab. It refuses with 409 while another lab is
  // graded. With `watches`, it grades again on each save; without a value, that mode stays as it
  // is. With `tries`, it runs ./lab try instead of a grade.
  json begin(const std::string& lab, const std::string& language, std::optional<bool> watches,
             bool tries = false);
  // Ends grading on each save. A run in progress still gets its verdict.
  json stop_watching(const std::string& lab);
  // Stops the grader, and returns when its processes have ended. An empty `lab` matches any lab.
  json stop(const std::string& lab = "");

  bool is_running(const std::string& lab) const;
  // Returns a feed that sends the state now, and after each change.
  std::unique_ptr<web::Feed> follow();

 private:
  class Listener;
  using Clock = std::chrono::steady_clock;

  json state() const;
  void end_worker();
  void work(const std::stop_token& stop, Command command);
  void read_from(Process& grader, int pipe, const std::stop_token& stop);
  bool is_wanted();
  void take(std::string_view bytes);

  asio::io_context& context_;
  std::filesystem::path program_;
  std::atomic<uint64_t> version_ = 1;
  std::atomic<int> listeners_ = 0;

  mutable std::mutex state_mutex_;
  std::string lab_;
  bool is_watching_ = false;
  bool is_trying_ = false;
  bool is_stopped_ = false;
  Clock::time_point listened_;
  GraderOutput output_;

  std::mutex orders_mutex_;  // Lock this mutex before state_mutex_.
  std::jthread worker_;
};

}  // namespace kraftlab::console
