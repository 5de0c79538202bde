#include "broker/zookeeper/watches.h"

namespace kafka::zookeeper {
namespace {

size_t bytes_of_watch(const std::string& path) {
  constexpr size_t container_bytes = 256;
  return (2 * path.size()) + container_bytes;
}

bool fires(EventType type, WatchKind kind) {
  return type == EventType::Deleted ||
         (type == EventType::ChildrenChanged) == (kind == WatchKind::Children);
}

}  // namespace

bool Watches::add(uint64_t connection, WatchKind kind, const std::string& path) {
  Held& held = held_[connection];
  const Key key(kind, path);
  if (held.keys.contains(key)) {
    return true;
  }
  const size_t bytes = bytes_of_watch(path);
  if (held.bytes + bytes > connection_bytes_max || bytes_ + bytes > total_bytes_max) {
    return false;
  }
  held.keys.insert(key);
  watchers_[key].insert(connection);
  held.bytes += bytes;
  bytes_ += bytes;
  ++count_;
  return true;
}

std::set<uint64_t> Watches::fire(const Change& change) {
  std::set<uint64_t> connections;
  for (const WatchKind kind : {WatchKind::Data, WatchKind::Children}) {
    const Key key(kind, change.path);
    while (fires(change.type, kind) && watchers_.contains(key)) {
      const uint64_t connection = *watchers_.at(key).begin();
      connections.insert(connection);
      remove(connection, key);
    }
  }
  return connections;
}

void Watches::drop(uint64_t connection) {
  const std::set<Key> keys = held_[connection].keys;
  for (const Key& key : keys) {
    remove(connection, key);
  }
  held_.erase(connection);
}

void Watches::remove(uint64_t connection, const Key& key) {
  const auto watchers = watchers_.find(key);
  watchers->second.erase(connection);
  if (watchers->second.empty()) {
    watchers_.erase(watchers);
  }
  Held& held = held_.at(connection);
  held.keys.erase(key);
  held.bytes -= bytes_of_watch(key.second);
  bytes_ -= bytes_of_watch(key.second);
  --count_;
}

}  // namespace kafka::zookeeper
