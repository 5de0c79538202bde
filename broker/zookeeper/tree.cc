#include "broker/zookeeper/tree.h"

#include <algorithm>

namespace kafka::zookeeper {
namespace {

// Splits a path such as "/a/b" into "/a" and "b".
std::pair<std::string, std::string> parent_and_name(const std::string& path) {
  const size_t slash = path.rfind('/');
  return {path.substr(0, std::max<size_t>(slash, 1)), path.substr(slash + 1)};
}

}  // namespace

bool is_valid_path(std::string_view path) {
  if (!path.starts_with('/') || path.size() > path_bytes_max || path.contains('\0')) {
    return false;
  }
  const std::string closed = std::string(path) + '/';
  return path == "/" ||
         !(closed.contains("//") || closed.contains("/./") || closed.contains("/../"));
}

Tree::Tree() {
  znodes_["/"];
}

void Tree::set_position(int64_t zxid, int64_t wall_ms) {
  zxid_ = zxid;
  wall_ms_ = wall_ms;
}

const Znode* Tree::find(std::string_view path) const {
  const auto found = znodes_.find(path);
  return found == znodes_.end() ? nullptr : &found->second;
}

void Tree::put(const std::string& path, std::string data, int64_t ephemeral_owner) {
  if (const auto found = znodes_.find(path); found != znodes_.end()) {
    if (Znode& znode = found->second; znode.data != data) {
      znode.data = std::move(data);
      note_data(path, znode, znode.stat.version + 1);
    }
    return;
  }
  const auto [parent_path, name] = parent_and_name(path);
  if (!znodes_.contains(parent_path)) {
    put(parent_path);
  }
  Znode& znode = znodes_[path];
  znode.stat = {.czxid = zxid_,
                .mzxid = zxid_,
                .ctime = wall_ms_,
                .mtime = wall_ms_,
                .ephemeral_owner = ephemeral_owner,
                .data_length = static_cast<int32_t>(data.size()),
                .pzxid = zxid_};
  znode.data = std::move(data);
  changes_.push_back({EventType::Created, path});
  Znode& parent = znodes_.at(parent_path);
  parent.children.insert(name);
  note_children(parent_path, parent);
}

void Tree::set_version(const std::string& path, int32_t version) {
  if (Znode& znode = znodes_.at(path); znode.stat.version != version) {
    note_data(path, znode, version);
  }
}

void Tree::remove(const std::string& path) {
  const auto found = znodes_.find(path);
  if (found == znodes_.end()) {
    return;
  }
  while (!found->second.children.empty()) {
    remove(path + '/' + *found->second.children.begin());
  }
  znodes_.erase(found);
  changes_.push_back({EventType::Deleted, path});
  const auto [parent_path, name] = parent_and_name(path);
  Znode& parent = znodes_.at(parent_path);
  parent.children.erase(name);
  note_children(parent_path, parent);
}

void Tree::note_data(const std::string& path, Znode& znode, int32_t version) {
  znode.stat.version = version;
  znode.stat.mzxid = zxid_;
  znode.stat.mtime = wall_ms_;
  znode.stat.data_length = static_cast<int32_t>(znode.data.size());
  changes_.push_back({EventType::DataChanged, path});
}

void Tree::note_children(const std::string& path, Znode& znode) {
  ++znode.stat.cversion;
  znode.stat.pzxid = zxid_;
  znode.stat.num_children = static_cast<int32_t>(znode.children.size());
  changes_.push_back({EventType::ChildrenChanged, path});
}

}  // namespace kafka::zookeeper
