#include "broker/node/scheduling/turns.h"

#include <algorithm>

namespace kafka {

// Small work ends here. When many begin between two events of ours, the later ones only queue.
void Turns::start(const ReplyTo& request, std::string_view client, Task task) {
  const uint64_t connection_id = request.connection_id;
  const int64_t begin_us = world_.clock_us();
  const int64_t time_us = std::clamp<int64_t>(starts_us_left_, 0, turn_us_max);
  Running running = run(0, connection_id, task, begin_us + time_us);
  starts_us_left_ -= world_.clock_us() - begin_us;
  if (task.done() || running.dropped) {
    return;
  }
  const uint64_t id = ++last_id_;
  works_.emplace(id, Work{request, std::string(client), std::move(task)});
  by_connection_.emplace(connection_id, id);
  world_.hold(connection_id);
  stopped(id, std::move(running));
}

Turns::Running Turns::run(uint64_t id, uint64_t connection_id, Task& task, int64_t end_us) {
  Running running{id, connection_id, end_us, running_};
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
    return;  // dropped while it waited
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
    if (const auto work = works_.find(id); work != works_.end()) {
      world_.look_after(work->second.request);
    }
    const auto work = works_.find(id);
    if (work == works_.end()) {
      continue;
    }
    Running running = run(id, work->second.request.connection_id, work->second.task,
                          world_.clock_us() + turn_us_max);
    if (work->second.task.done() || running.dropped) {
      end(id);
    } else {
      stopped(id, std::move(running));
    }
  }
  post_event();
}

void Turns::end(uint64_t id) {
  const uint64_t connection_id = works_.extract(id).mapped().request.connection_id;
  const auto [first, last] = by_connection_.equal_range(connection_id);
  const auto held = std::find_if(first, last, [&](const auto& of) { return of.second == id; });
  if (held == last) {
    return;  // dropped
  }
  by_connection_.erase(held);
  if (!by_connection_.contains(connection_id)) {
    world_.release(connection_id);
  }
}

void Turns::drop_connection(uint64_t connection_id) {
  mark_dropped(0, connection_id);
  const auto [first, last] = by_connection_.equal_range(connection_id);
  for (auto of = first; of != last; ++of) {
    if (!mark_dropped(of->second, connection_id)) {
      works_.erase(of->second);
    }
  }
  by_connection_.erase(first, last);
}

// Work that runs cannot be destroyed; it is when it stops.
bool Turns::mark_dropped(uint64_t id, uint64_t connection_id) {
  for (Running* running = running_; running != nullptr; running = running->outer) {
    if (running->id == id && running->connection_id == connection_id) {
      running->dropped = true;
      return true;
    }
  }
  return false;
}

}  // namespace kafka
