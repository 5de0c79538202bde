// The committed offsets in one partition of __consumer_offsets, read from its segment files as they
// grow. No request is sent, so no fault can interfere, and the node need not run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "protocol/record_batch.h"

namespace kraftlab {

class StoredOffsets {
 public:
  // Reads the new batches. The log must not have been truncated since the last call, which holds
  // within a leader epoch.
  kafka::Result<> read_new(const std::filesystem::path& partition);

  // Returns the group's committed offset, or -1 if it has none.
  int64_t find(const std::string& group, const std::string& topic, int32_t partition) const;

 private:
  using Offsets = std::map<std::tuple<std::string, std::string, int32_t>, int64_t>;

  kafka::Result<> apply(const kafka::BatchView& batch);

  std::set<std::filesystem::path> segments_;
  size_t position_ = 0;  // The read position in the last segment.
  Offsets committed_;
  std::map<int64_t, Offsets> pending_;  // The offsets of open transactions, by producer id.
};

}  // namespace kraftlab
