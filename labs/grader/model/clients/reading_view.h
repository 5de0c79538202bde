// Where each consumer started in a partition, and how it went on.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/clients/connection_view.h"

namespace kraftlab {

// A consumer's way through one partition, from where it started. It continues after a reconnect.
struct Reading {
  std::string group;  // empty: it asked for no committed offset
  int64_t committed = -1;
  bool is_from_end = false;
  std::vector<Fact> start;  // the OffsetFetch and ListOffsets that chose its offset
  std::vector<const Fetch*> fetches;
  const Fetch* answered = nullptr;  // the last one without an error
  const Fetch* delivery = nullptr;  // the last one with records
  int64_t lowest = INT64_MAX;       // offset that it asked for

  const Fetch& first() const { return *fetches.front(); }
  const Fetch& last() const { return *fetches.back(); }
};

// By topic, group and partition. Without a group, the key is a zero byte and the client id.
using Readings =
    std::map<std::string, std::map<std::string, std::map<int32_t, std::deque<Reading>>>>;

// The readings of a topic in `from_us` begin at that time.
Readings readings_of(const Model& model, const Connections& connections,
                     const std::map<std::string, int64_t>& from_us);

std::string group_looked_up(const Exchange& exchange);  // empty unless it is such a FindCoordinator

}  // namespace kraftlab
