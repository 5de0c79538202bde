// LiveSegments: where the segments of each replica begin. Kafka's protocol does not tell that, but a
// live recording does. It is read only when a page asks.
//
// Thread: any but the server's. Requests take turns.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "labs/console/server/http.h"
#include "labs/grader/story/live_watch.h"

namespace kraftlab::console {

class LiveSegments {
 public:
  // Gives each partition of describe_topic()'s result the `segments` of its leader, if the
  // recording has them. `folder` is empty if nothing is recorded.
  void add_to(json& topic, const std::filesystem::path& folder);

 private:
  void read(const std::filesystem::path& folder);

  std::mutex mutex_;
  std::optional<LiveWatch> watch_;
  std::chrono::steady_clock::time_point read_at_;
  // The base offsets of the segments, by node, topic id and partition.
  std::map<std::tuple<int, std::string, int32_t>, std::vector<int64_t>> bases_;
};

}  // namespace kraftlab::console
