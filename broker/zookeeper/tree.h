// Tree: znodes with their data and Stat, as ZooKeeper's clients read them. Pure.
//
// The tree is derived data: view.h fills it from the metadata. It records each change that a call
// makes, from which the znodes get their versions and the watches fire.
//
// Invariant: the parent of each znode exists, and lists it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/zookeeper/wire.h"

namespace kafka::zookeeper {

inline constexpr size_t path_bytes_max = 1024;

// Whether a path is absolute, has no empty or relative part and no NUL, and fits in path_bytes_max.
bool is_valid_path(std::string_view path);

struct Znode {
  std::string data;
  Stat stat;
  std::set<std::string, std::less<>> children;
};

struct Change {
  EventType type = EventType::Created;
  std::string path;

  friend bool operator==(const Change&, const Change&) = default;
};

class Tree {
 public:
  Tree();

  // Sets the zxid and the time that the next changes get.
  void set_position(int64_t zxid, int64_t wall_ms);
  int64_t zxid() const { return zxid_; }
  int64_t wall_ms() const { return wall_ms_; }

  const Znode* find(std::string_view path) const;  // Returns null if the znode does not exist.
  const std::map<std::string, Znode, std::less<>>& znodes() const { return znodes_; }

  // Creates the znode and its missing parents, or changes its data. Equal data changes nothing.
  void put(const std::string& path, std::string data = {}, int64_t ephemeral_owner = 0);
  // Sets the version of an existing znode that is used as a counter.
  void set_version(const std::string& path, int32_t version);
  // Removes a znode and its subtree. A missing znode is not an error.
  void remove(const std::string& path);

  std::vector<Change> take_changes() { return std::exchange(changes_, {}); }

 private:
  void note_data(const std::string& path, Znode& znode, int32_t version);
  void note_children(const std::string& path, Znode& znode);

  std::map<std::string, Znode, std::less<>> znodes_;
  std::vector<Change> changes_;
  int64_t zxid_ = 0;
  int64_t wall_ms_ = 0;
};

}  // namespace kafka::zookeeper
