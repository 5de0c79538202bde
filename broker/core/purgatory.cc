#include "broker/core/purgatory.h"

#include <algorithm>
#include <utility>

#include "broker/base/check.h"

namespace kafka {

namespace {
// In longer lists every newcomer looks at two others, and removes those that are gone:
// they can never be more than those that wait, and no moment costs more than another.
constexpr size_t looks_from = 64;
constexpr int looks = 2;
}  // namespace

void Purgatory::park(ParkedRequest request) {
  const Name name{request.reply_to.connection_id, ++last_id_};
  deadlines_.emplace(request.deadline_ms, name);
  std::vector<Parked>& of_connection = parked_[name.connection_id];
  Parked& parked = of_connection.emplace_back(name.id, std::move(request));
  ++size_;
  const std::vector<TopicIdPartition>& waits_for = parked.request.waits_for;
  for (uint32_t place = 0; place < waits_for.size(); ++place) {
    if (parked.request.try_soon) {
      parked.moved.push_back(place);
    } else {
      watch(waits_for[place], {name, place});
    }
  }
  if (parked.request.try_soon) {
    make_due(name, parked);
  }
  if (parked.request.bytes > uncounted_bytes) {
    count(name, parked);
  }
}

Purgatory::Parked* Purgatory::find(const Name& name) {
  const auto of_connection = parked_.find(name.connection_id);
  if (of_connection == parked_.end()) {
    return nullptr;
  }
  const auto found = std::ranges::lower_bound(of_connection->second, name.id, {}, &Parked::id);
  return found != of_connection->second.end() && found->id == name.id ? &*found : nullptr;
}

// The list of a connection that has none left stays: its next request will want it.
void Purgatory::remove(const Name& name) {
  if (Parked* parked = find(name)) {
    deadlines_.erase({parked->request.deadline_ms, name});
    discount(name, *parked);
    std::vector<Parked>& of_connection = parked_.at(name.connection_id);
    of_connection.erase(of_connection.begin() + (parked - of_connection.data()));
    --size_;
  }
}

void Purgatory::drop_connection(uint64_t connection_id) {
  const auto gone = parked_.extract(connection_id);
  if (!gone) {
    return;
  }
  size_ -= gone.mapped().size();
  for (const Parked& parked : gone.mapped()) {
    deadlines_.erase({parked.request.deadline_ms, {connection_id, parked.id}});
  }
  if (const auto held = held_.extract(connection_id)) {
    bytes_ -= held.mapped();
  }
}

// --- what they hold

void Purgatory::count(const Name& name, Parked& parked) {
  parked.counted_bytes = parked.request.bytes;
  held_[name.connection_id] += parked.counted_bytes;
  bytes_ += parked.counted_bytes;
  while (bytes_ > bytes_max) {
    answer_early();
  }
}

void Purgatory::discount(const Name& name, Parked& parked) {
  const size_t bytes = std::exchange(parked.counted_bytes, 0);
  if (bytes == 0) {
    return;
  }
  bytes_ -= bytes;
  const auto held = held_.find(name.connection_id);
  held->second -= bytes;
  if (held->second == 0) {
    held_.erase(held);
  }
}

void Purgatory::answer_early() {
  const auto most = std::ranges::max_element(held_, {}, [](const auto& one) { return one.second; });
  const uint64_t connection_id = most->first;
  for (Parked& parked : parked_.at(connection_id)) {
    if (parked.counted_bytes != 0) {
      const Name name{connection_id, parked.id};
      discount(name, parked);
      parked.expired = true;
      make_due(name, parked);
      return;
    }
  }
  CHECK(false, "connection {} holds {} bytes in no request", connection_id, most->second);
}

void Purgatory::watch(const TopicIdPartition& partition, const Watcher& watcher) {
  Watchers& watchers = watchers_[partition];
  for (int look = 0; look < looks && watchers.list.size() >= looks_from; ++look) {
    watchers.next_look = (watchers.next_look + 1) % watchers.list.size();
    Watcher& other = watchers.list[watchers.next_look];
    if (find(other.name) == nullptr) {
      other = watchers.list.back();
      watchers.list.pop_back();
    }
  }
  watchers.list.push_back(watcher);
}

// --- what is to do

void Purgatory::moved(const TopicIdPartition& partition) {
  if (auto watched = watchers_.extract(partition)) {
    moved_.push_back(std::move(watched.mapped().list));
  }
}

void Purgatory::expire(int64_t now_ms) {
  expired_ms_ = now_ms;
}

void Purgatory::yield_to(const ReplyTo& request) {
  const auto of_connection = parked_.find(request.connection_id);
  if (of_connection == parked_.end()) {
    return;
  }
  for (Parked& parked : of_connection->second) {
    if (parked.request.yields_to == static_cast<ApiKey>(request.api_key)) {
      parked.expired = true;
      make_due({request.connection_id, parked.id}, parked);
    }
  }
}

int64_t Purgatory::next_deadline_ms() const {
  return deadlines_.empty() ? INT64_MAX : deadlines_.begin()->first;
}

void Purgatory::make_due(const Name& name, Parked& parked) {
  if (!std::exchange(parked.is_due, true)) {
    due_.push_back(name);
  }
}

// --- doing it

bool Purgatory::step() {
  if (expire_next()) {
    return true;
  }
  if (!moved_.empty()) {
    if (looked_at_ < moved_.front().size()) {
      look_at(moved_.front()[looked_at_++]);
    } else {
      moved_.pop_front();
      looked_at_ = 0;
    }
    return true;
  }
  if (!due_.empty()) {
    const Name name = due_.front();
    due_.pop_front();
    attempt(name);
    return true;
  }
  return false;
}

bool Purgatory::expire_next() {
  if (next_deadline_ms() > expired_ms_) {
    return false;
  }
  const Name name = deadlines_.begin()->second;
  deadlines_.erase(deadlines_.begin());
  if (Parked* parked = find(name)) {
    parked->expired = true;
    make_due(name, *parked);
  }
  return true;
}

void Purgatory::look_at(const Watcher& watcher) {
  if (Parked* parked = find(watcher.name)) {
    parked->moved.push_back(watcher.place);
    make_due(watcher.name, *parked);
  }
}

void Purgatory::attempt(const Name& name) {
  Parked* parked = find(name);
  if (parked == nullptr) {
    return;
  }
  // Moved out: an attempt may park again or drop a connection.
  auto try_it = std::move(parked->request.attempt);
  const std::vector<uint32_t> moved = std::exchange(parked->moved, {});
  const bool expired = parked->expired;
  parked->is_due = false;
  if (try_it({expired, moved})) {
    remove(name);
    return;
  }
  CHECK(!expired, "a request of connection {} outlives its deadline", name.connection_id);
  if (Parked* waiting = find(name)) {
    waiting->request.attempt = std::move(try_it);
    for (const uint32_t place : moved) {
      watch(waiting->request.waits_for[place], {name, place});
    }
  }
}

}  // namespace kafka
