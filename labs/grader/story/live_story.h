// LiveStory: tells a recording while it grows. Each piece gets a model of its own, so the work for an
// entry does not grow with their number.
//
// A row may come again with the same id, when more calls have folded into it. A request whose answer
// has not come yet gets rows that are `is_unanswered`; later rows with its frame replace them.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/grader/story/story_builder.h"

namespace kraftlab {

class LiveStory {
 public:
  // `frame`: of a request that can be read, its number (run_entries.h); else 0.
  void add(const kafka::evidence::Entry& entry, uint64_t frame);

  // The rows that are new or have grown since the last time.
  Result<std::vector<StoryRow>> take();

 private:
  static constexpr size_t beat_calls_max = 1000;  // a row that grows is sent whole each time
  static constexpr size_t open_max = 1000;        // acks=0 and killed nodes leave requests open

  using Place = std::pair<uint64_t, uint64_t>;  // connection, sequence
  struct OpenRequest {
    uint64_t frame = 0;
    uint64_t piece = 0;                           // the last that it is in
    std::vector<kafka::evidence::Entry> entries;  // its connection, itself, its fault
  };

  void open(const kafka::evidence::Entry& request, uint64_t frame);
  void put_into_piece(OpenRequest& request);

  StoryBuilder builder_{RunData{}};
  RowMerger folder_{beat_calls_max};
  std::map<uint64_t, kafka::evidence::Entry> connections_;
  std::map<Place, OpenRequest> open_;
  uint64_t pieces_ = 1;
  std::vector<kafka::evidence::Entry> piece_;
  std::vector<uint64_t> frames_;  // of its requests
};

}  // namespace kraftlab
