// Where each consumer started in a partition, and how it went on.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/clients/connection_view.h"

namespace kraftlab {

// A consumer's fetches of one partition, from the offset at which it started. A reading continues
// after a reconnect.
struct Reading {
  std::string group;  // Empty if the consumer asked for no committed offset.
  int64_t committed = -1;
  bool is_from_end = false;
  // The OffsetFetch and ListOffsets requests that chose the first offset, and then the first Fetch.
  std::vector<Fact> start;
  std::vector<const Fetch*> fetches;
  const Fetch* answered = nullptr;  // The last Fetch without an error.
  const Fetch* delivery = nullptr;  // The last Fetch that returned records.
  int64_t lowest = INT64_MAX;       // The lowest offset that the consumer asked for.

  const Fetch& first() const { return *fetches.front(); }
  const Fetch& last() const { return *fetches.back(); }
};

// The readings by topic, group and partition. For a consumer without a group, the group's key is a
// zero byte followed by the client id.
using Readings =
    std::map<std::string, std::map<std::string, std::map<int32_t, std::deque<Reading>>>>;

// If `from_us` has a time for a topic, the topic's earlier fetches are ignored.
Readings readings_of(const Model& model, const Connections& connections,
                     const std::map<std::string, int64_t>& from_us);

// Returns the group whose coordinator a FindCoordinator request asks for. For any other request,
// the result is empty.
std::string group_looked_up(const Exchange& exchange);

}  // namespace kraftlab
