// LiveQuorum: the quorum's timeline (labs/grader/story/quorum_timeline.h) of a live recording. It
// reads the recording only when a page asks.
//
// Each node writes its own file, so an entry can be read after a later one of another node. The
// newest entries therefore stay unsettled: each response sorts them, and replays them again.
//
// Thread: any but the server's. Requests take turns.
#pragma once

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/story/live_watch.h"
#include "labs/grader/story/quorum_timeline.h"

namespace kraftlab::console {

class LiveQuorum {
 public:
  // `folder` is empty if nothing is recorded. Returns the steps from `from_us` on, and the time as
  // `clock_us`: a recording does not say how long ago it ended.
  std::string timeline(const std::filesystem::path& folder, int64_t from_us);

 private:
  static constexpr size_t steps_max = 200;
  // Entries this recent stay unsettled. The page asks again for twice this span.
  static constexpr int64_t unsettled_us = 5'000'000;

  void add(std::vector<kafka::evidence::Entry> entries);

  std::mutex mutex_;
  std::optional<LiveWatch> watch_;
  QuorumTimeline settled_{steps_max};
  std::vector<kafka::evidence::Entry> unsettled_;
};

}  // namespace kraftlab::console
