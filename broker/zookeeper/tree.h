// Tree: znodes with their data and Stat, as ZooKeeper's clients read them. Pure.
//
// It holds no truth of its own: view.h fills it from the metadata. It notes each difference that a
// call makes, which gives a znode its versions and fires the watches.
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

// Absolute, with no empty or relative part, no NUL, and at most path_bytes_max long.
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

  // When the next changes happen.
  void set_position(int64_t zxid, int64_t wall_ms);
  int64_t zxid() const { return zxid_; }
  int64_t wall_ms() const { return wall_ms_; }

  const Znode* find(std::string_view path) const;  // null: there is none
  const std::map<std::string, Znode, std::less<>>& znodes() const { return znodes_; }

  // Creates the znode and its missing parents, or changes its data. Equal data changes nothing.
  void put(const std::string& path, std::string data = {}, int64_t ephemeral_owner = 0);
  // For an existing znode that is used as a counter.
  void set_version(const std::string& path, int32_t version);
  // With all that is below it. A missing znode is no error.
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
