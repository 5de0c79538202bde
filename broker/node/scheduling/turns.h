// Turns: requests whose work may be large share the one core thread.
//
//   void handle_list_offsets(Node& node, Request& request) {
//     ...
//     node.in_turns(request.reply_to, list_offsets(node, request.reply_to, std::move(*message)));
//   }
//   Task list_offsets(Node& node, ReplyTo to, ListOffsetsRequest message) {
//     for (...) {
//       co_await node.turns().pause();  // others go first, if this request has had its time
//       ...                             // one partition
//     }
//     node.reply(to, response);
//   }
//
// Work begins at once, and small work ends at once. Longer work continues in later events, and
// other clients are served between them. Addresses take turns, and so do the requests of one
// address. Until a request ends, its connection's next frames wait, as in Apache Kafka; so its own
// frame stays valid. Work is never dropped: that of all clients that have left counts as the work of
// one address.
//
// When pause() returns true, anything may have changed: look up pointers into the image,
// the replicas and the groups again.
//
// Limits: `event_us_max` for all of them together in one event, `turn_us_max` for one turn.
#pragma once

#include <coroutine>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <unordered_map>
#include <utility>

#include "broker/core/reply_to.h"
#include "broker/node/scheduling/task.h"

namespace kafka {

class Turns {
 public:
  static constexpr int64_t event_us_max = 4'000;
  static constexpr int64_t turn_us_max = 1'000;

  struct World {
    std::function<int64_t()> clock_us;                 // steady
    std::function<void(std::function<void()>)> post;   // runs it as an event of its own
    std::function<void(uint64_t connection_id)> hold;  // its next frames wait
    std::function<void(uint64_t connection_id)> release;
    std::function<bool(uint64_t connection_id)> has_left;
    std::function<void(const ReplyTo& request)> on_turn;  // before each turn except the first
  };
  explicit Turns(World world) : world_(std::move(world)) {}

  // `client` is the address that the work is done for.
  void start(const ReplyTo& request, std::string_view client, Task task);
  void stop() {
    works_.clear();
    clients_.clear();
  }
  size_t size() const { return works_.size(); }  // of those that did not end at once

  // co_await pause(): continues at once while the turn lasts, else with the next turn. True:
  // other requests ran meanwhile.
  struct Pause {
    Turns& turns;
    bool paused = false;
    bool await_ready() const { return turns.world_.clock_us() < turns.running_->end_us; }
    void await_suspend(std::coroutine_handle<>) { paused = true; }
    bool await_resume() const { return paused; }
  };
  Pause pause() { return {*this}; }

  // co_await until(begin): begin(wake) starts something that calls wake() once when it is over, now
  // or later.
  using Wake = std::function<void()>;
  using Begin = std::function<void(Wake)>;
  struct Wait {
    Turns& turns;
    Begin begin;
    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<>) { turns.running_->wait = std::move(begin); }
    void await_resume() const {}
  };
  Wait until(Begin begin) { return {*this, std::move(begin)}; }

 private:
  struct Work {
    ReplyTo request;
    std::string client;
    Task task;
  };
  struct Client {  // an address, and its requests that are ready to continue
    std::string address;
    std::deque<uint64_t> works;
  };
  struct Running {
    int64_t end_us = 0;
    Running* outer = nullptr;  // work that began this one
    Begin wait = {};           // set by the work: why it stopped
  };

  Running run(Task& task, int64_t end_us);
  void stopped(uint64_t id, Running running);
  void queue(uint64_t id);
  uint64_t take_next();
  void run_event();
  void post_event();

  World world_;
  std::unordered_map<uint64_t, Work> works_;
  std::deque<Client> clients_;  // the next to run is in front
  Running* running_ = nullptr;
  uint64_t last_id_ = 0;
  int64_t starts_us_left_ = event_us_max;  // for new work, until Turns runs its next event
  bool posted_ = false;
};

}  // namespace kafka
