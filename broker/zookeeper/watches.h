// Watches: which connection watches which znode. A watch fires once. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "broker/zookeeper/tree.h"

namespace kafka::zookeeper {

// A Data watch also fires when its znode is created or deleted.
enum class WatchKind : uint8_t { Data, Children };

class Watches {
 public:
  // The limits on memory. A watch counts as twice its path, plus the containers' overhead.
  static constexpr size_t connection_bytes_max = 8U << 20U;
  static constexpr size_t total_bytes_max = 64U << 20U;

  // Sets a watch, or returns false if it would exceed a limit.
  [[nodiscard]] bool add(uint64_t connection, WatchKind kind, const std::string& path);
  // Removes the watches that the change fires, and returns their connections.
  std::set<uint64_t> fire(const Change& change);
  void drop(uint64_t connection);

  size_t count() const { return count_; }

 private:
  using Key = std::pair<WatchKind, std::string>;
  struct Held {
    std::set<Key> keys;
    size_t bytes = 0;
  };

  void remove(uint64_t connection, const Key& key);

  std::map<Key, std::set<uint64_t>> watchers_;
  std::map<uint64_t, Held> held_;
  size_t bytes_ = 0;
  size_t count_ = 0;
};

}  // namespace kafka::zookeeper
