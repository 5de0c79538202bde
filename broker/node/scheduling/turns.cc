#include "broker/node/scheduling/turns.h"

#include <algorithm>

namespace kafka {

constexpr std::string_view clients_that_left = "left";  // in place of an address

// Small work ends here. When many begin between two events of ours, the later ones only queue.
void Turns::start(const ReplyTo& request, std::string_view client, Task task) {
  world_.hold(request.connection_id);
  const int64_t begin_us = world_.clock_us();
  const int64_t time_us = std::clamp<int64_t>(starts_us_left_, 0, turn_us_max);
  Running running = run(task, begin_us + time_us);
  starts_us_left_ -= world_.clock_us() - begin_us;
  if (task.done()) {
    world_.release(request.connection_id);
    return;
  }
  const uint64_t id = ++last_id_;
  works_.emplace(id, Work{request, std::string(client), std::move(task)});
  stopped(id, std::move(running));
}

Turns::Running Turns::run(Task& task, int64_t end_us) {
  Running running{end_us, running_};
  struct Restore {  // also when a simulated process halts in there
    Running*& place;
    ~Restore() { place = place->outer; }
  } restore{running_};
  running_ = &running;
  task.resume();
  return running;
}

// Its turn is over, or it waits for something.
void Turns::stopped(uint64_t id, Running running) {
  if (running.wait) {
    running.wait([this, id] { queue(id); });
  } else {
    queue(id);
  }
}

void Turns::queue(uint64_t id) {
  const auto work = works_.find(id);
  if (work == works_.end()) {
    return;  // the node has stopped
  }
  auto client = std::ranges::find(clients_, work->second.client, &Client::address);
  if (client == clients_.end()) {
    client = clients_.insert(clients_.end(), {work->second.client, {}});
  }
  client->works.push_back(id);
  post_event();
}

uint64_t Turns::take_next() {
  Client client = std::move(clients_.front());
  clients_.pop_front();
  const uint64_t id = client.works.front();
  client.works.pop_front();
  if (!client.works.empty()) {
    clients_.push_back(std::move(client));
  }
  return id;
}

void Turns::post_event() {
  if (!posted_ && !clients_.empty()) {
    posted_ = true;
    world_.post([this] { run_event(); });
  }
}

void Turns::run_event() {
  posted_ = false;
  starts_us_left_ = event_us_max;
  const int64_t event_end_us = world_.clock_us() + event_us_max;
  for (int64_t now_us = 0; !clients_.empty() && now_us < event_end_us; now_us = world_.clock_us()) {
    const uint64_t id = take_next();
    Work& work = works_.at(id);
    if (work.client != clients_that_left && world_.has_left(work.request.connection_id)) {
      work.client = clients_that_left;
      queue(id);
      continue;
    }
    world_.on_turn(work.request);
    Running running = run(work.task, world_.clock_us() + turn_us_max);
    if (work.task.done()) {
      const uint64_t connection_id = work.request.connection_id;
      works_.erase(id);
      world_.release(connection_id);
    } else {
      stopped(id, std::move(running));
    }
  }
  post_event();
}

}  // namespace kafka
